//! The error that stops reading. Its message never quotes a string, which may be a secret.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, SourceFile};

use crate::MAX_DEPTH;

pub(crate) type Result<T> = std::result::Result<T, Error>;

/// A diagnostic whose locations are still offsets into the text.
pub(crate) struct Error {
    diagnostic: Box<Diagnostic>,
    range: Range<usize>,
    opening: Option<usize>,
}

impl Error {
    pub(crate) fn new(range: Range<usize>, message: impl Into<String>) -> Self {
        Self {
            diagnostic: Diagnostic::error("puppet-syntax", message).into(),
            range,
            opening: None,
        }
    }

    pub(crate) fn limit(range: Range<usize>, message: String) -> Self {
        Self { diagnostic: Diagnostic::error("puppet-limit", message).into(), range, opening: None }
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
