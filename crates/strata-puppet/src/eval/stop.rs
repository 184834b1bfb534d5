//! The ways in which evaluation leaves an expression early.

use strata_diagnostics::{Diagnostic, Span};
use strata_value::Value;

pub(crate) type Outcome<T> = Result<T, Stop>;

pub(crate) enum Stop {
    /// Puppet fails here.
    Error(Box<Diagnostic>),
    /// Strata cannot go on, even if this is only one of two branches.
    Fatal(Box<Diagnostic>),
    Exit(Exit, Box<(Value, Span)>),
    /// A function was called in a way that Strata does not implement, so its result is opaque.
    Unsupported,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Exit {
    Return,
    Next,
    Break,
}

impl Stop {
    #[cold]
    pub(crate) fn error(span: Span, message: impl Into<String>) -> Self {
        Self::Error(Diagnostic::error("puppet-error", message).at(span, "").into())
    }

    #[cold]
    pub(crate) fn limit(span: Span, message: String) -> Self {
        let error = Diagnostic::error("puppet-limit", message).at(span, "");
        Self::Fatal(error.hint("look for a recursion or a loop that does not end").into())
    }

    /// Changes the diagnostic, if there is one.
    #[must_use]
    pub(crate) fn with(self, change: impl FnOnce(Diagnostic) -> Diagnostic) -> Self {
        match self {
            Self::Error(error) => Self::Error(change(*error).into()),
            other => other,
        }
    }

    #[must_use]
    pub(crate) fn hint(self, hint: impl Into<String>) -> Self {
        self.with(|error| error.hint(hint))
    }

    /// Adds a place on the way to an error. An error without a place takes it as its own.
    #[must_use]
    pub(crate) fn via(self, span: Span, label: &'static str) -> Self {
        const MAX_LABELS: usize = 4;
        self.with(|error| match &error.primary {
            _ if span.is_none() => error,
            Some(own) if own.span == span || error.labels.len() >= MAX_LABELS => error,
            Some(own) if !own.span.is_none() => error.label(span, label),
            _ => error.at(span, ""),
        })
    }

    pub(crate) fn into_diagnostic(self) -> Diagnostic {
        match self {
            Self::Error(error) | Self::Fatal(error) => *error,
            Self::Exit(_, exit) => {
                Diagnostic::error("puppet-error", "there is nothing here to leave").at(exit.1, "")
            }
            Self::Unsupported => {
                Diagnostic::error("puppet-error", "Strata cannot evaluate this code")
            }
        }
    }
}

impl From<Box<Diagnostic>> for Stop {
    /// A file that Strata cannot read says nothing about what Puppet does.
    fn from(error: Box<Diagnostic>) -> Self {
        if matches!(error.code, "io" | "puppet-limit") {
            Self::Fatal(error)
        } else {
            Self::Error(error)
        }
    }
}
