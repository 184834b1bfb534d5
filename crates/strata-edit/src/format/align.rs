//! Aligns `=` and trailing comments across consecutive lines.

use super::layout::Gap;

/// The parts of a line that are aligned. Widths are in columns.
#[derive(Clone, Copy, Debug)]
pub(super) struct Cells {
    /// The width before the `=` or comment, including indentation.
    pub(super) lead: u32,
    /// The gap before `=`, and the width from `=` to the end of the value.
    pub(super) assign: Option<(usize, u32)>,
    /// The gap before the comment.
    pub(super) comment: Option<usize>,
}

/// A run of lines that each have an assignment or a trailing comment.
#[derive(Debug, Default)]
pub(super) struct Chain(Vec<Cells>);

impl Chain {
    pub(super) fn push(&mut self, cells: Cells) {
        self.0.push(cells);
    }

    /// Aligns the lines and clears the run.
    ///
    /// Assignments and comments align independently: a line without a comment splits only the run
    /// of comments.
    pub(super) fn close(&mut self, gaps: &mut [Gap]) {
        for run in self.0.chunk_by_mut(|a, b| a.assign.is_some() == b.assign.is_some()) {
            align_assignments(run, gaps);
        }
        for run in self.0.chunk_by(|a, b| a.comment.is_some() == b.comment.is_some()) {
            let widest = run.iter().map(|line| line.lead).max().unwrap_or(0);
            for line in run {
                if let Some(gap) = line.comment {
                    gaps[gap].spaces = (widest - line.lead).saturating_add(1);
                }
            }
        }
        self.0.clear();
    }
}

/// Aligns `=`, then extends each line's `lead` up to its comment.
fn align_assignments(run: &mut [Cells], gaps: &mut [Gap]) {
    let widest = run.iter().map(|line| line.lead).max().unwrap_or(0);
    for line in run {
        if let Some((gap, width)) = line.assign {
            gaps[gap].spaces = (widest - line.lead).saturating_add(1);
            line.lead = widest.saturating_add(1).saturating_add(width);
        }
    }
}
