//! Text as one word of a POSIX shell.

/// Puts a text in single quotes, inside which a shell interprets nothing.
pub fn single_quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Quotes a text only if it needs that, for a command that people read.
pub fn word(text: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:".contains(&byte);
    if !text.is_empty() && text.bytes().all(is_plain) {
        return text.to_owned();
    }
    single_quoted(text)
}

/// Returns the command that changes to a directory, also to one that looks like an option.
pub fn change_to(directory: &str) -> String {
    let start = if directory.starts_with('-') { "./" } else { "" };
    format!("cd {start}{}", word(directory))
}
