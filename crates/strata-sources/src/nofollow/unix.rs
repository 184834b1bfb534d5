//! Opens each path component relative to its parent, with `O_NOFOLLOW`.
//!
//! Reads stay inside the root even if someone swaps a file for a link concurrently. Special files
//! are rejected without blocking.

use std::io;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::path::Path;

use rustix::fs::{AtFlags, CWD, Dir, FileType, Mode, OFlags, openat, statat};
use rustix::io::Errno;
use strata_files::Entries;

use super::{ReadError, components, read_open};

/// `O_PATH` allows passing through a directory without permission to list it.
#[cfg(target_os = "linux")]
const TRAVERSE: OFlags = OFlags::PATH.union(OFlags::DIRECTORY).union(OFlags::CLOEXEC);
#[cfg(not(target_os = "linux"))]
const TRAVERSE: OFlags = OFlags::RDONLY.union(OFlags::DIRECTORY).union(OFlags::CLOEXEC);

#[derive(Debug)]
pub(crate) struct Root(OwnedFd);

impl Root {
    /// Links in the path to the root itself are followed.
    pub(crate) fn open(path: &Path) -> io::Result<Self> {
        let path = if path.as_os_str().is_empty() { Path::new(".") } else { path };
        Ok(Self(openat(CWD, path, TRAVERSE, Mode::empty())?))
    }

    pub(crate) fn read(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, ReadError> {
        let components = components(path)?;
        let Some((name, above)) = components.split_last() else { return Err(ReadError::Directory) };
        let Some(directory) = self.walk(above)? else { return Ok(None) };
        let directory = directory.as_fd();
        match kind(directory, name)? {
            None => return Ok(None),
            Some(FileType::RegularFile) => {}
            Some(FileType::Symlink) => return Err(ReadError::Link(components.len())),
            Some(FileType::Directory) => return Err(ReadError::Directory),
            Some(_) => return Err(ReadError::Special),
        }
        // The file may have been replaced since the check, possibly by a link or a pipe.
        let flags =
            OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::NOCTTY | OFlags::CLOEXEC;
        match openat(directory, *name, flags, Mode::empty()) {
            Ok(file) => read_open(file.into(), limit).map(Some),
            Err(Errno::NOENT) => Ok(None),
            Err(Errno::LOOP) => Err(ReadError::Link(components.len())),
            Err(error) => Err(error.into()),
        }
    }

    pub(crate) fn list(
        &self,
        path: &str,
        entries: Entries,
    ) -> Result<Option<Vec<String>>, ReadError> {
        let Some(directory) = self.walk(&components(path)?)? else { return Ok(None) };
        let directory = directory.as_fd();
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC;
        let listed = openat(directory, c".", flags, Mode::empty())?;
        let mut names = Vec::new();
        for entry in Dir::new(listed)? {
            let entry = entry?;
            let name = entry.file_name();
            let kind = match entry.file_type() {
                FileType::Unknown => match statat(directory, name, AtFlags::SYMLINK_NOFOLLOW) {
                    Ok(stat) => FileType::from_raw_mode(stat.st_mode),
                    Err(Errno::NOENT) => continue,
                    Err(error) => return Err(error.into()),
                },
                known => known,
            };
            if entries.includes(kind == FileType::Directory) && name != c"." && name != c".." {
                names.push(name.to_str().map_err(|_| ReadError::NotUtf8)?.to_owned());
            }
        }
        names.sort_unstable();
        Ok(Some(names))
    }

    fn walk(&self, components: &[&str]) -> Result<Option<DirFd<'_>>, ReadError> {
        let mut current = DirFd::Root(self.0.as_fd());
        for (at, name) in components.iter().enumerate() {
            match openat(current.as_fd(), *name, TRAVERSE | OFlags::NOFOLLOW, Mode::empty()) {
                Ok(next) => current = DirFd::Below(next),
                Err(Errno::NOENT) => return Ok(None),
                Err(Errno::LOOP | Errno::NOTDIR) => {
                    return Err(match kind(current.as_fd(), name)? {
                        Some(FileType::Symlink) => ReadError::Link(at + 1),
                        _ => ReadError::NoDirectory(at + 1),
                    });
                }
                Err(error) => return Err(error.into()),
            }
        }
        Ok(Some(current))
    }
}

enum DirFd<'a> {
    Root(BorrowedFd<'a>),
    Below(OwnedFd),
}

impl AsFd for DirFd<'_> {
    fn as_fd(&self) -> BorrowedFd<'_> {
        match self {
            Self::Root(directory) => *directory,
            Self::Below(directory) => directory.as_fd(),
        }
    }
}

/// Returns `None` if the name does not exist.
fn kind(directory: BorrowedFd<'_>, name: &str) -> Result<Option<FileType>, ReadError> {
    match statat(directory, name, AtFlags::SYMLINK_NOFOLLOW) {
        Ok(stat) => Ok(Some(FileType::from_raw_mode(stat.st_mode))),
        Err(Errno::NOENT) => Ok(None),
        Err(error) => Err(error.into()),
    }
}

impl From<Errno> for ReadError {
    fn from(error: Errno) -> Self {
        Self::Io(error.into())
    }
}
