//! Text edits and change tracking.

use std::ops::Range;

/// A replacement of a byte range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextEdit {
    /// The range to replace. An empty range inserts.
    pub range: Range<usize>,
    /// The new text.
    pub text: String,
}

impl TextEdit {
    pub(super) fn insert(at: usize, text: impl Into<String>) -> Self {
        Self { range: at..at, text: text.into() }
    }

    pub(super) fn replace(range: Range<usize>, text: impl Into<String>) -> Self {
        Self { range, text: text.into() }
    }

    pub(super) fn remove(range: Range<usize>) -> Self {
        Self { range, text: String::new() }
    }
}

/// Applies edits, such as those from [`Document::changes`](super::Document::changes).
///
/// Returns `None` if they are unsorted, overlap, or are not valid ranges of `text`.
pub fn apply(text: &str, edits: &[TextEdit]) -> Option<String> {
    let added: usize = edits.iter().map(|edit| edit.text.len()).sum();
    let mut out = String::with_capacity(text.len() + added);
    let mut at = 0;
    for edit in edits {
        out.push_str(text.get(at..edit.range.start)?);
        out.push_str(&edit.text);
        at = edit.range.end.max(edit.range.start);
    }
    out.push_str(text.get(at..)?);
    Some(out)
}

/// A piece table: the current text as original ranges and inserted strings.
#[derive(Clone, Debug)]
pub(super) struct Pieces(Vec<Piece>);

#[derive(Clone, Debug)]
enum Piece {
    Kept(Range<usize>),
    New(String),
}

impl Piece {
    fn len(&self) -> usize {
        match self {
            Self::Kept(range) => range.len(),
            Self::New(text) => text.len(),
        }
    }

    /// `range` is relative to this piece.
    fn part(&self, range: Range<usize>) -> Self {
        match self {
            Self::Kept(kept) => Self::Kept(kept.start + range.start..kept.start + range.end),
            Self::New(text) => Self::New(text.get(range).unwrap_or_default().to_owned()),
        }
    }
}

impl Pieces {
    pub(super) fn whole(len: usize) -> Self {
        Self(vec![Piece::Kept(0..len)])
    }

    /// Records an edit whose range refers to the current text.
    pub(super) fn change(&mut self, edit: &TextEdit) {
        let mut pieces = Vec::with_capacity(self.0.len() + 2);
        let mut start = 0;
        let mut placed = false;
        for piece in &self.0 {
            let end = start + piece.len();
            if start < edit.range.start {
                pieces.push(piece.part(0..edit.range.start.min(end) - start));
            }
            if !placed && edit.range.start <= end {
                pieces.push(Piece::New(edit.text.clone()));
                placed = true;
            }
            if end > edit.range.end {
                pieces.push(piece.part(edit.range.end.max(start) - start..end - start));
            }
            start = end;
        }
        if !placed {
            pieces.push(Piece::New(edit.text.clone()));
        }
        pieces.retain(|piece| piece.len() > 0);
        self.0 = pieces;
    }

    /// Returns the net edits to the original text, which had `len` bytes.
    pub(super) fn edits(&self, len: usize) -> Vec<TextEdit> {
        let mut edits = Vec::new();
        let mut at = 0;
        let mut text = String::new();
        let mut reach = |start: usize, at: &mut usize, text: &mut String| {
            if *at < start || !text.is_empty() {
                edits.push(TextEdit { range: *at..start, text: std::mem::take(text) });
            }
        };
        for piece in &self.0 {
            match piece {
                Piece::New(new) => text.push_str(new),
                Piece::Kept(range) => {
                    reach(range.start, &mut at, &mut text);
                    at = range.end;
                }
            }
        }
        reach(len, &mut at, &mut text);
        edits
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_relative_to_the_original() {
        let text = "abcdefgh";
        let mut pieces = Pieces::whole(text.len());
        let mut now = text.to_owned();
        for edit in [
            TextEdit::insert(0, "12"),
            TextEdit::replace(1..4, "xyz"),
            TextEdit::remove(6..8),
            TextEdit::insert(8, "!"),
        ] {
            now = apply(&now, std::slice::from_ref(&edit)).expect("the edit is in range");
            pieces.change(&edit);
            assert_eq!(apply(text, &pieces.edits(text.len())).as_deref(), Some(&*now));
        }
        assert_eq!(now, "1xyzcdgh!");
    }

    #[test]
    fn invalid_edits_are_rejected() {
        assert_eq!(apply("ab", &[TextEdit::remove(1..9)]), None);
        assert_eq!(apply("é", &[TextEdit::remove(1..2)]), None);
        assert_eq!(apply("ab", &[TextEdit::remove(1..2), TextEdit::insert(0, "x")]), None);
    }
}
