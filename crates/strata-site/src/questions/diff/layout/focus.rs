//! Finds the changed lines of a text that say something new, so that a cut shows those.
//!
//! A line says nothing new if the other side has it too, apart from its indentation, or if an earlier hunk has the
//! same change. Suppose that a commit puts 30 lines into a new `if`. The text then loses 30 lines and gains 32, and
//! only the first and the last one tell. The others are left out, and counted.

use hashbrown::HashSet;

use crate::model::diff::Excerpt;

/// A text with no more changed lines is shown whole.
const SHORT: usize = 10;

/// Among lines that tell, a shorter run stays. It is often a bracket or a blank line.
const MIN_RUN: usize = 4;

/// A sign and a text, as in [`Excerpt::rows`].
type Row = (char, String);

pub(super) struct Focus {
    /// With a gap where others are left out.
    pub rows: Vec<Row>,
    /// The other changed lines. Their sign is `?` if they only may change, and otherwise `=`.
    pub left_out: Vec<Row>,
}

impl Focus {
    pub(super) fn on_all(excerpt: &Excerpt) -> Self {
        Self { rows: excerpt.rows(), left_out: Vec::new() }
    }

    pub(super) fn of(mut excerpt: Excerpt) -> Self {
        let mut left_out = Vec::new();
        if !excerpt.is_vague() {
            for hunk in excerpt.hunks.iter().filter(|it| it.is_vague) {
                left_out.extend(hunk.gained.iter().map(|line| ('?', line.clone())));
            }
            excerpt.retain(|hunk| !hunk.is_vague);
        }
        let all = excerpt.rows();
        let is_kept = kept(&all);
        let mut rows = Vec::new();
        let mut has_gap = false;
        for (row, is_kept) in all.into_iter().zip(is_kept) {
            if is_kept && row.0 != '…' {
                if has_gap && !rows.is_empty() {
                    rows.push(('…', String::new()));
                }
                has_gap = false;
                rows.push(row);
            } else {
                has_gap = true;
                if is_changed(&row) {
                    left_out.push(('=', row.1));
                }
            }
        }
        Self { rows, left_out }
    }
}

fn kept(rows: &[Row]) -> Vec<bool> {
    let is_dull = dull(rows);
    let changed = rows.iter().filter(|it| is_changed(it)).count();
    if changed <= SHORT || is_dull.iter().filter(|it| **it).count() == changed {
        return vec![true; rows.len()];
    }

    let mut is_kept = Vec::new();
    for hunk in rows.chunk_by(|a, b| is_changed(a) && is_changed(b)) {
        let of_hunk = &is_dull[is_kept.len()..][..hunk.len()];
        for run in of_hunk.chunk_by(|a, b| a == b) {
            let is_left_out = run[0] && (run.len() >= MIN_RUN || run.len() == hunk.len());
            is_kept.extend(run.iter().map(|_| !is_left_out));
        }
    }
    // Unchanged lines stay if they touch a change that does.
    let mut start = 0;
    for run in rows.chunk_by(|a, b| a.0 == ' ' && b.0 == ' ') {
        let end = start + run.len();
        if matches!(run[0].0, ' ' | '\\') {
            let stays = |at: usize| rows.get(at).is_some_and(|it| it.0 != '…') && is_kept[at];
            let has_neighbor = start > 0 && stays(start - 1) || run[0].0 == ' ' && stays(end);
            is_kept[start..end].fill(has_neighbor);
        }
        start = end;
    }
    is_kept
}

/// Says for each row whether it is a changed line that says nothing new.
fn dull(rows: &[Row]) -> Vec<bool> {
    let trimmed = |(sign, text): &Row| (*sign, text.trim_start().to_owned());
    let all: HashSet<_> = rows.iter().map(trimmed).collect();
    let mut earlier = HashSet::new();
    let mut is_dull = Vec::new();
    for hunk in rows.chunk_by(|a, b| is_changed(a) && is_changed(b)) {
        for row in hunk {
            let (sign, text) = trimmed(row);
            let other_sign = if sign == '-' { '+' } else { '-' };
            let is_known = earlier.contains(&trimmed(row)) || all.contains(&(other_sign, text));
            is_dull.push(is_changed(row) && is_known);
        }
        earlier.extend(hunk.iter().map(trimmed));
    }
    is_dull
}

const fn is_changed((sign, _): &Row) -> bool {
    matches!(sign, '-' | '+')
}
