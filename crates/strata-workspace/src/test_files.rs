//! Finds the files of tests.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostics, SourceMap};

use crate::input::{self, CHECK_PATH, ReadError};

#[derive(Default)]
pub(crate) struct TestFiles {
    pub tests: Vec<PathBuf>,
    /// The YAML files in subdirectories that are maps, as fixtures are.
    pub others: Vec<PathBuf>,
}

/// Lists the YAML files in a directory, which need not exist, and in those below it.
pub(crate) fn files_in(directory: &Path) -> Result<TestFiles, Diagnostics> {
    let mut found = TestFiles::default();
    // Symbolic links can form loops.
    let mut visited = BTreeSet::new();
    let mut pending = vec![directory.to_owned()];
    while let Some(next) = pending.pop() {
        let (files, directories) = match list(&next, &mut visited) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            Err(error) => {
                let name = input::name(&next);
                return Err(ReadError::from(error).diagnostic(&name, "io", CHECK_PATH).into());
            }
        };
        for file in files {
            if next != directory && is_map(&file) {
                found.others.push(file);
            } else {
                found.tests.push(file);
            }
        }
        pending.extend(directories.into_iter().rev());
    }
    Ok(found)
}

/// Returns the YAML files and the visible directories in a directory, unless it was visited.
fn list(
    directory: &Path,
    visited: &mut BTreeSet<PathBuf>,
) -> io::Result<(Vec<PathBuf>, Vec<PathBuf>)> {
    if !visited.insert(directory.canonicalize()?) {
        return Ok(Default::default());
    }
    let mut directories = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        if entry.path().is_dir() && !entry.file_name().as_encoded_bytes().starts_with(b".") {
            directories.push(entry.path());
        }
    }
    directories.sort_unstable();
    let mut files = input::files_in(directory, &["yaml", "yml"])?;
    files.retain(|file| !file.is_dir());
    Ok((files, directories))
}

/// A broken file counts as one of tests, so that its error is reported.
fn is_map(path: &Path) -> bool {
    let file = input::source(path, &SourceMap::default());
    let document = file.and_then(|file| yaml::read(&file, Flavor::Psych, &Limits::default()));
    document.is_ok_and(|document| document.value.as_map().is_some())
}
