//! Reads files under a directory without following symbolic links.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

use std::fs::File;
use std::io::{self, Read as _};

use strata_files::{Cause, FileError};

#[cfg(unix)]
pub(crate) use unix::Root;
#[cfg(windows)]
pub(crate) use windows::Root;

/// Path components are numbered from 1.
#[derive(Debug)]
pub(crate) enum ReadError {
    Link(usize),
    NoDirectory(usize),
    Outside,
    #[cfg(windows)]
    Backslash,
    Directory,
    /// A pipe, socket or device.
    Special,
    TooLarge(u64),
    NotUtf8,
    Io(io::Error),
}

fn components(path: &str) -> Result<Vec<&str>, ReadError> {
    let component = |name: &&str| *name != ".";
    let components: Vec<&str> = path.split('/').filter(component).collect();
    if components.iter().any(|name| name.is_empty() || *name == "..") {
        return Err(ReadError::Outside);
    }
    Ok(components)
}

fn read_open(file: File, limit: u64) -> Result<Vec<u8>, ReadError> {
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return Err(ReadError::Special);
    }
    if metadata.len() > limit {
        return Err(ReadError::TooLarge(limit));
    }
    // The spare byte detects the end of the file without growing the buffer.
    let mut bytes =
        Vec::with_capacity(usize::try_from(metadata.len()).unwrap_or(0).saturating_add(1));
    file.take(limit.saturating_add(1)).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(ReadError::TooLarge(limit)) } else { Ok(bytes) }
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

impl From<ReadError> for FileError {
    fn from(error: ReadError) -> Self {
        let cause = match &error {
            ReadError::Directory | ReadError::Io(_) => Cause::Operation,
            _ => Cause::Configuration,
        };
        let (message, help) = match error {
            ReadError::TooLarge(limit) => return Self::larger_than(limit),
            ReadError::Link(at) => (
                format!("component {at} of its path is a symbolic link"),
                "replace the link with a copy of its target",
            ),
            ReadError::NoDirectory(at) => {
                (format!("component {at} of its path is not a directory"), "check the path")
            }
            ReadError::Outside => (
                "its path contains `..` or an empty component".to_owned(),
                "use a relative path inside the directory, with one `/` between names",
            ),
            #[cfg(windows)]
            ReadError::Backslash => {
                ("its path contains `\\`".to_owned(), "write `/` between names, on every system")
            }
            ReadError::Directory => {
                ("it is a directory".to_owned(), "specify a file in the directory")
            }
            ReadError::Special => (
                "it is a pipe, socket or device, not a regular file".to_owned(),
                "copy its contents to a regular file",
            ),
            ReadError::NotUtf8 => {
                ("it contains a name that is not valid UTF-8".to_owned(), "rename the file")
            }
            ReadError::Io(error) if error.kind() == io::ErrorKind::PermissionDenied => {
                (error.to_string(), "check the permissions of the file and its parent directories")
            }
            ReadError::Io(error) => {
                (error.to_string(), "check the path and the file system it is on")
            }
        };
        Self::new(cause, message).with_help(help)
    }
}
