//! Converts syntax errors to diagnostics.

mod bodies;
mod expressions;
mod templates;
mod tokens;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Edit, Fix, SourceFile, Span};

use crate::{MAX_ERRORS, SyntaxError, Tree};

impl Tree {
    /// Returns the syntax errors as diagnostics.
    ///
    /// `file` must contain this tree's text. [`Parsed`](crate::Parsed) keeps the two together.
    pub fn diagnostics(&self, file: &SourceFile) -> Diagnostics {
        let span_of = |start: u32, end: u32| file.span(start as usize..end as usize);
        let mut diagnostics = Vec::new();
        for error in self.errors() {
            let cx = Context { error: *error, text: self.text(), is_data: file.hides_values() };
            diagnostics.push(cx.diagnostic(&span_of));
        }
        noting_limit(diagnostics, self.errors().len())
    }
}

/// Makes the last message say so if the parser has recorded all the errors that it can.
pub(crate) fn noting_limit(mut messages: Vec<Diagnostic>, recorded: usize) -> Diagnostics {
    if recorded >= MAX_ERRORS
        && let Some(last) = messages.pop()
    {
        let hint = format!("Strata stops at {MAX_ERRORS} syntax errors, so the file may have more");
        messages.push(last.further_hint(Some(&hint)));
    }
    messages.into_iter().collect()
}

impl SyntaxError {
    /// Builds the diagnostic for this error in `text`.
    ///
    /// `span_of` maps a byte range of `text` to a span, so that errors in embedded source can point
    /// into the enclosing file.
    pub fn diagnostic(&self, text: &str, span_of: &dyn Fn(u32, u32) -> Span) -> Diagnostic {
        Context { error: *self, text, is_data: false }.diagnostic(span_of)
    }
}

/// A diagnostic's wording, before it has spans.
struct Wording {
    message: String,
    label: &'static str,
    /// The label for the related location.
    other: &'static str,
    note: Option<&'static str>,
    hint: Option<String>,
    fix: Option<(String, Vec<Replacement>)>,
}

/// Start offset, end offset and new text.
struct Replacement(u32, u32, &'static str);

impl Wording {
    fn new(message: impl Into<String>) -> Self {
        Self { message: message.into(), label: "", other: "", note: None, hint: None, fix: None }
    }

    fn label(self, label: &'static str) -> Self {
        Self { label, ..self }
    }

    fn other(self, other: &'static str) -> Self {
        Self { other, ..self }
    }

    fn note(self, note: &'static str) -> Self {
        Self { note: Some(note), ..self }
    }

    fn hint(self, hint: impl Into<String>) -> Self {
        Self { hint: Some(hint.into()), ..self }
    }

    fn fix(self, title: impl Into<String>, edits: Vec<Replacement>) -> Self {
        Self { fix: Some((title.into(), edits)), ..self }
    }

    fn into_diagnostic(
        self,
        error: &SyntaxError,
        span_of: &dyn Fn(u32, u32) -> Span,
    ) -> Diagnostic {
        let code: Code = error.kind.code();
        let mut diagnostic =
            Diagnostic::error(code, self.message).at(span_of(error.start, error.end), self.label);
        if let Some((start, end)) = error.other.filter(|_| !self.other.is_empty()) {
            diagnostic = diagnostic.label(span_of(start, end), self.other);
        }
        diagnostic.notes.extend(self.note.map(str::to_owned));
        diagnostic.hint = self.hint;
        diagnostic.fix = self.fix.map(|(title, edits)| {
            let edit = |Replacement(start, end, text)| Edit {
                span: span_of(start, end),
                text: String::from(text),
            };
            Fix { title, edits: edits.into_iter().map(edit).collect() }
        });
        diagnostic
    }
}

/// An error and the source it refers to.
struct Context<'t> {
    error: SyntaxError,
    text: &'t str,
    /// In a data file, a word without quotes may be a secret.
    is_data: bool,
}

impl<'t> Context<'t> {
    fn diagnostic(&self, span_of: &dyn Fn(u32, u32) -> Span) -> Diagnostic {
        let message = tokens::message(self)
            .or_else(|| bodies::message(self))
            .or_else(|| expressions::message(self))
            .or_else(|| templates::message(self))
            .unwrap_or_else(|| Wording::new("invalid syntax"));
        message.into_diagnostic(&self.error, span_of)
    }

    /// Returns the source at the primary location.
    fn here(&self) -> &'t str {
        self.text.get(self.error.start as usize..self.error.end as usize).unwrap_or_default()
    }

    fn before(&self) -> &'t str {
        self.text.get(..self.error.start as usize).unwrap_or_default()
    }

    /// Returns the source from the start of the error onwards.
    fn rest(&self) -> &'t str {
        self.text.get(self.error.start as usize..).unwrap_or_default()
    }

    /// Returns the source at the related location.
    fn related(&self) -> &'t str {
        let (start, end) = self.error.other.unwrap_or_default();
        self.text.get(start as usize..end as usize).unwrap_or_default()
    }

    fn found(&self) -> String {
        describe(self.here(), self.is_data)
    }

    fn found_related(&self) -> String {
        describe(self.related(), self.is_data)
    }

    fn replaced(&self, text: &'static str) -> Vec<Replacement> {
        vec![Replacement(self.error.start, self.error.end, text)]
    }
}

/// Describes a token without quoting the contents of strings or numbers.
fn describe(token: &str, is_data: bool) -> String {
    match token.chars().next() {
        None => "the end of the file".to_owned(),
        Some('\n' | '\r' | '#') => "the end of the line".to_owned(),
        Some('"') => "a string".to_owned(),
        Some('0'..='9') => "a number".to_owned(),
        Some('<') if token.len() > 2 => "a heredoc".to_owned(),
        Some('/') if token.len() > 1 => "the end of the line".to_owned(),
        Some(first) if is_data && (first.is_alphabetic() || first == '_') => "a word".to_owned(),
        Some(_) if token.chars().count() > 40 || token.contains('\n') => "this".to_owned(),
        Some(_) => format!("`{token}`"),
    }
}
