//! Escape sequences in string and byte literals.

use std::borrow::Cow;

use strata_go::strconv::{Unquoted, unquote_char};

pub(super) fn text(content: &str, quote: char) -> Result<String, String> {
    let content = normalize_newlines(content);
    let mut out = String::with_capacity(content.len());
    let mut rest = &*content;
    while let Some(at) = rest.find('\\') {
        out.push_str(&rest[..at]);
        let (character, after) = escaped(&rest[at..], quote).ok_or_else(invalid_escape)?;
        out.push(character);
        rest = after;
    }
    out.push_str(rest);
    Ok(out)
}

pub(super) fn bytes(content: &str, quote: char) -> Result<Vec<u8>, String> {
    let content = normalize_newlines(content);
    let mut out = Vec::with_capacity(content.len());
    let mut rest = &*content;
    while let Some(at) = rest.find('\\') {
        out.extend_from_slice(&rest.as_bytes()[..at]);
        let (byte, after) = escaped_byte(&rest[at..], quote).ok_or_else(invalid_escape)?;
        out.push(byte);
        rest = after;
    }
    out.extend_from_slice(rest.as_bytes());
    Ok(out)
}

fn normalize_newlines(content: &str) -> Cow<'_, str> {
    if content.contains('\r') {
        content.replace("\r\n", "\n").replace('\r', "\n").into()
    } else {
        content.into()
    }
}

/// Decodes the escape at the start of `text`. Unlike Go, Expr accepts `\u{41}` and surrogates, and
/// reads `\xe9` as a code point.
fn escaped(text: &str, quote: char) -> Option<(char, &str)> {
    let (digits, rest) = match text.as_bytes() {
        [_, b'u', b'{', ..] => {
            text[3..].split_once('}').filter(|(digits, _)| (1..=6).contains(&digits.len()))?
        }
        [_, b'u', ..] => text[2..].split_at_checked(4)?,
        [_, b'U', ..] => text[2..].split_at_checked(8)?,
        _ => {
            return Some(match unquote_char(text, quote).ok()? {
                (Unquoted::Char(c), rest) => (c, rest),
                (Unquoted::Byte(byte), rest) => (char::from(byte), rest),
            });
        }
    };
    match digits.chars().try_fold(0, |code, c| Some(code << 4 | c.to_digit(16)?))? {
        0xD800..0xE000 => Some((char::REPLACEMENT_CHARACTER, rest)),
        code => Some((char::from_u32(code)?, rest)),
    }
}

fn escaped_byte(text: &str, quote: char) -> Option<(u8, &str)> {
    if text[1..].starts_with(['u', 'U']) {
        return None;
    }
    let (c, rest) = escaped(text, quote)?;
    Some((u8::try_from(c).ok()?, rest))
}

fn invalid_escape() -> String {
    "invalid escape; use \\n \\t \\r \\a \\b \\f \\v \\\\, an escaped quote, \\x41, \\101 or, outside byte strings, \\u0041, \\u{41} or \\U00000041"
        .to_owned()
}
