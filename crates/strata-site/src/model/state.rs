//! [`State`]: the result of a lookup, in a form that can be compared and grouped.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity, SourceMap};
use strata_value::{Origin, Value};

/// The result that a host gets for a key. Equality ignores where a value was written.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// The value. Secrets are marked.
    Value(Value),
    /// No level has the key.
    Missing,
    /// The value depends on something that Strata cannot run or decrypt.
    Unknown,
    Failed(Arc<Error>),
}

/// The first error of a lookup.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct Error {
    pub code: Code,
    /// One line that says what is wrong.
    pub message: String,
    /// One line that says what to do.
    pub hint: Option<String>,
    pub location: Option<Location>,
}

/// A line of a file. It displays as `file:line`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Location {
    /// The path, as the tree names it.
    pub file: String,
    /// The line, counted from 1.
    pub line: usize,
}

impl State {
    pub fn value(&self) -> Option<&Value> {
        if let Self::Value(value) = self { Some(value) } else { None }
    }

    pub fn error(&self) -> Option<&Error> {
        if let Self::Failed(error) = self { Some(error) } else { None }
    }

    /// Whether the value is a secret or contains one.
    pub fn has_secret(&self) -> bool {
        self.value().is_some_and(Value::contains_marks)
    }

    /// Returns the state of a failed lookup, with its first error. Without an error, the result is unknown.
    pub fn failed(errors: &Diagnostics, sources: &SourceMap) -> Self {
        let Some(error) = errors.iter().find(|error| error.severity == Severity::Error) else {
            return Self::Unknown;
        };
        let label = error.primary.as_ref();
        Self::Failed(Arc::new(Error {
            code: error.code,
            message: error.message.clone(),
            hint: error.hint.clone(),
            location: label.and_then(|label| Location::at(label.span.start, sources)),
        }))
    }

    /// Converts the value, if there is one. Any other state stays as it is.
    #[must_use]
    pub fn map(&self, change: impl FnOnce(&Value) -> Value) -> Self {
        match self {
            Self::Value(value) => Self::Value(change(value)),
            other => other.clone(),
        }
    }

    /// Returns where the value starts, in each file that has a part of it.
    pub fn locations(&self, sources: &SourceMap) -> Vec<Location> {
        let Some(value) = self.value() else { return Vec::new() };
        let mut origins = vec![value.origin()];
        origins.extend(value.leaves().map(|(_, leaf)| leaf.origin()));

        // For each file, the first address in the order of the value.
        let mut starts = BTreeMap::new();
        for address in origins.into_iter().filter_map(Origin::address) {
            let file = sources.file_at(address).map(|file| file.base());
            starts.entry(file).or_insert(address);
        }
        let mut locations: Vec<_> =
            starts.into_values().filter_map(|address| Location::at(address, sources)).collect();
        locations.sort_unstable();
        locations
    }
}

impl Error {
    /// Whether two errors are the same, even if an edit has moved one of them.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        self.code == other.code && self.message == other.message
    }
}

/// Whether one of `others` is the same error, by the rule of `Error::is_like`.
pub fn is_among<'e>(error: &Diagnostic, others: impl IntoIterator<Item = &'e Diagnostic>) -> bool {
    others.into_iter().any(|other| other.code == error.code && other.message == error.message)
}

impl Location {
    /// Resolves an address in a source map.
    pub fn at(address: u32, sources: &SourceMap) -> Option<Self> {
        let file = sources.file_at(address)?;
        Some(Self { file: file.name().to_owned(), line: file.line_at(address - file.base()) })
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file, self.line)
    }
}
