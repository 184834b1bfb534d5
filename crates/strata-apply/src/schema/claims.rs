//! The *claims* of a resource: what it provides, removes and needs. They are known without a host.
//!
//! A run derives its order from these claims, and finds contradictions among them.
//! Both happen when a bundle is loaded, so the bytes and the digest of a bundle depend on neither.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use super::Desired;
use super::account::{Database, Group, User};
use super::path::Access;
use super::service::Name;

/// Something that one resource manages and another can need.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Thing {
    Path(PathBuf),
    /// The home of a user. Only a new user's is made, and its path may be a guess.
    Home(PathBuf),
    /// The directory that holds an archive's files, as far as `creates` tells.
    Tree(PathBuf),
    /// The `extract_parent` of an archive, with the files in it.
    Extraction(PathBuf),
    /// The file system that is seen at a mount point, after a mount or an unmount.
    Mount(PathBuf),
    /// By name, or by the digits of its id.
    Account(Database, String),
    Package(String),
    /// The file of a unit, or a drop-in for it.
    UnitFile(Name),
    /// Any package repository.
    Repository,
    /// Any group that is to be removed. Only the host knows whose primary group it is.
    OldGroup,
}

#[derive(Clone, Default)]
pub(crate) struct Claims {
    /// What exists after its turn.
    pub(crate) provides: Vec<Thing>,
    /// What does not exist after its turn. A path includes everything below it.
    pub(crate) removes: Vec<Thing>,
    /// It runs after the resources that provide these, and before those that remove them. For a path,
    /// the nearest declared one at or above it counts.
    pub(crate) needs: Vec<Thing>,
    /// The files and directories whose content it must agree with. It runs after the resources that
    /// change something there, unless those have such a list too.
    pub(crate) agrees_with: Vec<PathBuf>,
    /// The paths that it does not provide, but whose removal would undo it.
    pub(crate) keeps: Vec<PathBuf>,
    /// A setting that only one value can have.
    pub(crate) sets: Option<Assignment>,
    /// What it says about the members of groups.
    pub(crate) membership: Option<Membership>,
    /// The directory whose undeclared entries it removes, or gives its owner.
    pub(crate) sweeps: Option<Swept>,
    /// The directories in which it creates entries that only a run can list.
    pub(crate) fills: Vec<PathBuf>,
    /// A tree of its own whose files a run cannot list either, so that `purge` must stay out.
    pub(crate) unlisted: Option<PathBuf>,
    /// The attributes that it manages, if it leaves the content of its path to others.
    pub(crate) only_attributes: Option<Access>,
    /// Whether it creates the directories above its path if they are missing.
    pub(crate) makes_parents: bool,
}

#[derive(Clone)]
pub(crate) struct Assignment {
    /// Names the setting among all others on the host, from the outside in.
    pub(crate) key: Vec<String>,
    /// `None` if it is to be absent.
    pub(crate) value: Option<String>,
}

#[derive(Clone)]
pub(crate) enum Membership {
    OfUser(Box<User>),
    /// Only for a group with `members`.
    OfGroup(Box<Group>),
}

#[derive(Clone)]
pub(crate) struct Swept {
    pub(crate) directory: PathBuf,
    pub(crate) purges: bool,
    pub(crate) is_recursive: bool,
}

/// The paths that resources provide, each with its [`Claims::only_attributes`].
pub(crate) type DeclaredPaths = HashMap<PathBuf, Option<Access>>;

/// The part of a resource type that needs no host.
pub(crate) trait Declared {
    fn claims(&self) -> Claims {
        Claims::default()
    }

    /// Whether it has [`Self::later_pieces`].
    fn has_pieces(&self) -> bool {
        false
    }

    /// What a bundle does for the resource in further turns, so that others can come in between.
    ///
    /// Each turn is a *piece*. For example, a directory that purges is created first and purged last, and its
    /// files run in between. All pieces share one id and one event.
    ///
    /// The pieces give way to what `others` say about the same paths.
    fn later_pieces(&self, _others: &DeclaredPaths) -> Vec<Box<dyn Desired>> {
        Vec::new()
    }
}

impl Thing {
    pub(crate) fn path(&self) -> Option<&Path> {
        if let Self::Path(path) = self { Some(path) } else { None }
    }
}

impl Swept {
    /// Whether the entries of a directory are swept.
    pub(crate) fn reaches(&self, directory: &Path) -> bool {
        directory == self.directory || self.is_recursive && directory.starts_with(&self.directory)
    }
}

impl Claims {
    /// The claims of a resource that creates or removes a path. Either way, it needs the directory above.
    pub(crate) fn of_path(path: &Path, is_present: bool) -> Self {
        let mut own = vec![Thing::Path(path.to_owned())];
        own.extend(Name::of_file(path).map(Thing::UnitFile));
        Self::of(own, is_present)
            .needing(path.parent().map(|parent| Thing::Path(parent.to_owned())))
    }

    /// The claims of a resource that provides `things`, or removes them if it is absent.
    pub(crate) fn of(things: Vec<Thing>, is_present: bool) -> Self {
        if is_present {
            Self { provides: things, ..Self::default() }
        } else {
            Self { removes: things, ..Self::default() }
        }
    }

    /// Gives the paths that decide about contradictions another spelling.
    pub(crate) fn respell(&mut self, spell: impl Fn(&Path) -> PathBuf) {
        for thing in self.provides.iter_mut().chain(&mut self.removes) {
            if let Thing::Path(path) = thing {
                *path = spell(path);
            }
        }
        for path in self.keeps.iter_mut().chain(&mut self.fills) {
            *path = spell(path);
        }
    }

    pub(crate) fn needing(mut self, things: impl IntoIterator<Item = Thing>) -> Self {
        self.needs.extend(things);
        self
    }
}

impl Access {
    /// Fills in the attributes that this does not manage.
    pub(crate) fn or(&self, other: &Self) -> Self {
        Self {
            owner: self.owner.as_ref().or(other.owner.as_ref()).cloned(),
            group: self.group.as_ref().or(other.group.as_ref()).cloned(),
            mode: self.mode.or(other.mode),
        }
    }

    /// The owner and the group.
    pub(crate) fn accounts(&self) -> impl Iterator<Item = Thing> {
        let owner = self.owner.clone().map(|name| Thing::Account(Database::Users, name));
        let group = self.group.clone().map(|name| Thing::Account(Database::Groups, name));
        owner.into_iter().chain(group)
    }
}
