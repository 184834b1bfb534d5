//! Finds the changed lines of a text that say something new, so that a brief layout shows those.
//!
//! A changed line is *redundant* if the other side has it too, apart from its indentation, or if an earlier hunk has
//! the same change. A *hunk* is a run of removed and added lines.
//!
//! Suppose that a commit puts 30 lines into a new `if`. The text then loses 30 lines and gains 32, and only the first
//! and the last one are new. The others are left out, and counted.

use hashbrown::HashSet;

use super::sign::Sign;
use super::text_row::{TextRow, rows_of};
use crate::diff::Excerpt;
use crate::model::records::SENSITIVE;

/// The most changed lines of a text that is shown whole, even if some are redundant.
const MAX_SHOWN_WHOLE: usize = 10;

/// The fewest redundant lines in a row to leave out of a hunk that has other lines too.
///
/// A shorter run is often a bracket or a blank line.
const MIN_REDUNDANT_RUN: usize = 4;

/// The lines of a text, divided into those to show and those to count.
pub(super) struct FocusedText {
    /// The lines to show, with a [`Sign::Gap`] where others are left out.
    pub rows: Vec<TextRow>,
    /// The other changed lines. They are [`Sign::Doubtful`] if they only may change, and otherwise [`Sign::Repeated`].
    pub left_out: Vec<TextRow>,
}

impl FocusedText {
    /// Keeps the lines that say something new, and the unchanged lines next to them.
    pub(super) fn without_redundant_rows(mut excerpt: Excerpt) -> Self {
        let mut left_out = take_vague_hunks(&mut excerpt);
        let all_rows = rows_of(&excerpt);
        let is_kept = select_rows(&all_rows);

        let mut rows = Vec::new();
        let mut is_after_gap = false;
        for (row, is_kept) in all_rows.into_iter().zip(is_kept) {
            // A gap of the excerpt merges with the lines that are left out next to it.
            if !is_kept || row.sign == Sign::Gap {
                is_after_gap = true;
                if row.is_visible_change() {
                    left_out.push(TextRow { sign: Sign::Repeated, text: row.text });
                }
                continue;
            }
            if is_after_gap && !rows.is_empty() {
                rows.push(TextRow::GAP);
            }
            is_after_gap = false;
            rows.push(row);
        }
        Self { rows, left_out }
    }
}

/// Removes the hunks that only may change, and returns their lines. They stay if the excerpt has no others.
fn take_vague_hunks(excerpt: &mut Excerpt) -> Vec<TextRow> {
    let mut rows = Vec::new();
    if excerpt.is_vague() {
        return rows;
    }
    for hunk in excerpt.hunks.iter().filter(|hunk| hunk.is_vague) {
        for line in &hunk.gained {
            rows.push(TextRow { sign: Sign::Doubtful, text: line.clone() });
        }
    }
    excerpt.retain(|hunk| !hunk.is_vague);
    rows
}

/// Says for each row whether to show it.
fn select_rows(rows: &[TextRow]) -> Vec<bool> {
    let is_redundant = find_redundant(rows);
    let changed_count = rows.iter().filter(|row| row.is_visible_change()).count();
    let redundant_count = is_redundant.iter().filter(|&&is_redundant| is_redundant).count();
    if changed_count <= MAX_SHOWN_WHOLE || redundant_count == changed_count {
        return vec![true; rows.len()];
    }

    let mut is_kept = Vec::new();
    for hunk in rows.chunk_by(are_in_one_hunk) {
        let start = is_kept.len();
        for run in is_redundant[start..start + hunk.len()].chunk_by(bool::eq) {
            let is_redundant_run = run[0];
            let is_whole_hunk = run.len() == hunk.len();
            let is_left_out = is_redundant_run && (run.len() >= MIN_REDUNDANT_RUN || is_whole_hunk);
            is_kept.extend(std::iter::repeat_n(!is_left_out, run.len()));
        }
    }
    select_context(rows, &mut is_kept);
    is_kept
}

/// Keeps a run of unchanged lines only if it touches a line that is kept, and a remark only with the line above it.
fn select_context(rows: &[TextRow], is_kept: &mut [bool]) {
    let mut start = 0;
    for run in rows.chunk_by(|row, next| row.sign == Sign::Blank && next.sign == Sign::Blank) {
        let end = start + run.len();
        let is_kept_line = |at: usize| at < rows.len() && rows[at].sign != Sign::Gap && is_kept[at];
        let follows_kept_line = start > 0 && is_kept_line(start - 1);
        let precedes_kept_line = is_kept_line(end);
        match rows[start].sign {
            Sign::Blank => is_kept[start..end].fill(follows_kept_line || precedes_kept_line),
            Sign::Remark => is_kept[start..end].fill(follows_kept_line),
            _ => {}
        }
        start = end;
    }
}

/// Says for each row whether it is a redundant change.
fn find_redundant(rows: &[TextRow]) -> Vec<bool> {
    let all_rows: HashSet<_> = rows.iter().map(without_indentation).collect();
    let mut earlier_rows = HashSet::new();
    let mut is_redundant = Vec::new();
    for hunk in rows.chunk_by(are_in_one_hunk) {
        for row in hunk {
            let (sign, text) = without_indentation(row);
            let opposite_sign = if sign == Sign::Removed { Sign::Added } else { Sign::Removed };
            let is_repeated = earlier_rows.contains(&(sign, text));
            let is_moved = all_rows.contains(&(opposite_sign, text));
            // Two lines with a secret look the same, whatever has changed in them. So such a line is never redundant.
            let is_comparable = row.is_visible_change() && !text.contains(SENSITIVE);
            is_redundant.push(is_comparable && (is_repeated || is_moved));
        }
        earlier_rows.extend(hunk.iter().map(without_indentation));
    }
    is_redundant
}

fn without_indentation(row: &TextRow) -> (Sign, &str) {
    (row.sign, row.text.trim_start())
}

/// Whether two adjacent rows belong to the same hunk.
const fn are_in_one_hunk(row: &TextRow, next: &TextRow) -> bool {
    row.is_visible_change() && next.is_visible_change()
}
