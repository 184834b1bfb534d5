//! The text of a data file, without its secrets.
//!
//! Only text that is known to be harmless is shown. A file that was not parsed shows nothing, and
//! one whose layout is unknown is [treated as code](crate::secrets::CodeSecrets).
//!
//! Otherwise the listing is the file's own text with *cuts*: ranges of bytes that a placeholder
//! replaces. The cut of a value starts after its key. Lines keep their numbers:
//!
//! ```text
//! 1  # Rotated in May.            1  # …
//! 2  password: >                  2  password: (sensitive)
//! 3    ENC[PKCS7,MIIBiQYJ]
//! 4  user: app                    4  user: app
//! ```

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::Range;

use strata_codec::yaml::Outline;
use strata_diagnostics::SourceFile;
use strata_value::{Key, Origin, Value};

use crate::secrets::{comments, content};

/// A line of a [listing](crate::AnyFile::listing).
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    /// The number in the file, counted from 1.
    pub number: usize,
    /// The text, without its line break.
    pub text: String,
}

/// Bytes to leave out, and the text that replaces them.
struct Cut {
    range: Range<usize>,
    placeholder: &'static str,
}

const HIDDEN_VALUE: &str = ": (sensitive)";
pub(crate) const HIDDEN_COMMENT: &str = "# …";

/// A file that was parsed, with its layout.
#[derive(Clone, Copy)]
pub struct Parsed<'f> {
    pub text: &'f SourceFile,
    pub outline: &'f Outline,
}

/// Returns the line of an origin, if it is in this file.
pub(crate) fn line_in(text: &SourceFile, origin: Origin) -> Option<usize> {
    let offset = origin.address()?.checked_sub(text.base())?;
    ((offset as usize) < text.text().len()).then(|| text.line_at(offset))
}

impl Parsed<'_> {
    /// Returns the last line of the first entry that starts on a line.
    pub fn last_line(self, line: usize) -> usize {
        let start = self.text.line_start(line).unwrap_or_default();
        let entries = &self.outline.entries;
        let Some(entry) = entries.get(entries.partition_point(|entry| entry.key.start < start))
        else {
            return line;
        };
        // A block of text ends after its last newline, so trim that to stay on its last line.
        let written = self.text.text().get(..entry.end).unwrap_or_default().trim_end();
        self.text.line_at(written.len() as u32).max(line)
    }

    /// Returns the lines without their secrets, or `None` if some secret cannot be located in the text.
    pub fn listing(
        self,
        values: &[RootValue],
        is_secret_key: impl Fn(&str) -> bool,
    ) -> Option<Vec<Line>> {
        Some(with_cuts(self, cuts(self, values, is_secret_key)?))
    }
}

/// The text of a file, and what it sets. Other crates cannot name it, and so cannot read the text.
pub struct Contents<'f> {
    pub text: &'f SourceFile,
    pub values: Vec<RootValue>,
}

/// A root key's value as it is written, with its secrets marked.
pub struct RootValue {
    pub name: &'static str,
    pub line: usize,
    pub value: Value,
}

fn cuts(
    file: Parsed<'_>,
    values: &[RootValue],
    is_secret_key: impl Fn(&str) -> bool,
) -> Option<Vec<Cut>> {
    let document_end = file.outline.end?;
    let hidden = hidden_values(file, values, document_end)?;

    let mut cuts = Vec::new();
    for range in hidden_comments(file, &hidden, is_secret_key) {
        cuts.push(Cut { range, placeholder: HIDDEN_COMMENT });
    }
    for range in hidden {
        cuts.push(Cut { range, placeholder: HIDDEN_VALUE });
    }
    // No host reads a second document, so nothing says which of its values are secret. Cut all of it.
    if let Some(start) = next_data(file, document_end) {
        cuts.push(Cut { range: start..file.text.text().len(), placeholder: "…" });
    }
    Some(cuts)
}

/// Returns the ranges of the secret values, each from the end of its key. They may overlap.
fn hidden_values(
    file: Parsed<'_>,
    values: &[RootValue],
    document_end: usize,
) -> Option<Vec<Range<usize>>> {
    let outline = file.outline;
    let value_around = |offset| outline.around(offset).next().map(|entry| entry.key.end..entry.end);
    let mut hidden = Vec::new();

    // Whole values are found by name, because a key may be written twice.
    let marked = values.iter().filter(|root| !root.value.marks().is_empty());
    let secret_keys: BTreeSet<_> = marked.map(|root| root.name).collect();
    for entry in outline.entries.iter().filter(|entry| entry.parent.is_none()) {
        if entry.name.and_then(Key::as_str).is_some_and(|name| secret_keys.contains(name)) {
            hidden.push(entry.key.end..entry.end);
        }
    }

    // Leaves are found by their origin, which for an alias is the anchor's value.
    for root in values.iter().filter(|root| root.value.contains_marks()) {
        for (_, leaf) in root.value.leaves() {
            if leaf.contains_marks() {
                let offset = leaf.origin().address()?.checked_sub(file.text.base())?;
                hidden.push(value_around(offset as usize)?);
            }
        }
    }

    // The text can have secrets that are in no value, such as one that a duplicate key replaced.
    for offset in content::secrets_in(&file.text.text()[..document_end]) {
        if !is_in_comment(file, offset) {
            hidden.push(value_around(offset)?);
        }
    }
    Some(hidden)
}

fn is_in_comment(file: Parsed<'_>, offset: usize) -> bool {
    let comments = &file.outline.comments;
    let next = comments.partition_point(|comment| comment.end <= offset);
    comments.get(next).is_some_and(|comment| comment.start <= offset)
}

/// Returns the start of the first line after `offset` that is neither empty nor a comment.
fn next_data(file: Parsed<'_>, offset: usize) -> Option<usize> {
    let first = file.text.line_at(offset as u32) + 1;
    for number in first..=file.text.line_count() {
        let line = file.text.line(number).unwrap_or_default().trim();
        if !line.is_empty() && !line.starts_with('#') {
            return file.text.line_start(number);
        }
    }
    None
}

/// Returns the ranges of the comments that touch a secret, or that may have one.
///
/// Adjacent comments are judged together, because an old value may have been commented out line by line.
fn hidden_comments(
    file: Parsed<'_>,
    hidden_values: &[Range<usize>],
    is_secret_key: impl Fn(&str) -> bool,
) -> Vec<Range<usize>> {
    let line_at = |offset: usize| file.text.line_at(offset as u32);
    // The first and the last line of each secret.
    let edges: BTreeSet<_> =
        hidden_values.iter().flat_map(|value| [line_at(value.start), line_at(value.end)]).collect();
    let are_adjacent = |above: &Range<usize>, below: &Range<usize>| {
        line_at(below.start) <= line_at(above.start) + 1
    };

    let mut hidden = Vec::new();
    for run in file.outline.comments.chunk_by(are_adjacent) {
        let start = run[0].start;
        let end = run[run.len() - 1].end;
        let is_next_to_secret = edges.range(line_at(start) - 1..=line_at(end) + 1).next().is_some();
        if is_next_to_secret
            || comments::may_have_secret(&file.text.text()[start..end], &is_secret_key)
        {
            hidden.extend_from_slice(run);
        }
    }
    hidden
}

/// Copies the text line by line, and writes each cut's placeholder on the line where the cut starts.
fn with_cuts(file: Parsed<'_>, mut cuts: Vec<Cut>) -> Vec<Line> {
    // A cut comes before the cuts inside it, which then need no placeholder.
    cuts.sort_unstable_by_key(|cut| (cut.range.start, Reverse(cut.range.end)));
    let mut cuts = cuts.into_iter().peekable();
    let source = file.text.text();
    // The range is backwards if a cut goes past the end of the line. The slice is then empty.
    let slice = |range: Range<usize>| source.get(range).unwrap_or_default();

    let mut lines = Vec::new();
    // Everything before this offset has been copied or skipped.
    let mut done = 0;
    for number in 1..=file.text.line_count() {
        let Some((start, line)) = file.text.line_start(number).zip(file.text.line(number)) else {
            continue;
        };
        let end = start + line.len();
        let starts_in_cut = done > start;
        done = done.max(start);

        let mut text = String::new();
        while let Some(cut) = cuts.next_if(|cut| cut.range.start <= end) {
            if cut.range.start >= done {
                text.push_str(slice(done..cut.range.start));
                text.push_str(cut.placeholder);
            }
            done = done.max(cut.range.end);
        }
        text.push_str(slice(done..end));

        // Empty lines stay, unless they are inside a cut or after the last line break.
        let keeps_empty_line = !starts_in_cut && start < source.len();
        if keeps_empty_line || !text.trim().is_empty() {
            lines.push(Line { number, text });
        }
    }
    lines
}
