//! The per-product traits that [`Files`] replaces, and an adapter from each of them.

#![expect(deprecated, reason = "this is where the former names are kept")]

use std::sync::Arc;

use zeroize::Zeroizing;

use crate::{Cause, Contents, DecryptSops, Entries, FileError, Files};

/// Implements [`Files`] on top of one of the older traits.
#[deprecated(note = "implement `strata_files::Files`")]
pub struct Adapter<T: ?Sized>(pub Arc<T>);

/// The files of a Hiera tree.
#[deprecated(note = "implement `strata_files::Files`")]
pub trait HieraFiles: Send + Sync {
    /// Reads a file, or returns `None` if it does not exist.
    fn read(&self, path: &str) -> Result<Option<Vec<u8>>, FilesError>;

    /// See [`Files::exists`].
    fn exists(&self, path: &str) -> bool;

    /// See [`Files::glob`].
    fn glob(&self, pattern: &str) -> Result<Vec<String>, FilesError>;

    /// Lists the sorted names in a directory. A missing directory is empty.
    fn list(&self, directory: &str) -> Result<Vec<String>, FilesError>;
}

/// The error type of [`HieraFiles`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[deprecated(note = "use `strata_files::FileError`")]
pub struct FilesError {
    /// Describes the problem and names the file.
    pub message: String,
    /// Suggests a fix.
    pub hint: Option<String>,
}

impl From<FilesError> for FileError {
    fn from(error: FilesError) -> Self {
        Self { hint: error.hint, ..Self::new(Cause::Operation, error.message) }
    }
}

impl From<FileError> for FilesError {
    fn from(error: FileError) -> Self {
        Self { message: error.message, hint: error.hint }
    }
}

impl Files for Adapter<dyn HieraFiles> {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        self.0.read(path)?.map(|bytes| Contents::Owned(bytes).within(limit)).transpose()
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        match entries {
            Entries::All => Ok(Some(self.0.list(directory)?)),
            Entries::Files | Entries::Directories => Err(cannot_list(directory)),
        }
    }

    fn exists(&self, path: &str) -> bool {
        self.0.exists(path)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        Ok(self.0.glob(pattern)?)
    }
}

#[cfg(feature = "disk")]
impl HieraFiles for crate::Disk {
    fn read(&self, path: &str) -> Result<Option<Vec<u8>>, FilesError> {
        Ok(Files::read(self, path, u64::MAX)?.map(Contents::into_vec))
    }

    fn exists(&self, path: &str) -> bool {
        Files::exists(self, path)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FilesError> {
        Ok(Files::glob(self, pattern)?)
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, FilesError> {
        Ok(Files::list(self, directory, Entries::All)?.unwrap_or_default())
    }
}

/// The layers of a manifest.
#[deprecated(note = "implement `strata_files::Files`")]
pub trait LayerFiles: Send + Sync {
    /// See [`Files::read`].
    fn read(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, FileError>;

    /// See [`DecryptSops::decrypt_sops`].
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError>;
}

impl Files for Adapter<dyn LayerFiles> {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        Ok(self.0.read(path, limit)?.map(Contents::Owned))
    }

    fn list(&self, directory: &str, _: Entries) -> Result<Option<Vec<String>>, FileError> {
        Err(cannot_list(directory))
    }
}

impl DecryptSops for Adapter<dyn LayerFiles> {
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError> {
        self.0.decrypt_sops(cipher, json, limit)
    }
}

/// The files of a configuration's modules.
#[deprecated(note = "implement `strata_files::Files`")]
pub trait ModuleFiles: Send + Sync {
    /// See [`Files::list`] and [`Entries::Files`].
    fn list(&self, directory: &str) -> Result<Option<Vec<String>>, FileError>;

    /// See [`Files::list`] and [`Entries::Directories`]. Only `fileset` needs this.
    fn directories(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
        let message = format!("the directories in `{directory}` cannot be listed here");
        Err(FileError::new(Cause::Operation, message))
    }

    /// Reads a file, or returns `None` if it does not exist.
    fn read(&self, path: &str) -> Result<Option<Arc<[u8]>>, FileError>;

    /// See [`Files::display`].
    fn shown(&self, path: &str) -> String {
        path.to_owned()
    }
}

impl Files for Adapter<dyn ModuleFiles> {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        self.0.read(path)?.map(|bytes| Contents::Shared(bytes).within(limit)).transpose()
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        match entries {
            Entries::Files => self.0.list(directory),
            Entries::Directories => self.0.directories(directory),
            Entries::All => Err(cannot_list(directory)),
        }
    }

    fn display(&self, path: &str) -> String {
        self.0.shown(path)
    }
}

/// Each older trait offers only the listings that its product needs.
fn cannot_list(directory: &str) -> FileError {
    FileError::new(Cause::Operation, format!("cannot list `{directory}`"))
        .with_help("implement `strata_files::Files`")
}
