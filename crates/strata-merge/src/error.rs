//! Merge errors.

use std::fmt;

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Origin, Path, Step, Value};

use crate::{MAX_DEPTH, Strategy};

/// A failed merge, with its cause and location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MergeError {
    /// The reason for the failure.
    pub cause: Cause,
    /// Where the offending value was written.
    pub origin: Origin,
    /// The name of the strategy.
    pub strategy: &'static str,
    /// Innermost step first, because steps are added as the error propagates.
    path: Vec<Step>,
}

/// The reason a merge failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The strategy cannot merge this kind of value.
    Kind {
        /// Whether it is the higher or the lower of the two.
        role: Role,
        /// The name of its kind.
        found: &'static str,
        /// A description of the values that the strategy accepts.
        expected: &'static str,
    },
    /// A list cannot be sorted because its elements are not comparable.
    Order {
        /// The kinds of two such elements.
        kinds: (&'static str, &'static str),
        /// The origin of the second.
        other: Origin,
    },
    /// The knockout prefix is empty, which would knock out everything.
    EmptyPrefix,
    /// The knockout prefix is not a valid regular expression, or exceeds the backtracking limit.
    Prefix {
        /// The prefix.
        prefix: String,
        /// The error from the regular expression library.
        message: String,
    },
    /// Collections are nested deeper than [`MAX_DEPTH`].
    TooDeep,
    /// A list has too many knockout markers to apply in reasonable time.
    TooManyMarkers,
    /// A removal path does not exist.
    NothingToRemove,
}

/// The side of a merge that a value is on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The value with higher priority.
    Higher,
    /// The value with lower priority.
    Lower,
}

impl MergeError {
    pub(crate) const fn new(cause: Cause, origin: Origin) -> Self {
        Self { cause, origin, strategy: "", path: Vec::new() }
    }

    pub(crate) fn kind(role: Role, found: &Value, expected: &'static str) -> Self {
        Self::new(Cause::Kind { role, found: found.kind_name(), expected }, found.origin())
    }

    /// Prepends a step to the path.
    pub(crate) fn below(mut self, step: Step) -> Self {
        self.path.push(step);
        self
    }

    pub(crate) fn of(mut self, strategy: &Strategy) -> Self {
        self.strategy = strategy.name();
        self
    }

    /// Returns the path to the conflict, relative to the merged value.
    pub fn path(&self) -> Path {
        self.path.iter().rev().copied().collect()
    }

    /// Returns the diagnostic code.
    pub const fn code(&self) -> &'static str {
        match self.cause {
            Cause::Kind { .. } => "merge-kind",
            Cause::Order { .. } => "merge-order",
            Cause::EmptyPrefix | Cause::Prefix { .. } => "merge-knockout-prefix",
            Cause::TooDeep | Cause::TooManyMarkers => "merge-limit",
            Cause::NothingToRemove => "merge-nothing-to-remove",
        }
    }

    /// Converts the error to a diagnostic with location, path and help.
    pub fn diagnostic(&self) -> Diagnostic {
        let diagnostic = Diagnostic::error(self.code(), self.to_string())
            .at(span(self.origin), "")
            .hint(self.hint());
        let diagnostic = match self.cause {
            Cause::Order { other, .. } => {
                diagnostic.label(span(other), "compared with this element")
            }
            _ => diagnostic,
        };
        if self.path.is_empty() { diagnostic } else { diagnostic.path(self.path().to_string()) }
    }

    fn hint(&self) -> &'static str {
        match self.cause {
            Cause::Kind { .. } => "use the same type in every layer, or choose another strategy",
            Cause::Order { .. } => {
                "turn off `sort_merged_arrays`, or give all elements the same type"
            }
            Cause::EmptyPrefix => "remove `knockout_prefix`, or set it to a string such as `--`",
            Cause::Prefix { .. } => {
                "escape special characters with `\\`: the prefix is a regular expression"
            }
            Cause::TooDeep => "flatten the data",
            Cause::TooManyMarkers => "split the list",
            Cause::NothingToRemove => "correct the path, or delete it from the list of removals",
        }
    }
}

impl fmt::Display for MergeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let strategy = self.strategy;
        match &self.cause {
            Cause::Kind { role, found, expected } => {
                let role = match role {
                    Role::Higher => "higher",
                    Role::Lower => "lower",
                };
                write!(f, "`{strategy}` cannot merge the {role} value: ")?;
                write!(f, "expected {expected}, found `{found}`")
            }
            Cause::Order { kinds: (a, b), .. } => {
                write!(f, "the merged list cannot be sorted: `{a}` and `{b}` are not comparable")
            }
            Cause::EmptyPrefix => f.write_str("the knockout prefix is empty"),
            Cause::Prefix { prefix, message } => {
                write!(f, "the knockout prefix `{prefix}` is not valid: {message}")
            }
            Cause::TooDeep => write!(f, "the values are nested deeper than {MAX_DEPTH} levels"),
            Cause::TooManyMarkers => f.write_str("the list has too many knockout markers"),
            Cause::NothingToRemove => f.write_str("the path to remove does not exist"),
        }
    }
}

impl std::error::Error for MergeError {}

fn span(origin: Origin) -> Span {
    origin.address().map_or(Span::NONE, Span::at)
}
