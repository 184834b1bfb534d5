//! Quoted strings, which HOCON shares with JSON.

use std::borrow::Cow;

use super::{ErrorKind, Extensions, SyntaxError};

/// Returns the decoded content of a string and the offset after its closing quote.
///
/// `quote` must be the offset of the opening `"` in `text`; any other offset may cause a panic.
#[inline]
pub fn parse_string(
    text: &str,
    quote: usize,
    extensions: Extensions,
) -> Result<(Cow<'_, str>, usize), SyntaxError> {
    let bytes = text.as_bytes();
    let mut from = quote + 1;
    let mut end = quote_or_backslash(bytes, from, quote)?;
    if bytes[end] == b'"' {
        return Ok((Cow::Borrowed(&text[from..end]), end + 1));
    }
    let mut decoded = String::new();
    while bytes[end] == b'\\' {
        let (character, length) = escape(text, end, extensions)?;
        decoded.push_str(&text[from..end]);
        decoded.push(character);
        from = end + length;
        end = quote_or_backslash(bytes, from, quote)?;
    }
    decoded.push_str(&text[from..end]);
    Ok((Cow::Owned(decoded), end + 1))
}

#[inline]
fn quote_or_backslash(bytes: &[u8], from: usize, quote: usize) -> Result<usize, SyntaxError> {
    let found = bytes[from..].iter().position(|b| matches!(b, b'"' | b'\\' | 0..0x20));
    let offset = from + found.ok_or(ErrorKind::UnclosedString.at(quote))?;
    if bytes[offset] < 0x20 {
        return Err(SyntaxError { kind: ErrorKind::ControlCharacter, offset, context: quote });
    }
    Ok(offset)
}

/// Returns the escaped character and the length of the escape.
fn escape(text: &str, at: usize, extensions: Extensions) -> Result<(char, usize), SyntaxError> {
    let character = match text[at + 1..].chars().next() {
        Some(c @ ('"' | '\\' | '/')) => c,
        Some('b') => '\x08',
        Some('f') => '\x0c',
        Some('n') => '\n',
        Some('r') => '\r',
        Some('t') => '\t',
        Some('u') => return unicode(text, at, extensions),
        Some(c) if extensions.unknown_escapes && c >= ' ' => c,
        _ => return Err(ErrorKind::UnknownEscape.at(at)),
    };
    Ok((character, 1 + character.len_utf8()))
}

fn unicode(text: &str, at: usize, extensions: Extensions) -> Result<(char, usize), SyntaxError> {
    const LENGTH: usize = r"\uXXXX".len();
    let first = code_unit(text, at)?;
    if let Some(character) = char::from_u32(first.into()) {
        return Ok((character, LENGTH));
    }
    if first < 0xDC00 && text[at + LENGTH..].starts_with(r"\u") {
        let second = code_unit(text, at + LENGTH)?;
        if let Some(Ok(character)) = char::decode_utf16([first, second]).next() {
            return Ok((character, 2 * LENGTH));
        }
    }
    if extensions.lone_surrogates {
        return Ok((char::REPLACEMENT_CHARACTER, LENGTH));
    }
    Err(ErrorKind::LoneSurrogate.at(at))
}

fn code_unit(text: &str, at: usize) -> Result<u16, SyntaxError> {
    text.get(at + 2..at + 6)
        .filter(|digits| digits.bytes().all(|b| b.is_ascii_hexdigit()))
        .and_then(|digits| u16::from_str_radix(digits, 16).ok())
        .ok_or(SyntaxError { kind: ErrorKind::InvalidUnicodeEscape, offset: at + 2, context: at })
}
