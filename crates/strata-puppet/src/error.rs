//! A syntax error. Its message never quotes a string, which may be a secret.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, SourceFile};

use crate::MAX_DEPTH;

/// After so many errors, the rest of a file is not read.
pub(crate) const MAX_ERRORS: usize = 100;

const LIMIT: &str = "puppet-limit";

pub(crate) type Result<T> = std::result::Result<T, Error>;

/// A diagnostic whose locations are still offsets into the text.
pub(crate) struct Error {
    diagnostic: Box<Diagnostic>,
    range: Range<usize>,
    opening: Option<usize>,
    /// Whether it only says that the file has too few or too many closing brackets.
    pub is_of_balance: bool,
    /// Whether it is unknown where the code goes on.
    pub hides_rest: bool,
}

impl Error {
    pub(crate) fn new(range: Range<usize>, message: impl Into<String>) -> Self {
        Self::of(Diagnostic::error("puppet-syntax", message), range)
    }

    fn of(diagnostic: Diagnostic, range: Range<usize>) -> Self {
        let diagnostic = diagnostic.into();
        Self { diagnostic, range, opening: None, is_of_balance: false, hides_rest: false }
    }

    pub(crate) fn limit(range: Range<usize>, message: String) -> Self {
        Self::of(Diagnostic::error(LIMIT, message), range)
    }

    pub(crate) fn too_deep(at: usize) -> Self {
        Self::limit(at..at, format!("the code is nested more than {MAX_DEPTH} levels deep"))
            .hint("move inner parts to variables or functions")
    }

    pub(crate) fn unclosed(range: Range<usize>, what: &str, closing: &str) -> Self {
        Self::new(range, format!("unclosed {what}")).hint(format!("end it with `{closing}`"))
    }

    pub(crate) fn hint(mut self, hint: impl Into<String>) -> Self {
        self.diagnostic.hint = Some(hint.into());
        self
    }

    /// Adds that the parser has given up at [`MAX_ERRORS`].
    pub(crate) fn noting_limit(mut self) -> Self {
        let hint = format!("Strata stops at {MAX_ERRORS} syntax errors, so the file may have more");
        *self.diagnostic = self.diagnostic.further_hint(Some(&hint));
        self
    }

    pub(crate) fn hiding_rest(self) -> Self {
        Self { hides_rest: true, ..self }
    }

    pub(crate) fn is_limit(&self) -> bool {
        self.diagnostic.code == LIMIT
    }

    pub(crate) const fn start(&self) -> usize {
        self.range.start
    }

    pub(crate) fn opened_at(self, offset: usize) -> Self {
        Self { opening: Some(offset), ..self }
    }

    pub(crate) fn locate(self, file: &SourceFile) -> Diagnostic {
        let diagnostic = self.diagnostic.at(file.span(self.range), "");
        match self.opening {
            Some(offset) => diagnostic.label(file.span(offset..offset + 1), "opened here"),
            None => diagnostic,
        }
    }
}
