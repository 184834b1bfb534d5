//! Comments without a preceding space, which libyaml accepts.

use granit_parser::input::{SkipTabs, WhitespaceResult};
use granit_parser::{BorrowedInput, Input, StrInput};

/// Whether a `#` may start a comment that only libyaml recognizes.
///
/// YAML 1.2.2 (section 6.6) requires whitespace before `#`. libyaml skips that check after a
/// closing quote or bracket, so real files contain `'x'#old`.
pub(super) fn has_glued_comment(text: &str) -> bool {
    let bytes = text.as_bytes();
    memchr::memchr_iter(b'#', bytes).any(|at| at > 0 && !bytes[at - 1].is_ascii_whitespace())
}

/// Parser input in which a comment needs no preceding space.
pub(super) struct LooseComments<'t>(StrInput<'t>);

impl<'t> LooseComments<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        Self(StrInput::new(text))
    }
}

impl Input for LooseComments<'_> {
    /// The scanner uses this result to check for a space before a comment.
    fn skip_ws_to_eol_blanks(&mut self, tabs: SkipTabs) -> (usize, WhitespaceResult) {
        let (count, found) = self.0.skip_ws_to_eol_blanks(tabs);
        let has_space = found.has_valid_yaml_ws() || self.0.look_ch() == '#';
        (count, WhitespaceResult::new(found.found_tabs(), has_space))
    }

    fn lookahead(&mut self, count: usize) {
        self.0.lookahead(count);
    }

    fn buflen(&self) -> usize {
        self.0.buflen()
    }

    fn bufmaxlen(&self) -> usize {
        self.0.bufmaxlen()
    }

    fn raw_read_ch(&mut self) -> char {
        self.0.raw_read_ch()
    }

    fn raw_read_non_breakz_ch(&mut self) -> Option<char> {
        self.0.raw_read_non_breakz_ch()
    }

    fn skip(&mut self) {
        self.0.skip();
    }

    fn skip_n(&mut self, count: usize) {
        self.0.skip_n(count);
    }

    fn peek(&self) -> char {
        self.0.peek()
    }

    fn peek_nth(&self, n: usize) -> char {
        self.0.peek_nth(n)
    }

    fn byte_offset(&self) -> Option<usize> {
        self.0.byte_offset()
    }

    fn slice_bytes(&self, start: usize, end: usize) -> Option<&str> {
        self.0.slice_bytes(start, end)
    }
}

impl<'t> BorrowedInput<'t> for LooseComments<'t> {
    fn slice_borrowed(&self, start: usize, end: usize) -> Option<&'t str> {
        self.0.slice_borrowed(start, end)
    }
}
