//! The real file system, optionally confined to one directory.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use crate::glob::{self, Candidate, Entry, Kind, Walkable};
use crate::limits::MAX_FILE_BYTES;
use crate::path::PathExt as _;
use crate::{Contents, Entries, FileError, Files, SourceError};

/// Files on disk.
///
/// Relative paths start at the root if confined, and at the working directory otherwise. The inherent
/// methods mirror those of [`Files`], but return the more specific [`SourceError`].
#[derive(Debug, Clone)]
pub struct Disk {
    /// Canonical.
    root: Option<PathBuf>,
    max_file_bytes: u64,
}

impl Disk {
    /// Serves every file that the process can read.
    pub fn unconfined() -> Self {
        Self { root: None, max_file_bytes: MAX_FILE_BYTES }
    }

    /// Serves only files whose canonical path is under the directory `root`.
    ///
    /// Each path is resolved, checked and then opened. This does not stop someone who swaps a directory for
    /// a symbolic link in between, so untrusted users must not have write access to the tree.
    pub fn confined_to(root: impl Into<PathBuf>) -> io::Result<Self> {
        let root = fs::canonicalize(root.into())?;
        if !root.is_dir() {
            return Err(io::ErrorKind::NotADirectory.into());
        }
        Ok(Self { root: Some(root), ..Self::unconfined() })
    }

    /// Sets the size limit per file, in bytes. The default is [`MAX_FILE_BYTES`].
    #[must_use]
    pub fn with_max_file_bytes(mut self, limit: u64) -> Self {
        self.max_file_bytes = limit;
        self
    }

    /// Reads a regular file. Returns `None` if it does not exist or is a dangling link.
    pub fn read(&self, path: &str) -> Result<Option<Vec<u8>>, SourceError> {
        self.read_up_to(path, self.max_file_bytes)
    }

    /// Returns whether `path` is a regular file. Always `false` outside the root.
    pub fn is_file(&self, path: &str) -> bool {
        self.resolve(path).ok().flatten().is_some_and(|real| real.is_file())
    }

    /// Returns whether `path` is inside the root once links are resolved. It need not exist.
    pub fn contains(&self, path: &str) -> bool {
        !matches!(self.resolve(path), Err(SourceError::Outside { .. }))
    }

    /// Returns whether anything exists at `path`. Always `false` outside the root.
    pub fn exists(&self, path: &str) -> bool {
        self.resolve(path).ok().flatten().is_some_and(|real| real.exists())
    }

    /// Lists all names in a directory in byte order. Fails if it is missing or a name is not UTF-8.
    pub fn list(&self, dir: &str) -> Result<Vec<String>, SourceError> {
        self.names(dir, Entries::All)?
            .ok_or_else(|| SourceError::NoDirectory { path: dir.to_owned() })
    }

    /// See [`Files::glob`]. A match outside the root is an error.
    pub fn glob(&self, pattern: &str) -> Result<Vec<String>, SourceError> {
        glob::glob(self, pattern)
    }

    fn read_up_to(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, SourceError> {
        let Some(real) = self.resolve(path)? else { return Ok(None) };
        optional(path, open(&real))?.map(|file| read_regular(path, file, limit)).transpose()
    }

    fn names(&self, path: &str, entries: Entries) -> Result<Option<Vec<String>>, SourceError> {
        let Some(real) = self.resolve(path)? else { return Ok(None) };
        let Some(mut found) = read_dir(path, &real, usize::MAX)? else { return Ok(None) };
        found.retain(|entry| entries.includes(entry.kind == Kind::Directory));
        found.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        found.into_iter().map(|entry| entry.into_name(path).map(Some)).collect()
    }

    /// Returns the path to open, or `None` if it is already known not to exist.
    ///
    /// Every path outside the root gets the same error, so the result reveals nothing about what is there.
    fn resolve(&self, path: &str) -> Result<Option<PathBuf>, SourceError> {
        let Some(root) = &self.root else { return Ok(Some(PathBuf::from(path))) };
        let requested = root.join(path);
        let real = fs::canonicalize(&requested);
        let is_inside = match &real {
            Ok(real) => real.starts_with(root),
            Err(_) => nearest_ancestor(&requested).is_some_and(|real| real.starts_with(root)),
        };
        if !is_inside {
            return Err(SourceError::Outside { path: path.to_owned(), root: root.clone() });
        }
        optional(path, real)
    }
}

impl Files for Disk {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        Ok(self.read_up_to(path, limit.min(self.max_file_bytes))?.map(Contents::Owned))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        Ok(self.names(directory, entries)?)
    }

    fn exists(&self, path: &str) -> bool {
        self.exists(path)
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        Ok(self.glob(pattern)?)
    }

    fn identity(&self, path: &str) -> String {
        let real = self.resolve(path).ok().flatten().and_then(|path| fs::canonicalize(path).ok());
        real.map_or_else(|| path.to_owned(), |real| real.slashed().into_owned())
    }
}

impl Walkable for Disk {
    type Error = SourceError;

    fn has_file(&self, path: &str) -> Result<bool, SourceError> {
        let Some(real) = self.resolve(path)? else { return Ok(false) };
        Ok(optional(path, fs::metadata(real))?.is_some_and(|metadata| !metadata.is_dir()))
    }

    fn entries(
        &self,
        directory: &Candidate,
        limit: usize,
    ) -> Result<Option<Vec<Entry>>, SourceError> {
        let path = directory.path_or_dot();
        let real = match &self.root {
            // Its parent was checked and lists it as a real directory, so it is inside the root.
            Some(root) if directory.kind == Kind::Directory => Some(root.join(path)),
            _ => self.resolve(path)?,
        };
        real.map_or(Ok(None), |real| read_dir(path, &real, limit))
    }
}

fn nearest_ancestor(path: &Path) -> Option<PathBuf> {
    path.ancestors().skip(1).find_map(|ancestor| fs::canonicalize(ancestor).ok())
}

/// Opens in non-blocking mode, because a pipe without a writer would block before it can be rejected.
fn open(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.read(true);
    #[cfg(any(target_os = "linux", target_os = "macos"))]
    {
        const O_NONBLOCK: i32 = if cfg!(target_os = "linux") { 0o4000 } else { 4 };
        std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, O_NONBLOCK);
    }
    #[cfg(windows)]
    {
        // Without it, a directory seems to be a file without permissions (`CreateFileW`, "Directories").
        const FILE_FLAG_BACKUP_SEMANTICS: u32 = 0x0200_0000;
        std::os::windows::fs::OpenOptionsExt::custom_flags(
            &mut options,
            FILE_FLAG_BACKUP_SEMANTICS,
        );
    }
    options.open(path)
}

fn read_regular(path: &str, file: File, limit: u64) -> Result<Vec<u8>, SourceError> {
    let to_error = |error| io_error(path, error);
    let too_large = |size| SourceError::TooLarge { path: path.to_owned(), size, limit };
    let metadata = file.metadata().map_err(to_error)?;
    if metadata.is_dir() {
        return Err(SourceError::Directory { path: path.to_owned() });
    }
    if !metadata.is_file() {
        return Err(SourceError::NotRegular { path: path.to_owned() });
    }
    if metadata.len() > limit {
        return Err(too_large(metadata.len()));
    }
    // The spare byte detects the end of the file without growing the buffer.
    let mut bytes = Vec::with_capacity(usize::try_from(metadata.len()).unwrap_or(0) + 1);
    file.take(limit.saturating_add(1)).read_to_end(&mut bytes).map_err(to_error)?;
    match bytes.len() as u64 {
        size if size > limit => Err(too_large(size)),
        _ => Ok(bytes),
    }
}

fn read_dir(path: &str, real: &Path, limit: usize) -> Result<Option<Vec<Entry>>, SourceError> {
    let Some(listing) = optional(path, fs::read_dir(real))? else { return Ok(None) };
    let entries = listing.take(limit).map(|entry| {
        let entry = entry?;
        let kind = match entry.file_type()? {
            kind if kind.is_dir() => Kind::Directory,
            kind if kind.is_file() => Kind::File,
            _ => Kind::Unknown,
        };
        let (name, is_utf8) = match entry.file_name().into_string() {
            Ok(name) => (name, true),
            Err(name) => (name.to_string_lossy().into_owned(), false),
        };
        Ok(Entry { name, is_utf8, kind })
    });
    entries.collect::<io::Result<_>>().map(Some).map_err(|error| io_error(path, error))
}

/// Maps a missing file or parent directory to `None`.
fn optional<T>(path: &str, result: io::Result<T>) -> Result<Option<T>, SourceError> {
    result.map(Some).or_else(|error| match error.kind() {
        io::ErrorKind::NotFound | io::ErrorKind::NotADirectory => Ok(None),
        // A name with `::` or `*`, which a fact can produce, cannot exist there.
        io::ErrorKind::InvalidFilename if cfg!(windows) => Ok(None),
        _ => Err(io_error(path, error)),
    })
}

fn io_error(path: &str, source: io::Error) -> SourceError {
    let path = path.to_owned();
    match source.kind() {
        io::ErrorKind::PermissionDenied => SourceError::Denied { path },
        io::ErrorKind::IsADirectory => SourceError::Directory { path },
        _ => SourceError::Io { path, source },
    }
}
