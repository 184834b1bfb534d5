//! The state of the line being formatted.
//!
//! `net` is always the number of brackets opened on the line, minus those closed.

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Line {
    /// The gap before the first token.
    pub(super) first: Option<u32>,
    /// The first `=`.
    pub(super) equal: Option<Equal>,
    /// The gap before a trailing comment, and the width of the line up to it.
    pub(super) comment: Option<(u32, u32)>,
    /// `net` at the first heredoc. Later brackets do not affect indentation.
    pub(super) heredoc: Option<i64>,
}

/// A line's first `=`, and the state of the line before it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Equal {
    /// The gap before it.
    pub(super) gap: u32,
    /// The width of the line up to that gap.
    pub(super) lead: u32,
    /// The width of the line up to the `=` itself.
    pub(super) start: u32,
    net: i64,
    net_indent: i64,
}

impl Line {
    /// Records an `=`, preceded by `spaces` spaces in `gap`.
    pub(super) fn note_equal(&mut self, gap: u32, lead: u32, spaces: u32, net: i64) {
        let (start, net_indent) = (lead.saturating_add(spaces), self.heredoc.unwrap_or(net));
        self.equal = Some(Equal { gap, lead, start, net, net_indent });
    }

    /// Returns the `=` if it should be aligned, which requires balanced brackets after it.
    pub(super) fn assignment(&self, net: i64) -> Option<Equal> {
        self.equal.filter(|equal| equal.net == net)
    }

    /// Returns the bracket balance that determines the indentation of the following lines.
    pub(super) fn net_indent(&self, net: i64) -> i64 {
        self.assignment(net).map_or(self.heredoc.unwrap_or(net), |equal| equal.net_indent)
    }
}
