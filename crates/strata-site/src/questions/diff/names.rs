//! Tells whether a path that Strata cannot follow may lead to a changed file.
//!
//! The server has the repository somewhere else, so only names can be compared. `puppet:///conf/motd`
//! names any file called `motd`. Both `puppet:///conf` and `/srv/conf/*.yaml` name all files in a
//! directory called `conf`, but `/srv/conf/hosts` does not.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The names that lead to some changed files.
#[derive(Default)]
pub(super) struct Names {
    files: BTreeSet<String>,
    /// For the name of a directory, those of the changed files below it.
    directories: BTreeMap<String, BTreeSet<String>>,
}

impl Names {
    /// Adds a file by its name, and by each directory of this path.
    pub(super) fn add(&mut self, path: &Path) {
        let mut parts = path.iter().rev().map(|part| part.to_string_lossy().into_owned());
        let Some(file) = parts.next() else { return };
        for directory in parts {
            self.directories.entry(directory).or_default().insert(file.clone());
        }
        self.files.insert(file);
    }

    /// Adds the names of the files that a path, or the paths in some code, may lead to.
    pub(super) fn find_in<'n>(&'n self, text: &str, found: &mut BTreeSet<&'n String>) {
        let ends_path = |it: char| it.is_whitespace() || matches!(it, '"' | '\'' | '`' | '=');
        for path in text.split(ends_path) {
            let mut parts = path.split(['/', '\\']).peekable();
            while let Some(part) = parts.next() {
                found.extend(self.files.get(part));
                // A single word is too common to take for a directory.
                if part != path && parts.peek().is_none_or(|next| is_any_name(next)) {
                    found.extend(self.directories.get(part).into_iter().flatten());
                }
            }
        }
    }
}

/// Lists the lines that are neither empty nor only a comment. In a template, such a line may have code.
pub(super) fn uncommented_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| {
        let is_comment = line.trim_start_matches(' ').starts_with('#')
            && !line.contains("<%")
            && !line.contains('\r');
        !line.is_empty() && !is_comment
    })
}

/// Whether a part of a path is left out, a pattern, or computed.
fn is_any_name(part: &str) -> bool {
    part.is_empty() || part.contains(['*', '?', '{', '$', '%'])
}
