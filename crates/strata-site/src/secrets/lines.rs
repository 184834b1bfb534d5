//! Recognizes a secret in one line of a file, so that the other lines can be shown.

use hashbrown::HashSet;

use super::Names;
use super::texts::{MIN_CONTAINED_BYTES, TextSearch, may_be_password};
use super::words::{is_computed, is_exempt, is_switch};
use crate::model::records::SENSITIVE;

/// A shorter secret is not searched for in a line at all.
const MIN_WORD_BYTES: usize = 3;

/// Returns some secrets, and each line of those that have several. An excerpt may show only one such line.
pub(super) fn with_their_lines(texts: &HashSet<String>) -> HashSet<String> {
    let mut all = texts.clone();
    for text in texts {
        for line in text.lines().map(str::trim) {
            if text.contains('\n') && may_be_password(line) {
                all.insert(line.to_owned());
            }
        }
    }
    all
}

/// Whether a line has a hidden text. A short one counts if it is a word of its own.
pub(super) fn has_text(line: &str, search: &TextSearch<'_>) -> bool {
    if search.finds(line) {
        return true;
    }
    for word in line.split(|c: char| is_sign(c) || c == '<' || c == '@') {
        let is_short = (MIN_WORD_BYTES..MIN_CONTAINED_BYTES).contains(&word.len());
        if is_short && !is_switch(word) && search.finds(word) {
            return true;
        }
    }
    false
}

/// Whether a line gives a secret name a value, also as `requirepass orchid`, or below `password: |`.
pub(super) fn has_named_value(line: &str, above: &str, names: &Names) -> bool {
    let above = above.trim_end();
    let continues_above =
        above.ends_with(['|', '=', ':', '>', '-', '[', '\\']) && !above.contains("</");
    if continues_above && names.is_guessed_in(&format!("{above} ")) {
        return true;
    }
    // In `password = "(sensitive)";`, nothing is left to hide.
    let line = match line.trim_end_matches(is_sign).strip_suffix(SENSITIVE) {
        Some(before_secret) => before_secret.trim_end_matches(is_sign),
        None => line,
    };
    is_secret_setting(line, names) || names.is_guessed_in(line) || has_password_argument(line)
}

/// Whether a command has a literal password, as in `mysql -pX`, `curl -u name:X` and `IDENTIFIED BY 'X'`.
fn has_password_argument(line: &str) -> bool {
    let words: Vec<_> = line.split_whitespace().collect();
    for (position, word) in words.iter().enumerate() {
        let password = match &words[..position] {
            [.., "-u" | "--user"] if line.contains("curl ") => {
                word.split_once(':').map(|(_, rest)| rest)
            }
            [.., "IDENTIFIED", "BY"] => Some(*word),
            before if before.iter().any(|earlier| earlier.contains("mysql")) => {
                word.strip_prefix("-p")
            }
            _ => None,
        };
        // A variable or a template starts with a sign.
        if password.is_some_and(|text| {
            text.trim_start_matches(['"', '\'']).starts_with(char::is_alphanumeric)
        }) {
            return true;
        }
    }
    false
}

/// Whether the first word of a line is a secret name, and a later one is its value.
fn is_secret_setting(line: &str, names: &Names) -> bool {
    let Some((name, rest)) = line.trim_start().split_once(char::is_whitespace) else {
        return false;
    };
    if !names.is_secret(name) || is_computed(rest.trim_start_matches([' ', '\t', '=', '>', ':'])) {
        return false;
    }
    for word in rest.split_whitespace() {
        let value = word.trim_matches(is_sign);
        if !value.is_empty() && !is_exempt(value) {
            return true;
        }
    }
    false
}

/// Whether a character separates a name from its value, or ends that.
fn is_sign(c: char) -> bool {
    c.is_whitespace() || "\"'=:;,>".contains(c)
}

/// Selects some lines of a text, each with the lines that continue it.
///
/// A line continues another if it is indented further, is inside an open bracket, or follows an operator.
pub(crate) fn with_inner_lines(text: &str, is_selected: impl Fn(&str) -> bool) -> HashSet<&str> {
    let mut lines = HashSet::new();
    // The indentation of the selected line, while its block goes on.
    let mut outer_indent = None;
    let mut open_brackets = 0_usize;
    let mut follows_operator = false;
    for whole in text.lines() {
        let line = whole.trim();
        if line.is_empty() {
            continue;
        }
        // An element of a YAML list may have the indentation of its key.
        let indent = whole.len() - whole.trim_start().len() + usize::from(line.starts_with("- "));
        let is_indented = outer_indent.is_some_and(|outer| indent > outer);
        if !follows_operator && open_brackets == 0 && !is_indented {
            outer_indent = is_selected(line).then_some(indent);
        }
        if outer_indent.is_some() {
            open_brackets += line.matches(['{', '[', '(']).count();
            open_brackets = open_brackets.saturating_sub(line.matches(['}', ']', ')']).count());
            follows_operator = line.ends_with(['|', '=', ':', '\\']) || line.ends_with("=>");
            if line.contains(char::is_alphanumeric) {
                lines.insert(line);
            }
        }
    }
    lines
}
