//! Finds the changed lines of a text, and the first changed byte in each.
//!
//! That byte decides which branch of the code a line belongs to. If `if $a { f(1) }` becomes
//! `if $a { f(2) }`, the change is inside the branch, although the line starts outside it.
//! Blank lines do not count. Nor does a line that is only indented differently or moved within its hunk.

use similar::{Algorithm, DiffTag, capture_diff_slices};
use strata_files::{DiffSide, OldAndNew};

/// The first changed byte of a line.
pub(super) struct ChangedByte {
    pub side: DiffSide,
    /// The number of the line, from 1.
    pub number: usize,
    /// The number of new lines before its run of changed ones.
    pub hunk: usize,
    /// The position in the text of its side.
    pub offset: usize,
}

/// Lists the changed lines hunk by hunk, the old ones first.
pub(super) fn changed_bytes(texts: &OldAndNew<String>) -> Vec<ChangedByte> {
    let lines = texts.as_ref().map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let mut changed = Vec::new();
    let mut line_starts = OldAndNew { old: 0, new: 0 };
    for step in capture_diff_slices(Algorithm::Myers, &lines.old, &lines.new) {
        let ranges = OldAndNew { old: step.old_range(), new: step.new_range() };
        let step_lines =
            OldAndNew { old: &lines.old[ranges.old.clone()], new: &lines.new[ranges.new.clone()] };
        for side in DiffSide::BOTH {
            let other_lines = step_lines[side.other()];
            for (position, line) in step_lines[side].iter().enumerate() {
                if step.tag() != DiffTag::Equal && is_changed(line, other_lines) {
                    let counterpart = other_lines.get(position).copied().unwrap_or_default();
                    changed.push(ChangedByte {
                        side,
                        number: ranges[side].start + position + 1,
                        hunk: ranges.new.start,
                        offset: line_starts[side] + first_changed_column(line, counterpart),
                    });
                }
                line_starts[side] += line.len();
            }
        }
    }
    changed
}

/// Whether a line has text that the other side of its hunk lacks.
fn is_changed(line: &str, other_lines: &[&str]) -> bool {
    let text = line.trim();
    !text.is_empty() && !other_lines.iter().any(|other| other.trim() == text)
}

/// Returns the position of the first byte that differs, ignoring indentation. `line` must not be blank.
fn first_changed_column(line: &str, counterpart: &str) -> usize {
    let indentation = line.len() - line.trim_start().len();
    let text = line.trim();
    let byte_pairs = text.bytes().zip(counterpart.trim().bytes());
    let common_start = byte_pairs.take_while(|(own, other)| own == other).count();
    // If the other line only adds to this one, take the last byte.
    indentation + common_start.min(text.len() - 1)
}
