//! Makes fetched modules appear inside a site's files, like mounts in a file system.
//!
//! With a mount from `modules/ntp` to a directory of the cache, reading `modules/ntp/metadata.json` reads the cached
//! file. A mount without a target hides a directory. All other paths go to the wrapped [`Files`].

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use strata_files::path::{PathExt as _, clean, is_absolute};
use strata_files::{Contents, Disk, Entries, FileError, Files, glob_by_listing};
use strata_repository::real;

struct Mounted {
    files: Arc<dyn Files>,
    table: Mounts,
}

/// A table of mounts. Clones share it.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Mounts {
    working_directory: String,
    /// By absolute path, both as it is written and without links.
    mounts: Arc<BTreeMap<String, Mount>>,
}

#[derive(Clone, PartialEq)]
struct Mount {
    /// The [identity](Files::identity) of the place.
    identity: String,
    /// The directory to show there, without links. `None` shows nothing.
    target: Option<String>,
}

impl Mounts {
    pub(super) fn mount(&mut self, place: &str, target: &Path) {
        self.add(place, Some(real(target).slashed().into_owned()));
    }

    pub(super) fn hide(&mut self, place: &str) {
        self.add(place, None);
    }

    pub(super) fn unmount(&mut self, place: &str) {
        let Some(removed) = self.mounts.get(&self.absolute(place)).cloned() else { return };
        Arc::make_mut(&mut self.mounts).retain(|_, mount| mount.identity != removed.identity);
    }

    pub(crate) fn over(&self, files: Arc<dyn Files>) -> Arc<dyn Files> {
        if self.mounts.is_empty() {
            files
        } else {
            Arc::new(Mounted { files, table: self.clone() })
        }
    }

    /// Returns where the disk has a path that is inside a mount.
    pub(crate) fn on_disk(&self, path: &str) -> Option<String> {
        let (mount, rest) = self.find(path)?;
        mount.on_disk(&rest)
    }

    fn add(&mut self, place: &str, target: Option<String>) {
        if self.mounts.is_empty() {
            self.working_directory = real(".").slashed().into_owned();
        }
        let written = self.absolute(place);
        let (parent, name) = written.rsplit_once('/').unwrap_or_default();
        let identity = clean(&real(parent).join(name).slashed());
        let mount = Mount { identity: identity.clone(), target };
        Arc::make_mut(&mut self.mounts).extend([(written, mount.clone()), (identity, mount)]);
    }

    fn absolute(&self, path: &str) -> String {
        if is_absolute(path) {
            clean(path)
        } else {
            clean(&format!("{}/{path}", self.working_directory))
        }
    }

    /// Returns the mount that a path is in, and the rest of the path with its leading `/`.
    fn find(&self, path: &str) -> Option<(&Mount, String)> {
        let path = self.absolute(path);
        let mut ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
        ends.find_map(|end| Some((self.mounts.get(&path[..end])?, path[end..].to_owned())))
    }

    /// Lists the mounts below a directory, each with its relative path.
    fn below(&self, directory: &str) -> impl Iterator<Item = (&str, &Mount)> {
        let start = format!("{}/", self.absolute(directory).trim_end_matches('/'));
        let mounts = self.mounts.range(start.clone()..);
        mounts.map_while(move |(place, mount)| Some((place.strip_prefix(&start)?, mount)))
    }
}

impl Mount {
    fn on_disk(&self, rest: &str) -> Option<String> {
        Some(format!("{}{rest}", self.target.as_ref()?))
    }
}

impl Files for Mounted {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let Some((mount, rest)) = self.table.find(path) else {
            return self.files.read(path, limit);
        };
        mount.on_disk(&rest).map_or(Ok(None), |file| Files::read(&Disk::unconfined(), &file, limit))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        if let Some((mount, rest)) = self.table.find(directory) {
            let list = |path: String| Files::list(&Disk::unconfined(), &path, entries);
            return mount.on_disk(&rest).map_or(Ok(None), list);
        }
        let mut names: Option<BTreeSet<_>> =
            self.files.list(directory, entries)?.map(BTreeSet::from_iter);
        for (way, mount) in self.table.below(directory) {
            if mount.target.is_some() {
                let names = names.get_or_insert_default();
                if entries.includes(true) {
                    names.extend(way.split('/').next().map(str::to_owned));
                }
            } else if let Some(names) = &mut names {
                names.remove(way);
            }
        }
        Ok(names.map(Vec::from_iter))
    }

    fn exists(&self, path: &str) -> bool {
        if let Some((mount, rest)) = self.table.find(path) {
            return mount.on_disk(&rest).is_some_and(|file| Path::new(&file).exists());
        }
        self.files.exists(path) || self.table.below(path).any(|(_, mount)| mount.target.is_some())
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        let literal = pattern.split(['*', '?', '[', '{', '\\']).next().unwrap_or_default();
        let directory = literal.rfind('/').map_or(".", |at| &literal[..=at]);
        if self.table.find(directory).is_some() || self.table.below(directory).next().is_some() {
            glob_by_listing(self, pattern)
        } else {
            self.files.glob(pattern)
        }
    }

    /// Two releases of a module have the same identities, as two commits of a file do.
    fn identity(&self, path: &str) -> String {
        let Some((mount, rest)) = self.table.find(path) else { return self.files.identity(path) };
        let resolved = mount.on_disk(&rest).map(|file| real(file).slashed().into_owned());
        let inner = resolved.as_ref().zip(mount.target.as_ref());
        let inner = inner.and_then(|(resolved, target)| resolved.strip_prefix(target));
        format!("{}{}", mount.identity, inner.unwrap_or(&rest).trim_end_matches('/'))
    }

    fn is_secret(&self, path: &str) -> bool {
        self.files.is_secret(path)
    }

    fn display(&self, path: &str) -> String {
        self.files.display(path)
    }
}
