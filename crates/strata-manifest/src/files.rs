//! How the files of a configuration come in.

use std::sync::Arc;

use zeroize::Zeroizing;

use crate::Cause;

/// The files below the directory of the root module. The rim implements it; this crate does no I/O.
///
/// Paths are relative to that directory (`.` is the directory itself), their components separated by `/`
/// and checked: none is empty or `..`. A symbolic link on the way and what is no regular file are errors
/// of the configuration.
pub trait ModuleFiles: Send + Sync {
    /// The names of the files directly in a directory, sorted; `None` if there is no such directory.
    fn list(&self, directory: &str) -> Result<Option<Vec<String>>, FileError>;

    /// The names of the directories directly in a directory, sorted; `None` if there is no such directory.
    /// Needed only for patterns of `fileset` that match files in subdirectories.
    fn directories(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
        Err(FileError {
            cause: Cause::Operation,
            too_large: false,
            message: format!("the directories in `{directory}` cannot be listed here"),
            hint: None,
        })
    }

    /// The content of a file, the same allocation for all who ask in one run; `None` if there is no such
    /// file.
    fn read(&self, path: &str) -> Result<Option<Arc<[u8]>>, FileError>;

    /// The name that people know a file by, as it stands in messages.
    fn shown(&self, path: &str) -> String {
        path.to_owned()
    }
}

/// The files of a manifest, below its directory. The rim implements it; this crate does no I/O.
pub trait LayerFiles: Send + Sync {
    /// The content of a file of at most `limit` bytes, `None` if it or a directory on the way does not
    /// exist. `path` is relative to the directory of the manifest, its components are separated by `/` and
    /// were checked: none is empty, `.` or `..`.
    fn read(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, FileError>;

    /// The plain text, as JSON of at most `limit` bytes, of what `sops` encrypted; it is wiped when dropped.
    /// `json` tells that the layer is JSON, else it is YAML.
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError>;
}

/// A file that is there and is not taken. No content is in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileError {
    /// Whose fault it is: a symbolic link, a special file or one beyond a limit is the configuration's.
    pub cause: super::Cause,
    /// Whether it has, or stands for, more than the asked number of bytes: who asked names the limit.
    pub too_large: bool,
    /// What went wrong, without the name of the file: it reads on behind "cannot be read: ".
    pub message: String,
    /// What to do.
    pub hint: Option<String>,
}
