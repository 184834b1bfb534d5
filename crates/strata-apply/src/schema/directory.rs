//! The properties of a `directory`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Component, Path, PathBuf};

use super::Desired;
use super::claims::{Claims, Declared, DeclaredPaths, Swept, Thing};
use super::path::{Absent, Access, Content, File, read_mode};
use crate::properties::Properties;

pub(crate) struct Directory {
    pub(crate) path: PathBuf,
    pub(crate) absent: Option<Absent>,
    pub(crate) access: Access,
    /// The files of `source`, by their paths on the host.
    pub(crate) files: BTreeMap<PathBuf, Content>,
    file_mode: Option<u32>,
    pub(crate) sweep: Option<Sweep>,
    /// Whether the directory's own turn includes the sweep, as in a manifest.
    pub(crate) sweeps_at_once: bool,
}

/// What a directory does about the entries that no resource manages.
#[derive(Clone)]
pub(crate) struct Sweep {
    pub(crate) path: PathBuf,
    pub(crate) purges: bool,
    pub(crate) is_recursive: bool,
    /// The owner and the group to give them. It has no mode.
    pub(crate) access: Access,
    /// The directories of `source`, relative to `path`. It enters no other managed directory.
    pub(crate) own: BTreeSet<PathBuf>,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("posix", ())]);
    let path = p.managed_path();
    let mut directory = Directory {
        absent: Absent::read(p, &path),
        sweeps_at_once: p.is_manifest(),
        ..Directory::plain(path, Access::read(p))
    };
    let purges = p.flag("purge");
    let mut is_recursive = false;
    if !p.is_manifest() {
        directory.files = read_source(p, &directory.path);
        directory.file_mode = read_mode(p, "file_mode");
        is_recursive = p.flag("recurse");
    }
    if directory.absent.is_none() && (purges || is_recursive || !directory.files.is_empty()) {
        let access = Access { mode: None, ..directory.access.clone() };
        let below = directory.subdirectories();
        let own = below.iter().filter_map(|it| it.strip_prefix(&directory.path).ok());
        directory.sweep = Some(Sweep {
            path: directory.path.clone(),
            purges,
            is_recursive,
            access: if is_recursive { access } else { Access::default() },
            own: own.map(Path::to_owned).collect(),
        });
    }
    Box::new(directory)
}

fn read_source(p: &mut Properties<'_>, top: &Path) -> BTreeMap<PathBuf, Content> {
    let mut files = BTreeMap::new();
    for (name, content) in p.tree("source").unwrap_or_default() {
        let is_plain = Path::new(&name).components().all(|it| matches!(it, Component::Normal(_)));
        if name.is_empty() || name.contains('\0') || !is_plain {
            let help = "write paths such as `css/site.css`, without `..` or a leading `/`";
            p.invalid("source", "a path in `source` is not relative", help);
        }
        files.insert(top.join(name).components().collect::<PathBuf>(), content);
    }
    if files.keys().any(|path| path.ancestors().skip(1).any(|above| files.contains_key(above))) {
        p.invalid("source", "a path in `source` is both a file and a directory", "rename one");
    }
    files
}

impl Directory {
    fn plain(path: PathBuf, access: Access) -> Self {
        Self {
            path,
            absent: None,
            access,
            files: BTreeMap::new(),
            file_mode: None,
            sweep: None,
            sweeps_at_once: false,
        }
    }

    pub(crate) fn subdirectories(&self) -> BTreeSet<&Path> {
        let mut all = BTreeSet::new();
        for file in self.files.keys() {
            all.extend(file.ancestors().skip(1).take_while(|above| *above != self.path));
        }
        all
    }
}

impl Declared for Directory {
    fn claims(&self) -> Claims {
        let mut claims = Claims::of_path(&self.path, self.absent.is_none());
        claims.sweeps = self.sweep.as_ref().and_then(Sweep::swept).filter(|_| self.sweeps_at_once);
        claims.makes_parents = true;
        claims.only_attributes = Some(self.access.clone());
        // A mount would hide the owner and the mode.
        claims.needs.push(Thing::Mount(self.path.clone()));
        // A user's home must not exist before `useradd` fills it.
        claims.needing(self.access.accounts()).needing([Thing::Home(self.path.clone())])
    }

    fn has_pieces(&self) -> bool {
        self.sweep.is_some()
    }

    fn later_pieces(&self, others: &DeclaredPaths) -> Vec<Box<dyn Desired>> {
        let Some(mut sweep) = self.sweep.clone() else { return Vec::new() };
        // Returns the attributes of a path, or `None` if another resource gives it its content.
        let share = |path: &Path, own: &Access| match others.get(path) {
            None => Some(own.clone()),
            Some(other) => other.as_ref().map(|other| other.or(own)),
        };
        let mut pieces: Vec<Box<dyn Desired>> = Vec::new();
        for path in self.subdirectories() {
            if let Some(access) = share(path, &self.access) {
                pieces.push(Box::new(Self::plain(path.to_owned(), access)));
            }
        }
        let of_files = Access { mode: self.file_mode, ..self.access.clone() };
        for (path, content) in &self.files {
            if let Some(access) = share(path, &of_files) {
                pieces.push(Box::new(File::with_content(path.clone(), content.clone(), access)));
            }
        }
        sweep.own.retain(|relative| !others.contains_key(&self.path.join(relative)));
        pieces.push(Box::new(sweep));
        pieces
    }
}

impl Sweep {
    fn swept(&self) -> Option<Swept> {
        let Self { purges, is_recursive, .. } = *self;
        (purges || is_recursive).then(|| Swept {
            directory: self.path.clone(),
            purges,
            is_recursive,
        })
    }
}

impl Declared for Sweep {
    fn claims(&self) -> Claims {
        Claims { sweeps: self.swept(), ..Claims::default() }
    }
}
