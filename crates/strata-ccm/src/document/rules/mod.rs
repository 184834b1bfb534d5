//! `@require` and `@validate` rules in comments (vectors: `ccm/validate`).

mod attach;
mod check;
mod outline;
mod validators;

use strata_diagnostics::{Diagnostics, Span};
use strata_expr::{ExprError, Program};
use strata_value::Key;

pub(super) use attach::read;
pub use check::{Violation, ViolationKind};

/// A document's rules, in source order.
#[derive(Debug, Default)]
pub struct Rules {
    all: Vec<Rule>,
    /// A slip or a warning for each ignored `@` comment.
    pub(super) findings: Diagnostics,
    unknown: Vec<UnknownDirective>,
}

/// A comment that starts with `@` but is not a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownDirective {
    /// The key the comment is attached to, in the form of [`Rule::key`].
    pub key: String,
    /// The comment, from the `@` on.
    pub text: String,
}

/// The constraints on one key.
#[derive(Debug)]
pub struct Rule {
    key: String,
    path: Vec<Key>,
    location: Span,
    is_required: bool,
    validation: Option<Validation>,
}

#[derive(Debug)]
struct Validation {
    text: String,
    location: Span,
    /// A compile error is reported only if there is a value to check.
    program: Result<Program, ExprError>,
}

impl Rules {
    /// Iterates over the rules in source order.
    pub fn iter(&self) -> std::slice::Iter<'_, Rule> {
        self.all.iter()
    }

    /// Returns the ignored `@` comments. The document has a warning for each.
    pub fn unknown_directives(&self) -> &[UnknownDirective] {
        &self.unknown
    }
}

impl<'r> IntoIterator for &'r Rules {
    type Item = &'r Rule;
    type IntoIter = std::slice::Iter<'r, Rule>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl Rule {
    /// Returns the dotted path relative to the data. Segments that contain `$`, `*` or `.` are
    /// single-quoted.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Whether the key has `@require`.
    pub const fn is_required(&self) -> bool {
        self.is_required
    }

    /// Returns the `@validate` expression, if any.
    pub fn validation(&self) -> Option<&str> {
        self.validation.as_ref().map(|v| v.text.as_str())
    }
}
