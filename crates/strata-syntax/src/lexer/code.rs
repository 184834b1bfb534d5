//! Lexing outside literal text.

use memchr::{memchr, memmem};

use super::identifier::{continuation_len, identifier_len};
use super::scan::{BLANKS, DIGITS, WORD, skip};
use super::{Lexer, Mode};
use crate::SyntaxKind::{self, *};

/// The tokens of one byte.
static SINGLE: [SyntaxKind; 256] = {
    let mut table = [Invalid; 256];
    let bytes = b"\n,[]()?*+-%~^;`'";
    #[rustfmt::skip]
    let kinds = [
        Newline, Comma, LBracket, RBracket, LParen, RParen, Question, Star, Plus, Minus, Percent,
        Tilde, Caret, Semicolon, Backtick, Apostrophe,
    ];
    let mut at = 0;
    while at < bytes.len() {
        table[bytes[at] as usize] = kinds[at];
        at += 1;
    }
    table
};

impl Lexer<'_> {
    /// Returns the next byte after any whitespace, or 0 at the end of input.
    #[inline(always)]
    pub(super) fn skip_whitespace(&mut self) -> u8 {
        let is_blank = |byte| matches!(byte, b' ' | b'\t');
        let mut first = self.peek(0);
        if is_blank(first) {
            self.at += 1;
            first = self.peek(0);
            if is_blank(first) {
                self.at = skip(self.bytes, self.at, BLANKS);
                first = self.peek(0);
            }
        }
        first
    }

    #[inline(always)]
    pub(super) fn code(&mut self, first: u8) -> SyntaxKind {
        let single = SINGLE[usize::from(first)];
        match first {
            b'a'..=b'z' | b'A'..=b'Z' | b'_' => self.word(),
            b'\n' | b',' | b'[' | b']' | b'(' | b')' | b'?' | b'*' | b'+' | b'-' | b'%' => {
                self.take(1, single)
            }
            b'0'..=b'9' => self.number(),
            b'"' => {
                self.push(Mode::Quoted);
                self.take(1, QuoteOpen)
            }
            b'=' => match self.peek(1) {
                b'=' => self.take(2, EqualEqual),
                b'>' => self.take(2, FatArrow),
                _ => self.take(1, Equal),
            },
            b'.' if self.peek(1) == b'.' && self.peek(2) == b'.' => self.take(3, Ellipsis),
            b'.' => self.take(1, Dot),
            b'{' => {
                if let Mode::Sequence { braces } = &mut self.mode {
                    *braces += 1;
                }
                self.take(1, LBrace)
            }
            b'}' => self.close_brace(1),
            b':' => self.pair(b':', ColonColon, Colon),
            b'!' => self.pair(b'=', BangEqual, Bang),
            b'>' => self.pair(b'=', GreaterEqual, Greater),
            b'&' => self.pair(b'&', AndAnd, Ampersand),
            b'|' => self.pair(b'|', OrOr, Pipe),
            b'<' if self.peek(1) == b'<' => self.heredoc_open(),
            b'<' => self.pair(b'=', LessEqual, Less),
            b'#' => self.line_comment(),
            b'/' => self.slash(),
            b'~' if self.peek(1) == b'}' => self.close_brace(2),
            b'\r' => self.pair(b'\n', Newline, Invalid),
            0 if self.at == self.bytes.len() => EndOfFile,
            0..0x80 => self.take(1, single),
            _ => self.beyond_ascii(),
        }
    }

    /// Consumes a name if one starts here with an ASCII letter, and returns whether it did.
    #[inline(always)]
    pub(crate) fn name(&mut self) -> bool {
        self.peek(0).is_ascii_alphabetic() && self.word() == Ident
    }

    /// Lexes a token of two bytes if `second` follows, and otherwise a token of one.
    #[inline(always)]
    fn pair(&mut self, second: u8, long: SyntaxKind, short: SyntaxKind) -> SyntaxKind {
        let is_long = self.peek(1) == second;
        self.take(1 + usize::from(is_long), if is_long { long } else { short })
    }

    #[inline(always)]
    fn word(&mut self) -> SyntaxKind {
        self.at = skip(self.bytes, self.at + 1, WORD);
        if self.peek(0) >= 0x80 {
            self.at += continuation_len(&self.text[self.at..]);
        }
        Ident
    }

    fn beyond_ascii(&mut self) -> SyntaxKind {
        let rest = &self.text[self.at..];
        match identifier_len(rest) {
            0 => self.leading_mark().unwrap_or_else(|| self.character(Invalid)),
            len => self.take(len, Ident),
        }
    }

    /// Lexes any sequence of digits, dots and exponents that does not end in a dot.
    ///
    /// This accepts malformed numbers such as `1.2.3`, so that the parser can report them whole.
    #[inline(always)]
    fn number(&mut self) -> SyntaxKind {
        self.at = skip(self.bytes, self.at + 1, DIGITS);
        self.unusual = matches!(self.peek(0), b'.' | b'e' | b'E');
        if self.unusual { self.fraction() } else { Number }
    }

    fn fraction(&mut self) -> SyntaxKind {
        let (mut end, mut ahead) = (0, 0);
        loop {
            match self.peek(ahead) {
                b'0'..=b'9' => ahead += 1,
                b'.' => {
                    ahead += 1;
                    continue;
                }
                b'e' | b'E' => {
                    let sign = usize::from(matches!(self.peek(ahead + 1), b'+' | b'-'));
                    if !self.peek(ahead + 1 + sign).is_ascii_digit() {
                        break;
                    }
                    ahead += 2 + sign;
                }
                _ => break,
            }
            end = ahead;
        }
        self.take(end, Number)
    }

    fn line_comment(&mut self) -> SyntaxKind {
        let rest = &self.bytes[self.at..];
        let len = memchr(b'\n', rest)
            .map_or(rest.len(), |end| if rest[end - 1] == b'\r' { end - 1 } else { end });
        self.take(len, LineComment)
    }

    fn slash(&mut self) -> SyntaxKind {
        match self.peek(1) {
            b'/' => self.line_comment(),
            b'*' if self.at < self.no_comment_end => {
                if let Some(len) = memmem::find(&self.bytes[self.at + 2..], b"*/") {
                    return self.take(len + 4, BlockComment);
                }
                // As in Go HCL, an unclosed `/*` is not a comment.
                self.no_comment_end = self.at;
                self.take(1, Slash)
            }
            _ => self.take(1, Slash),
        }
    }

    #[inline(always)]
    fn close_brace(&mut self, len: usize) -> SyntaxKind {
        // `~}` is never a plain brace, which lets the parser report a stray one precisely.
        let other = if len == 1 { RBrace } else { SequenceClose };
        match &mut self.mode {
            Mode::Sequence { braces: 0 } => {
                self.pop();
                self.take(len, SequenceClose)
            }
            Mode::Sequence { braces } => {
                *braces -= 1;
                self.take(len, other)
            }
            _ => self.take(len, other),
        }
    }

    /// Lexes `<<`, an optional `-`, an identifier and a newline. Anything else is just `<`.
    fn heredoc_open(&mut self) -> SyntaxKind {
        let marker = self.at + 2 + usize::from(self.peek(2) == b'-');
        let len = identifier_len(&self.text[marker..]);
        let line_end = match self.bytes.get(marker + len..) {
            Some([b'\n', ..]) => 1,
            Some([b'\r', b'\n', ..]) => 2,
            _ => 0,
        };
        if len == 0 || line_end == 0 {
            return self.take(1, Less);
        }
        self.push(Mode::Heredoc { marker: marker as u32, len: len as u32, line_start: true });
        self.at = marker + len + line_end;
        HeredocOpen
    }
}
