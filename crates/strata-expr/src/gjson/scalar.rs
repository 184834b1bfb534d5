//! JSON strings and numbers, as GJSON reads and prints them.

use std::borrow::Cow;

use strata_go::json::write_string;
use strata_go::strconv::{FloatFormat, format_float};

/// Decodes a quoted JSON string.
///
/// As in the reference, decoding stops at the first error, and a lone surrogate becomes U+FFFD.
pub(super) fn unquoted(raw: &str) -> Cow<'_, str> {
    let inner = raw.trim_prefix('"');
    // An unterminated string has no closing quote.
    let inner = inner.trim_suffix('"');
    if inner.contains('\\') { unescaped(inner).into() } else { inner.into() }
}

pub(super) fn unescaped(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut out = Vec::with_capacity(bytes.len());
    let mut i = 0;
    while let Some(&c) = bytes.get(i) {
        i += 1;
        if c < b' ' {
            break;
        }
        if c != b'\\' {
            out.push(c);
            continue;
        }
        let Some(&escape) = bytes.get(i) else { break };
        i += 1;
        out.push(match escape {
            b'\\' | b'/' | b'"' => escape,
            b'b' => 8,
            b'f' => 12,
            b'n' => b'\n',
            b'r' => b'\r',
            b't' => b'\t',
            b'u' => {
                let Some((c, after)) = code_point(bytes, i) else { break };
                out.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes());
                i = after;
                continue;
            }
            _ => break,
        });
    }
    // Skipping four bytes after `\u` may have split a character.
    String::from_utf8_lossy_owned(out)
}

/// Decodes the digits of a `\u` escape at `at`. Returns the character and the offset after it.
fn code_point(bytes: &[u8], at: usize) -> Option<(char, usize)> {
    let unit = |at: usize| {
        let digits = std::str::from_utf8(bytes.get(at..at + 4)?).ok();
        let digits = digits.filter(|d| d.bytes().all(|c| c.is_ascii_hexdigit()));
        Some(digits.and_then(|d| u16::from_str_radix(d, 16).ok()).unwrap_or(0))
    };
    let first = unit(at)?;
    let end = at + 4;
    if !(0xD800..0xE000).contains(&first) {
        return Some((char::from_u32(first.into()).unwrap_or(char::REPLACEMENT_CHARACTER), end));
    }
    if bytes.get(end..end + 2) != Some(br"\u") {
        return Some((char::REPLACEMENT_CHARACTER, end));
    }
    match unit(end + 2) {
        Some(second) => {
            let pair = char::decode_utf16([first, second]).next().and_then(Result::ok);
            // A valid pair is a high surrogate followed by a low one.
            let pair = pair.filter(|_| (0xDC00..0xE000).contains(&second));
            Some((pair.unwrap_or(char::REPLACEMENT_CHARACTER), end + 6))
        }
        None => Some((char::REPLACEMENT_CHARACTER, end)),
    }
}

pub(super) fn quoted(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 2);
    write_string(text, &mut out);
    out
}

/// Returns zero for malformed input and infinity on overflow.
pub(super) fn parse_number(text: &str) -> f64 {
    text.parse().unwrap_or(0.0)
}

/// Keeps integers as written and prints other numbers in plain decimal.
pub(super) fn number_text(raw: &str) -> String {
    if raw.trim_prefix('-').bytes().all(|c| c.is_ascii_digit()) {
        return raw.to_owned();
    }
    format_float(parse_number(raw), FloatFormat::Fixed)
}

/// Converts a JSON number without a decimal point to an integer.
///
/// It wraps to 64 bits, as in the reference. A number with an exponent is truncated.
pub(super) fn wrapping_int(raw: &str) -> i64 {
    const EXACT: f64 = 9_007_199_254_740_991.0;
    let number = parse_number(raw);
    if number.abs() <= EXACT {
        return number as i64;
    }
    let (negative, digits) = match raw.strip_prefix('-') {
        Some(digits) => (true, digits),
        None => (false, raw),
    };
    if digits.is_empty() || !digits.bytes().all(|c| c.is_ascii_digit()) {
        // The result of an out-of-range conversion in Go on amd64.
        return i64::MIN;
    }
    let size =
        digits.bytes().fold(0_i64, |n, c| n.wrapping_mul(10).wrapping_add(i64::from(c - b'0')));
    if negative { size.wrapping_neg() } else { size }
}

#[cfg(test)]
mod tests {
    use super::{quoted, unescaped, unquoted};

    #[test]
    fn decodes_escapes() {
        for (escaped, text) in [
            (r#"a\"b\n\u00e9\/"#, "a\"b\né/"),
            (r"\u0041\ud83d\ude00", "A😀"),
            (r"\ud800", "\u{fffd}"),
            (r"\ud800\u0041x", "\u{fffd}x"),
            (r"\udc00x", "\u{fffd}x"),
            (r"a\qb", "a"),
            (r"a\u12", "a"),
            (r"\uzzzz!", "\0!"),
        ] {
            assert_eq!(unescaped(escaped), text, "{escaped}");
        }
        assert_eq!(unquoted(r#""open"#), "open");
    }

    #[test]
    fn quotes_strings_like_go() {
        assert_eq!(
            quoted("<a & b>\u{1}\u{2028}\t"),
            "\"\\u003ca \\u0026 b\\u003e\\u0001\\u2028\\t\""
        );
    }
}
