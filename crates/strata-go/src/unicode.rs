//! Case mapping and printability, as in Go's [`unicode`](https://pkg.go.dev/unicode) package.
//!
//! Go uses Unicode's simple case mappings, which map one character to one character: `ß` stays `ß`.
//! The tables come from Rust's standard library, which may cover a newer Unicode version than Go.

use unicode_properties::{GeneralCategoryGroup, UnicodeGeneralCategory as _};

/// Maps a character to upper case (`unicode.ToUpper`).
#[inline]
pub fn to_upper(c: char) -> char {
    let mut full = c.to_uppercase();
    if let (Some(upper), None) = (full.next(), full.next()) {
        return upper;
    }
    // Only Greek letters with an iota subscript have both a simple and a multi-character mapping.
    let offset = match c {
        '\u{1f80}'..='\u{1f87}' | '\u{1f90}'..='\u{1f97}' | '\u{1fa0}'..='\u{1fa7}' => 8,
        '\u{1fb3}' | '\u{1fc3}' | '\u{1ff3}' => 9,
        _ => 0,
    };
    char::from_u32(u32::from(c) + offset).unwrap_or(c)
}

/// Maps a character to lower case (`unicode.ToLower`).
#[inline]
pub fn to_lower(c: char) -> char {
    // Only `İ` has a longer full mapping, and it starts with the simple one.
    c.to_lowercase().next().unwrap_or(c)
}

/// Maps a character to title case (`unicode.ToTitle`).
pub fn to_title(c: char) -> char {
    match c {
        // Digraphs such as `ǆ` capitalize only their first half.
        '\u{1c4}'..='\u{1c6}' => '\u{1c5}',
        '\u{1c7}'..='\u{1c9}' => '\u{1c8}',
        '\u{1ca}'..='\u{1cc}' => '\u{1cb}',
        '\u{1f1}'..='\u{1f3}' => '\u{1f2}',
        // Georgian capitalizes whole words, never just the first letter.
        '\u{10d0}'..='\u{10fa}' | '\u{10fd}'..='\u{10ff}' => c,
        _ => to_upper(c),
    }
}

/// Whether a character is a letter, mark, number, punctuation, symbol or the ASCII space
/// (`unicode.IsPrint`, `strconv.IsPrint`).
#[inline]
pub fn is_print(c: char) -> bool {
    if c.is_ascii() {
        return !c.is_ascii_control();
    }
    !matches!(
        c.general_category_group(),
        GeneralCategoryGroup::Other | GeneralCategoryGroup::Separator
    )
}
