//! Computes the whitespace between tokens.
//!
//! Most gaps are already right, and cost one table lookup. Only the others, and the tokens that
//! alignment depends on, touch the state of the line.

use strata_syntax::SyntaxKind::{
    self, BlockComment, ByteOrderMark, EndOfFile, Equal, HeredocOpen, Ident, LineComment, Newline,
};
use strata_syntax::{Lexer, Spaced};

use super::align::Runs;
use super::indent::Indents;
use super::line::Line;
use super::spacing::{Spacing, brackets, is_sign_after, settled_gap, spacing, would_merge};
use super::width::Ruler;
use super::{FREE_GROWTH, MAX_GROWTH};

/// The range between two tokens, and the number of spaces it should contain.
#[derive(Clone, Copy, Debug)]
pub(super) struct Gap {
    pub(super) start: u32,
    pub(super) end: u32,
    pub(super) spaces: u32,
}

/// Gaps are handed over in batches, while their text is still in the cache.
const BATCH: usize = 256;

/// Passes the gaps that need changing to `change`, in order. Stops and returns `false` before they
/// exceed the growth limit.
pub(super) fn changed_gaps(text: &str, change: &mut dyn FnMut(&[Gap])) -> bool {
    let has_tabs = memchr::memchr(b'\t', text.as_bytes()).is_some();
    let mut layout = Layout {
        text,
        has_tabs,
        gaps: Vec::new(),
        line: Line::default(),
        ruler: Ruler::new(text),
        indents: Indents::default(),
        runs: Runs::default(),
    };
    let is_spaces = |gap: &Gap| {
        let bytes = || &text.as_bytes()[gap.start as usize..gap.end as usize];
        !has_tabs && gap.start > 0 || bytes().iter().all(|byte| *byte == b' ')
    };
    let mut room = FREE_GROWTH + MAX_GROWTH * text.len() as u64;
    let mut lexer = Lexer::new(text);
    loop {
        let is_done = layout.batch(&mut lexer);
        layout.gaps.retain(|gap| gap.end - gap.start != gap.spaces || !is_spaces(gap));
        let grown = layout.gaps.iter().map(|gap| u64::from(gap.spaces)).sum();
        let Some(left) = room.checked_sub(grown) else { return false };
        room = left;
        change(&layout.gaps);
        layout.gaps.clear();
        if is_done {
            return true;
        }
    }
}

struct Layout<'t> {
    text: &'t str,
    has_tabs: bool,
    /// The gaps that may need changing.
    gaps: Vec<Gap>,
    line: Line,
    ruler: Ruler<'t>,
    indents: Indents,
    runs: Runs,
}

/// The line so far.
#[derive(Clone, Copy)]
struct Left {
    /// The last token, or a newline if there is none.
    kind: SyntaxKind,
    start: u32,
    /// The token before that, or a newline.
    before: SyntaxKind,
    /// Brackets opened minus brackets closed.
    net: i64,
}

impl Layout<'_> {
    /// Lays out whole runs of aligned lines, and returns whether it reached the end of the text.
    fn batch(&mut self, lexer: &mut Lexer<'_>) -> bool {
        const START: Left = Left { kind: Newline, start: 0, before: Newline, net: 0 };
        let (bytes, mut left) = (self.text.as_bytes(), START);
        loop {
            let token = lexer.next_token();
            let Spaced { gap, start, end, kind } = token;
            let is_right = i64::from(start - gap) == settled_gap(left.kind, kind)
                && !(self.has_tabs && bytes.get(gap as usize) == Some(&b'\t'));
            if !is_right {
                match kind {
                    EndOfFile => {
                        self.end_text(token, left.net);
                        return true;
                    }
                    Newline => {
                        self.newline(token, left.net);
                        if self.gaps.len() >= BATCH && self.runs.is_empty() {
                            return false;
                        }
                        left = START;
                        continue;
                    }
                    ByteOrderMark => continue,
                    _ if left.kind == Newline => self.start_line(token),
                    LineComment | BlockComment if self.is_trailing(token) => {
                        self.trailing_comment(token);
                        continue;
                    }
                    _ => self.token(left, token),
                }
            }
            self.ruler.note(start, end);
            left = Left { kind, start, before: left.kind, net: left.net + brackets(kind) };
        }
    }

    /// A byte order mark is part of the first gap.
    fn gap(&mut self, token: Spaced, spaces: u32) -> u32 {
        self.gaps.push(Gap { start: self.gap_start(token), end: token.start, spaces });
        self.gaps.len() as u32 - 1
    }

    fn gap_start(&self, token: Spaced) -> u32 {
        if token.gap == 3 && self.text.starts_with('\u{feff}') { 0 } else { token.gap }
    }

    fn start_line(&mut self, token: Spaced) {
        self.line.first = Some(self.gap(token, 0));
        self.line.heredoc = (token.kind == HeredocOpen).then_some(0);
        self.ruler.start_line(token.start);
    }

    /// As in Go HCL, a `/* */` comment only counts as trailing at the end of the file.
    fn is_trailing(&self, token: Spaced) -> bool {
        token.kind == LineComment
            || self.text[token.end as usize..].bytes().all(|byte| matches!(byte, b' ' | b'\t'))
    }

    fn trailing_comment(&mut self, token: Spaced) {
        self.line.comment = Some((self.gap(token, 1), self.ruler.width(token.gap)));
    }

    /// Handles any token but the first of its line.
    fn token(&mut self, left: Left, token: Spaced) {
        let Spaced { gap, start, kind, .. } = token;
        let before = Some(left.before).filter(|before| *before != Newline);
        let apart = match spacing(left.kind, kind) {
            Spacing::Joined => false,
            Spacing::Apart => true,
            Spacing::Minus => !is_sign_after(before),
            Spacing::Word => {
                left.before == Ident && self.text[left.start as usize..gap as usize] == *"in"
            }
        };
        let must_stay = || would_merge(before, left.kind, kind, &self.text[start as usize..]);
        let spaces = u32::from(apart || gap != start && must_stay());
        if kind == Equal && self.line.equal.is_none() {
            let (gap, lead) = (self.gap(token, spaces), self.ruler.width(gap));
            self.line.note_equal(gap, lead, spaces, left.net);
        } else if start - gap != spaces || self.has_tabs {
            self.gap(token, spaces);
        }
        if kind == HeredocOpen {
            self.line.heredoc.get_or_insert(left.net);
        }
        self.ruler.resize(start - gap, spaces);
    }

    /// Ends a line and trims trailing whitespace, unless that would turn a stray `\r` into `\r\n`.
    fn newline(&mut self, token: Spaced, net: i64) {
        if self.gap_start(token) != token.start {
            let stays = self.text[..token.gap as usize].ends_with('\r');
            self.gap(token, u32::from(stays));
        }
        self.end_line(net);
    }

    /// Whitespace at the end of the file is kept, as one space per byte.
    fn end_text(&mut self, token: Spaced, net: i64) {
        self.end_line(net);
        self.runs.push(None, None, &mut self.gaps);
        self.gap(token, token.start - self.gap_start(token));
    }

    /// Indents the finished line, then adds it to the alignment run or closes the run.
    fn end_line(&mut self, net: i64) {
        let line = std::mem::take(&mut self.line);
        let Some(first) = line.first else { return self.runs.push(None, None, &mut self.gaps) };
        let indent = self.indents.next_line(line.net_indent(net)).max(self.min_indent(first));
        self.gaps[first as usize].spaces = indent;
        let assignment = line.assignment(net);
        if let Some(equal) = assignment {
            self.gaps[equal.gap as usize].spaces = indent.saturating_add(equal.lead);
        }
        if let Some((gap, width)) = line.comment {
            self.gaps[gap as usize].spaces =
                assignment.map_or(indent.saturating_add(width), |equal| width - equal.start);
        }
        let comment = line.comment.map(|(gap, _)| gap);
        self.runs.push(assignment.map(|equal| equal.gap), comment, &mut self.gaps);
    }

    /// Keeps one space before a stray U+FEFF, which would become a byte order mark at the start of
    /// the file.
    fn min_indent(&self, first: u32) -> u32 {
        let Gap { start, end, .. } = self.gaps[first as usize];
        u32::from(start == 0 && end != 0 && self.text[end as usize..].starts_with('\u{feff}'))
    }
}
