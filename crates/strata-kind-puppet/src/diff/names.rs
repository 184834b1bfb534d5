//! Tells whether a path that Strata cannot follow may lead to a changed file.
//!
//! The server has the repository somewhere else, so only names can be compared. `puppet:///conf/motd`
//! names any file called `motd`. Both `puppet:///conf` and `/srv/conf/*.yaml` name all files in a
//! directory called `conf`, but `/srv/conf/hosts` does not.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use aho_corasick::AhoCorasick;
use strata_site::diff::uncommented::uncommented_lines;

/// The names that lead to some changed files.
#[derive(Default)]
pub(super) struct ChangedFileNames {
    files: BTreeSet<String>,
    /// Maps the name of a directory to the names of the changed files below it.
    files_below: BTreeMap<String, BTreeSet<String>>,
}

impl ChangedFileNames {
    /// Adds a file by its own name, and by the name of each directory in its path.
    pub(super) fn add(&mut self, path: &Path) {
        let mut parts = path.iter().rev();
        let Some(file) = parts.next() else { return };
        let file = file.to_string_lossy().into_owned();
        for directory in parts {
            let directory = directory.to_string_lossy().into_owned();
            self.files_below.entry(directory).or_default().insert(file.clone());
        }
        self.files.insert(file);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// Lists the names of the files that a path in some code or data may lead to. Comments do not count.
    pub(super) fn named_in(&self, texts: &[&str]) -> BTreeSet<&String> {
        // Few lines have any of the names, and only those are split into paths.
        let search = AhoCorasick::new(self.files.iter().chain(self.files_below.keys())).ok();
        let may_have_name = |text: &str| search.as_ref().is_none_or(|names| names.is_match(text));
        let mut found = BTreeSet::new();
        for text in texts.iter().filter(|text| may_have_name(text)) {
            for line in uncommented_lines(text).filter(|line| may_have_name(line)) {
                self.find_in(line, &mut found);
            }
        }
        found
    }

    /// Adds to `found` the names of the files that `text` may lead to. It is a path, or code with paths.
    pub(super) fn find_in<'n>(&'n self, text: &str, found: &mut BTreeSet<&'n String>) {
        for path in text.split(ends_path) {
            let mut parts = path.split(['/', '\\']).peekable();
            while let Some(part) = parts.next() {
                found.extend(self.files.get(part));
                // A single word is too common to take for a directory.
                let is_single_word = part == path;
                if !is_single_word && parts.peek().is_none_or(|next| matches_any_name(next)) {
                    found.extend(self.files_below.get(part).into_iter().flatten());
                }
            }
        }
    }
}

fn ends_path(character: char) -> bool {
    character.is_whitespace() || matches!(character, '"' | '\'' | '`' | '=')
}

/// Whether a part of a path can stand for any name, because it is left out, a pattern, or computed.
fn matches_any_name(part: &str) -> bool {
    part.is_empty() || part.contains(['*', '?', '{', '$', '%'])
}
