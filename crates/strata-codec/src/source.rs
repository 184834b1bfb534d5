//! The file being read.

use std::fmt;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_value::Origin;

/// A fatal error, boxed to keep results small.
pub(crate) type ReadError = Box<Diagnostic>;

/// Returns the location at which a value or a key starts.
pub fn span(origin: Origin) -> Span {
    origin.address().map_or(Span::NONE, Span::at)
}

/// Converts byte offsets in a file to origins and spans.
#[derive(Clone, Copy)]
pub(crate) struct Source<'f> {
    file: &'f SourceFile,
    base: u32,
}

impl<'f> Source<'f> {
    /// Also marks the file as data, so that diagnostics hide its values.
    pub(crate) fn new(file: &'f SourceFile) -> Self {
        file.hide_values();
        Self { file, base: file.base() }
    }

    pub(crate) fn text(self) -> &'f str {
        self.file.text()
    }

    pub(crate) fn file(self) -> &'f SourceFile {
        self.file
    }

    /// Returns [`Origin::NONE`] if the file has no addresses.
    #[inline]
    pub(crate) fn origin(self, at: usize) -> Origin {
        if self.base == 0 { Origin::NONE } else { Origin::at(self.base + at as u32) }
    }

    pub(crate) fn span(self, range: std::ops::Range<usize>) -> Span {
        self.file.span(range)
    }

    /// Appends the corrected source to `advice`, with its values hidden. Omits it if hiding them
    /// would also hide the fix.
    pub(crate) fn advise(self, advice: &str, intended: impl fmt::Display) -> String {
        if self.file.is_private() {
            return advice.to_owned();
        }
        let intended = intended.to_string();
        let shown = self.file.quotable(&intended);
        if shown != intended && (intended.contains(['"', '\'']) || shown == "…") {
            return advice.to_owned();
        }
        let intended = shown;
        let tick = if intended.contains('`') { "" } else { "`" };
        format!("{advice}: {tick}{intended}{tick}")
    }

    /// Returns the 1-based line number.
    pub(crate) fn line(self, at: usize) -> usize {
        self.file.line_column(at as u32).0
    }
}
