//! Serialization and deserialization errors.

use std::fmt;

use serde::{de, ser};
use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap, Span, did_you_mean};
use strata_value::{Path, Step};

pub(super) const CODE: &str = "hcl-decode";

/// An error from converting between HCL values and Rust types.
///
/// The message includes the path to the value, and never shows a marked value.
#[derive(Debug)]
pub struct Error(Box<Inner>);

#[derive(Debug)]
struct Inner {
    message: String,
    hint: Option<String>,
    /// The path in reverse, because steps are added as the error propagates.
    steps: Vec<Step>,
    span: Option<Span>,
    /// Evaluation errors, which replace the message.
    evaluation: Vec<Diagnostic>,
}

impl Error {
    pub(super) fn new(message: impl Into<String>) -> Self {
        let (message, steps, evaluation) = (message.into(), Vec::new(), Vec::new());
        Self(Box::new(Inner { message, hint: None, steps, span: None, evaluation }))
    }

    pub(super) fn of_evaluation(evaluation: Vec<Diagnostic>) -> Self {
        let mut error = Self::new("the expression cannot be evaluated");
        error.0.evaluation = evaluation;
        error
    }

    #[must_use]
    pub(super) fn hint(mut self, hint: impl Into<String>) -> Self {
        self.0.hint = Some(hint.into());
        self
    }

    /// Prepends a step to the path.
    #[must_use]
    pub(super) fn within(mut self, step: impl Into<Step>) -> Self {
        self.0.steps.push(step.into());
        self
    }

    /// Sets the location unless a more precise one is already set.
    #[must_use]
    pub(super) fn at(mut self, span: Span) -> Self {
        self.0.span.get_or_insert(span);
        self
    }

    /// Replaces an error whose message could contain a marked value.
    pub(super) fn concealed() -> Self {
        let error = Self::new("a sensitive value does not match the expected type");
        error.hint("the value is hidden; check it against the type of the field")
    }

    /// Returns the message without the path.
    pub fn message(&self) -> &str {
        &self.0.message
    }

    /// Returns the path to the offending value.
    pub fn path(&self) -> Path {
        self.0.steps.iter().rev().copied().collect()
    }

    pub(super) fn into_diagnostics(self) -> Diagnostics {
        if !self.0.evaluation.is_empty() {
            let mut diagnostics = Diagnostics::new();
            diagnostics.extend(self.0.evaluation);
            return diagnostics;
        }
        let path = self.path().to_string();
        let mut diagnostic = Diagnostic::error(CODE, self.0.message);
        diagnostic.hint = self.0.hint;
        diagnostic.path = (!path.is_empty()).then_some(path);
        diagnostic.at(self.0.span.unwrap_or(Span::NONE), "").into()
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.0.steps.is_empty() {
            write!(f, "{}: ", self.path())?;
        }
        f.write_str(&self.0.message)?;
        self.0.hint.as_ref().map_or(Ok(()), |hint| write!(f, "; {hint}"))
    }
}

impl std::error::Error for Error {}

impl From<Error> for Report {
    fn from(error: Error) -> Self {
        Self::new(error.into_diagnostics(), &SourceMap::default())
    }
}

impl ser::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(message.to_string())
    }
}

impl de::Error for Error {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self::new(message.to_string())
    }

    fn invalid_type(found: de::Unexpected<'_>, expected: &dyn de::Expected) -> Self {
        let found = match found {
            de::Unexpected::Unit => "null".to_owned(),
            other => other.to_string(),
        };
        Self::new(format!("expected {expected}, found {found}"))
    }

    fn invalid_length(len: usize, expected: &dyn de::Expected) -> Self {
        Self::new(format!("expected {expected}, found {len} elements"))
    }

    fn unknown_field(field: &str, expected: &'static [&'static str]) -> Self {
        Self::new(format!("unknown field `{field}`")).hint(known_names(field, expected))
    }

    fn unknown_variant(variant: &str, expected: &'static [&'static str]) -> Self {
        Self::new(format!("unknown variant `{variant}`")).hint(known_names(variant, expected))
    }

    fn missing_field(field: &'static str) -> Self {
        Self::new(format!("missing field `{field}`")).hint(format!("set `{field}`"))
    }

    fn duplicate_field(field: &'static str) -> Self {
        Self::new(format!("duplicate field `{field}`")).hint("remove one of them")
    }
}

fn known_names(name: &str, known: &[&str]) -> String {
    if let Some(near) = did_you_mean(name, known.iter().copied()) {
        return format!("did you mean `{near}`?");
    }
    match known {
        [] => "remove it".to_owned(),
        [one] => format!("expected `{one}`"),
        [first @ .., last] => format!("expected `{}` or `{last}`", first.join("`, `")),
    }
}
