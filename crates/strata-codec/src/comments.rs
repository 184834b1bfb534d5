//! The comments of a file.

use std::sync::Arc;

use strata_diagnostics::Span;

use crate::source::Source;

/// The comments of a file, in source order.
///
/// Only their ranges are stored, so a file without comments costs nothing.
#[derive(Clone, Debug, Default)]
pub struct Comments {
    text: Option<Arc<str>>,
    base: u32,
    list: Box<[Comment]>,
}

/// One comment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Comment {
    /// The range from the marker (`#`, `//`, `/*`) to the end, excluding the line break.
    pub span: Span,
}

impl Comments {
    /// `ranges` must be sorted byte ranges.
    pub(crate) fn new(ranges: &[(u32, u32)], source: Source<'_>) -> Self {
        let base = source.file().base();
        if ranges.is_empty() || base == 0 {
            return Self::default();
        }
        let comment =
            |(start, end): &(u32, u32)| Comment { span: Span::new(base + start, base + end) };
        Self {
            text: Some(Arc::clone(source.file().text())),
            base,
            list: ranges.iter().map(comment).collect(),
        }
    }

    /// Returns all comments in source order.
    pub fn all(&self) -> &[Comment] {
        &self.list
    }

    /// Returns the text of a comment, including its marker.
    pub fn text(&self, comment: &Comment) -> &str {
        self.slice(comment.span.start, comment.span.end)
    }

    fn slice(&self, start: u32, end: u32) -> &str {
        let range =
            start.saturating_sub(self.base) as usize..end.saturating_sub(self.base) as usize;
        self.text.as_deref().and_then(|text| text.get(range)).unwrap_or_default()
    }
}
