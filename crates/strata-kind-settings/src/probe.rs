//! Looks at files and directories for the parts of this crate that search, and so report no errors.
//!
//! A file or a directory that cannot be read counts as missing. For example, the volume of a database has no settings.

use std::path::Path;
use std::sync::Arc;

use strata_files::path::PathExt as _;
use strata_files::{Contents, Entries, Files, OldAndNew};

/// Returns the last name of a path.
pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

pub(crate) fn list(files: &dyn Files, directory: &str, entries: Entries) -> Vec<String> {
    files.list(directory, entries).ok().flatten().unwrap_or_default()
}

pub(crate) fn contents(files: &dyn Files, path: &str) -> Option<Contents> {
    files.read(path, strata_codec::Limits::BYTES as u64).ok()?
}

/// Whether two revisions have the same bytes at a path, or both lack the file.
pub(crate) fn is_unchanged(revisions: &OldAndNew<Arc<dyn Files>>, path: &str) -> bool {
    contents(&*revisions.old, path).as_deref() == contents(&*revisions.new, path).as_deref()
}

/// Returns the absolute path of the repository that has a directory.
pub(crate) fn top_of_repository(files: &dyn Files, directory: &str) -> Option<String> {
    let real = files.identity(directory);
    // No revision has `.git` among its files, so this asks the disk.
    let top = Path::new(&real).ancestors().find(|above| above.join(".git").exists())?;
    Some(top.slashed().into())
}

/// Lists the absolute paths of a directory and those above it, nearest first.
///
/// They end at the top of the repository, or else at the working directory.
pub(crate) fn directories_above(files: &dyn Files, directory: &str) -> Vec<String> {
    let real = files.identity(directory);
    let top = top_of_repository(files, directory).unwrap_or_else(|| files.identity("."));
    let above = Path::new(&real).ancestors().skip(1).take_while(|above| above.starts_with(&top));
    let mut all = vec![real.clone()];
    all.extend(above.map(|above| above.slashed().into()));
    all
}

/// Whether a directory has any file right in it.
pub(crate) fn has_files(files: &dyn Files, directory: &str) -> bool {
    !list(files, directory, Entries::Files).is_empty()
}
