//! Aligns `=` and trailing comments across consecutive lines.
//!
//! The two align independently: a line without a comment splits only the run of comments. A gap in
//! a run holds the width before it until the run ends, so a long run needs little memory.

use super::layout::Gap;

/// The runs that have not ended. Gaps are identified by their index.
#[derive(Debug, Default)]
pub(super) struct Runs {
    /// The gap before each `=`.
    assignments: Vec<u32>,
    /// The gap before each comment, with `None` between runs.
    comments: Vec<Option<u32>>,
    /// The comments on the lines of `assignments`, which hold only the width from the `=` on.
    after_values: Vec<u32>,
}

impl Runs {
    pub(super) fn is_empty(&self) -> bool {
        self.assignments.is_empty() && self.comments.is_empty()
    }

    /// Adds a line, given the gaps before its `=` and its comment.
    #[inline]
    pub(super) fn push(&mut self, equal: Option<u32>, comment: Option<u32>, gaps: &mut [Gap]) {
        if let Some(equal) = equal {
            self.assignments.push(equal);
            self.after_values.extend(comment);
        } else if !self.assignments.is_empty() {
            let widest = align(self.assignments.iter().copied(), gaps);
            self.assignments.clear();
            for comment in self.after_values.drain(..) {
                let width = &mut gaps[comment as usize].spaces;
                *width = width.saturating_add(widest).saturating_add(1);
            }
        }
        if comment.is_some() || matches!(self.comments.last(), Some(Some(_))) {
            self.comments.push(comment);
        }
        if equal.is_none() && comment.is_none() && !self.comments.is_empty() {
            for run in self.comments.split(Option::is_none) {
                align(run.iter().flatten().copied(), gaps);
            }
            self.comments.clear();
        }
    }
}

/// Replaces the width in each gap with the spaces that reach past the widest, and returns that.
fn align(run: impl Iterator<Item = u32> + Clone, gaps: &mut [Gap]) -> u32 {
    let widest = run.clone().map(|gap| gaps[gap as usize].spaces).max().unwrap_or(0);
    for gap in run {
        let spaces = &mut gaps[gap as usize].spaces;
        *spaces = (widest - *spaces).saturating_add(1);
    }
    widest
}
