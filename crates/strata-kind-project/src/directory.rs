//! One directory of a project, in the working tree or in a revision.

use std::sync::Arc;

use strata_diagnostics::SourceMap;
use strata_files::path::join;
use strata_files::{Cause, Contents, Entries, FileError, Files};
use strata_site::layers::Reading;

use crate::links::Listings;

/// Paths are relative to the directory. As in `strata compile`, they must not lead through a symbolic link.
pub(super) struct Directory {
    files: Arc<dyn Files>,
    sources: Arc<SourceMap>,
    path: String,
    pub identity: String,
    listings: Listings,
}

impl Directory {
    pub(super) fn new(path: &str, reading: &Reading) -> Self {
        let Reading { files, sources, .. } = reading.clone();
        let identity = files.identity(&join(path, "."));
        Self { files, sources, path: path.to_owned(), identity, listings: Listings::default() }
    }
}

impl Files for Directory {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let whole = self.display(path);
        let Some(contents) = self.files.read(&whole, limit)? else {
            self.listings.require_directories(&*self.files, &self.path, path)?;
            return Ok(None);
        };
        if self.files.identity(&whole) != join(&self.identity, path) {
            let error = FileError::new(Cause::Configuration, "its path has a symbolic link");
            return Err(error.with_help("replace the link with a copy of its target"));
        }
        // `--verbose` lists it, and a diff checks that git has it.
        self.sources.add_name(whole);
        Ok(Some(contents))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.listings.require_directories(&*self.files, &self.path, directory)?;
        self.files.list(&self.display(directory), entries)
    }

    fn is_secret(&self, path: &str) -> bool {
        self.files.is_secret(&self.display(path))
    }

    fn display(&self, path: &str) -> String {
        join(&self.path, path)
    }
}
