//! The JSON scanner. It accepts malformed tokens whole, so that errors can describe them.

use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TokenKind {
    BraceOpen,
    BraceClose,
    BracketOpen,
    BracketClose,
    Comma,
    Colon,
    /// Not JSON, but a common habit from native syntax.
    Equals,
    /// Possibly unterminated.
    String,
    /// Possibly malformed.
    Number,
    Word,
    /// A character that cannot start a token. Scanning stops here.
    Invalid,
    End,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Token {
    pub(super) kind: TokenKind,
    pub(super) start: usize,
    pub(super) end: usize,
}

impl Token {
    pub(super) fn range(self) -> Range<usize> {
        self.start..self.end
    }
}

#[derive(Clone, Debug)]
pub(super) struct Scanner<'t> {
    bytes: &'t [u8],
    at: usize,
    ended: bool,
}

impl<'t> Scanner<'t> {
    pub(super) fn new(bytes: &'t [u8], at: usize) -> Self {
        Self { bytes, at, ended: false }
    }

    /// Returns the next token. At the end of input, keeps returning [`TokenKind::End`].
    pub(super) fn next(&mut self) -> Token {
        if self.ended {
            return Token { kind: TokenKind::End, start: self.at, end: self.at };
        }
        let rest = self.bytes.get(self.at..).unwrap_or_default();
        let blank = rest.iter().take_while(|b| matches!(b, b' ' | b'\t' | b'\n' | b'\r')).count();
        let (start, rest) = (self.at + blank, &rest[blank..]);
        let Some(first) = rest.first() else {
            self.at = start;
            self.ended = true;
            return Token { kind: TokenKind::End, start, end: start };
        };
        let (kind, len) = match first {
            b'{' => (TokenKind::BraceOpen, 1),
            b'}' => (TokenKind::BraceClose, 1),
            b'[' => (TokenKind::BracketOpen, 1),
            b']' => (TokenKind::BracketClose, 1),
            b',' => (TokenKind::Comma, 1),
            b':' => (TokenKind::Colon, 1),
            b'=' => (TokenKind::Equals, 1),
            b'"' => (TokenKind::String, string_len(rest)),
            b'-' | b'+' | b'.' | b'0'..=b'9' => (TokenKind::Number, number_len(rest)),
            b'a'..=b'z' | b'A'..=b'Z' => (TokenKind::Word, word_len(rest)),
            _ => {
                self.ended = true;
                let valid = rest.utf8_chunks().next().map_or("", |chunk| chunk.valid());
                (TokenKind::Invalid, valid.chars().next().map_or(1, char::len_utf8))
            }
        };
        self.at = start + len;
        Token { kind, start, end: self.at }
    }
}

/// Scans to the closing quote, a control character or the end of input.
fn string_len(text: &[u8]) -> usize {
    let mut at = 1;
    while let Some(skipped) = text[at..].iter().position(|b| matches!(b, b'"' | b'\\' | 0..=0x1F)) {
        at += skipped;
        match text[at] {
            b'\\' if text.get(at + 1).is_some_and(|b| *b >= 0x20) => at += 2,
            b'"' | b'\\' => return at + 1,
            _ => return at,
        }
    }
    text.len()
}

fn number_len(text: &[u8]) -> usize {
    let part = |b: &&u8| matches!(b, b'-' | b'+' | b'.' | b'e' | b'E' | b'0'..=b'9');
    text.iter().take_while(part).count()
}

fn word_len(text: &[u8]) -> usize {
    text.iter().take_while(|b| b.is_ascii_alphabetic() || **b == b'_').count()
}

/// Checks the number grammar of RFC 8259, section 6.
pub(super) fn is_number(text: &[u8]) -> bool {
    let text = text.trim_prefix(b"-");
    let (whole, rest) = digits(text);
    if whole.is_empty() || whole.len() > 1 && whole[0] == b'0' {
        return false;
    }
    let rest = match rest.strip_prefix(b".").map(digits) {
        Some(([], _)) => return false,
        Some((_, rest)) => rest,
        None => rest,
    };
    let Some(exponent) = rest.strip_prefix(b"e").or_else(|| rest.strip_prefix(b"E")) else {
        return rest.is_empty();
    };
    let sign = exponent.strip_prefix(b"+").or_else(|| exponent.strip_prefix(b"-"));
    let (exponent, rest) = digits(sign.unwrap_or(exponent));
    !exponent.is_empty() && rest.is_empty()
}

fn digits(text: &[u8]) -> (&[u8], &[u8]) {
    text.split_at(text.iter().take_while(|b| b.is_ascii_digit()).count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_follow_the_json_grammar() {
        for good in ["0", "-0", "10", "1.50", "1e3", "1E+3", "-1.5e-10"] {
            assert!(is_number(good.as_bytes()), "{good}");
        }
        for bad in ["", "-", "+1", "01", "1.", ".5", "1e", "1e+", "--1", "1.e3", "1-1", "1.2.3"] {
            assert!(!is_number(bad.as_bytes()), "{bad}");
        }
    }

    #[test]
    fn a_string_ends_at_its_quote_or_before_a_control_character() {
        for (text, len) in [
            (r#""a"b"#, 3),
            (r#""a\"b""#, 6),
            (r#""a\\"b"#, 5),
            (r#""a"#, 2),
            ("\"a\nb\"", 2),
            ("\"a\\\nb\"", 3),
            (r#""\"#, 2),
        ] {
            assert_eq!(string_len(text.as_bytes()), len, "{text}");
        }
    }
}
