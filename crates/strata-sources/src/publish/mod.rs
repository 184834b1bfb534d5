//! Writes files atomically, without overwriting anyone else's changes.
//!
//! The contents are written and synced before the file gets its name. Where the file system allows,
//! it has no name at all until then, so a killed writer leaves neither a partial bundle nor its
//! secrets. Elsewhere it has a random temporary name, which a killed writer leaves behind.
//!
//! Windows has no modes. There, a file gets the permissions that its directory passes on.

#[cfg(unix)]
mod attributes;
#[cfg(target_os = "linux")]
mod linux;
mod replace;

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use strata_files::path::PathExt as _;
use tempfile::NamedTempFile;

#[cfg(unix)]
pub use attributes::{ACL, copy_extended_attributes, set_selinux_label};
pub use replace::{create, replace};

/// An error writing a file. No partial file remains.
#[derive(Debug)]
pub enum PublishError {
    /// The name is taken by a file, a directory or a link, even a dangling one.
    Exists {
        /// The path of the file.
        path: PathBuf,
    },
    /// The file changed after it was read.
    Changed {
        /// The path of the file.
        path: PathBuf,
    },
    /// Any other I/O error.
    Io {
        /// The path of the file or directory.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
}

impl PublishError {
    fn new(path: PathBuf, source: io::Error) -> Self {
        match source.kind() {
            io::ErrorKind::AlreadyExists => Self::Exists { path },
            _ => Self::Io { path, source },
        }
    }

    fn describe(&self) -> (String, String) {
        let (message, help): (String, &str) = match self {
            Self::Exists { path } => (
                format!("`{}` already exists", path.slashed()),
                "remove it, or choose a different name",
            ),
            Self::Changed { path } => (
                format!("`{}` was changed by another program", path.slashed()),
                "run the command again",
            ),
            Self::Io { path, source } => (
                format!("cannot write `{}`: {source}", path.slashed()),
                "check that the directory exists, is writable and has free space",
            ),
        };
        (message, help.to_owned())
    }
}

message_and_help!(PublishError);

impl std::error::Error for PublishError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::Io { source, .. } => Some(source),
            _ => None,
        }
    }
}

/// Creates a file with mode 0600, regardless of the umask, and syncs its directory. Fails if it
/// exists.
pub fn create_new(path: &Path, content: &[u8]) -> Result<(), PublishError> {
    let error = |source| PublishError::new(path.to_owned(), source);
    let name = path.file_name().ok_or_else(|| error(io::ErrorKind::InvalidInput.into()))?;
    // Report directory errors against the file, because that is the path the user gave.
    let directory = path.parent().unwrap_or(Path::new(""));
    let publisher = Publisher::at(directory).map_err(error)?;
    publisher.create_new(name, content)?;
    publisher.sync()
}

/// Creates many files in one directory and syncs the directory only once. Share it between threads
/// to overlap their waits for the disk.
#[derive(Debug)]
pub struct Publisher {
    #[cfg(unix)]
    directory: File,
    path: PathBuf,
}

impl Publisher {
    /// Opens a directory. An empty path is the working directory.
    pub fn open(directory: &Path) -> Result<Self, PublishError> {
        Self::at(directory).map_err(|source| PublishError::new(directory.to_owned(), source))
    }

    fn at(path: &Path) -> io::Result<Self> {
        let directory = Path::new(".").join(path);
        if !directory.metadata()?.is_dir() {
            return Err(io::ErrorKind::NotADirectory.into());
        }
        Ok(Self {
            #[cfg(unix)]
            directory: File::open(directory)?,
            path: path.to_owned(),
        })
    }

    /// Creates a file with mode 0600, regardless of the umask. Its name is durable only after
    /// [`Publisher::sync`]. After an earlier crash, the file is either complete or absent.
    pub fn create_new(&self, name: &OsStr, content: &[u8]) -> Result<(), PublishError> {
        let error = |source| PublishError::new(self.path.join(name), source);
        #[cfg(target_os = "linux")]
        if let Some(done) = linux::create_new(&self.directory, name, content) {
            return done.map_err(error);
        }
        create_via_temporary(&self.path, name, content).map_err(error)
    }

    /// Replaces a regular file that still contains `read` with a new one of mode 0600. Unlike
    /// [`replace`], this never follows a link. After a crash, the file is either old or new.
    pub fn replace(&self, name: &OsStr, read: &[u8], content: &[u8]) -> Result<(), PublishError> {
        let path = self.path.join(name);
        let write = |file: &File| write_and_sync(file, content);
        match std::path::absolute(&path).and_then(|target| replace::swap(&target, read, write)) {
            Ok(true) => Ok(()),
            Ok(false) => Err(PublishError::Changed { path }),
            Err(source) => Err(PublishError::Io { path, source }),
        }
    }

    /// Syncs the directory, making all files created so far durable.
    pub fn sync(&self) -> Result<(), PublishError> {
        // Windows and some file systems cannot sync directories.
        #[cfg(unix)]
        if let Err(error) = self.directory.sync_all()
            && error.kind() != io::ErrorKind::InvalidInput
        {
            return Err(PublishError::new(self.path.clone(), error));
        }
        Ok(())
    }
}

fn write_and_sync(mut file: &File, content: &[u8]) -> io::Result<()> {
    #[cfg(unix)]
    file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
    file.write_all(content)?;
    file.sync_all()
}

/// The portable fallback for `O_TMPFILE`.
fn create_via_temporary(directory: &Path, name: &OsStr, content: &[u8]) -> io::Result<()> {
    let _writing = crate::temporary::writing();
    let file = NamedTempFile::new_in(directory)?;
    write_and_sync(file.as_file(), content)?;
    file.persist_noclobber(directory.join(name))?;
    Ok(())
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn fallback_creates_private_files_without_overwriting() {
        let directory = tempfile::tempdir().unwrap();
        let create =
            |name: &str| super::create_via_temporary(directory.path(), name.as_ref(), b"content");
        create("a").unwrap();
        let a = directory.path().join("a");
        assert_eq!(fs::read(&a).unwrap(), b"content");
        assert_eq!(fs::metadata(&a).unwrap().permissions().mode() & 0o7777, 0o600);
        fs::write(&a, "precious").unwrap();
        fs::create_dir(directory.path().join("b")).unwrap();
        for name in ["a", "b"] {
            assert_eq!(create(name).unwrap_err().kind(), std::io::ErrorKind::AlreadyExists);
        }
        assert_eq!(fs::read(&a).unwrap(), b"precious");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);
    }
}
