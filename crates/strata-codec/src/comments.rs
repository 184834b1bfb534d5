//! Finds the comments attached to a key or value.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::Origin;

use crate::source::Source;

/// The comments of a file, in source order.
///
/// Only their ranges are stored. Attachment is worked out on demand from the source around an
/// origin, so a file without comments costs nothing.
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

    /// Returns the whole-line comments directly above the key or value at `origin`.
    ///
    /// A blank line ends the block. For a list element, these are the comments above its `-`.
    pub fn leading(&self, origin: Origin) -> &[Comment] {
        let Some(at) = origin.address() else { return &[] };
        let end = self.list.partition_point(|c| c.span.start < at);
        let mut start = end;
        let mut next = at;
        while let Some(above) = start.checked_sub(1).map(|i| self.list[i]) {
            let between = self.slice(above.span.end, next);
            let touches = if next == at { is_entry_start(between) } else { is_line_end(between) };
            if !touches || !self.has_own_line(above) {
                break;
            }
            start -= 1;
            next = above.span.start;
        }
        &self.list[start..end]
    }

    /// Returns the comment after the key or value at `origin`, on the same line.
    pub fn trailing(&self, origin: Origin) -> &[Comment] {
        let Some(at) = origin.address() else { return &[] };
        let first = self.list.partition_point(|c| c.span.start < at);
        match self.list.get(first) {
            Some(comment) if !self.slice(at, comment.span.start).contains('\n') => {
                &self.list[first..=first]
            }
            _ => &[],
        }
    }

    fn has_own_line(&self, comment: Comment) -> bool {
        let before = self.slice(self.base, comment.span.start);
        before.bytes().rev().take_while(|b| *b != b'\n').all(|b| b.is_ascii_whitespace())
    }

    fn slice(&self, start: u32, end: u32) -> &str {
        let range =
            start.saturating_sub(self.base) as usize..end.saturating_sub(self.base) as usize;
        self.text.as_deref().and_then(|text| text.get(range)).unwrap_or_default()
    }
}

/// Whether this is whitespace with exactly one line break.
fn is_line_end(between: &str) -> bool {
    between.bytes().all(|b| b.is_ascii_whitespace())
        && between.bytes().filter(|b| *b == b'\n').count() == 1
}

/// Whether this is one line break followed only by an entry's prefix: `-`, `?`, an anchor or a tag.
fn is_entry_start(between: &str) -> bool {
    let Some((end, line)) = between.split_once('\n') else { return false };
    end.bytes().all(|b| b.is_ascii_whitespace())
        && !line.contains('\n')
        && line
            .split_ascii_whitespace()
            .all(|w| matches!(w, "-" | "?") || w.starts_with(['&', '!']))
}
