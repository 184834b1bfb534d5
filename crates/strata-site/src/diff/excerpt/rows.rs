//! Lays out an [`Excerpt`] for people, as rows with a sign and a text.

use super::Excerpt;
use crate::model::text::visible_line;

/// A sign and a text, as [`Excerpt::rows`] returns them.
type Row = (char, String);

// The signs.
const UNCHANGED: char = ' ';
const LOST: char = '-';
const GAINED: char = '+';
const CHANGED_INVISIBLY: char = '~';
const LEFT_OUT: char = '…';
const REMARK: char = '\\';

impl Excerpt {
    /// Lays the lines out for people. The sign is `-`, `+` or a space, `…` for a gap, and `\` for a remark.
    ///
    /// It is `~` for a line in which only a secret or opaque piece changes.
    pub fn rows(&self) -> Vec<(char, String)> {
        let mut rows = Vec::new();
        for hunk in &self.hunks {
            if !hunk.is_adjacent && !rows.is_empty() {
                rows.push((LEFT_OUT, String::new()));
            }
            push_lines(&mut rows, UNCHANGED, &hunk.before);
            if hunk.lost == hunk.gained {
                push_lines(&mut rows, CHANGED_INVISIBLY, &hunk.gained);
            } else {
                push_changed_lines(&mut rows, LOST, &hunk.lost, &hunk.gained);
                push_changed_lines(&mut rows, GAINED, &hunk.gained, &hunk.lost);
            }
            push_lines(&mut rows, UNCHANGED, &hunk.after);
        }
        rows
    }
}

fn push_lines(rows: &mut Vec<Row>, sign: char, lines: &[String]) {
    for line in lines {
        rows.push((sign, visible_line(line)));
    }
}

/// Adds one side of a change. It shows how the lines end, because that may be the only difference.
fn push_changed_lines(rows: &mut Vec<Row>, sign: char, lines: &[String], other_side: &[String]) {
    for line in lines {
        rows.push((sign, with_visible_end(&visible_line(line))));
    }
    if lacks_last_break(lines) && !lacks_last_break(other_side) {
        rows.push((REMARK, "no line break at the end".to_owned()));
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
