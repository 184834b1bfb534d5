//! Finds the entries that only the previous version of an archive has.
//!
//! Two versions that share no top-level directory are side by side, like `app-1.2/` and `app-1.3/`.
//! The old directories then stay, because a service may still run from them and a link may still
//! point there. Otherwise the new version takes the place of the old one.

use std::collections::{HashMap, HashSet};
use std::ffi::OsStr;
use std::path::Path;

use super::record::{Entries, Kind, Record};
use crate::host::{Files, Host, disk};
use crate::problem::Result;
use crate::schema::path::Content;

/// Returns the entries to remove, and plans their removal in `files`.
///
/// `new` has the relative path of each entry of the new version, and whether it is a directory.
pub(super) fn find<'n>(
    host: &Host,
    files: &mut Files,
    old: &Record,
    new: impl Iterator<Item = (&'n Path, bool)>,
) -> Result<Entries> {
    // By resolved path, whether the entry is a directory.
    let mut wanted = HashMap::new();
    let mut top_directories = HashSet::new();
    for (name, is_directory) in new {
        let path = files.entry(&old.parent.join(name))?.path;
        let top = top_directory(&old.parent, &path, is_directory);
        top_directories.extend(top.map(OsStr::to_owned));
        wanted.insert(path, is_directory);
    }
    let is_side_by_side = !old.entries.iter().any(|(path, kind)| {
        let top = top_directory(&old.parent, path, *kind != Kind::File);
        top.is_some_and(|top| top_directories.contains(top))
    });

    let mut obsolete = Entries::new();
    // In reverse, so that a directory is already empty at its turn.
    for (path, kind) in old.entries.iter().rev() {
        let is_directory = *kind != Kind::File;
        let stays = *kind == Kind::SharedDirectory
            || wanted.get(path) == Some(&is_directory)
            || is_side_by_side && top_directory(&old.parent, path, is_directory).is_some()
            || host.is_managed_by_others(path);
        if !stays && is_removable(files, path, is_directory)? {
            files.assume(path, None, Content::default());
            obsolete.insert((path.clone(), *kind));
        }
    }
    Ok(obsolete)
}

/// Returns a line for each file or link among the entries to remove.
pub(super) fn describe(obsolete: &Entries) -> Vec<String> {
    let files = obsolete.iter().filter(|(_, kind)| *kind == Kind::File);
    files.map(|(path, _)| format!("removes {}", path.display())).collect()
}

/// Names the directory directly in `parent` that is the entry, or holds it.
fn top_directory<'p>(parent: &Path, path: &'p Path, is_directory: bool) -> Option<&'p OsStr> {
    let mut names = path.strip_prefix(parent).ok()?.iter();
    let top = names.next()?;
    (is_directory || names.next().is_some()).then_some(top)
}

fn is_removable(files: &Files, path: &Path, is_directory: bool) -> Result<bool> {
    let entry = files.entry(path)?;
    // The recorded path was resolved. If it now leads through a link, the archive did not bring
    // whatever is at its end.
    if entry.path != path || !entry.exists() || entry.is_directory() != is_directory {
        return Ok(false);
    }
    if disk::is_mount_point(files, path) {
        return Ok(false);
    }
    Ok(!is_directory || files.list(path)?.is_empty())
}
