//! Document boundaries and trailing content.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics};

use super::Flavor;
use crate::source::{ReadError, Source};

/// Counts the documents, given where the first one ends and the range of its last event.
///
/// Content outside any document is an error, or a warning where Psych ignores it.
pub(super) fn end(
    end: usize,
    last: Range<usize>,
    flavor: Flavor,
    source: Source<'_>,
    warnings: &mut Diagnostics,
) -> Result<usize, ReadError> {
    if let Some(rest) = rest(source.text(), end) {
        let found = trailing_content(rest, last, flavor, source);
        if flavor != Flavor::Psych {
            return Err(found.into());
        }
        warnings.push(found);
    }
    let count = count(source.text(), end);
    if flavor.allows_one_document() && count > 1 {
        return Err(more_than_one(source));
    }
    Ok(count)
}

/// Counts the documents, given that the first one ends at `end`.
///
/// Later documents are not parsed. Each starts at a `---` line or at content after a `...` line.
pub(super) fn count(text: &str, end: usize) -> usize {
    1 + later(text, end).count()
}

/// Returns the offset of the line that starts the second document.
pub(crate) fn second_document(text: &str) -> usize {
    let offset = |line: &str| line.as_ptr().addr() - text.as_ptr().addr();
    let is_content = |line: &&str| line.trim_start().starts_with(|c| !matches!(c, '#' | '%'));
    let first = lines_from(text, 0).find(is_content);
    first.and_then(|line| later(text, offset(line) + line.len()).next()).map_or(0, offset)
}

/// Finds the first text from `start` on that is not a marker, a comment or an empty document.
pub(crate) fn first_data(text: &str, start: usize) -> Option<usize> {
    lines_from(text, start).find_map(|line| {
        let has_marker = is_marker(line, "---") || is_marker(line, "...");
        let rest = line[if has_marker { 3 } else { 0 }..].trim_start();
        let data = rest.split('#').next()?.trim_end();
        let is_data = !line.starts_with('%') && !matches!(data, "" | "{}" | "~" | "null");
        is_data.then(|| rest.as_ptr().addr() - text.as_ptr().addr())
    })
}

#[cold]
fn more_than_one(source: Source<'_>) -> ReadError {
    let at = second_document(source.text());
    Diagnostic::error("yaml-documents", "a second document starts here")
        .at(source.span(at..at), "")
        .hint("move it to a separate file; if the line is part of a string, indent it")
        .into()
}

/// Finds content after `end` that belongs to no document.
///
/// Only comments and document markers may follow (YAML 1.2.2, section 9.1), but the event parser
/// stops without checking.
fn rest(text: &str, end: usize) -> Option<usize> {
    let bytes = text.as_bytes();
    let mut at = end;
    loop {
        match bytes.get(at)? {
            b' ' | b'\t' | b'\r' | b'\n' => at += 1,
            b'#' => at += memchr::memchr2(b'\r', b'\n', &bytes[at..])?,
            _ => {
                let is_line_start = at == 0 || matches!(bytes[at - 1], b'\r' | b'\n');
                let line = &text[at..];
                let ends = is_line_start && (is_marker(line, "---") || is_marker(line, "..."));
                return (!ends).then_some(at);
            }
        }
    }
}

/// Reports content outside any document: a warning for Psych, which ignores it, and otherwise an
/// error.
///
/// `last` is the bracket or scalar that ends the data. It is empty after a block collection.
#[cold]
fn trailing_content(
    at: usize,
    last: Range<usize>,
    flavor: Flavor,
    source: Source<'_>,
) -> Diagnostic {
    let found = if flavor == Flavor::Psych {
        Diagnostic::warning("yaml-documents", "this line and all lines below it are ignored")
            .note("Puppet stops reading where the first value of the file ends")
    } else {
        Diagnostic::error("yaml-syntax", "unexpected text after the end of the data")
    };
    let found = found.at(source.span(at..at), "");
    if last.is_empty() {
        return found.hint("start all keys, or all entries of the list, in the same column");
    }
    found
        .label(source.span(last.end - 1..last.end), "the data ends here")
        .hint("write everything as `key: value` lines, or put everything in one pair of brackets")
}

/// Iterates over the lines that start further documents.
fn later(text: &str, end: usize) -> impl Iterator<Item = &str> {
    let mut open = true;
    lines_from(text, end).filter(move |line| {
        let begins = is_marker(line, "---")
            || !open
                && !line.trim().is_empty()
                && !line.starts_with(['#', '%'])
                && !is_marker(line, "...");
        open = begins || open && !is_marker(line, "...");
        begins
    })
}

/// Whether the line starts with `marker`, followed by a space or nothing.
pub(super) fn is_marker(line: &str, marker: &str) -> bool {
    line.strip_prefix(marker)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with([' ', '\t', '\r', '\n']))
}

fn lines_from(text: &str, at: usize) -> impl Iterator<Item = &str> {
    let is_line_start = at == 0 || matches!(text.as_bytes().get(at - 1), Some(b'\n' | b'\r'));
    text.get(at..).unwrap_or_default().split(['\n', '\r']).skip(usize::from(!is_line_start))
}
