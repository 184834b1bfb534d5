//! The disk, with changes that exist only in memory, such as the unsaved text of an editor.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_files::path::PathExt as _;
use strata_files::{Contents, Disk, Entries, FileError, Files, glob_by_listing};

use crate::real;

#[derive(Clone, Default)]
pub(crate) struct Overlay {
    /// By [real] path, the content of each changed file. A removed one has none.
    files: BTreeMap<PathBuf, Option<Arc<[u8]>>>,
    /// Whether a file was added or removed.
    changes_listings: bool,
}

impl Overlay {
    /// Replaces, adds or removes a file. Returns its real path.
    pub(crate) fn set(&mut self, path: &Path, bytes: Option<Vec<u8>>) -> PathBuf {
        let path = real(path);
        self.files.insert(path.clone(), bytes.map(Arc::from));
        path
    }

    pub(crate) fn unset(&mut self, path: &Path) {
        self.files.remove(&real(path));
    }

    /// Finds out whether the changes add or remove a file. Call this after the last change.
    pub(crate) fn finish(&mut self) {
        self.changes_listings =
            self.files.iter().any(|(path, bytes)| bytes.is_some() != path.exists());
    }

    /// Resolves a path if files were added or removed. Otherwise the disk can answer, and resolving is slow.
    fn real(&self, path: &str) -> Option<PathBuf> {
        self.changes_listings.then(|| real(path))
    }

    /// Resolves a path if it may lead to a changed file. For that, it must have the name of one, or be a link.
    fn real_of_file(&self, path: &str) -> Option<PathBuf> {
        let given = Path::new(path);
        let may_be_changed =
            self.files.keys().any(|changed| changed.file_name() == given.file_name())
                || !self.files.is_empty() && given.is_symlink();
        if may_be_changed { Some(real(path)) } else { None }
    }

    /// Lists the changes at or below a real path, each with whether its file exists.
    fn below<'o>(&'o self, path: &'o Path) -> impl Iterator<Item = (&'o Path, bool)> {
        let changes = self.files.range(path.to_owned()..);
        changes.map_while(move |(inner, bytes)| {
            Some((inner.strip_prefix(path).ok()?, bytes.is_some()))
        })
    }
}

impl Files for Overlay {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        match self.real_of_file(path).and_then(|path| self.files.get(&path)) {
            Some(Some(bytes)) => Contents::from(Arc::clone(bytes)).within(limit).map(Some),
            Some(None) => Ok(None),
            None => Files::read(&Disk::unconfined(), path, limit),
        }
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let mut listed = Files::list(&Disk::unconfined(), directory, entries)?;
        let Some(directory) = self.real(directory) else { return Ok(listed) };
        for (inner, exists) in self.below(&directory) {
            let Some(name) = inner.iter().next().map(|name| name.to_string_lossy()) else {
                continue;
            };
            let is_directory = inner.iter().nth(1).is_some();
            if exists {
                let names = listed.get_or_insert_default();
                if entries.includes(is_directory)
                    && let Err(at) = names.binary_search_by(|known| (**known).cmp(&name))
                {
                    names.insert(at, name.into_owned());
                }
            } else if let Some(names) = &mut listed
                && !is_directory
            {
                names.retain(|known| *known != name);
            }
        }
        if let Some(names) = &mut listed
            && matches!(entries, Entries::Files)
            && self.files.values().any(Option::is_none)
        {
            // A link to a removed file is no file either.
            names.retain(|name| !matches!(self.files.get(&real(directory.join(name))), Some(None)));
        }
        Ok(listed)
    }

    fn exists(&self, path: &str) -> bool {
        let Some(real) = self.real(path) else { return Disk::unconfined().exists(path) };
        match self.files.get(&real) {
            Some(bytes) => bytes.is_some(),
            None => Disk::unconfined().exists(path) || self.below(&real).any(|(_, exists)| exists),
        }
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        if self.changes_listings {
            glob_by_listing(self, pattern)
        } else {
            Files::glob(&Disk::unconfined(), pattern)
        }
    }

    fn identity(&self, path: &str) -> String {
        match self.real(path).filter(|real| !real.exists()) {
            Some(added) => added.slashed().into_owned(),
            None => Disk::unconfined().identity(path),
        }
    }
}
