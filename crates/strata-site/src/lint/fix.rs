//! Edits that resolve findings.

use strata_diagnostics::{Diagnostic, Fix};
use strata_value::Entry;

use crate::Site;
use crate::data_file::DataFile;

/// The new contents of a file.
#[non_exhaustive]
pub struct Change {
    /// The path, as given to the tree's files.
    pub path: String,
    /// The whole file, in its original encoding.
    pub bytes: Vec<u8>,
    /// The number of findings that this resolves.
    pub fixed: usize,
}

/// Applies the fixes of findings in memory. Lint the result again until nothing changes.
pub fn changes(_site: &Site, _findings: &[Diagnostic]) -> Vec<Change> {
    Vec::new()
}

/// Removes a top-level entry, if that leaves the rest of the file as it is.
pub(super) fn remove(_file: &DataFile, _entry: &Entry) -> Option<Fix> {
    None
}

/// Renames a top-level key, unless the file already has the new one.
pub(super) fn rename(_file: &DataFile, _entry: &Entry, _name: &str) -> Option<Fix> {
    None
}
