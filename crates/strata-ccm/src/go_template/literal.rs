//! Numbers, characters and strings in Go's syntax.

use strata_expr::value::string_of_bytes;
use strata_go::strconv::{Unquoted, parse_float, unquote, unquote_char};
use strata_value::Value;

use super::Result;

pub(super) fn is_name_character(c: char) -> bool {
    c == '_' || c.is_alphanumeric()
}

/// Reads the string or character at the start of `text`. Returns it with its length in the source.
pub(super) fn quoted(text: &str) -> Result<(Value, usize)> {
    let content = quoted_content(text).ok_or("the closing quote is missing")?;
    let value = if text.starts_with('`') {
        Value::string(content.replace('\r', ""))
    } else if text.starts_with('"') {
        string_of_bytes(unquote(content).map_err(|error| error.to_string())?)
    } else {
        match unquote_char(content, '\'') {
            Ok((Unquoted::Char(c), "")) => Value::int(u32::from(c).into()),
            Ok((Unquoted::Byte(byte), "")) => Value::int(byte.into()),
            _ => return Err("single quotes hold one character (put a string in `\"`)".into()),
        }
    };
    Ok((value, content.len() + 2))
}

fn quoted_content(text: &str) -> Option<&str> {
    let mut bytes = text.bytes().enumerate();
    let (_, quote) = bytes.next()?;
    let is_raw = quote == b'`';
    while let Some((at, byte)) = bytes.next() {
        match byte {
            _ if byte == quote => return Some(&text[1..at]),
            b'\n' if !is_raw => break,
            b'\\' if !is_raw => _ = bytes.next(),
            _ => {}
        }
    }
    None
}

/// Reads the number at the start of `text`. Returns it with its length in the source.
pub(super) fn number(text: &str) -> Result<(Value, usize)> {
    let unsigned = text.trim_prefix(['+', '-']);
    let is_hexadecimal = unsigned.starts_with("0x") || unsigned.starts_with("0X");
    let exponents = if is_hexadecimal { ['p', 'P'] } else { ['e', 'E'] };
    let mut length = text.len() - unsigned.len();
    for c in unsigned.chars() {
        let signs_exponent = matches!(c, '+' | '-') && text[..length].ends_with(exponents);
        if !is_name_character(c) && c != '.' && !signs_exponent {
            break;
        }
        length += c.len_utf8();
    }
    let written = &text[..length];
    let value = if written.contains('.') || written.contains(exponents) {
        parse_float(written).map(Value::float)
    } else {
        parse_int(written).map(Value::int)
    };
    Ok((value.ok_or("expected a 64-bit integer or float")?, length))
}

/// Parses an integer whose prefix selects the base (`strconv.ParseInt(text, 0, 64)`).
pub(super) fn parse_int(text: &str) -> Option<i64> {
    let unsigned = text.trim_prefix(['+', '-']);
    let (radix, digits) = match unsigned.as_bytes() {
        [b'0', b'x' | b'X', ..] => (16, &unsigned[2..]),
        [b'0', b'o' | b'O', ..] => (8, &unsigned[2..]),
        [b'0', b'b' | b'B', ..] => (2, &unsigned[2..]),
        [b'0', ..] => (8, unsigned),
        [b'1'..=b'9', ..] => (10, unsigned),
        _ => return None,
    };
    if digits.ends_with('_') || digits.contains("__") || digits.contains(['+', '-']) {
        return None;
    }
    let sign = &text[..text.len() - unsigned.len()];
    i64::from_str_radix(&format!("{sign}{}", digits.replace('_', "")), radix).ok()
}
