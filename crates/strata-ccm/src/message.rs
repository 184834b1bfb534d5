//! Locations and secret-safe quoting for messages.

use std::ops::Range;
use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{SourceFile, Span};
use strata_value::{Marks, Origin, Value};

/// Finds locations inside a document's scalars.
#[derive(Clone, Debug)]
pub(crate) struct Locator {
    text: Arc<str>,
    base: u32,
}

impl Locator {
    pub(crate) fn of(file: &SourceFile) -> Self {
        Self { text: Arc::clone(file.text()), base: file.base() }
    }

    /// Returns the unquoted word at `origin`, or `""` at a quote or anchor.
    pub(crate) fn word(&self, origin: Origin) -> Option<&str> {
        let at = origin.address()?.checked_sub(self.base)? as usize;
        let rest = self.text.get(at..)?;
        let is_word = |c: char| c.is_alphanumeric() || "+-._".contains(c);
        Some(&rest[..rest.find(|c| !is_word(c)).unwrap_or(rest.len())])
    }

    /// Returns the span of `range` within the scalar `text`. Falls back to the scalar's start if
    /// escapes or folding make the source differ from `text`.
    pub(crate) fn within(&self, origin: Origin, text: &str, range: &Range<usize>) -> Span {
        let prefix = text.get(..range.end).unwrap_or(text);
        let written = origin.address().and_then(|address| {
            let at = address.checked_sub(self.base)? as usize;
            let rest = self.text.get(at..)?;
            let quote = usize::from(rest.starts_with(['"', '\'']));
            rest.get(quote..)?.starts_with(prefix).then_some(address + quote as u32)
        });
        match written {
            Some(start) => Span::new(start + range.start as u32, start + range.end as u32),
            None => span(origin),
        }
    }
}

/// A string separated from its marks. Code may inspect it; messages must use [`Unmarked::shown`].
pub(crate) struct Unmarked {
    pub(crate) value: Value,
    pub(crate) marks: Marks,
}

impl Unmarked {
    pub(crate) fn of(value: &Value) -> Self {
        let (value, marks) = value.unmark();
        Self { value, marks }
    }

    /// Returns `""` if the value is not a string.
    pub(crate) fn as_str(&self) -> &str {
        self.value.as_str().unwrap_or_default()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.as_str().is_empty()
    }

    /// Quotes the string for a message, unless it is a secret.
    pub(crate) fn shown(&self) -> String {
        match self.value.as_str() {
            _ if !self.marks.is_empty() => "(secret)".to_owned(),
            Some(text) => format!("`{text}`"),
            None => self.value.kind_phrase(),
        }
    }
}
