//! What the fixes of all kinds share: [`edit`] makes the text edits of one fix, and [`steps`] applies many fixes.

pub mod edit;
pub mod steps;

use strata_diagnostics::Diagnostic;

/// The new contents of a file.
pub struct Change {
    /// The path, as given to the tree's files.
    pub path: String,
    /// The whole file, in its original encoding.
    pub bytes: Vec<u8>,
    /// The number of findings that this resolves.
    pub fixed: usize,
}

/// Removes the fix of a finding, if it has one, and adds a note with the reason.
pub fn withhold(finding: &mut Diagnostic, reason: &str) {
    if finding.fix.take().is_some() {
        note_no_fix(finding, reason);
    }
}

pub(crate) fn note_no_fix(finding: &mut Diagnostic, reason: &str) {
    finding.notes.push(format!("there is no fix, because {reason}"));
}
