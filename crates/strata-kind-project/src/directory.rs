//! [`Directory`]: the files below a root module or a manifest, as `lookup`, `lint` and `diff` read them.
//!
//! They may be in the working tree or in a revision. `strata compile` refuses a path through a symbolic link, so
//! this does too, and all commands agree on which hosts fail.

use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::SourceMap;
use strata_files::path::join;
use strata_files::{Cause, Contents, Entries, FileError, Files};
use strata_site::layers::Reading;

/// Paths are relative to the directory.
pub(super) struct Directory {
    files: Arc<dyn Files>,
    sources: Arc<SourceMap>,
    path: String,
    pub identity: String,
    /// The sorted names of the files and links in each directory. Many hosts miss their layer in the same one.
    listings: Mutex<HashMap<String, Vec<String>>>,
}

impl Directory {
    pub(super) fn new(path: &str, reading: &Reading) -> Self {
        let Reading { files, sources, .. } = reading.clone();
        let identity = files.identity(&join(path, "."));
        Self { files, sources, path: path.to_owned(), identity, listings: Mutex::default() }
    }

    /// Fails if any name along a path is a link or a file. That finds a link even if no file is behind it.
    fn require_directories(&self, path: &str) -> Result<(), FileError> {
        let mut listings = self.listings.lock().unwrap_or_else(PoisonError::into_inner);
        let mut directory = join(&self.path, ".");
        for name in path.split('/') {
            // Ignore a failed listing: a directory that may be entered but not listed is not an error for `strata compile`.
            let list =
                || self.files.list(&directory, Entries::Files).ok().flatten().unwrap_or_default();
            let names = listings.entry(directory.clone()).or_insert_with(list);
            if names.binary_search_by(|known| known.as_str().cmp(name)).is_ok() {
                let message = "its path has a symbolic link, or a file instead of a directory";
                let help = "check the path, and replace a link with a copy of its target";
                return Err(FileError::new(Cause::Configuration, message).with_help(help));
            }
            directory = join(&directory, name);
        }
        Ok(())
    }
}

impl Files for Directory {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let whole = self.display(path);
        let Some(contents) = self.files.read(&whole, limit)? else {
            self.require_directories(path)?;
            return Ok(None);
        };
        if self.files.identity(&whole) != join(&self.identity, path) {
            let error = FileError::new(Cause::Configuration, "its path has a symbolic link");
            return Err(error.with_help("replace the link with a copy of its target"));
        }
        // Record the file's name, so that `--verbose` lists it, and a diff checks that git has it.
        self.sources.add_name(whole);
        Ok(Some(contents))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.require_directories(directory)?;
        self.files.list(&self.display(directory), entries)
    }

    fn is_secret(&self, path: &str) -> bool {
        self.files.is_secret(&self.display(path))
    }

    fn display(&self, path: &str) -> String {
        join(&self.path, path)
    }
}
