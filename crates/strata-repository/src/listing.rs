//! [`Listing`]: the directories on the disk, each read once while all kinds search for their sites.

use std::collections::HashMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::Diagnostic;
use strata_files::path::{self, PathExt as _};
use strata_files::{Contents, Disk, Entries, FileError, Files, walk};
use strata_site::diff::FileClass;

use crate::Settings;

/// The directories that one walk visits. This ends the search in a directory that is not a repository, such as a home.
const MAX_DIRECTORIES: usize = 100_000;

#[derive(Default)]
pub struct Listing {
    directories: Mutex<HashMap<String, Arc<Directory>>>,
    /// Whether a walk has stopped at its limit.
    is_cut: AtomicBool,
}

/// The names in one directory, sorted. `children` are the subdirectories, and any link is among the `files`.
#[derive(Default)]
pub struct Directory {
    pub files: Vec<String>,
    pub children: Vec<String>,
}

/// The directories at and below one, without the files of other people and of builds.
#[derive(Default)]
pub struct Walk {
    /// Each has its path, which starts with that of the walk.
    pub directories: Vec<(PathBuf, Arc<Directory>)>,
    /// The directories with a site file of their own. The walk has not entered them.
    pub inner_sites: Vec<PathBuf>,
}

impl Listing {
    /// Lists a directory. One that may not be read, such as the volume of a database, counts as empty.
    pub fn directory(&self, path: &Path) -> Arc<Directory> {
        let name = path::join(".", &path.slashed());
        let mut known = self.directories.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(known.entry(name).or_insert_with(|| Arc::new(Directory::read(path))))
    }

    /// Says so if a search may have missed sites.
    pub fn warning(&self) -> Option<Diagnostic> {
        let message = format!("the search for sites stopped after {MAX_DIRECTORIES} directories");
        let warning =
            Diagnostic::warning("site-found", message).hint("run Strata inside each site");
        self.is_cut.load(Ordering::Relaxed).then_some(warning)
    }

    pub fn walk(&self, top: &Path) -> Walk {
        let mut walk = Walk::default();
        let mut pending = vec![PathBuf::new()];
        while let Some(inside) = pending.pop() {
            let is_top = inside.as_os_str().is_empty();
            let path = if is_top { top.to_owned() } else { top.join(&inside) };
            let directory = self.directory(&path);
            if !is_top && directory.is_foreign(&path) {
                continue;
            }
            if !is_top && directory.has_site_file(&inside) {
                walk.inner_sites.push(path);
                continue;
            }
            let children = directory.children.iter().filter(|name| walk::enters(name));
            pending.extend(children.rev().map(|name| inside.join(name)));
            walk.directories.push((path, directory));
            if walk.directories.len() > MAX_DIRECTORIES {
                self.is_cut.store(true, Ordering::Relaxed);
                break;
            }
        }
        walk
    }
}

impl Directory {
    fn read(path: &Path) -> Self {
        let mut directory = Self::default();
        for entry in fs::read_dir(path.join(".")).into_iter().flatten().flatten() {
            let is_child = entry.file_type().is_ok_and(|kind| kind.is_dir());
            let names = if is_child { &mut directory.children } else { &mut directory.files };
            names.extend(entry.file_name().into_string());
        }
        directory.files.sort_unstable();
        directory.children.sort_unstable();
        directory
    }

    pub fn has(&self, name: &str) -> bool {
        let is_in =
            |names: &[String]| names.binary_search_by(|known| known.as_str().cmp(name)).is_ok();
        is_in(&self.files) || is_in(&self.children)
    }

    /// Whether it has a site file that is not among tests or examples. `inside` is its path from where the search began.
    pub fn has_site_file(&self, inside: &Path) -> bool {
        self.has(Settings::FILE_NAME) && !FileClass::is_among_samples(&inside.slashed())
    }

    /// Whether it is the result of a build, or a module of Puppet, whose files are for hosts.
    fn is_foreign(&self, path: &Path) -> bool {
        self.has(walk::CACHE_TAG)
            || self.has("manifests") && path.join("manifests/init.pp").exists()
    }
}

impl Files for Listing {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        Files::read(&Disk::unconfined(), path, limit)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let Directory { files, children } = &*self.directory(directory.as_ref());
        let mut names = Vec::new();
        if matches!(entries, Entries::Files | Entries::All) {
            names.extend_from_slice(files);
        }
        if matches!(entries, Entries::Directories | Entries::All) {
            names.extend_from_slice(children);
        }
        Ok(Some(names))
    }

    fn exists(&self, path: &str) -> bool {
        Path::new(path).exists()
    }

    fn identity(&self, path: &str) -> String {
        Disk::unconfined().identity(path)
    }
}
