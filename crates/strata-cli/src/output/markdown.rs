//! Puts the text of users into Markdown. The sections are those of GitHub's specification.

use crate::report::one_line;

/// Escapes the characters that could start markup in a name (section 6.1).
pub(crate) fn escape_markup(text: &str) -> String {
    let mut escaped = String::new();
    for character in text.chars() {
        if "\\`*_[]<>&~@#$".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

/// Writes a message with its `quoted` names as code (section 6.3). A name with a backtick leaves all of it text.
pub(crate) fn with_code(message: &str) -> String {
    let parts: Vec<_> = message.split('`').collect();
    if parts.len().is_multiple_of(2) || message.contains("``") {
        return escape_markup(message);
    }
    let mut text = String::new();
    for (position, part) in parts.into_iter().enumerate() {
        if position % 2 == 1 {
            text.extend(["`", part, "`"]);
        } else {
            text += &escape_markup(part);
        }
    }
    text
}

/// Writes a name for the cell of a table (section 4.10).
pub(crate) fn text_in_cell(text: &str) -> String {
    escape_markup(&one_line(text)).replace('|', "\\|")
}

/// Writes code for the cell of a table, between more backticks than it has in a row (section 6.3).
pub(crate) fn code_in_cell(code: &str) -> String {
    let code = one_line(code).replace('|', "\\|");
    let longest_run = code.split(|character| character != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest_run + 1);
    let space = if longest_run > 0 { " " } else { "" };
    format!("{fence}{space}{code}{space}{fence}")
}
