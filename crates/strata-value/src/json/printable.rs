//! Escaping of characters that are unsafe to print.

use std::borrow::Cow;
use std::fmt::Write as _;

/// Whether a character is safe for any parser or terminal.
///
/// This excludes control characters and bidirectional formatting marks. It also excludes line
/// separators and the byte order mark, which YAML 1.1 treats as line breaks or rejects (sections
/// 5.1 and 5.4).
pub const fn is_printable(c: char) -> bool {
    !matches!(
        c,
        '\0'..='\x1f'
            | '\x7f'..='\u{9f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2066}'..='\u{2069}'
            | '\u{feff}'
            | '\u{fffe}'
            | '\u{ffff}'
    )
}

/// Escapes every unprintable character in a JSON document, except line breaks.
pub fn printable(json: &str) -> Cow<'_, str> {
    let stays = |c: char| c == '\n' || is_printable(c);
    if json.chars().all(stays) {
        return Cow::Borrowed(json);
    }
    let mut out = String::with_capacity(json.len() + 16);
    for c in json.chars() {
        if stays(c) {
            out.push(c);
        } else {
            let _ = write!(out, "\\u{:04x}", u32::from(c));
        }
    }
    Cow::Owned(out)
}

#[cfg(test)]
mod tests {
    use super::printable;

    #[test]
    fn unprintable_characters_round_trip_as_escapes() {
        let text = "é\u{7f}\u{85}\u{9b}\u{a0}\u{2028}\u{202e}\u{feff}\u{ffff}😀";
        let json = format!("[\n  \"{text}\"\n]");
        let shown = printable(&json);
        assert_eq!(shown, "[\n  \"é\\u007f\\u0085\\u009b\u{a0}\\u2028\\u202e\\ufeff\\uffff😀\"\n]");
        assert_eq!(crate::json::parse(&shown), crate::json::parse(&json));
    }
}
