//! Finds files in directories.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use ignore::{WalkBuilder, WalkState};
use strata_diagnostics::Diagnostic;
use strata_files::path::PathExt as _;

use crate::input::CHECK_PATH;

#[derive(Clone, Copy)]
pub(crate) struct Search<'s> {
    /// Selects the files in a directory by their names.
    pub(crate) is_wanted: &'s (dyn Fn(&Path) -> bool + Sync),
    pub(crate) is_recursive: bool,
    /// The code of read errors.
    pub(crate) code: &'static str,
}

/// Returns the sorted, distinct files and any read errors.
///
/// A file in `paths` may have any extension. Directory searches skip hidden and ignored files. Like
/// Terraform, they include links to files, but do not follow links to directories.
pub(crate) fn find(paths: &[PathBuf], search: Search<'_>) -> (Vec<PathBuf>, Vec<Diagnostic>) {
    let mut files = Vec::new();
    let mut failures = Vec::new();
    let mut directories = Vec::new();
    for path in paths {
        match fs::metadata(path) {
            Ok(metadata) if metadata.is_dir() => directories.push(path),
            Ok(metadata) if metadata.is_file() => files.push(path.clone()),
            Ok(_) => {
                failures.push(cannot_read(search, path, "it is neither a file nor a directory"));
            }
            Err(error) => failures.push(cannot_read(search, path, &error.to_string())),
        }
    }
    if let Some((first, others)) = directories.split_first() {
        walk(first, others, search, &mut files, &mut failures);
    }
    files.sort_unstable();
    files.dedup();
    failures.sort_unstable_by(|a, b| a.message.cmp(&b.message));
    (files, failures)
}

fn cannot_read(search: Search<'_>, path: &Path, why: &str) -> Diagnostic {
    Diagnostic::error(search.code, format!("cannot read `{}`: {why}", path.slashed()))
        .hint(CHECK_PATH)
}

fn walk(
    first: &Path,
    others: &[&PathBuf],
    search: Search<'_>,
    files: &mut Vec<PathBuf>,
    failures: &mut Vec<Diagnostic>,
) {
    let mut walk = WalkBuilder::new(first);
    for other in others {
        walk.add(other);
    }
    // Honor `.gitignore` even outside a repository, but not the user's global settings.
    walk.require_git(false).git_global(false).ignore(false);
    walk.max_depth((!search.is_recursive).then_some(1));
    let found = Mutex::new((files, failures));
    walk.build_parallel().run(|| {
        Box::new(|entry| {
            let mut found = found.lock().unwrap_or_else(PoisonError::into_inner);
            match entry {
                Ok(entry) => {
                    let is_file = entry.file_type().is_some_and(|kind| {
                        // A dangling link stays in, so that reading it reports the error.
                        let target = || fs::metadata(entry.path()).map_or(true, |it| it.is_file());
                        (search.is_wanted)(entry.path())
                            && (kind.is_file() || kind.is_symlink() && target())
                    });
                    if is_file {
                        let path = entry.into_path();
                        let short = path.strip_prefix(".").map(Path::to_path_buf);
                        found.0.push(short.unwrap_or(path));
                    }
                }
                Err(error) => {
                    let message = format!("cannot search a directory: {error}");
                    let hint = "check the permissions of the directory and its contents";
                    found.1.push(Diagnostic::error(search.code, message).hint(hint));
                }
            }
            WalkState::Continue
        })
    });
}
