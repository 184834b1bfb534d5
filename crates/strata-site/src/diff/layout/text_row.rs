//! Flattens the hunks of an [`Excerpt`] into *rows*: the lines of a unified diff, each with its sign.
//!
//! [`super::focus`] chooses among the rows, and [`super::rows`] turns them into nodes.

use super::sign::Sign;
use crate::diff::Excerpt;
use crate::model::text::visible_line;

pub(super) struct TextRow {
    pub sign: Sign,
    pub text: String,
}

impl TextRow {
    /// Stands for lines that are left out.
    pub(super) const GAP: Self = Self { sign: Sign::Gap, text: String::new() };

    /// Whether the line is removed or added. A line that only changes in a hidden piece is neither.
    pub(super) const fn is_visible_change(&self) -> bool {
        matches!(self.sign, Sign::Removed | Sign::Added)
    }
}

pub(super) fn rows_of(excerpt: &Excerpt) -> Vec<TextRow> {
    let mut rows = Vec::new();
    for hunk in &excerpt.hunks {
        if !hunk.is_adjacent && !rows.is_empty() {
            rows.push(TextRow::GAP);
        }
        push_lines(&mut rows, Sign::Blank, &hunk.before);
        if hunk.lost == hunk.gained {
            // Only a secret or an opaque piece changes.
            push_lines(&mut rows, Sign::Changed, &hunk.gained);
        } else {
            push_changed_lines(&mut rows, Sign::Removed, &hunk.lost, &hunk.gained);
            push_changed_lines(&mut rows, Sign::Added, &hunk.gained, &hunk.lost);
        }
        push_lines(&mut rows, Sign::Blank, &hunk.after);
    }
    rows
}

fn push_lines(rows: &mut Vec<TextRow>, sign: Sign, lines: &[String]) {
    for line in lines {
        rows.push(TextRow { sign, text: visible_line(line) });
    }
}

/// Adds one side of a change. It shows how the lines end, because that may be the only difference.
fn push_changed_lines(rows: &mut Vec<TextRow>, sign: Sign, lines: &[String], others: &[String]) {
    for line in lines {
        rows.push(TextRow { sign, text: with_visible_end(&visible_line(line)) });
    }
    if lacks_last_break(lines) && !lacks_last_break(others) {
        rows.push(TextRow { sign: Sign::Remark, text: "no line break at the end".to_owned() });
    }
}

fn lacks_last_break(lines: &[String]) -> bool {
    lines.last().is_some_and(|line| !line.ends_with('\n'))
}

/// Makes the spaces and tabs at the end of a line visible.
fn with_visible_end(line: &str) -> String {
    let (text, blanks) = line.split_at(line.trim_end_matches([' ', '\t']).len());
    text.to_owned() + &blanks.replace(' ', "·").replace('\t', "\\t")
}
