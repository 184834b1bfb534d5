//! What a resource says about other things, without looking at a host.
//!
//! A run derives its order from these claims, and finds contradictions among them.

use std::path::{Path, PathBuf};

use super::Desired;
use super::account::Database;
use super::path::Access;
use super::service::Name;

/// Something that one resource manages and another can need.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Thing {
    Path(PathBuf),
    /// The home of a user. Only a new user's is made, and its path may be a guess.
    Home(PathBuf),
    /// By name, or by the digits of its id.
    Account(Database, String),
    Package(String),
    /// The file of a unit, or a drop-in for it.
    UnitFile(Name),
    /// Any package repository.
    Repository,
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
    /// The directory whose undeclared entries it removes.
    pub(crate) purges: Option<Purged>,
    /// The directories in which it creates entries that only a run can list.
    pub(crate) fills: Vec<PathBuf>,
    /// Whether it creates the directories above its path if they are missing.
    pub(crate) makes_parents: bool,
}

#[derive(Clone)]
pub(crate) struct Purged {
    pub(crate) directory: PathBuf,
    pub(crate) is_recursive: bool,
}

/// The part of a resource type that needs no host.
pub(crate) trait Declared {
    fn claims(&self) -> Claims {
        Claims::default()
    }

    /// What a bundle does for the resource in further turns, so that others can come in between.
    fn later_pieces(&self) -> Vec<Box<dyn Desired>> {
        Vec::new()
    }
}

impl Thing {
    pub(crate) fn path(&self) -> Option<&Path> {
        if let Self::Path(path) = self { Some(path) } else { None }
    }
}

impl Purged {
    /// Whether the entries of a directory are purged.
    pub(crate) fn reaches(&self, directory: &Path) -> bool {
        directory == self.directory || self.is_recursive && directory.starts_with(&self.directory)
    }
}

impl Claims {
    /// The claims of a resource that creates or removes a path. Either way, it needs the directory above.
    pub(crate) fn of_path(path: &Path, is_present: bool) -> Self {
        let mut claims = Self::default();
        let own = if is_present { &mut claims.provides } else { &mut claims.removes };
        own.push(Thing::Path(path.to_owned()));
        own.extend(Name::of_file(path).map(Thing::UnitFile));
        claims.needing(path.parent().map(|parent| Thing::Path(parent.to_owned())))
    }

    pub(crate) fn needing(mut self, things: impl IntoIterator<Item = Thing>) -> Self {
        self.needs.extend(things);
        self
    }
}

impl Access {
    /// The owner and the group.
    pub(crate) fn accounts(&self) -> impl Iterator<Item = Thing> {
        let owner = self.owner.clone().map(|name| Thing::Account(Database::Users, name));
        let group = self.group.clone().map(|name| Thing::Account(Database::Groups, name));
        owner.into_iter().chain(group)
    }
}
