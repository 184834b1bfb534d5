//! The layers and modules of a project, read without following symbolic links.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};
use std::{fmt, io};

use strata_files::path::PathExt as _;
use strata_files::{Contents, Entries, FileError, Files};
use zeroize::Zeroizing;

use crate::limits::MAX_FILE_BYTES;
use crate::nofollow::Root;

/// A boxed closure that implements [`strata_files::DecryptSops`].
pub type DecryptSops =
    Box<dyn Fn(&[u8], bool, u64) -> Result<Zeroizing<Vec<u8>>, FileError> + Send + Sync>;

/// The layers under a manifest's directory.
///
/// Reads only regular files, follows no symbolic links and caches nothing.
pub struct ManifestFiles {
    root: Root,
    decrypt: DecryptSops,
}

impl ManifestFiles {
    /// Opens a directory. An empty path is the working directory. `decrypt` handles encrypted layers.
    pub fn open(directory: &Path, decrypt: DecryptSops) -> io::Result<Self> {
        Ok(Self { root: Root::open(directory)?, decrypt })
    }
}

impl Files for ManifestFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        Ok(self.root.read(path, limit)?.map(Contents::Owned))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        Ok(self.root.list(directory, entries)?)
    }
}

impl strata_files::DecryptSops for ManifestFiles {
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError> {
        (self.decrypt)(cipher, json, limit)
    }
}

impl fmt::Debug for ManifestFiles {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ManifestFiles").field("root", &self.root).finish_non_exhaustive()
    }
}

/// The files under a root module's directory.
///
/// Reads only regular files of at most [`MAX_FILE_BYTES`] and follows no symbolic links. Caches each file,
/// so all hosts in a run see the same contents.
#[derive(Debug)]
pub struct ConfigurationFiles {
    root: Root,
    directory: PathBuf,
    cache: RwLock<HashMap<String, Arc<[u8]>>>,
}

impl ConfigurationFiles {
    /// Opens a directory. An empty path is the working directory.
    pub fn open(directory: &Path) -> io::Result<Self> {
        let root = Root::open(directory)?;
        Ok(Self { root, directory: directory.to_owned(), cache: RwLock::default() })
    }
}

impl Files for ConfigurationFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let share = |bytes| Contents::Shared(bytes).within(limit).map(Some);
        if let Some(bytes) = self.cache.read().unwrap_or_else(PoisonError::into_inner).get(path) {
            return share(Arc::clone(bytes));
        }
        let Some(bytes) = self.root.read(path, limit.min(MAX_FILE_BYTES))? else { return Ok(None) };
        let mut cache = self.cache.write().unwrap_or_else(PoisonError::into_inner);
        // If two threads race, the first one wins.
        share(Arc::clone(cache.entry(path.to_owned()).or_insert_with(|| bytes.into())))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        Ok(self.root.list(directory, entries)?)
    }

    /// Prefixes the directory as it was passed to [`open`](Self::open).
    fn display(&self, path: &str) -> String {
        let directory = self.directory.as_path();
        let here = directory.as_os_str().is_empty() || directory == Path::new(".");
        if here { path.to_owned() } else { directory.join(path).slashed().into_owned() }
    }
}
