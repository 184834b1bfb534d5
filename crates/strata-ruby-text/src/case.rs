//! Upper and lower case. Ruby's `upcase` is Rust's `to_uppercase`.

use crate::inspect::is_printable;

/// `String#downcase`. Unlike Rust, Ruby has no special sigma for the end of a word.
pub fn downcase(text: &str) -> String {
    text.chars().flat_map(char::to_lowercase).collect()
}

/// `String#capitalize`. A ligature gets only one capital: `ß` becomes `Ss`.
pub fn capitalize(text: &str) -> String {
    let mut rest = text.chars();
    let mut capitals = rest.next().into_iter().flat_map(char::to_uppercase);
    let mut out = String::with_capacity(text.len());
    out.extend(capitals.next());
    out.extend(capitals.chain(rest).flat_map(char::to_lowercase));
    out
}

/// `String#swapcase`
pub fn swapcase(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_lowercase() {
            out.extend(c.to_uppercase());
        } else {
            out.extend(c.to_lowercase());
        }
    }
    out
}

/// Whether these functions agree with Ruby on a character. They lack title case, and follow a newer Unicode.
pub fn is_exact(c: char) -> bool {
    let has_title_case = matches!(c, 'ŉ' | 'Ǆ'..='ǌ' | 'Ǳ'..='ǳ' | '\u{10d0}'..='\u{10ff}' | '\u{1c90}'..='\u{1cbf}' | '\u{1f80}'..='\u{1fff}');
    let is_old =
        |other: char| other == c || other.is_ascii() || is_printable(c) && is_printable(other);
    c.is_ascii() || !has_title_case && c.to_uppercase().chain(c.to_lowercase()).all(is_old)
}

/// Whether ignoring case makes a character equal to several others, or to one of ASCII.
pub(crate) fn folds_oddly(c: char) -> bool {
    !c.is_ascii() && (c.to_uppercase().len() > 1 || "İıſẞ\u{212a}".contains(c))
}
