//! Parts of messages.

/// Writes `1 host` or `2 hosts`.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Writes 1786 as `1,786`.
pub fn thousands(number: usize) -> String {
    match number {
        0..1000 => number.to_string(),
        _ => format!("{},{:03}", thousands(number / 1000), number % 1000),
    }
}

/// Keeps a key or a file name from controlling a terminal, or from starting a command in a CI log.
pub fn one_line(text: &str) -> String {
    escape_invisible(&text.replace(char::is_control, " "))
}

/// Writes each [invisible](is_invisible) character as an escape, such as `\u{202e}`.
pub fn escape_invisible(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        if is_invisible(c) {
            escaped.extend(c.escape_unicode());
        } else {
            escaped.push(c);
        }
    }
    escaped
}

/// Whether a character has no glyph, but can reorder a line, break it, or make two names look the same.
///
/// The selectors U+FE00 to U+FE0F do not count, because ordinary emoji have them.
pub const fn is_invisible(c: char) -> bool {
    matches!(
        c,
        // Bidirectional marks, embeddings, overrides and isolates.
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'
        // Separators of lines and paragraphs.
        | '\u{2028}' | '\u{2029}'
        // Hyphens, spaces, joiners and operators without width.
        | '\u{ad}' | '\u{34f}' | '\u{180e}' | '\u{200b}'..='\u{200d}' | '\u{2060}'..='\u{2064}' | '\u{feff}'
        // Hangul fillers.
        | '\u{115f}' | '\u{1160}' | '\u{3164}' | '\u{ffa0}'
        // Deprecated controls, annotations, tags and supplementary selectors.
        | '\u{206a}'..='\u{206f}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e01ef}'
    )
}

/// For example "`a`, `b`, `c` and 2 more".
pub fn first_of<'n>(names: impl IntoIterator<Item = &'n String>) -> String {
    const MOST: usize = 3;
    let mut names = names.into_iter();
    let shown: Vec<_> = names.by_ref().take(MOST).map(|it| format!("`{}`", one_line(it))).collect();
    match names.count() {
        0 => shown.join(", "),
        more => format!("{} and {more} more", shown.join(", ")),
    }
}
