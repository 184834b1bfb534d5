//! Small helpers for text.

/// Removes a pair of single or double quotes around a text.
pub(crate) fn unquoted(text: &str) -> &str {
    text.strip_circumfix('\'', '\'').or_else(|| text.strip_circumfix('"', '"')).unwrap_or(text)
}

/// Makes a line safe to print. Drops the line break, and escapes the characters that people could not see, except tabs.
pub fn visible_line(line: &str) -> String {
    let mut visible = String::with_capacity(line.len());
    for c in line.strip_suffix('\n').unwrap_or(line).chars() {
        if (c.is_control() && c != '\t') || strata_diagnostics::is_invisible(c) {
            visible.extend(c.escape_default());
        } else {
            visible.push(c);
        }
    }
    visible
}

/// Keeps the first characters of a text, and adds `…` if it has more.
pub fn cut(text: &str, max_characters: usize) -> String {
    match text.char_indices().nth(max_characters) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}
