//! The files of all modules of a configuration, wherever they are.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_files::escape_glob;

use super::source::{is_fetched, split};
use super::{GitSource, joined};
use crate::{Contents, Entries, Failure, FileError, Files};

/// Opens the modules that are outside the directory of the root module.
pub trait SharedModules {
    /// Opens a directory so many levels above the root module. Returns `None` if that is outside the repository.
    fn above(&self, levels: usize) -> Result<Option<Arc<dyn Files>>, Failure>;

    /// Opens the files of a commit. Returns `None` if it was not fetched.
    fn commit(&self, id: &str) -> Result<Option<Arc<dyn Files>>, Failure>;
}

/// Has no modules.
pub(crate) struct Alone;

/// Its paths are those of [`super::source`].
pub(crate) struct ModuleFiles {
    root: Arc<dyn Files>,
    /// By base.
    others: BTreeMap<String, Arc<dyn Files>>,
    /// The base and the commit of each repository.
    pub(crate) fetched: BTreeMap<GitSource, (String, String)>,
}

impl SharedModules for Alone {
    fn above(&self, _: usize) -> Result<Option<Arc<dyn Files>>, Failure> {
        Ok(None)
    }

    fn commit(&self, _: &str) -> Result<Option<Arc<dyn Files>>, Failure> {
        Ok(None)
    }
}

impl ModuleFiles {
    pub(crate) fn new(root: Arc<dyn Files>) -> Self {
        Self { root, others: BTreeMap::new(), fetched: BTreeMap::new() }
    }

    pub(super) fn has(&self, base: &str) -> bool {
        base.is_empty() || self.others.contains_key(base)
    }

    pub(super) fn add(&mut self, base: &str, files: Arc<dyn Files>) {
        self.others.insert(base.to_owned(), files);
    }

    /// Returns the base of the repository, which no other has.
    pub(super) fn add_commit(
        &mut self,
        source: &GitSource,
        id: &str,
        files: Arc<dyn Files>,
    ) -> String {
        let mut base = source.base();
        for number in 2.. {
            if !self.has(&base) {
                break;
            }
            base = format!("{}~{number}", source.base());
        }
        self.add(&base, files);
        self.fetched.insert(source.clone(), (base.clone(), id.to_owned()));
        base
    }

    /// Lists the directories above the root module that have modules, such as `../..`.
    pub(crate) fn bases_above(&self) -> impl Iterator<Item = &str> {
        self.others.keys().map(String::as_str).filter(|base| !is_fetched(base))
    }

    /// Returns the files that have a path, and its rest.
    fn route<'p>(&self, path: &'p str) -> (&dyn Files, &'p str) {
        let (base, rest) = split(path);
        self.others.get(base).map_or((&*self.root, path), |files| (&**files, rest))
    }
}

impl Files for ModuleFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let (files, rest) = self.route(path);
        files.read(rest, limit)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let (files, rest) = self.route(directory);
        files.list(rest, entries)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        let (escaped, rest) = split(pattern);
        match self.others.iter().find(|(base, _)| escape_glob(base) == escaped) {
            Some((base, files)) => {
                Ok(files.glob(rest)?.iter().map(|it| joined(base, it)).collect())
            }
            None => self.root.glob(pattern),
        }
    }

    fn display(&self, path: &str) -> String {
        if is_fetched(path) {
            // The place in the cache would say nothing about the module.
            return path.to_owned();
        }
        let (files, rest) = self.route(path);
        files.display(rest)
    }
}
