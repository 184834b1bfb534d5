//! Files in memory.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Contents, Entries, FileError, Files};

/// An in-memory set of files, for tests and for programs that embed their data.
///
/// A directory exists if it contains a file. The base directory is also the root, so `a/b`, `./a/b`,
/// `/a/b` and `a/../a/b` name the same file.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    files: BTreeMap<String, Contents>,
}

impl Memory {
    /// Creates an empty set.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds or replaces a file.
    pub fn insert(&mut self, path: impl AsRef<str>, contents: impl AsRef<[u8]>) {
        self.files.insert(key(path.as_ref()), Contents::Shared(contents.as_ref().into()));
    }

    /// The relative paths of all files under a directory.
    fn under(&self, directory: &str) -> impl Iterator<Item = &str> {
        let prefix = key(directory) + "/";
        self.files.range(prefix.clone()..).map_while(move |(path, _)| path.strip_prefix(&prefix))
    }

    fn is_directory(&self, path: &str) -> bool {
        self.under(path).next().is_some() || key(path).is_empty()
    }
}

impl<P: AsRef<str>, C: AsRef<[u8]>> FromIterator<(P, C)> for Memory {
    fn from_iter<I: IntoIterator<Item = (P, C)>>(files: I) -> Self {
        let mut memory = Self::new();
        for (path, contents) in files {
            memory.insert(path, contents);
        }
        memory
    }
}

impl Files for Memory {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        // As on disk, `a/` and `a/.` can only name a directory.
        if path.ends_with('/') || path.ends_with("/.") {
            return Ok(None);
        }
        self.files.get(&key(path)).map(|contents| contents.clone().within(limit)).transpose()
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let selected = self.under(directory).filter(|path| entries.includes(path.contains('/')));
        let names: BTreeSet<&str> = selected.filter_map(|path| path.split('/').next()).collect();
        Ok(self.is_directory(directory).then(|| names.into_iter().map(str::to_owned).collect()))
    }

    fn exists(&self, path: &str) -> bool {
        self.files.contains_key(&key(path)) || self.is_directory(path)
    }
}

/// Normalizes a path to the form `/a/b`. The root is the empty string.
fn key(path: &str) -> String {
    let mut key = String::with_capacity(path.len() + 2);
    for name in path.split('/') {
        match name {
            "" | "." => {}
            ".." => key.truncate(key.rfind('/').unwrap_or(0)),
            name => key.extend(["/", name]),
        }
    }
    key
}
