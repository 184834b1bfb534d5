//! Writes directories of plain files, for `--out-dir`.

use std::collections::HashSet;
use std::path::Path;
use std::{fs, io};

use crate::{Result, cannot_write, failure};

/// Lists the files that Strata has written to a directory, and so may replace.
const MARKER: &str = ".strata-fetched";

/// Lets `create` make a directory beside `target`, and then puts that in its place.
pub(crate) fn replace_directory(
    target: &Path,
    create: impl FnOnce(&Path) -> io::Result<()>,
) -> Result<()> {
    if target.symlink_metadata().is_ok() {
        let own = fs::read_to_string(target.join(MARKER)).unwrap_or_default();
        let own: HashSet<_> = own.lines().chain([MARKER]).collect();
        let files = files_in(target).map_err(|error| cannot_write(target, &error))?;
        if let Some(other) = files.iter().find(|file| !own.contains(file.as_str())) {
            let message = format!("`{}/{other}` is not from `strata fetch`", target.display());
            return Err(failure(
                message,
                "move it away, or choose another directory for `--out-dir`",
            ));
        }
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
    fs::write(new.join(MARKER), files_in(&new)?.join("\n") + "\n")?;
    if target.exists() {
        fs::rename(&target, &old)?;
    }
    fs::rename(new, &target).inspect_err(|_| drop(fs::rename(&old, &target)))
}

/// Lists the paths below a directory, escaped so that each fits on a line. It follows no link.
fn files_in(directory: &Path) -> io::Result<Vec<String>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().escape_debug().to_string();
        if entry.file_type()?.is_dir() {
            files.extend(files_in(&entry.path())?.iter().map(|inner| format!("{name}/{inner}")));
        } else {
            files.push(name);
        }
    }
    files.sort_unstable();
    Ok(files)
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
