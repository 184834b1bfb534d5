//! [`Place`]: lets the [`Reader`](super::Reader) list and open facts files on the disk and in a git revision alike.

use std::fs;
use std::io::{self, Read as _};
use std::path::Path;

use strata_files::path::PathExt as _;
use strata_files::{Entries, FileError, Files};

use super::input::FactsInput;

/// Where facts files are. The disk does not go through [`Files`], because that reads only whole files.
#[derive(Clone, Copy)]
pub enum Place<'f> {
    Disk,
    Version(&'f dyn Files),
}

/// A name in a directory.
pub(super) struct Listed {
    pub name: String,
    /// Also for a link to one.
    pub is_directory: bool,
    pub is_link: bool,
}

impl Place<'_> {
    pub fn is_directory(self, path: &Path) -> bool {
        match self {
            Self::Disk => path.is_dir(),
            Self::Version(files) => {
                matches!(files.list(&path.slashed(), Entries::Files), Ok(Some(_)))
            }
        }
    }

    pub(super) fn is_file(self, path: &Path) -> bool {
        match self {
            Self::Disk => path.is_file(),
            Self::Version(files) => files.exists(&path.slashed()) && !self.is_directory(path),
        }
    }

    pub(super) fn list(self, directory: &Path) -> io::Result<Vec<Listed>> {
        let mut all = Vec::new();
        if let Self::Version(files) = self {
            for name in found(files.list(&directory.slashed(), Entries::All))? {
                let is_directory = self.is_directory(&directory.join(&name));
                all.push(Listed { name, is_directory, is_link: false });
            }
            return Ok(all);
        }
        for entry in fs::read_dir(directory)? {
            let entry = entry?;
            let kind = entry.file_type()?;
            let is_link = kind.is_symlink();
            let is_directory = kind.is_dir() || is_link && entry.path().is_dir();
            let name = entry.file_name().to_string_lossy().into_owned();
            all.push(Listed { name, is_directory, is_link });
        }
        Ok(all)
    }

    pub(super) fn open(self, path: &Path) -> io::Result<FactsInput> {
        match self {
            Self::Disk => FactsInput::open(path),
            Self::Version(_) => FactsInput::of_reader(self.reader(path)?, None),
        }
    }

    /// Returns enough of a file to guess its form.
    pub(super) fn start_of(self, path: &Path) -> io::Result<String> {
        const LENGTH: u64 = 256;
        let mut bytes = Vec::new();
        self.reader(path)?.take(LENGTH).read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    fn reader(self, path: &Path) -> io::Result<Box<dyn io::Read>> {
        Ok(match self {
            Self::Disk => Box::new(fs::File::open(path)?),
            Self::Version(files) => {
                Box::new(io::Cursor::new(found(files.read(&path.slashed(), u64::MAX))?.into_vec()))
            }
        })
    }
}

/// Converts a result of [`Files`] to one of I/O, where a missing file is an error.
fn found<T>(result: Result<Option<T>, FileError>) -> io::Result<T> {
    result.map_err(|error| io::Error::other(error.message))?.ok_or(io::ErrorKind::NotFound.into())
}
