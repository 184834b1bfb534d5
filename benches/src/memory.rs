//! In-memory files, so that benchmarks do not measure the disk.

use std::collections::HashMap;

use strata_hiera::{Files, FilesError};

/// Files by path. Globs are unsupported, because no data set uses them.
#[derive(Clone, Debug, Default)]
pub struct MemoryFiles(HashMap<String, Vec<u8>>);

impl MemoryFiles {
    /// Creates the files from paths and contents.
    pub fn new(files: impl IntoIterator<Item = (String, String)>) -> Self {
        Self(files.into_iter().map(|(path, text)| (path, text.into_bytes())).collect())
    }
}

impl Files for MemoryFiles {
    fn read(&self, path: &str) -> Result<Option<Vec<u8>>, FilesError> {
        Ok(self.0.get(path).cloned())
    }

    fn exists(&self, path: &str) -> bool {
        self.0.contains_key(path)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FilesError> {
        Err(FilesError { message: format!("`{pattern}`: globs are not supported"), hint: None })
    }

    fn list(&self, _directory: &str) -> Result<Vec<String>, FilesError> {
        Ok(Vec::new())
    }
}
