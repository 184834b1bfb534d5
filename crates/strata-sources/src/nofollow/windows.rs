//! Opens each path component without following it, and holds it open until the read ends.
//!
//! Windows has no `openat`. But nobody can rename or delete a file or directory while it is open
//! without `FILE_SHARE_DELETE`, so the path keeps leading to the components that were checked. See
//! `CreateFileW` in Microsoft's documentation, and `docs/platforms.md` for the limits of this.

use std::fs::{self, File, FileType};
use std::io::{self, ErrorKind};
use std::os::windows::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use strata_files::Entries;

use super::{ReadError, components, read_open};

const FILE_SHARE_READ: u32 = 0x1;
const FILE_SHARE_WRITE: u32 = 0x2;
const FILE_FLAG_OPEN_REPARSE_POINT: u32 = 0x0020_0000;
/// Allows opening a directory.
const FILE_FLAG_BACKUP_SEMANTICS: u32 = 0x0200_0000;

/// The path is canonical. Its `\\?\` makes `NUL` an ordinary name, and keeps trailing dots and spaces.
#[derive(Debug)]
pub(crate) struct Root(PathBuf);

/// A path without links.
struct Held {
    path: PathBuf,
    kind: FileType,
    _components: Vec<File>,
}

impl Root {
    /// Links in the path to the root itself are followed.
    pub(crate) fn open(path: &Path) -> io::Result<Self> {
        let path = Path::new(".").join(path).canonicalize()?;
        if path.is_dir() { Ok(Self(path)) } else { Err(ErrorKind::NotADirectory.into()) }
    }

    pub(crate) fn read(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, ReadError> {
        let Some(held) = self.hold(&components(path)?)? else { return Ok(None) };
        if held.kind.is_dir() {
            return Err(ReadError::Directory);
        }
        // The held handle would bypass the drivers that provide cloud and deduplicated files.
        read_open(File::open(&held.path)?, limit).map(Some)
    }

    pub(crate) fn list(
        &self,
        path: &str,
        entries: Entries,
    ) -> Result<Option<Vec<String>>, ReadError> {
        let components = components(path)?;
        let Some(held) = self.hold(&components)? else { return Ok(None) };
        if !held.kind.is_dir() {
            return Err(ReadError::NoDirectory(components.len()));
        }
        let mut names = Vec::new();
        for entry in fs::read_dir(&held.path)? {
            let entry = entry?;
            if entries.includes(entry.file_type()?.is_dir()) {
                names.push(entry.file_name().into_string().map_err(|_| ReadError::NotUtf8)?);
            }
        }
        names.sort_unstable();
        Ok(Some(names))
    }

    fn hold(&self, components: &[&str]) -> Result<Option<Held>, ReadError> {
        if components.iter().any(|name| name.contains('\\')) {
            return Err(ReadError::Backslash);
        }
        let mut path = self.0.clone();
        let (mut handles, mut kind) = (Vec::new(), path.metadata()?.file_type());
        for (at, name) in components.iter().enumerate() {
            if !kind.is_dir() {
                return Err(ReadError::NoDirectory(at));
            }
            // No file has such a name. It would select a drive or an alternate data stream.
            if name.contains(':') {
                return Ok(None);
            }
            path.push(name);
            let Some(handle) = open(&path)? else { return Ok(None) };
            kind = handle.metadata()?.file_type();
            // This includes junctions and mount points.
            if kind.is_symlink() {
                return Err(ReadError::Link(at + 1));
            }
            handles.push(handle);
        }
        Ok(Some(Held { path, kind, _components: handles }))
    }
}

fn open(path: &Path) -> io::Result<Option<File>> {
    let opened = File::options()
        .read(true)
        .share_mode(FILE_SHARE_READ | FILE_SHARE_WRITE)
        .custom_flags(FILE_FLAG_OPEN_REPARSE_POINT | FILE_FLAG_BACKUP_SEMANTICS)
        .open(path);
    match opened {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::InvalidFilename) => {
            Ok(None)
        }
        opened => opened.map(Some),
    }
}
