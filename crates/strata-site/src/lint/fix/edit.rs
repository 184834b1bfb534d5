//! The text edits that remove or rename one entry.
//!
//! An edit keeps everything that is not the entry, including the comments inside it. These remove `b`:
//!
//! ```text
//! - b: 1           - c: 2          {a: 1, b: 2}     {a: 1}
//!   c: 2      ─►                   {b: 2, c: 3} ─►  {c: 3}
//! ```

use std::ops::Range;

use strata_codec::yaml::{Outline, WrittenEntry};
use strata_diagnostics::{Edit, Fix, SourceFile};

pub const REMOVES_KEY: &str = "`--fix` removes the key";
const BYTE_ORDER_MARK: &str = "\u{feff}";
const BLANKS: [char; 2] = [' ', '\t'];
const BREAKS: [char; 2] = ['\r', '\n'];

/// Returns the bytes of a file with a new text. A byte order mark stays.
///
/// Returns `None` unless the file's `bytes` are still the `old` text, in UTF-8.
pub(super) fn with_new_text(bytes: &[u8], old: &str, new: &str) -> Option<Vec<u8>> {
    let mark = bytes.strip_suffix(old.as_bytes())?;
    (mark.is_empty() || mark == BYTE_ORDER_MARK.as_bytes()).then(|| [mark, new.as_bytes()].concat())
}

/// Removes the entry whose key starts `at` an offset. A map that loses its only key becomes `{}`, not null.
pub(crate) fn remove_from_map(file: &SourceFile, outline: &Outline, at: usize) -> Option<Fix> {
    let entry = written(outline, at)?;
    let mut edits = removal(file, outline, entry)?;
    let later =
        &outline.entries[outline.entries.partition_point(|other| other.key.start < entry.end)..];
    let is_last = later.first().is_none_or(|next| next.parent != entry.parent);
    if !entry.is_flow && entry.previous.is_none() && is_last {
        edits.insert(0, empty_map(file, outline, entry)?);
    }
    Some(Fix { title: REMOVES_KEY.to_owned(), edits })
}

/// Removes an attribute of an HCL file, given its range and the file's comments.
pub(crate) fn remove_attribute(
    file: &SourceFile,
    attribute: Range<usize>,
    comments: &[Range<usize>],
) -> Option<Fix> {
    let text = file.text();
    let end = text[..attribute.end].trim_end().len();
    let lines = whole_lines(text, attribute.start..line_end(text, end))?;
    Some(Fix { title: REMOVES_KEY.to_owned(), edits: cut(file, comments, lines, attribute.start) })
}

/// Returns the edits that remove an entry of YAML or JSON, unless an alias refers to it.
pub fn removal(file: &SourceFile, outline: &Outline, entry: &WrittenEntry) -> Option<Vec<Edit>> {
    if entry.is_shared {
        return None;
    }
    let text = file.text();
    let (comma, range) =
        if entry.is_flow { in_flow(text, outline, entry)? } else { (None, in_block(text, entry)?) };
    let mut edits = cut(file, &outline.comments, range, entry.key.start);
    if let Some(comma) = comma {
        edits.push(Edit { span: file.span(comma..comma + 1), text: String::new() });
    }
    edits.sort_unstable_by_key(|edit| edit.span);
    Some(edits)
}

/// Removes a range of a file. The comments in it stay, at the indentation of the key.
fn cut(
    file: &SourceFile,
    comments: &[Range<usize>],
    range: Range<usize>,
    key_start: usize,
) -> Vec<Edit> {
    let text = file.text();
    let edit = |range, text: &str| Edit { span: file.span(range), text: text.to_owned() };
    let indent = &text[range.start..key_start];
    let mut edits = Vec::new();
    let mut from = range.start;
    let comments = &comments[comments.partition_point(|comment| comment.start < from)..];
    for comment in comments.iter().take_while(|comment| comment.start < range.end) {
        edits.push(edit(from..comment.start, indent));
        from = after_break(text, comment.end);
    }
    if from < range.end {
        edits.push(edit(from..range.end, ""));
    }
    edits
}

/// Writes `{}` for the map of an entry: after the key of that map if it can, or else on the entry's line.
fn empty_map(file: &SourceFile, outline: &Outline, entry: &WrittenEntry) -> Option<Edit> {
    let text = file.text();
    if let Some(parent) = entry.parent {
        let colon = outline.entries[parent].key.end;
        // An anchor or a tag after the colon must stay before the map.
        if text[colon..].starts_with(':') && next_token(text, outline, colon + 1) == entry.key.start
        {
            return Some(Edit { span: file.span(colon + 1..colon + 1), text: " {}".to_owned() });
        }
    }
    let start = in_block(text, entry)?.start;
    let indent = &text[start..entry.key.start];
    let line_break = if text.contains("\r\n") { "\r\n" } else { "\n" };
    Some(Edit { span: file.span(start..start), text: format!("{indent}{{}}{line_break}") })
}

fn line_end(text: &str, at: usize) -> usize {
    text[at..].find(BREAKS).map_or(text.len(), |length| at + length)
}

/// Finds the entry whose key starts at an offset.
pub fn written(outline: &Outline, at: usize) -> Option<&WrittenEntry> {
    // Without an end, the outline is incomplete.
    outline.end?;
    outline.around(at).next().filter(|entry| entry.key.start == at && entry.name.is_some())
}

/// Returns the range to remove for an entry of a map without braces.
fn in_block(text: &str, entry: &WrittenEntry) -> Option<Range<usize>> {
    let start = entry.key.start;
    let end = line_end(text, entry.end);
    if let Some(lines) = whole_lines(text, start..end) {
        return Some(lines);
    }
    if !text[..start].trim_end_matches(BLANKS).ends_with('-') {
        return None;
    }
    // The dash of a list element stays. A key on the next line moves up to it.
    let next = text[after_break(text, end)..].trim_start_matches(BLANKS);
    let next_stays = next.starts_with(['#', '\r', '\n']) || text[start..end].contains('#');
    Some(if next_stays { start..end } else { start..text.len() - next.len() })
}

/// For an entry of a map in braces, returns the offset of its comma if the range lacks that, and the range to remove.
fn in_flow(
    text: &str,
    outline: &Outline,
    entry: &WrittenEntry,
) -> Option<(Option<usize>, Range<usize>)> {
    let comma_after = |entry: &WrittenEntry| {
        Some(next_token(text, outline, entry.end)).filter(|at| text[*at..].starts_with(','))
    };
    let start = entry.key.start;
    let (comma, end) = match (comma_after(entry), entry.previous) {
        // The comma follows on the same line, so it is part of the range.
        (Some(comma), _) if comma == after_blanks(text, entry.end) => (None, comma + 1),
        // The last entry takes the comma before it.
        (None, Some(previous)) => (Some(comma_after(&outline.entries[previous])?), entry.end),
        (comma, _) => (comma, entry.end),
    };
    let next = after_blanks(text, end);
    let in_line = if comma.is_some() || text[next..].starts_with(['#', '\r', '\n']) {
        text[..start].trim_end_matches(BLANKS).len()..end
    } else {
        start..next
    };
    let with_comment = start..comment_end(outline, next).unwrap_or(next);
    Some((comma, whole_lines(text, with_comment).unwrap_or(in_line)))
}

/// Adds the indentation and the line break, if nothing else is on these lines.
fn whole_lines(text: &str, range: Range<usize>) -> Option<Range<usize>> {
    let before = text[..range.start].trim_end_matches(BLANKS);
    let after = &text[range.end..];
    let is_alone = (before.is_empty() || before == BYTE_ORDER_MARK || before.ends_with(BREAKS))
        && (after.is_empty() || after.starts_with(BREAKS));
    is_alone.then(|| before.len()..after_break(text, range.end))
}

/// Skips white space and comments.
fn next_token(text: &str, outline: &Outline, mut at: usize) -> usize {
    loop {
        at = text.len() - text[at..].trim_ascii_start().len();
        let Some(end) = comment_end(outline, at) else { return at };
        at = end;
    }
}

fn comment_end(outline: &Outline, at: usize) -> Option<usize> {
    let found = outline.comments.binary_search_by_key(&at, |comment| comment.start).ok()?;
    Some(outline.comments[found].end)
}

fn after_blanks(text: &str, at: usize) -> usize {
    text.len() - text[at..].trim_start_matches(BLANKS).len()
}

fn after_break(text: &str, at: usize) -> usize {
    text.len() - text[at..].trim_prefix('\r').trim_prefix('\n').len()
}
