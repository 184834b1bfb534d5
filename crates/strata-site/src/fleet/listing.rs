//! The text of a data file, without its secrets.
//!
//! Only text that is known to be harmless is shown. A file that was not parsed shows nothing, and
//! one whose layout is unknown shows its values as YAML.

use std::collections::BTreeSet;
use std::ops::Range;

use strata_codec::yaml;
use strata_value::{Key, Map, Marks, Value};

use super::File;
use crate::data_file::DataFile;
use crate::records::{SENSITIVE, redacted_as};
use crate::secrets::{content, suggests_secret};

/// A line of a [`File::listing`].
#[derive(Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Line {
    /// The number in the file, counted from 1.
    pub number: usize,
    /// The text, without its line break.
    pub text: String,
}

/// Bytes to leave out, and the text that replaces them.
type Gap = (Range<usize>, &'static str);

const HIDDEN_VALUE: &str = ": (sensitive)";
const HIDDEN_COMMENT: &str = "# …";

impl File<'_> {
    /// Returns the file's lines. A secret becomes [`SENSITIVE`], and its other lines are left out.
    ///
    /// Comments are hidden if they are next to a secret, or look as if they had one.
    pub fn listing(&self) -> Vec<Line> {
        let file = self.data();
        if file.document().is_none() {
            return Vec::new();
        }
        let written = |(_, name, _)| Some((name, self.written(name)?));
        let values: Vec<_> = file.entries().filter_map(written).collect();
        match gaps(file, &values, |key| self.is_secret(key)) {
            Some(gaps) => with_gaps(file, gaps),
            None => self.keys().zip(&values).flat_map(as_yaml).collect(),
        }
    }
}

/// Returns `None` if the place of some secret is unknown.
fn gaps(
    file: &DataFile,
    values: &[(&str, Value)],
    is_secret: impl Fn(&str) -> bool,
) -> Option<Vec<Gap>> {
    let (text, outline) = (file.text.text(), file.outline());
    let end = outline.end?;
    let value_at = |at| outline.around(at).next().map(|entry| entry.key.end..entry.end);
    let secrets = values.iter().filter(|(_, value)| value.contains_marks());

    // By name, because a key may be written twice.
    let roots = outline.entries.iter().filter(|entry| entry.parent.is_none());
    let whole: BTreeSet<_> =
        secrets.clone().filter(|(_, it)| !it.marks().is_empty()).map(|(name, _)| *name).collect();
    let roots =
        roots.filter(|it| it.name.and_then(Key::as_str).is_some_and(|it| whole.contains(it)));
    let mut hidden: Vec<_> = roots.map(|entry| entry.key.end..entry.end).collect();
    for (_, leaf) in secrets.flat_map(|(_, value)| value.leaves()) {
        if leaf.contains_marks() {
            hidden
                .push(value_at(leaf.origin().address()?.checked_sub(file.text.base())? as usize)?);
        }
    }
    let is_comment = |at: usize| {
        let comments = &outline.comments;
        comments.get(comments.partition_point(|it| it.end <= at)).is_some_and(|it| it.start <= at)
    };
    for at in content::secrets_in(&text[..end]).into_iter().filter(|at| !is_comment(*at)) {
        hidden.push(value_at(at)?);
    }

    let comments = hidden_comments(file, &hidden, is_secret);
    let mut gaps: Vec<_> = hidden.into_iter().map(|range| (range, HIDDEN_VALUE)).collect();
    gaps.extend(comments.into_iter().map(|range| (range, HIDDEN_COMMENT)));
    // No host reads a second document, so nothing says which of its values are secret.
    let has_data = |line: &str| !line.trim().is_empty() && !line.trim().starts_with('#');
    let mut later = file.text.line_at(end as u32) + 1..=file.text.line_count();
    let later = later.find(|number| file.text.line(*number).is_some_and(has_data));
    gaps.extend(
        later.and_then(|it| file.text.line_start(it)).map(|start| (start..text.len(), "…")),
    );
    Some(gaps)
}

/// Judges adjacent comments together, because an old value may have been commented out line by line.
fn hidden_comments(
    file: &DataFile,
    hidden: &[Range<usize>],
    is_secret: impl Fn(&str) -> bool,
) -> Vec<Range<usize>> {
    let line = |at: usize| file.text.line_at(at as u32);
    let ends: BTreeSet<_> = hidden.iter().flat_map(|it| [line(it.start), line(it.end)]).collect();
    let is_suspect = |comment: &str| {
        content::is_secret(comment)
            || comment.split(['\r', '\n']).filter_map(key_of).any(&is_secret)
            || comment.split([':', '=']).rev().skip(1).any(suggests_secret)
    };
    let is_hidden = |run: &&[Range<usize>]| {
        let (start, end) = (run[0].start, run[run.len() - 1].end);
        is_suspect(&file.text.text()[start..end])
            || ends.range(line(start) - 1..=line(end) + 1).next().is_some()
    };
    let runs =
        file.outline().comments.chunk_by(|above, below| line(below.start) <= line(above.start) + 1);
    runs.filter(is_hidden).flatten().cloned().collect()
}

/// Returns the key of a line that is commented out.
fn key_of(comment: &str) -> Option<&str> {
    let word = comment.trim_start_matches(['#', '/', ' ', '\t']).split_whitespace().next()?;
    Some(word.strip_suffix(':')?.trim_matches(['"', '\'']))
}

fn with_gaps(file: &DataFile, mut gaps: Vec<Gap>) -> Vec<Line> {
    gaps.sort_unstable_by_key(|(range, _)| (range.start, usize::MAX - range.end));
    let (mut gaps, mut from, mut lines) = (gaps.into_iter().peekable(), 0, Vec::new());
    for number in 1..=file.text.line_count() {
        let Some((start, line)) = file.text.line_start(number).zip(file.text.line(number)) else {
            continue;
        };
        let (end, is_inside) = (start + line.len(), from > start);
        let part = |range: Range<usize>| file.text.text().get(range).unwrap_or_default();
        let mut text = String::new();
        from = from.max(start);
        while let Some((gap, replacement)) = gaps.next_if(|(gap, _)| gap.start <= end) {
            if gap.start >= from {
                text.extend([part(from..gap.start), replacement]);
            }
            from = from.max(gap.end);
        }
        text.push_str(part(from..end));
        if !is_inside && start < file.text.text().len() || !text.trim().is_empty() {
            lines.push(Line { number, text });
        }
    }
    lines
}

fn as_yaml(((name, number), (_, value)): ((&str, usize), &(&str, Value))) -> Vec<Line> {
    let entry = Map::from_iter([(Key::new(name), redacted_as(value, Marks::NONE, SENSITIVE))]);
    yaml::write_lines(&entry).into_iter().map(|(text, _)| Line { number, text }).collect()
}
