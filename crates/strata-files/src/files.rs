//! The [`Files`] trait.

use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

use crate::{FileError, glob};

/// A read-only set of files. Only [`read`](Self::read) and [`list`](Self::list) are required.
///
/// Paths are UTF-8 with `/` as the separator, and `.` is the base directory. The implementation decides
/// whether to accept absolute paths, `..` and symbolic links.
pub trait Files: Send + Sync {
    /// Reads a file, or returns `None` if it does not exist.
    ///
    /// A file larger than `limit` bytes is an error with [`FileError::too_large`] set. An implementation
    /// may have a lower limit of its own; pass `u64::MAX` to rely on that.
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError>;

    /// Lists the names in a directory in byte order, or returns `None` if it does not exist.
    /// Includes hidden names, but not `.` and `..`.
    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError>;

    /// Returns whether there is an accessible file or directory at `path`.
    fn exists(&self, path: &str) -> bool {
        is_file(self, path) || matches!(self.list(path, Entries::Files), Ok(Some(_)))
    }

    /// Returns the files that match a pattern, in the order of Ruby's `Dir.glob`. Omits directories.
    ///
    /// | syntax | matches |
    /// | --- | --- |
    /// | `*`, `?` | any characters, one character; never `/` or a leading dot |
    /// | `[a-z]`, `[^a]`, `[!a]` | one character in the set, or not in it |
    /// | `{a,b}` | each alternative, from left to right; may be nested |
    /// | `**/` | any number of directories, except hidden ones and symbolic links |
    /// | `\x` | a literal `x` |
    ///
    /// The walk is depth first, in byte order within each directory. `{a,b}` returns all matches of `a`
    /// before those of `b`, except after `**/`, where all matches are in name order. An unclosed brace
    /// matches nothing. A pattern without wildcards matches the file itself, if it exists. An unreadable
    /// directory is an error, as is exceeding one of the [`limits`](crate::limits).
    ///
    /// These rules were observed in Ruby 3.1. Strata also finds two kinds of match that Ruby misses:
    /// `**/*/{a,b}`, and an alternative containing a slash after `**/`.
    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        glob_by_listing(self, pattern)
    }

    /// Returns a name that all paths to one file share, such as a symbolic link and its target.
    fn identity(&self, path: &str) -> String {
        path.to_owned()
    }

    /// Returns whether all values in a file may be secrets, because something decrypted it on the way.
    fn is_secret(&self, _path: &str) -> bool {
        false
    }

    /// Returns the name to use for `path` in messages.
    fn display(&self, path: &str) -> String {
        path.to_owned()
    }
}

/// Probes with a limit of zero, so nothing is read.
pub(crate) fn is_file(files: &(impl Files + ?Sized), path: &str) -> bool {
    matches!(files.read(path, 0), Ok(Some(_)) | Err(FileError { too_large: true, .. }))
}

/// Selects the entries that [`Files::list`] returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Entries {
    /// Every entry.
    All,
    /// Everything but directories, including symbolic links.
    Files,
    /// Directories only.
    Directories,
}

impl Entries {
    /// Returns whether the selection includes an entry.
    pub fn includes(self, is_directory: bool) -> bool {
        match self {
            Self::All => true,
            Self::Files => !is_directory,
            Self::Directories => is_directory,
        }
    }
}

/// The bytes of a file, in whichever form avoids a copy. `Debug` shows only the length.
#[derive(Clone)]
pub enum Contents {
    /// Read for this caller.
    Owned(Vec<u8>),
    /// Also held by the implementation.
    Shared(Arc<[u8]>),
}

impl Contents {
    /// Converts to a vector, copying only if the bytes are shared.
    pub fn into_vec(self) -> Vec<u8> {
        match self {
            Self::Owned(bytes) => bytes,
            Self::Shared(bytes) => bytes.to_vec(),
        }
    }

    /// Converts to a shared slice, copying only if the bytes are owned.
    pub fn into_shared(self) -> Arc<[u8]> {
        match self {
            Self::Owned(bytes) => bytes.into(),
            Self::Shared(bytes) => bytes,
        }
    }

    /// Applies the `limit` of [`Files::read`] to bytes that are already in memory.
    pub fn within(self, limit: u64) -> Result<Self, FileError> {
        if self.len() as u64 > limit { Err(FileError::larger_than(limit)) } else { Ok(self) }
    }
}

impl Deref for Contents {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Self::Owned(bytes) => bytes,
            Self::Shared(bytes) => bytes,
        }
    }
}

impl From<Vec<u8>> for Contents {
    fn from(bytes: Vec<u8>) -> Self {
        Self::Owned(bytes)
    }
}

impl From<Arc<[u8]>> for Contents {
    fn from(bytes: Arc<[u8]>) -> Self {
        Self::Shared(bytes)
    }
}

impl fmt::Debug for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Contents({} bytes)", self.len())
    }
}

/// The default of [`Files::glob`], for an implementation that adds to it.
pub fn glob_by_listing(
    files: &(impl Files + ?Sized),
    pattern: &str,
) -> Result<Vec<String>, FileError> {
    glob::glob(&glob::AnyFiles(files), pattern)
}
