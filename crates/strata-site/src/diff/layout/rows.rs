//! Turns the changed lines of a text into nodes, and ranks them for a cut, which drops the highest ranks first.
//!
//! A *run* is a sequence of lines with the same sign. A removed line and the line that replaces it have the same
//! rank, so a cut keeps both or neither. An unchanged line takes the rank of the change next to it.
//!
//! ```text
//!  [server]       rank 0
//! -port = 80      rank 0
//! -tls = off      rank 1
//! +port = 443     rank 0
//! +tls = on       rank 1
//! ```

use std::cmp::Reverse;

use super::LayoutOptions;
use super::focus::FocusedText;
use super::node::{ALWAYS_CUT, Detail, Node, NodeKind};
use super::shorten::shared_length;
use super::sign::Sign;
use super::text_row::{TextRow, rows_of};
use crate::diff::Edit;

/// About the most changed lines of one text to show for each side.
const MAX_ROWS: usize = 16;

/// The most lines with only a secret or opaque change to show beside others.
const MAX_INVISIBLE: usize = 3;

/// Adjacent lines with the same sign.
struct RowRun<'r> {
    sign: Sign,
    rows: &'r [TextRow],
}

impl LayoutOptions<'_> {
    /// Returns a node for each line in the diff of a text, or none if the edit is not one of a text.
    pub(super) fn text_rows(&self, edit: &Edit) -> Vec<Node> {
        let excerpt = if self.is_whole() { edit.all_lines() } else { edit.lines() };
        let Some(excerpt) = excerpt else { return Vec::new() };
        let text = if self.is_whole() {
            FocusedText { rows: rows_of(&excerpt), left_out: Vec::new() }
        } else {
            let mut text = FocusedText::without_redundant_rows(excerpt);
            unindent(&mut text.rows);
            text
        };

        let mut nodes = self.ranked_nodes(&text.rows);
        rank_context(&mut nodes);
        // The lines that are left out get nodes too, so that the cut counts them.
        for row in text.left_out {
            let detail = Detail::Row { text: row.text, counterpart: None };
            nodes.push(row_node(row.sign, detail, ALWAYS_CUT));
        }
        nodes
    }

    /// Builds a node for each row, and ranks the changed ones.
    fn ranked_nodes(&self, rows: &[TextRow]) -> Vec<Node> {
        let has_visible_change = rows.iter().any(TextRow::is_visible_change);
        let invisible_changes = rows.iter().filter(|row| row.sign == Sign::Changed).count();
        let runs = rows.chunk_by(|row, next| row.sign == next.sign);
        let runs: Vec<_> = runs.map(|rows| RowRun { sign: rows[0].sign, rows }).collect();

        let mut nodes = Vec::new();
        let mut first_rank = 0;
        for (run_index, run) in runs.iter().enumerate() {
            let opposite = opposite_run(&runs, run_index);
            for (position, row) in run.rows.iter().enumerate() {
                let rank = match run.sign {
                    // Lines that look the same on both sides must not push a visible change out of sight.
                    Sign::Changed if has_visible_change && invisible_changes > MAX_INVISIBLE => {
                        ALWAYS_CUT
                    }
                    // Many removed lines must leave room for the lines that replace them.
                    Sign::Removed if opposite.is_some() && position >= MAX_ROWS / 2 => ALWAYS_CUT,
                    Sign::Removed | Sign::Added | Sign::Changed => first_rank + position,
                    _ => ALWAYS_CUT,
                };
                let rank = if rank < MAX_ROWS { rank } else { ALWAYS_CUT };
                let may_be_shown = rank != ALWAYS_CUT || self.is_whole();
                let counterpart = match opposite {
                    Some(opposite) if may_be_shown => {
                        find_counterpart(&row.text, position, opposite.rows)
                    }
                    _ => None,
                };
                let text = if row.sign == Sign::Remark {
                    format!(" {}", row.text)
                } else {
                    row.text.clone()
                };
                nodes.push(row_node(row.sign, Detail::Row { text, counterpart }, rank));
            }

            let uses_up_ranks = match run.sign {
                Sign::Added => true,
                // The run that replaces this one starts at the same rank.
                Sign::Removed => opposite.is_none(),
                Sign::Changed => !has_visible_change,
                _ => false,
            };
            if uses_up_ranks {
                // A long run counts as a short one, so that later runs get low ranks too.
                first_rank += run.rows.len().min(3) + 1;
            }
        }
        nodes
    }
}

fn row_node(sign: Sign, detail: Detail, cut_rank: usize) -> Node {
    Node { cut_rank, ..Node::unnamed(NodeKind::Text, sign, detail) }
}

/// Finds the added lines that replace a run of removed ones, or the reverse. Only a remark may be between them.
fn opposite_run<'r>(runs: &'r [RowRun<'r>], index: usize) -> Option<&'r RowRun<'r>> {
    let is_not_remark = |run: &&RowRun<'_>| run.sign != Sign::Remark;
    let (neighbor, opposite_sign) = match runs[index].sign {
        Sign::Removed => (runs[index + 1..].iter().find(is_not_remark)?, Sign::Added),
        Sign::Added => (runs[..index].iter().rfind(is_not_remark)?, Sign::Removed),
        _ => return None,
    };
    (neighbor.sign == opposite_sign).then_some(neighbor)
}

/// Finds the line of the opposite run that is most like `text`, among the lines near its position.
fn find_counterpart(text: &str, position: usize, opposite: &[TextRow]) -> Option<String> {
    const MAX_DISTANCE: usize = 3;
    let start = position.saturating_sub(MAX_DISTANCE);
    let end = opposite.len().min(position + MAX_DISTANCE + 1);
    let best = (start..end).max_by_key(|&candidate| {
        let likeness = shared_length(text, &opposite[candidate].text);
        let nearness = Reverse(candidate.abs_diff(position));
        (likeness, nearness)
    })?;
    Some(opposite[best].text.clone())
}

/// Gives each unchanged line and each remark the lower rank of its neighbors, and each gap the rank of the next line.
fn rank_context(nodes: &mut [Node]) {
    // Going backwards passes the rank of a change on to all unchanged lines above it.
    let mut rank_below = ALWAYS_CUT;
    for index in (0..nodes.len()).rev() {
        let rank_above = if index > 0 { nodes[index - 1].cut_rank } else { ALWAYS_CUT };
        let node = &mut nodes[index];
        match node.sign {
            Sign::Blank | Sign::Remark => node.cut_rank = rank_below.min(rank_above),
            Sign::Gap => node.cut_rank = rank_below,
            _ => {}
        }
        rank_below = node.cut_rank;
    }
}

/// Removes most of a deep indentation that all lines have.
fn unindent(rows: &mut [TextRow]) {
    const KEPT_SPACES: usize = 4;
    let common = rows.iter().filter_map(indentation).min().unwrap_or(0);
    let excess = common.saturating_sub(KEPT_SPACES);
    for row in rows {
        if indentation(row).is_some() {
            row.text.drain(..excess);
        }
    }
}

/// Counts the spaces at the start of a line. Returns `None` for a remark or an empty line.
fn indentation(row: &TextRow) -> Option<usize> {
    if row.sign == Sign::Remark || row.text.is_empty() {
        return None;
    }
    Some(row.text.len() - row.text.trim_start_matches(' ').len())
}
