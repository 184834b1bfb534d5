//! Describes how a value differs from its expected type.

use std::fmt;

use strata_value::{Key, Value};

use super::check::Checker;
use super::{Type, explain, hint};

/// A type mismatch. It shows types and keys, never values.
#[derive(Clone, Debug, PartialEq)]
pub struct Mismatch {
    /// The path to the mismatch, empty for the value itself.
    pub path: Vec<PathStep>,
    /// The expected type in Puppet's notation (`Integer[0, 10]`), or a phrase (`the key 'a'`).
    pub expected: String,
    /// The name of the actual type (`String`), or a phrase.
    pub found: String,
    /// Help, such as a suggestion for a misspelled type name.
    pub hint: Option<String>,
}

/// One step into a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PathStep {
    /// A zero-based array index.
    Index(usize),
    /// The value of a key.
    Entry(Key),
    /// The key itself.
    Key(Key),
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "expected {}, found {}", self.expected, self.found)?;
        if !self.path.is_empty() {
            f.write_str(" at ")?;
        }
        for step in &self.path {
            match step {
                PathStep::Index(at) => write!(f, "[{at}]")?,
                PathStep::Entry(key) => write!(f, "['{key}']")?,
                PathStep::Key(key) => write!(f, "[key '{key}']")?,
            }
        }
        match &self.hint {
            Some(hint) => write!(f, "; {hint}"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for Mismatch {}

/// Checks a value against a type and reports the first mismatch.
pub fn assert(ty: &Type, value: &Value) -> Result<(), Mismatch> {
    match explain::verdict(Checker::new(None), ty, value).problems.into_iter().next() {
        // Hints on how to edit the data would mislead for defaults and converted values.
        Some(first) => Err(Mismatch { hint: hint::unusable_type(ty), ..first.mismatch }),
        None => Ok(()),
    }
}
