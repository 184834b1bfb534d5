//! Turns the changed lines of a text into nodes, and says which of them a cut drops first.

use std::cmp::Reverse;

use super::LayoutOptions;
use super::focus::Focus;
use super::node::{Detail, NEVER, Node, NodeKind};
use super::shorten::shared_length;
use crate::model::diff::Edit;

/// About the most changed lines of one text to show for each side.
const MAX_ROWS: usize = 16;

/// The most lines with only a secret or opaque change to show beside others.
const MAX_INVISIBLE: usize = 3;

impl LayoutOptions<'_> {
    /// Returns the changed lines of a text.
    pub(super) fn rows(&self, edit: &Edit) -> Vec<Node> {
        let excerpt = if self.is_whole() { edit.all_lines() } else { edit.lines() };
        let Some(excerpt) = excerpt else { return Vec::new() };
        let Focus { mut rows, left_out } =
            if self.is_whole() { Focus::on_all(&excerpt) } else { Focus::of(excerpt) };
        if !self.is_whole() {
            unindent(&mut rows);
        }
        let has_visible_change = rows.iter().any(|it| matches!(it.0, '-' | '+'));
        let invisible = rows.iter().filter(|it| it.0 == '~').count();
        let runs: Vec<_> = rows.chunk_by(|a, b| a.0 == b.0).collect();
        let mut nodes = Vec::new();
        // A lost line and the one that replaces it have the same turn, so a cut keeps both.
        let mut start = 0;
        for (at, run) in runs.iter().enumerate() {
            let sign = run[0].0;
            let other_side = match sign {
                '-' => runs[at + 1..].iter().find(|it| it[0].0 != '\\').filter(|it| it[0].0 == '+'),
                '+' => runs[..at].iter().rfind(|it| it[0].0 != '\\').filter(|it| it[0].0 == '-'),
                _ => None,
            };
            for (position, (_, text)) in run.iter().enumerate() {
                let turn = match sign {
                    // Lines that look the same on both sides must not push a visible change out of sight.
                    '~' if has_visible_change && invisible > MAX_INVISIBLE => NEVER,
                    // The lines that replace them must come into sight.
                    '-' if other_side.is_some() && position >= MAX_ROWS / 2 => NEVER,
                    '-' | '+' | '~' => start + position,
                    _ => NEVER,
                };
                let is_shown = turn < MAX_ROWS || self.is_whole();
                let other = match other_side {
                    Some(others) if is_shown => counterpart(text, position, others),
                    _ => None,
                };
                let text = if sign == '\\' { format!(" {text}") } else { text.clone() };
                let row =
                    Node::new(NodeKind::Text, sign, String::new(), Detail::Row { text, other });
                nodes.push(Node { turn: if turn < MAX_ROWS { turn } else { NEVER }, ..row });
            }
            if sign == '+'
                || sign == '-' && other_side.is_none()
                || sign == '~' && !has_visible_change
            {
                // A long run leaves some turns to the later ones.
                start += run.len().min(3) + 1;
            }
        }
        attach_context(&mut nodes);
        for (sign, text) in left_out {
            let row =
                Node::new(NodeKind::Text, sign, String::new(), Detail::Row { text, other: None });
            nodes.push(Node { turn: NEVER, ..row });
        }
        nodes
    }
}

/// Finds the line that is most like `text` among those near its position on the other side.
fn counterpart(text: &str, position: usize, others: &[(char, String)]) -> Option<String> {
    const REACH: usize = 3;
    let near =
        others.iter().enumerate().take(position + REACH + 1).skip(position.saturating_sub(REACH));
    let best = near.max_by_key(|(at, (_, other))| {
        (shared_length(text, other), Reverse(at.abs_diff(position)))
    });
    best.map(|(_, (_, other))| other.clone())
}

/// Gives each unchanged line the turn of the changes next to it, and each gap that of the next line.
fn attach_context(rows: &mut [Node]) {
    let turns: Vec<_> = rows.iter().map(|it| it.turn).collect();
    let mut next = NEVER;
    for (at, row) in rows.iter_mut().enumerate().rev() {
        if matches!(row.sign, ' ' | '\\') {
            row.turn = next.min(turns[..at].last().copied().unwrap_or(NEVER));
        } else if row.sign == '…' {
            row.turn = next;
        }
        next = row.turn;
    }
}

/// Removes a deep indentation that all lines have.
fn unindent(rows: &mut [(char, String)]) {
    const KEPT: usize = 4;
    let is_indented = |(sign, text): &(char, String)| *sign != '\\' && !text.is_empty();
    let depths = rows
        .iter()
        .filter(|it| is_indented(it))
        .map(|(_, text)| text.len() - text.trim_start_matches(' ').len());
    let excess = depths.min().unwrap_or(0).saturating_sub(KEPT);
    for (_, text) in rows.iter_mut().filter(|it| is_indented(it)) {
        text.drain(..excess);
    }
}
