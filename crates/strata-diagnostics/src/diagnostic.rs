//! Diagnostics as data.

use std::borrow::Cow;

use crate::Span;

/// The stable identifier of a kind of diagnostic, such as `hiera-unknown-function`.
pub type Code = &'static str;

/// The severity of a diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Severity {
    /// The operation failed or its result is incomplete.
    Error,
    /// The operation succeeded, but the result is probably unintended.
    Warning,
    /// Information only.
    Note,
}

impl Severity {
    /// Returns `error`, `warning` or `note`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Error => "error",
            Self::Warning => "warning",
            Self::Note => "note",
        }
    }
}

/// An error, warning or note, with its locations and help.
///
/// No field may contain a secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The stable code, which `strata explain` describes.
    pub code: Code,
    /// Whether this is an error, a warning or a note.
    pub severity: Severity,
    /// A one-line summary, in lower case and without a full stop.
    pub message: String,
    /// The location of the problem.
    pub primary: Option<Label>,
    /// Related locations.
    pub labels: Vec<Label>,
    /// The path within the data, such as `profile::users.alice.uid`.
    pub path: Option<String>,
    /// Background, one fact per note.
    pub notes: Vec<String>,
    /// Advice on fixing the problem, shown as `help:`.
    pub hint: Option<String>,
    /// A suggested change to the source.
    pub fix: Option<Fix>,
    /// Suppresses source excerpts, because they may contain a secret.
    pub hide_source: bool,
}

/// A location with a short description.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The location. The terminal renderer widens an empty span to the token that starts there.
    pub span: Span,
    /// The text shown beside the underline. May be empty.
    pub message: Cow<'static, str>,
}

/// A source change that resolves a diagnostic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// A one-line description of the change.
    pub title: String,
    /// The edits, which must not overlap.
    pub edits: Vec<Edit>,
}

/// A text replacement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit {
    /// The span to replace. An empty span inserts.
    pub span: Span,
    /// The new text.
    pub text: String,
}

impl Diagnostic {
    /// Creates an error.
    pub fn error(code: Code, message: impl Into<String>) -> Self {
        Self::new(Severity::Error, code, message)
    }

    /// Creates a warning.
    pub fn warning(code: Code, message: impl Into<String>) -> Self {
        Self::new(Severity::Warning, code, message)
    }

    /// Creates a diagnostic with [`Severity::Note`].
    pub fn info(code: Code, message: impl Into<String>) -> Self {
        Self::new(Severity::Note, code, message)
    }

    fn new(severity: Severity, code: Code, message: impl Into<String>) -> Self {
        Self {
            code,
            severity,
            message: message.into(),
            primary: None,
            labels: Vec::new(),
            path: None,
            notes: Vec::new(),
            hint: None,
            fix: None,
            hide_source: false,
        }
    }

    /// Sets the primary location. Ignores [`Span::NONE`].
    #[must_use]
    pub fn at(mut self, span: Span, message: impl Into<Cow<'static, str>>) -> Self {
        if !span.is_none() {
            self.primary = Some(Label { span, message: message.into() });
        }
        self
    }

    /// Adds a related location. Ignores [`Span::NONE`].
    #[must_use]
    pub fn label(mut self, span: Span, message: impl Into<Cow<'static, str>>) -> Self {
        if !span.is_none() {
            self.labels.push(Label { span, message: message.into() });
        }
        self
    }

    /// Sets the path within the data.
    #[must_use]
    pub fn path(mut self, path: impl Into<String>) -> Self {
        self.path = Some(path.into());
        self
    }

    /// Adds a note.
    #[must_use]
    pub fn note(mut self, note: impl Into<String>) -> Self {
        self.notes.push(note.into());
        self
    }

    /// Sets the help text.
    #[must_use]
    pub fn hint(mut self, hint: impl Into<String>) -> Self {
        self.hint = Some(hint.into());
        self
    }

    /// Adds a sentence to the hint. With `None`, it does nothing.
    #[must_use]
    pub fn further_hint(self, more: Option<&str>) -> Self {
        let hint = match (&self.hint, more) {
            (_, None) => return self,
            (None, Some(more)) => more.to_owned(),
            (Some(hint), Some(more)) if hint.ends_with('?') => format!("{hint} {more}"),
            (Some(hint), Some(more)) => format!("{hint}. {more}"),
        };
        self.hint(hint)
    }

    /// Sets the suggested fix.
    #[must_use]
    pub fn fix(mut self, fix: Fix) -> Self {
        self.fix = Some(fix);
        self
    }

    /// Suppresses source excerpts, for files that may contain secrets.
    ///
    /// Locations are still reported, and a fix shows only its title.
    #[must_use]
    pub const fn hide_source(mut self) -> Self {
        self.hide_source = true;
        self
    }
}
