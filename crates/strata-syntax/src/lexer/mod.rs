//! The lexer.
//!
//! Lexing never fails, and the tokens cover the whole input, including whitespace, comments and
//! errors. The lexer is modal: quotes and heredocs switch to template rules, and `${` switches
//! back. It does not depend on the parser, so it can be used alone, for example for highlighting.

#![expect(clippy::inline_always, reason = "a call per token would double the instructions")]

mod code;
mod identifier;
mod scan;
mod template;

use crate::SyntaxKind;
pub use identifier::is_identifier;

/// A token, which starts where the previous one ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token {
    /// The kind of token.
    pub kind: SyntaxKind,
    /// The byte offset just past the token.
    pub end: u32,
}

/// Splits a body or expression into tokens that cover the whole input.
///
/// Input beyond [`MAX_TEXT`] bytes is ignored.
pub fn lex(text: &str) -> Vec<Token> {
    collect(Lexer::new(text))
}

/// Splits a standalone, unquoted template into tokens.
pub fn lex_template(text: &str) -> Vec<Token> {
    collect(Lexer::template(text))
}

fn collect(mut lexer: Lexer<'_>) -> Vec<Token> {
    let mut tokens = Vec::with_capacity(lexer.bytes.len() / 4);
    loop {
        let Spaced { gap, start, end, kind } = lexer.next_token();
        if gap != start {
            tokens.push(Token { kind: SyntaxKind::Whitespace, end: start });
        }
        if kind == SyntaxKind::EndOfFile {
            return tokens;
        }
        tokens.push(Token { kind, end });
    }
}

/// The maximum input length in bytes, so that offsets fit in a `u32`.
pub const MAX_TEXT: usize = u32::MAX as usize - 1;

/// A token other than whitespace, and the whitespace before it. All offsets are in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spaced {
    /// The end of the previous token.
    pub gap: u32,
    /// The end of the whitespace, which is `gap` if there is none.
    pub start: u32,
    /// The offset just past the token.
    pub end: u32,
    /// The kind of token.
    pub kind: SyntaxKind,
}

/// Produces the tokens of [`lex`] one at a time, without storing them.
#[derive(Clone, Debug)]
pub struct Lexer<'t> {
    text: &'t str,
    bytes: &'t [u8],
    at: usize,
    mode: Mode,
    outer: Vec<Mode>,
    /// Whether the last quoted literal had a backslash, or the last number more than digits.
    unusual: bool,
    /// There is no `*/` at or after this offset. Remembering that avoids repeated searches.
    no_comment_end: usize,
}

#[derive(Clone, Copy, Debug)]
enum Mode {
    Code,
    /// Code inside `${ }` or `%{ }`, with the number of open braces.
    Sequence {
        braces: u32,
    },
    Quoted,
    /// A heredoc, with the offset and length of its marker.
    Heredoc {
        marker: u32,
        len: u32,
        line_start: bool,
    },
    /// A standalone template.
    Bare,
}

impl<'t> Lexer<'t> {
    /// Starts at the beginning of a body or expression.
    pub fn new(text: &'t str) -> Self {
        Self::with_mode(text, Mode::Code)
    }

    pub(crate) fn template(text: &'t str) -> Self {
        Self::with_mode(text, Mode::Bare)
    }

    fn with_mode(text: &'t str, mode: Mode) -> Self {
        let text = limited(text);
        let bytes = text.as_bytes();
        Self {
            text,
            bytes,
            at: 0,
            mode,
            outer: Vec::new(),
            unusual: false,
            no_comment_end: usize::MAX,
        }
    }

    #[inline]
    pub(crate) fn is_unusual(&self) -> bool {
        self.unusual
    }

    /// Lexes one token. At the end of input, keeps returning [`SyntaxKind::EndOfFile`].
    #[inline(always)]
    pub fn next_token(&mut self) -> Spaced {
        let gap = self.at;
        let (start, kind) = match self.mode {
            Mode::Code | Mode::Sequence { .. } => {
                let first = self.skip_whitespace();
                (self.at, self.code(first))
            }
            _ => (gap, self.literal()),
        };
        Spaced { gap: gap as u32, start: start as u32, end: self.at as u32, kind }
    }

    /// Rewinds to a newline inside quotes and continues as if the string had been closed before it.
    pub(crate) fn leave_quotes_at(&mut self, offset: u32) {
        self.at = offset as usize;
        self.pop();
    }

    /// Treats the quote just lexed inside an interpolation as closing the enclosing template.
    pub(crate) fn leave_template_at_quote(&mut self) {
        // Pop the string that the quote opened, the interpolation and the template.
        for _ in 0..3 {
            self.pop();
        }
    }

    /// Looks ahead, returning 0 past the end of input.
    #[inline]
    fn peek(&self, distance: usize) -> u8 {
        self.bytes.get(self.at + distance).copied().unwrap_or(0)
    }

    #[inline]
    fn take(&mut self, len: usize, kind: SyntaxKind) -> SyntaxKind {
        self.at += len;
        kind
    }

    #[inline]
    fn push(&mut self, mode: Mode) {
        self.outer.push(self.mode);
        self.mode = mode;
    }

    #[inline]
    fn pop(&mut self) {
        if let Some(outer) = self.outer.pop() {
            self.mode = outer;
        }
    }

    /// Consumes a byte order mark, if the lexer is at the start of a text that has one.
    #[inline]
    fn leading_mark(&mut self) -> Option<SyntaxKind> {
        let is_at_mark = self.at == 0 && self.text.starts_with('\u{feff}');
        is_at_mark.then(|| self.take(3, SyntaxKind::ByteOrderMark))
    }

    /// Consumes one whole character as a token.
    fn character(&mut self, kind: SyntaxKind) -> SyntaxKind {
        let len = self.text[self.at..].chars().next().map_or(1, char::len_utf8);
        self.take(len, kind)
    }
}

fn limited(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_TEXT)]
}

#[cfg(test)]
mod tests;
