//! Finds the symbolic links that `strata compile` refuses although no file is behind them.

use std::sync::{Mutex, PoisonError};

use hashbrown::HashMap;
use strata_files::path::join;
use strata_files::{Cause, Entries, FileError, Files};

/// By directory, the sorted names that are not directories. Many hosts miss their layer in the same one.
#[derive(Default)]
pub(super) struct Listings(Mutex<HashMap<String, Vec<String>>>);

impl Listings {
    /// Fails if any name along `path`, which starts at `top`, is a link or a file.
    pub(super) fn require_directories(
        &self,
        files: &dyn Files,
        top: &str,
        path: &str,
    ) -> Result<(), FileError> {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut directory = join(top, ".");
        for name in path.split('/') {
            // A directory that may be entered but not listed is not an error for `strata compile`.
            let list = || files.list(&directory, Entries::Files).ok().flatten().unwrap_or_default();
            let names = known.entry(directory.clone()).or_insert_with(list);
            if names.binary_search_by(|known| known.as_str().cmp(name)).is_ok() {
                let message = "its path has a symbolic link, or a file instead of a directory";
                let error = FileError::new(Cause::Configuration, message);
                return Err(
                    error.with_help("check the path, and replace a link with a copy of its target")
                );
            }
            directory = join(&directory, name);
        }
        Ok(())
    }
}
