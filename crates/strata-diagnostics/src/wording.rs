//! Parts of messages.

/// Writes `1 host` or `2 hosts`.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Keeps a key or a file name from controlling a terminal, or from starting a command in a CI log.
pub fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}
