//! Shows the directories that `terragrunt stack generate` would copy, without writing any.
//!
//! Each copy has an *original*: a directory of the repository, or of a fetched package. Messages name the original.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_files::path::{self, below};
use strata_files::{Contents, Entries, FileError, Files};
use strata_value::Value;

use super::autoinclude::Autoinclude;
use super::resolved;
use super::stack_file::STACK_DIRECTORY;
use crate::overlay::Mount;

/// The files of a repository, together with the copies that one stack file makes.
#[derive(Clone)]
pub(crate) struct Copies {
    base: Arc<dyn Files>,
    /// The absolute path of the working directory.
    start: String,
    /// The originals by the absolute paths of the copied directories.
    by_path: BTreeMap<String, Original>,
    /// The variable `values` of each component, by its absolute path.
    values: BTreeMap<String, Value>,
    autoincludes: BTreeMap<String, Autoinclude>,
}

/// The file or directory that a copy comes from.
#[derive(Clone)]
pub(super) struct Original {
    /// The package that has it, or `None` for the repository.
    pub package: Option<Mount>,
    pub path: String,
}

impl Copies {
    pub(super) fn new(base: Arc<dyn Files>) -> Self {
        let start = path::join("/", &base.identity("."));
        let (by_path, values, autoincludes) = Default::default();
        Self { base, start, by_path, values, autoincludes }
    }

    pub(super) fn add(&mut self, directory: &str, original: Original) {
        self.by_path.insert(resolved(&self.start, directory), original);
    }

    pub(super) fn set_values(&mut self, directory: &str, values: Value) {
        self.values.insert(resolved(&self.start, directory), values);
    }

    pub(super) fn set_autoinclude(&mut self, directory: &str, block: Autoinclude) {
        self.autoincludes.insert(resolved(&self.start, directory), block);
    }

    pub(super) fn autoinclude_in(&self, directory: &str) -> Option<&Autoinclude> {
        self.autoincludes.get(&resolved(&self.start, directory))
    }

    pub(super) fn values_in(&self, directory: &str) -> Option<Value> {
        self.values.get(&resolved(&self.start, directory)).cloned()
    }

    /// Returns the absolute path in the repository from which a path is copied, whether it exists or not.
    pub(super) fn local_original(&self, path: &str) -> Option<String> {
        let original = self.find(path)?;
        original.package.is_none().then(|| resolved(&self.start, &original.path))
    }

    /// Returns a name for caches, which all copies of one file share. Returns `None` if the path is not a copy.
    pub(crate) fn key_of(&self, path: &str) -> Option<String> {
        let Original { package, path } = self.original(path)?;
        Some(match package {
            Some(package) => format!("\0{}/{path}", package.id),
            None => path,
        })
    }

    /// Returns the original that hides a path of the repository.
    pub(super) fn original(&self, path: &str) -> Option<Original> {
        let original = self.find(path)?;
        let hides_base = self.is_generated(path) || self.files_of(&original).exists(&original.path);
        hides_base.then_some(original)
    }

    /// Whether a path is in Terragrunt's own directory. An earlier run may have left outdated files there.
    fn is_generated(&self, path: &str) -> bool {
        resolved(&self.start, path).split('/').any(|name| name == STACK_DIRECTORY)
    }

    /// Translates a path through the innermost copy around it.
    fn find(&self, path: &str) -> Option<Original> {
        let absolute = resolved(&self.start, path);
        let mut directory = absolute.as_str();
        loop {
            if let Some(original) = self.by_path.get(directory) {
                let rest = path::join(".", below(directory, &absolute)?);
                let path = path::join(&original.path, &rest);
                return Some(Original { package: original.package.clone(), path });
            }
            if path::parent(directory) == directory {
                return None;
            }
            directory = path::parent(directory);
        }
    }

    fn files_of<'f>(&'f self, original: &'f Original) -> &'f dyn Files {
        match &original.package {
            Some(package) => &*package.files,
            None => &*self.base,
        }
    }
}

impl Files for Copies {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        match self.original(path) {
            Some(original) => self.files_of(&original).read(&original.path, limit),
            None => self.base.read(path, limit),
        }
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let Some(original) = self.original(directory) else {
            return self.base.list(directory, entries);
        };
        let mut names = self.files_of(&original).list(&original.path, entries)?;
        if let Some(names) = &mut names
            && !self.is_generated(directory)
        {
            names.extend(self.base.list(directory, entries)?.unwrap_or_default());
            names.sort();
            names.dedup();
        }
        Ok(names)
    }

    fn identity(&self, path: &str) -> String {
        match self.original(path) {
            Some(Original { package: None, path }) => self.base.identity(&path),
            _ => self.base.identity(path),
        }
    }

    fn display(&self, path: &str) -> String {
        match self.original(path) {
            Some(Original { package: Some(package), path }) => path::join(&package.name, &path),
            Some(Original { package: None, path }) => self.base.display(&path),
            None => self.base.display(path),
        }
    }
}
