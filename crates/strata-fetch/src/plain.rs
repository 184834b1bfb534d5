//! Writes directories of plain files, for `--out`.

use std::path::Path;
use std::{fs, io};

use crate::{Result, cannot_write, failure};

/// Marks a directory that Strata has written, and so may replace.
const MARKER: &str = ".strata-fetched";

/// Lets `create` make a directory beside `target`, and then puts that in its place.
pub(crate) fn replace_directory(
    target: &Path,
    create: impl FnOnce(&Path) -> io::Result<()>,
) -> Result<()> {
    let is_empty = target.read_dir().is_ok_and(|mut entries| entries.next().is_none());
    if target.symlink_metadata().is_ok() && !is_empty && !target.join(MARKER).exists() {
        let message = format!("`{}` exists, and is not from `strata fetch`", target.display());
        return Err(failure(message, "remove it, or choose another directory for `--out`"));
    }
    swap(target, create).map_err(|error| cannot_write(target, &error))
}

fn swap(target: &Path, create: impl FnOnce(&Path) -> io::Result<()>) -> io::Result<()> {
    let target = std::path::absolute(target)?;
    let parent = target.parent().ok_or(io::ErrorKind::InvalidInput)?;
    fs::create_dir_all(parent)?;
    let _writing = strata_sources::temporary::writing();
    let scratch = tempfile::tempdir_in(parent)?;
    let new = scratch.path().join("new");
    let old = scratch.path().join("old");
    create(&new)?;
    // A module may have a link with this name.
    let _ = fs::remove_file(new.join(MARKER));
    fs::write(new.join(MARKER), "`strata fetch` replaces this directory.\n")?;
    if target.exists() {
        fs::rename(&target, &old)?;
    }
    fs::rename(new, &target).inspect_err(|_| drop(fs::rename(&old, &target)))
}

pub(crate) fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        match entry.file_type()? {
            kind if kind.is_dir() => copy_tree(&entry.path(), &target)?,
            #[cfg(unix)]
            kind if kind.is_symlink() => {
                std::os::unix::fs::symlink(entry.path().read_link()?, target)?;
            }
            _ => drop(fs::copy(entry.path(), target)?),
        }
    }
    Ok(())
}
