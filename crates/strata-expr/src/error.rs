//! Compilation and evaluation errors.

use std::fmt;
use std::ops::Range;

use strata_diagnostics::{Code, Diagnostic, Span};

/// The stage that detected an error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Parsing.
    Syntax,
    /// Checking names, types and constants, before evaluation.
    Type,
    /// Evaluation.
    Runtime,
}

/// An error in an expression. It never contains marked values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExprError {
    /// The stage that detected the error.
    pub stage: Stage,
    /// One line, without a full stop.
    pub message: String,
    /// The byte range in the expression's source.
    pub range: Range<usize>,
    /// A suggested fix.
    pub hint: Option<String>,
}

impl ExprError {
    pub(crate) fn new(stage: Stage, range: Range<usize>, message: impl Into<String>) -> Self {
        Self { stage, message: one_line(message.into()), range, hint: None }
    }

    pub(crate) fn hint(mut self, hint: impl Into<String>) -> Self {
        self.hint = Some(hint.into());
        self
    }

    /// Returns the stable message code.
    pub const fn code(&self) -> Code {
        match self.stage {
            Stage::Syntax => "expr-syntax",
            Stage::Type => "expr-type",
            Stage::Runtime => "expr-evaluation",
        }
    }

    /// Converts the error to a diagnostic. The caller computes `span` from [`Self::range`].
    pub fn diagnostic(&self, span: Span) -> Diagnostic {
        let diagnostic = Diagnostic::error(self.code(), self.message.clone()).at(span, "");
        match &self.hint {
            Some(hint) => diagnostic.hint(hint.clone()),
            None => diagnostic,
        }
    }
}

/// Escapes control characters, which can come from quoted input.
fn one_line(message: String) -> String {
    if !message.contains(char::is_control) {
        return message;
    }
    let mut line = String::with_capacity(message.len() + 8);
    for c in message.chars() {
        if c.is_control() { line.extend(c.escape_default()) } else { line.push(c) }
    }
    line
}

impl fmt::Display for ExprError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for ExprError {}
