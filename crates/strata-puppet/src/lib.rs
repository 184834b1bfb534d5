//! Reads Puppet code for its signatures and data lookups, without evaluating it.

mod pattern;
mod signatures;

use strata_diagnostics::{Diagnostics, SourceFile};

pub use pattern::{Part, Pattern};
pub use signatures::{
    Alias, Assignment, Context, Declaration, Definition, Excerpt, Lookup, Merge, Node, NodeMatch,
    Owner, Parameter, Refusal, Signatures,
};

/// The kind of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Language {
    /// A `.pp` file.
    Manifest,
    /// A `.pp` file below `plans/`, where `plan` and `apply` are keywords.
    Plan,
    /// An `.epp` template.
    Epp,
    /// An `.erb` template.
    Erb,
    /// An `.rb` file.
    Ruby,
}

/// Reads one file.
pub fn read(_file: &SourceFile, _language: Language) -> Result<Signatures, Diagnostics> {
    Ok(Signatures::default())
}
