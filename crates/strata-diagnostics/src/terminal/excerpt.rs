//! Selects the source lines that a diagnostic shows.
//!
//! The renderer receives only these lines, cropped around the labels. Its cost is therefore
//! independent of the file size, and a megabyte-long line still fits on the screen.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use crate::data_line::DataLine;
use crate::{Label, SourceFile, SourceMap};

/// The maximum number of characters shown per line.
pub(super) const WIDTH: usize = 100;

/// Lines further apart than this go into separate excerpts.
const MAX_LINE_GAP: usize = 500;

/// Marks a header to substitute after rendering, so it must not occur in any other input.
pub(super) const PLACEHOLDER: char = '\u{e000}';

const ELLIPSIS: char = '…';

/// A label resolved to a range on one line.
pub(super) struct LineLabel<'d> {
    pub(super) file: Arc<SourceFile>,
    /// 1-based.
    pub(super) line: usize,
    /// 1-based, in grapheme clusters.
    pub(super) column: usize,
    /// Byte offsets in the line after masking.
    range: Range<usize>,
    pub(super) message: &'d str,
    pub(super) primary: bool,
    /// Whether the values in its file are left out.
    is_masked: bool,
}

impl<'d> LineLabel<'d> {
    /// Resolves a label to its first line. An empty span is widened to a token.
    pub(super) fn of(
        label: &'d Label,
        primary: bool,
        sources: &SourceMap,
        shows_values: bool,
    ) -> Option<Self> {
        let (file, range) = sources.resolve(label.span)?;
        let (line, column) = file.line_column(range.start as u32);
        let line_start = file.line_start(line)?;
        let text = file.line(line)?;
        let start = (range.start - line_start).min(text.len());
        let end = if range.is_empty() {
            start + token_len(&text[start..])
        } else {
            // A multi-line span is underlined to the end of its first line.
            let end = (range.end - line_start).min(text.len());
            start + text[start..end].trim_end().len()
        };
        let range = start..end;
        let is_masked = file.hides_values() && !shows_values;
        let range = if is_masked { DataLine::of(text).map_range(range) } else { range };
        Some(Self { file, line, column, range, message: &label.message, primary, is_masked })
    }
}

fn shown(file: &SourceFile, line: usize, is_masked: bool) -> Cow<'_, str> {
    let line = file.line(line).unwrap_or("");
    if is_masked { DataLine::of(line).text.into() } else { line.into() }
}

/// Guesses the length of the first token, which ends at a closing quote or bracket, whitespace or
/// punctuation.
fn token_len(text: &str) -> usize {
    let Some(first) = text.chars().next() else { return 0 };
    if let '"' | '\'' = first {
        let mut escaped = false;
        for (at, c) in text.char_indices().skip(1) {
            match c {
                _ if escaped => escaped = false,
                '\\' if first == '"' => escaped = true,
                _ if c == first => return at + c.len_utf8(),
                _ => {}
            }
        }
        return text.trim_end().len();
    }
    let mut open = 0usize;
    for (at, c) in text.char_indices() {
        match c {
            _ if c.is_whitespace() => return at,
            '{' | '[' | '(' if at > 0 => open += 1,
            '}' | ']' | ')' if open > 0 => open -= 1,
            ',' | '}' | ']' | ')' | '"' | '\'' if open == 0 => return at.max(first.len_utf8()),
            ':' if open == 0 && text[at + 1..].starts_with([' ', '\t', '"']) => {
                return at.max(first.len_utf8());
            }
            '{' | '[' | '(' => return first.len_utf8(),
            _ => {}
        }
    }
    text.trim_suffix(':').len().max(first.len_utf8())
}

/// A run of lines from one file.
pub(super) struct Excerpt<'d> {
    /// 1-based.
    pub(super) first_line: usize,
    /// The cropped lines. Skipped lines are left empty to preserve the numbering.
    pub(super) text: String,
    /// The labels, with their byte ranges in `text`.
    pub(super) locations: Vec<(Range<usize>, LineLabel<'d>)>,
}

/// Groups labels into excerpts, in order of first appearance.
pub(super) fn excerpts(locations: Vec<LineLabel<'_>>) -> Vec<Excerpt<'_>> {
    let mut drafts: Vec<Draft<'_>> = Vec::new();
    for location in locations {
        match drafts.iter_mut().find(|draft| draft.can_show(&location)) {
            Some(draft) => draft.add(location),
            None => drafts.push(Draft::new(location)),
        }
    }
    drafts.into_iter().map(Draft::finish).collect()
}

/// An excerpt whose lines are selected but not yet cropped.
struct Draft<'d> {
    file: Arc<SourceFile>,
    is_masked: bool,
    /// The visible byte range of each line, by line number.
    windows: BTreeMap<usize, Range<usize>>,
    locations: Vec<LineLabel<'d>>,
}

impl<'d> Draft<'d> {
    fn new(location: LineLabel<'d>) -> Self {
        let file = Arc::clone(&location.file);
        let mut draft = Self {
            file,
            is_masked: location.is_masked,
            windows: BTreeMap::new(),
            locations: Vec::new(),
        };
        draft.add(location);
        draft
    }

    fn can_show(&self, location: &LineLabel<'_>) -> bool {
        Arc::ptr_eq(&self.file, &location.file)
            && self.windows.keys().all(|line| line.abs_diff(location.line) <= MAX_LINE_GAP)
            && self.windows.get(&location.line).is_none_or(|window| {
                // A label can point at the end of a line, but not at a cropped edge.
                let line_len = shown(&self.file, location.line, self.is_masked).len();
                let start = location.range.start;
                window.contains(&start) || start == line_len && window.end == line_len
            })
    }

    fn add(&mut self, location: LineLabel<'d>) {
        let text = shown(&self.file, location.line, self.is_masked);
        self.windows.entry(location.line).or_insert_with(|| window(&text, location.range.start));
        self.locations.push(location);
    }

    fn finish(self) -> Excerpt<'d> {
        let first_line = self.windows.keys().next().copied().unwrap_or(1);
        let last_line = self.windows.keys().next_back().copied().unwrap_or(1);
        let mut text = String::new();
        // The offset in `text` of each line's window.
        let mut bases = BTreeMap::new();
        for number in first_line..=last_line {
            let line = shown(&self.file, number, self.is_masked);
            if let Some(window) = self.windows.get(&number) {
                bases.insert(number, push_cropped(&mut text, &line, window.clone()));
            } else if self.is_between(number) {
                push_cropped(&mut text, &line, window(&line, 0));
            }
            text.push('\n');
        }
        let locations = self.locations.into_iter().map(|location| {
            let window = self.windows.get(&location.line).cloned().unwrap_or_default();
            let base = bases.get(&location.line).copied().unwrap_or(0);
            let at = |offset: usize| base + offset.clamp(window.start, window.end) - window.start;
            (at(location.range.start)..at(location.range.end), location)
        });
        Excerpt { first_line, locations: locations.collect(), text }
    }

    /// A single line between two labeled lines is shown too.
    fn is_between(&self, line: usize) -> bool {
        self.windows.contains_key(&(line - 1)) && self.windows.contains_key(&(line + 1))
    }
}

/// Returns the whole line if it fits, or else [`WIDTH`] characters around `at`.
fn window(line: &str, at: usize) -> Range<usize> {
    if line.char_indices().nth(WIDTH).is_none() {
        return 0..line.len();
    }
    let from = line[..at].char_indices().rev().nth(WIDTH / 3 - 1).map_or(0, |(from, _)| from);
    let to = line[from..].char_indices().nth(WIDTH).map_or(line.len(), |(len, _)| from + len);
    from..to
}

/// Appends part of a line and returns its offset in `text`.
fn push_cropped(text: &mut String, line: &str, window: Range<usize>) -> usize {
    if window.start > 0 {
        text.push(ELLIPSIS);
    }
    let base = text.len();
    let is_end = window.end == line.len();
    // A lone carriage return would move the cursor, and the placeholder is reserved. Both
    // replacements preserve byte offsets.
    text.extend(line[window].chars().map(|c| match c {
        '\r' => ' ',
        PLACEHOLDER => char::REPLACEMENT_CHARACTER,
        c => c,
    }));
    if !is_end {
        text.push(ELLIPSIS);
    }
    base
}
