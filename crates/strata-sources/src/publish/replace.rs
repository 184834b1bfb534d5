//! Writes a user's own file.

use std::fs::{self, File, Metadata};
use std::io::{self, Write as _};
use std::path::Path;

use tempfile::{Builder, TempPath};

use super::PublishError;
use crate::temporary;

/// Replaces a file's contents, provided that they still equal `read`.
///
/// Even after a crash, the file has either the old or the new contents. It keeps its permissions,
/// its extended attributes with the ACL of Linux, and where permitted, its owner. Symbolic links are
/// followed, and other hard links keep the old contents. A read-only file is an error.
pub fn replace(path: &Path, read: &[u8], content: &[u8]) -> Result<(), PublishError> {
    match replace_unless_changed(path, read, content) {
        Ok(true) => Ok(()),
        // Another thread or process may have made the same change.
        Ok(false) if fs::canonicalize(path).is_ok_and(|target| has_content(&target, content)) => {
            Ok(())
        }
        Ok(false) => Err(PublishError::Changed { path: path.to_owned() }),
        Err(source) => Err(PublishError::Io { path: path.to_owned(), source }),
    }
}

/// Creates a file with the permissions of any new file in its directory. Fails if it exists.
///
/// Even after a crash, the file is either complete or absent.
pub fn create(path: &Path, content: &[u8]) -> Result<(), PublishError> {
    let write = || {
        let _writing = temporary::writing();
        let mut builder = Builder::new();
        builder.prefix(".strata-");
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
        let mut file = builder.tempfile_in(Path::new(".").join(path).parent().unwrap_or(path))?;
        file.write_all(content)?;
        file.as_file().sync_data()?;
        file.persist_noclobber(path)?;
        Ok(())
    };
    write().map_err(|source| PublishError::new(path.to_owned(), source))
}

fn replace_unless_changed(path: &Path, read: &[u8], content: &[u8]) -> io::Result<bool> {
    let target = fs::canonicalize(path)?;
    let before = fs::metadata(&target)?;
    if before.permissions().readonly() {
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, "it is read-only"));
    }
    let write = |mut file: &File| {
        file.write_all(content)?;
        #[cfg(unix)]
        {
            keep_owner(file, &before)?;
            super::copy_extended_attributes(&File::open(&target)?, file)?;
        }
        file.set_permissions(before.permissions())?;
        file.sync_data()
    };
    swap(&target, read, write)
}

/// Puts a new file at an absolute path, if that is still a regular file that contains `read`.
pub(super) fn swap(
    target: &Path,
    read: &[u8],
    write: impl Fn(&File) -> io::Result<()>,
) -> io::Result<bool> {
    let _writing = temporary::writing();
    let new = write_temporary(target.parent().unwrap_or(Path::new("/")), write)?;
    #[cfg(target_os = "linux")]
    let new = match super::linux::replace(new, target, read) {
        Ok(replaced) => return replaced,
        Err(new) => new,
    };
    let unchanged = has_content(target, read);
    if unchanged {
        new.persist(target)?;
    }
    Ok(unchanged)
}

/// Where possible, the file gets its temporary name only once it is complete.
fn write_temporary(
    directory: &Path,
    write: impl Fn(&File) -> io::Result<()>,
) -> io::Result<TempPath> {
    let mut builder = Builder::new();
    builder.prefix(".strata-");
    #[cfg(target_os = "linux")]
    {
        let unnamed = || {
            let open = File::open(directory)?;
            let file = super::linux::open_unnamed(&open)?;
            write(&file)?;
            builder.make_in(directory, |path| Ok(super::linux::link(&file, &open, path)?))
        };
        if let Ok(file) = unnamed() {
            return Ok(file.into_temp_path());
        }
    }
    let file = builder.tempfile_in(directory)?;
    write(file.as_file())?;
    Ok(file.into_temp_path())
}

/// Only root can change a file's owner. Other users end up owning the new file, as with most
/// editors.
#[cfg(unix)]
fn keep_owner(file: &File, before: &Metadata) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt as _, fchown};

    let now = file.metadata()?;
    let owner = Some(before.uid()).filter(|owner| *owner != now.uid());
    let group = Some(before.gid()).filter(|group| *group != now.gid());
    if owner.is_none() && group.is_none() {
        return Ok(());
    }
    match fchown(file, owner, group).or_else(|_| fchown(file, None, group)) {
        Err(error) if error.kind() != io::ErrorKind::PermissionDenied => Err(error),
        _ => Ok(()),
    }
}

pub(super) fn has_content(path: &Path, content: &[u8]) -> bool {
    let same_size = |found: Metadata| found.is_file() && found.len() == content.len() as u64;
    fs::symlink_metadata(path).is_ok_and(same_size) && fs::read(path).is_ok_and(|it| it == content)
}
