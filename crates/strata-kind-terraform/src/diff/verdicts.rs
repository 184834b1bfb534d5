//! Holds the verdicts of one stack on the changed files, and enters them in the ledger.
//!
//! A *verdict* is either evidence that the diff covers a file, or a gap: a reason why the file may have an effect
//! that the diff does not show. `account` makes the verdicts. The *ledger* collects them from all stacks.

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_site::diff::{Evidence, Gap, Ledger};

use super::paths::is_variable_file;

/// The verdicts of one stack on all changed files.
#[derive(Default)]
pub(crate) struct FileVerdicts {
    pub files: Vec<FileVerdict>,
    /// The gaps that are not about a changed file.
    pub other_gaps: Vec<NamedGap>,
}

/// The verdict of one stack on one changed file.
pub(crate) struct FileVerdict {
    /// The absolute path.
    pub path: String,
    /// The path from the top of the repository, for messages.
    pub name: String,
    pub result: Result<Evidence, Gap>,
    /// Whether the stack loads the file as code or variables.
    pub is_loaded: bool,
    /// Whether a function such as `file` has looked at the file.
    pub is_looked_at: bool,
    /// Whether the code has a path that may stand for the file.
    pub is_mentioned: bool,
}

/// A submodule, an untracked file or a stack that was not compared.
pub(crate) struct NamedGap {
    pub gap: Gap,
    pub name: String,
}

impl FileVerdicts {
    pub(super) fn add_gap(&mut self, gap: Gap, name: String) {
        self.other_gaps.push(NamedGap { gap, name });
    }

    pub(crate) fn enter(&self, ledger: &mut Ledger<'_>) {
        for FileVerdict { path, result, is_loaded, .. } in &self.files {
            if *is_loaded {
                ledger.mark_read(path);
            }
            match *result {
                Ok(evidence) => ledger.close(path, evidence),
                Err(gap) => ledger.leave_open(path, gap),
            }
        }
        for NamedGap { gap, name } in &self.other_gaps {
            ledger.add_gap(*gap, name);
        }
    }

    /// Names the changed files that were compared: code, variables, and the files that functions read.
    pub(crate) fn changed_code(&self) -> BTreeSet<String> {
        self.compared_files().map(|file| file.name.clone()).collect()
    }

    pub(super) fn has_compared_a_file(&self) -> bool {
        self.compared_files().next().is_some()
    }

    pub(super) fn has_compared_only_variable_files(&self) -> bool {
        self.compared_files().all(|file| is_variable_file(&file.path))
    }

    /// Clears the gaps for files that other stacks read, unless this stack mentions them.
    ///
    /// If the stack `live` reads `values/live.yaml`, that file is not meant for a script of the stack `test`.
    pub(super) fn leave_to_others(&mut self, read_by_others: &BTreeSet<String>) {
        for file in &mut self.files {
            let is_only_nearby = file.result == Err(Gap::FILE) && !file.is_mentioned;
            if is_only_nearby && read_by_others.contains(&file.path) {
                file.result = Ok(Evidence::NoInput);
            }
        }
    }

    /// Says why the stack may change although no difference was found.
    pub(super) fn doubt(&self) -> Option<String> {
        let open = self.files.iter().find(|file| file.result.is_err())?;
        Some(match open.result {
            Err(Gap::BYTE_ORDER_MARK) => {
                format!("Terraform refuses a byte order mark in `{}`", open.name)
            }
            _ => format!("a provider or a script may read `{}`", open.name),
        })
    }

    fn compared_files(&self) -> impl Iterator<Item = &FileVerdict> {
        self.files.iter().filter(|file| file.result == Ok(Evidence::Compared))
    }
}

/// Returns a gap if a JSON file gains or loses a byte order mark, which Terraform refuses.
pub(super) fn check_json_encoding(texts: OldAndNew<Option<String>>) -> Result<(), Gap> {
    let has_mark = texts.map(|text| text.unwrap_or_default().starts_with('\u{feff}'));
    if has_mark.old == has_mark.new { Ok(()) } else { Err(Gap::BYTE_ORDER_MARK) }
}
