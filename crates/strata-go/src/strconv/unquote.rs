//! Escape sequences in string and rune literals.

use std::fmt;

/// One decoded element of a literal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unquoted {
    /// A character, written literally or as an escape such as `\n` or `\u00e9`.
    Char(char),
    /// A byte, written as `\xff` or `\377`.
    Byte(u8),
}

/// Why a literal is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnquoteError {
    /// The input is empty or ends with a backslash.
    UnexpectedEnd,
    /// This character cannot follow a backslash.
    UnknownEscape(char),
    /// A numeric escape is too short or out of range.
    InvalidCode {
        /// The number of digits that the escape takes.
        digits: usize,
    },
}

impl fmt::Display for UnquoteError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UnexpectedEnd => f.write_str("unexpected end of the string"),
            Self::UnknownEscape(c) => {
                write!(f, "unknown escape `\\{c}`; write a backslash as `\\\\`")
            }
            Self::InvalidCode { digits } => {
                write!(f, "this escape needs {digits} digits that form a valid character code")
            }
        }
    }
}

impl std::error::Error for UnquoteError {}

/// Decodes the content of a double-quoted literal (`strconv.Unquote`). The result need not be UTF-8.
///
/// The caller's lexer finds and strips the quotes, so bare quotes and newlines are not checked here.
pub fn unquote(content: &str) -> Result<Vec<u8>, UnquoteError> {
    let mut out = Vec::with_capacity(content.len());
    let mut rest = content;
    while let Some(at) = rest.find('\\') {
        out.extend_from_slice(&rest.as_bytes()[..at]);
        let (unquoted, after) = unquote_char(&rest[at..], '"')?;
        match unquoted {
            Unquoted::Char(c) => out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes()),
            Unquoted::Byte(byte) => out.push(byte),
        }
        rest = after;
    }
    out.extend_from_slice(rest.as_bytes());
    Ok(out)
}

/// Decodes the first character or escape and returns it with the rest (`strconv.UnquoteChar`).
///
/// `quote` is the literal's delimiter, the only kind of quote that may be escaped.
pub fn unquote_char(text: &str, quote: char) -> Result<(Unquoted, &str), UnquoteError> {
    let byte = |code| u8::try_from(code).ok().map(Unquoted::Byte);
    let character = |code| char::from_u32(code).map(Unquoted::Char);
    let mut chars = text.chars();
    let c = match chars.next().ok_or(UnquoteError::UnexpectedEnd)? {
        '\\' => match chars.next().ok_or(UnquoteError::UnexpectedEnd)? {
            'a' => '\x07',
            'b' => '\x08',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\x0b',
            'x' => return numeric(chars.as_str(), 2, 16, byte),
            'u' => return numeric(chars.as_str(), 4, 16, character),
            'U' => return numeric(chars.as_str(), 8, 16, character),
            '0'..='7' => return numeric(&text[1..], 3, 8, byte),
            c if c == '\\' || c == quote => c,
            c => return Err(UnquoteError::UnknownEscape(c)),
        },
        c => c,
    };
    Ok((Unquoted::Char(c), chars.as_str()))
}

fn numeric(
    text: &str,
    digits: usize,
    radix: u32,
    convert: fn(u32) -> Option<Unquoted>,
) -> Result<(Unquoted, &str), UnquoteError> {
    let invalid = UnquoteError::InvalidCode { digits };
    let (code, rest) = text.split_at_checked(digits).ok_or(invalid)?;
    let code = code.chars().try_fold(0, |code, c| Some(code * radix + c.to_digit(radix)?));
    Ok((code.and_then(convert).ok_or(invalid)?, rest))
}
