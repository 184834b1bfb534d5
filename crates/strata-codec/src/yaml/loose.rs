//! Two forms that libyaml accepts although YAML 1.2.2 does not.
//!
//! * Section 6.6 requires whitespace before `#`. libyaml skips that check after a closing quote or
//!   bracket, so real files contain `'x'#old`.
//! * Section 6.9.2 allows `:` in the name of an alias. libyaml ends the name there, so `*name: 1` has
//!   an alias as its key.

use granit_parser::input::{SkipTabs, WhitespaceResult};
use granit_parser::{BorrowedInput, Input, StrInput};

/// Whether the text may have one of the forms.
pub(super) fn needs_loose_input(text: &str) -> bool {
    let bytes = text.as_bytes();
    memchr::memchr2_iter(b'#', b'*', bytes).any(|at| match bytes[at] {
        b'#' => at > 0 && !bytes[at - 1].is_ascii_whitespace(),
        _ => colon_after_alias(bytes, at).is_some(),
    })
}

/// Returns the offset of the colon, if `*name:` starts at `star`.
fn colon_after_alias(bytes: &[u8], star: usize) -> Option<usize> {
    let is_name = |byte: &&u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
    let end = star + 1 + bytes[star + 1..].iter().take_while(is_name).count();
    let starts_token = star == 0 || b" \t\r\n[{,".contains(&bytes[star - 1]);
    (starts_token && end > star + 1 && bytes.get(end) == Some(&b':')).then_some(end)
}

/// Parser input that accepts both forms.
pub(super) struct LooseInput<'t> {
    input: StrInput<'t>,
    bytes: &'t [u8],
    /// The colon after the name that the scanner is reading.
    colon: Option<usize>,
}

impl<'t> LooseInput<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        Self { input: StrInput::new(text), bytes: text.as_bytes(), colon: None }
    }
}

impl Input for LooseInput<'_> {
    /// The scanner uses this result to check for a space before a comment.
    fn skip_ws_to_eol_blanks(&mut self, tabs: SkipTabs) -> (usize, WhitespaceResult) {
        let (count, found) = self.input.skip_ws_to_eol_blanks(tabs);
        let has_space = found.has_valid_yaml_ws() || self.input.look_ch() == '#';
        (count, WhitespaceResult::new(found.found_tabs(), has_space))
    }

    /// The scanner reads the name of an alias with this, but not the text of a scalar. It sees a space
    /// in place of the colon, once.
    fn look_ch(&mut self) -> char {
        let at = self.input.byte_offset().unwrap_or_default();
        if self.colon.take_if(|colon| *colon == at).is_some() {
            return ' ';
        }
        if at > 0 && self.bytes[at - 1] == b'*' {
            self.colon = colon_after_alias(self.bytes, at - 1);
        }
        self.input.look_ch()
    }

    fn skip_while_non_breakz(&mut self) -> usize {
        self.input.skip_while_non_breakz()
    }

    fn lookahead(&mut self, count: usize) {
        self.input.lookahead(count);
    }

    fn buflen(&self) -> usize {
        self.input.buflen()
    }

    fn bufmaxlen(&self) -> usize {
        self.input.bufmaxlen()
    }

    fn raw_read_ch(&mut self) -> char {
        self.input.raw_read_ch()
    }

    fn raw_read_non_breakz_ch(&mut self) -> Option<char> {
        self.input.raw_read_non_breakz_ch()
    }

    fn skip(&mut self) {
        self.input.skip();
    }

    fn skip_n(&mut self, count: usize) {
        self.input.skip_n(count);
    }

    fn peek(&self) -> char {
        self.input.peek()
    }

    fn peek_nth(&self, n: usize) -> char {
        self.input.peek_nth(n)
    }

    fn byte_offset(&self) -> Option<usize> {
        self.input.byte_offset()
    }

    fn slice_bytes(&self, start: usize, end: usize) -> Option<&str> {
        self.input.slice_bytes(start, end)
    }
}

impl<'t> BorrowedInput<'t> for LooseInput<'t> {
    fn slice_borrowed(&self, start: usize, end: usize) -> Option<&'t str> {
        self.input.slice_borrowed(start, end)
    }
}
