//! Applies the fixes of findings to files.

pub mod edit;
pub mod steps;

use strata_diagnostics::{Diagnostic, SourceFile};
use strata_files::Files;

/// The new contents of a file.
pub struct Change {
    /// The path, as given to the tree's files.
    pub path: String,
    /// The whole file, in its original encoding.
    pub bytes: Vec<u8>,
    /// The number of findings that this resolves.
    pub fixed: usize,
}

impl Change {
    /// Returns `None` unless the file still has the text that was linted, in UTF-8. A byte order mark stays.
    pub fn new(files: &dyn Files, old: &SourceFile, new: &str, fixed: usize) -> Option<Self> {
        let current = files.read(old.name(), u64::MAX).ok()??.into_vec();
        let mark = current.strip_suffix(old.text().as_bytes())?;
        if !matches!(mark, [] | [0xEF, 0xBB, 0xBF]) {
            return None;
        }
        Some(Self { path: old.name().to_owned(), bytes: [mark, new.as_bytes()].concat(), fixed })
    }
}

/// Takes the fix from a finding, and notes why.
pub fn withhold(finding: &mut Diagnostic, reason: &str) {
    if finding.fix.take().is_some() {
        note_no_fix(finding, reason);
    }
}

pub(crate) fn note_no_fix(finding: &mut Diagnostic, reason: &str) {
    finding.notes.push(format!("there is no fix, because {reason}"));
}
