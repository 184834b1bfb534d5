//! A lenient JSON scanner.
//!
//! As in the reference, malformed JSON is not an error. The scanner skips bytes that cannot start a
//! value, and an unclosed value extends to the end of the text.

use std::ops::Range;
use std::rc::Rc;

/// The type of a JSON value, determined by its first byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token {
    Null,
    Bool(bool),
    Number,
    String,
    Array,
    Object,
}

impl Token {
    pub(super) fn at(text: &[u8], at: usize) -> Option<Self> {
        Some(match text.get(at)? {
            b'"' => Self::String,
            b'{' => Self::Object,
            b'[' => Self::Array,
            b't' => Self::Bool(true),
            b'f' => Self::Bool(false),
            // The reference treats `nan` as a number.
            b'n' if text.get(at + 1).is_some_and(|c| *c != b'u') => Self::Number,
            b'n' => Self::Null,
            b'+' | b'-' | b'0'..=b'9' | b'i' | b'I' | b'N' => Self::Number,
            _ => return None,
        })
    }

    /// Returns the end of the token at `at`, or `None` for an unterminated string.
    fn end(self, text: &[u8], at: usize) -> Option<usize> {
        let rest = &text[at..];
        let length = match self {
            Self::String => return string_end(text, at),
            Self::Array | Self::Object => return Some(closing(text, at)),
            Self::Number => rest.iter().skip(1).position(|c| *c <= b' ' || b",]}".contains(c)),
            Self::Null | Self::Bool(_) => rest.iter().skip(1).position(|c| !c.is_ascii_lowercase()),
        };
        Some(at + length.map_or(rest.len(), |n| n + 1))
    }
}

/// Returns the offset after the closing quote of the string at `at`.
pub(super) fn string_end(text: &[u8], at: usize) -> Option<usize> {
    let mut i = at + 1;
    loop {
        match text.get(i)? {
            b'"' => return Some(i + 1),
            b'\\' => i += 2,
            _ => i += 1,
        }
    }
}

/// Brackets and quotes, the only bytes that affect nesting.
const STRUCTURAL: [bool; 256] = {
    let mut table = [false; 256];
    let bytes = b"\"{[(}])";
    let mut i = 0;
    while i < bytes.len() {
        table[bytes[i] as usize] = true;
        i += 1;
    }
    table
};

/// Returns the offset after the bracket that closes the one at `at`.
///
/// All kinds of brackets are interchangeable, and those in strings are ignored. The byte at `at`
/// always counts as an opening bracket.
pub(super) fn closing(text: &[u8], at: usize) -> usize {
    let mut depth = 1_usize;
    let mut i = at + 1;
    while let Some(rest) = text.get(i..) {
        let Some(next) = rest.iter().position(|c| STRUCTURAL[usize::from(*c)]) else { break };
        i += next;
        match text[i] {
            b'"' => match string_end(text, i) {
                Some(end) => {
                    i = end;
                    continue;
                }
                None => return text.len(),
            },
            b'{' | b'[' | b'(' => depth += 1,
            b'}' | b']' | b')' => {
                depth -= 1;
                if depth == 0 {
                    return i + 1;
                }
            }
            _ => {}
        }
        i += 1;
    }
    text.len()
}

/// Iterates over a JSON array, an object or a sequence of values.
#[derive(Clone)]
pub(super) struct Scanner<'a> {
    text: Raw<'a>,
    at: usize,
}

impl<'a> Scanner<'a> {
    /// Scans the array or object at the start of `text`.
    pub(super) fn within(text: Raw<'a>) -> Self {
        let at = text.as_bytes().iter().position(|c| b"[{".contains(c));
        let at = at.map_or(text.as_bytes().len(), |at| at + 1);
        Self { text, at }
    }

    /// Scans a sequence of top-level values (JSON Lines).
    pub(super) const fn lines(text: Raw<'a>) -> Self {
        Self { text, at: 0 }
    }

    pub(super) fn element(&mut self) -> Option<Raw<'a>> {
        self.value(|c| c == b']')
    }

    /// Returns the next key, still quoted, and its value.
    pub(super) fn member(&mut self) -> Option<(Raw<'a>, Raw<'a>)> {
        let bytes = self.text.as_bytes();
        let start = self.at + bytes.get(self.at..)?.iter().position(|c| b"\"}".contains(c))?;
        if bytes[start] == b'}' {
            return None;
        }
        let end = string_end(bytes, start)?;
        self.at = end;
        let key = self.text.slice(start..end);
        Some((key, self.value(|_| false)?))
    }

    fn value(&mut self, closes: impl Fn(u8) -> bool) -> Option<Raw<'a>> {
        let bytes = self.text.as_bytes();
        loop {
            let at = self.at;
            if closes(*bytes.get(at)?) {
                return None;
            }
            if let Some(token) = Token::at(bytes, at) {
                let end = token.end(bytes, at);
                self.at = end.unwrap_or(bytes.len());
                return Some(self.text.slice(at..end?));
            }
            self.at += 1;
        }
    }
}

/// Finds the value at the start of `text`. For an array or object, the range extends to the end of
/// the text.
pub(super) fn leading_value(text: &str) -> Option<(Token, Range<usize>)> {
    let bytes = text.as_bytes();
    let at = bytes.iter().position(|c| *c > b' ')?;
    let token = Token::at(bytes, at)?;
    let end = match token {
        Token::Array | Token::Object => bytes.len(),
        // An unterminated string extends to the end.
        token => token.end(bytes, at).unwrap_or(bytes.len()),
    };
    Some((token, at..end))
}

/// JSON text, either borrowed from the document or path, or produced by a modifier.
#[derive(Clone)]
pub(super) enum Raw<'a> {
    Borrowed(&'a str),
    Shared(Rc<str>, Range<usize>),
}

impl Raw<'_> {
    pub(super) fn shared(text: String) -> Self {
        let range = 0..text.len();
        Self::Shared(text.into(), range)
    }

    pub(super) fn as_str(&self) -> &str {
        match self {
            Self::Borrowed(text) => text,
            Self::Shared(text, range) => &text[range.clone()],
        }
    }

    pub(super) fn as_bytes(&self) -> &[u8] {
        self.as_str().as_bytes()
    }

    /// `part` must lie on token boundaries, which are also character boundaries.
    pub(super) fn slice(&self, part: Range<usize>) -> Self {
        match self {
            Self::Borrowed(text) => Self::Borrowed(&text[part]),
            Self::Shared(text, all) => {
                Self::Shared(Rc::clone(text), all.start + part.start..all.start + part.end)
            }
        }
    }
}
