//! Stronger guarantees on Linux, using `O_TMPFILE` and `RENAME_EXCHANGE`.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use rustix::fs::{AtFlags, CWD, Mode, OFlags, RenameFlags, linkat, openat, renameat_with};
use rustix::io::Errno;
use rustix::path::Arg;
use tempfile::TempPath;

use super::replace::has_content;

/// Returns `None`, with nothing changed, if the caller needs to use the fallback.
pub(super) fn create_new(directory: &File, name: &OsStr, content: &[u8]) -> Option<io::Result<()>> {
    let file = match open_unnamed(directory) {
        Ok(file) => file,
        // The file system or the kernel does not support `O_TMPFILE`.
        Err(Errno::OPNOTSUPP | Errno::ISDIR | Errno::INVAL | Errno::NOSYS) => return None,
        Err(error) => return Some(Err(error.into())),
    };
    if let Err(error) = super::write_and_sync(&file, content) {
        return Some(Err(error));
    }
    match link(&file, directory, name) {
        Ok(()) => Some(Ok(())),
        // `/proc` is not mounted, or hard links are not supported.
        Err(Errno::NOENT | Errno::PERM | Errno::OPNOTSUPP | Errno::XDEV) => None,
        Err(error) => Some(Err(error.into())),
    }
}

/// The file disappears on close unless it is linked first.
pub(super) fn open_unnamed(directory: &File) -> rustix::io::Result<File> {
    let flags = OFlags::TMPFILE | OFlags::WRONLY | OFlags::CLOEXEC;
    openat(directory, c".", flags, Mode::RUSR | Mode::WUSR).map(File::from)
}

/// Uses the method described under `O_TMPFILE` in open(2). Never replaces an existing file.
pub(super) fn link(file: &File, directory: &File, name: impl Arg) -> rustix::io::Result<()> {
    let open = format!("/proc/self/fd/{}", file.as_raw_fd());
    linkat(CWD, open, directory, name, AtFlags::SYMLINK_FOLLOW)
}

/// Replaces a file if it still contains `read`, and returns whether it did. If the file system
/// cannot exchange names, returns the new file in `Err`.
///
/// Checking and then renaming would lose an edit saved in between. So this swaps the files first,
/// checks the old one, and swaps back if it has changed.
pub(super) fn replace(
    mut new: TempPath,
    target: &Path,
    read: &[u8],
) -> Result<io::Result<bool>, TempPath> {
    let exchange = |new: &Path| renameat_with(CWD, new, CWD, target, RenameFlags::EXCHANGE);
    let mut put_in = identity(&new);
    match exchange(&new) {
        Ok(()) if has_content(&new, read) => return Ok(Ok(true)),
        Ok(()) => {}
        Err(Errno::NOENT) => return Ok(Ok(false)),
        Err(Errno::INVAL | Errno::NOSYS) => return Err(new),
        Err(error) => return Ok(Err(error.into())),
    }
    loop {
        let taken_out = identity(&new);
        if let Err(error) = exchange(&new) {
            new.disable_cleanup(true);
            let message =
                format!("{error} (the other program's version is in `{}`)", new.display());
            return Ok(Err(io::Error::new(error.kind(), message)));
        }
        // A different file means that an even newer version was just saved, so swap again.
        if identity(&new) == put_in {
            return Ok(Ok(false));
        }
        put_in = taken_out;
    }
}

fn identity(path: &Path) -> Option<(u64, u64)> {
    fs::symlink_metadata(path).ok().map(|file| (file.dev(), file.ino()))
}
