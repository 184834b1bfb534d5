//! Looks at the directories around a site that still belong to its repository.

use std::path::Path;

use strata_files::path::PathExt as _;
use strata_files::{Entries, Files};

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
    matches!(files.list(directory, Entries::Files), Ok(Some(names)) if !names.is_empty())
}
