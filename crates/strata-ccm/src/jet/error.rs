//! Jet errors and their conversion to diagnostics.

use std::borrow::Cow;

use strata_diagnostics::{Code, Diagnostic, SourceFile};

/// A byte range in the template.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Location {
    pub(super) start: u32,
    pub(super) end: u32,
}

impl Location {
    pub(super) fn to(self, last: Self) -> Self {
        Self { start: self.start, end: last.end.max(self.start) }
    }

    pub(super) fn range(self) -> std::ops::Range<usize> {
        self.start as usize..self.end as usize
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ErrorKind {
    Syntax,
    UnknownName,
    Access,
    Operand,
    Call,
    Function,
    NoTemplates,
    Assignment,
    Output,
    Nesting,
    Steps,
    OutputSize,
    Depth,
}

impl ErrorKind {
    pub(super) const fn code(self) -> Code {
        match self {
            Self::Syntax => "jet-syntax",
            Self::UnknownName => "jet-unknown-name",
            Self::Access => "jet-access",
            Self::Operand => "jet-operand",
            Self::Call => "jet-call",
            Self::Function => "jet-function",
            Self::NoTemplates => "jet-no-templates",
            Self::Assignment => "jet-assignment",
            Self::Output => "jet-output",
            Self::Nesting => "limit-jet-nesting",
            Self::Steps => "limit-jet-steps",
            Self::OutputSize => "limit-jet-output",
            Self::Depth => "limit-jet-depth",
        }
    }

    /// Whether `try` catches the error. Catching a limit would defeat it.
    pub(super) const fn can_be_caught(self) -> bool {
        !matches!(self, Self::Nesting | Self::Steps | Self::OutputSize | Self::Depth)
    }
}

/// The message and help must never contain a data value.
#[derive(Debug)]
pub(super) struct Error(Box<Details>);

#[derive(Debug)]
struct Details {
    kind: ErrorKind,
    message: String,
    location: Location,
    hint: Option<Cow<'static, str>>,
}

pub(super) type Result<T> = std::result::Result<T, Error>;

impl Error {
    pub(super) fn new(kind: ErrorKind, location: Location, message: impl Into<String>) -> Self {
        Self(Box::new(Details { kind, message: message.into(), location, hint: None }))
    }

    pub(super) fn hint(mut self, hint: impl Into<Cow<'static, str>>) -> Self {
        self.0.hint = Some(hint.into());
        self
    }

    pub(super) fn kind(&self) -> ErrorKind {
        self.0.kind
    }

    pub(super) fn into_message(self) -> String {
        self.0.message
    }

    pub(super) fn diagnostic(self, file: &SourceFile) -> Box<Diagnostic> {
        let Details { kind, message, location, hint } = *self.0;
        let diagnostic =
            Diagnostic::error(kind.code(), message).at(file.span(location.range()), "");
        Box::new(match hint {
            Some(hint) => diagnostic.hint(hint),
            None => diagnostic,
        })
    }
}
