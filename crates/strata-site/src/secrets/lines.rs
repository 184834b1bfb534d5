//! Recognizes a secret in one line of a file, so that the other lines can be shown.

use hashbrown::HashSet;

use super::Names;
use super::texts::{MIN_CONTAINED_BYTES, TextSearch, may_be_password};
use super::words::{is_exempt, is_switch};
use crate::model::records::SENSITIVE;

const MIN_WORD_BYTES: usize = 3;

/// Adds the lines of the texts that have several. An excerpt may have only one of them.
pub(super) fn with_their_lines(texts: &HashSet<String>) -> HashSet<String> {
    let long = texts.iter().filter(|text| text.contains('\n'));
    let lines = long.flat_map(|text| text.lines()).map(str::trim).filter(|it| may_be_password(it));
    lines.map(str::to_owned).chain(texts.iter().cloned()).collect()
}

/// Whether a line has a hidden text. A short one counts if it is a word of its own.
pub(super) fn has_text(line: &str, search: &TextSearch<'_>) -> bool {
    let is_short =
        |it: &&str| (MIN_WORD_BYTES..MIN_CONTAINED_BYTES).contains(&it.len()) && !is_switch(it);
    let words = line.split(|c: char| c.is_whitespace() || "\"'=:;,<>@".contains(c));
    search.finds(line) || words.filter(is_short).any(|word| search.finds(word))
}

/// Whether a line gives a secret name a value, also as `requirepass orchid`, or below `password: |`.
pub(super) fn has_named_value(line: &str, above: &str, names: &Names) -> bool {
    let above = above.trim_end();
    let is_open = above.ends_with(['|', '=', ':', '>', '-', '[', '\\']) && !above.contains("</");
    if is_open && names.is_guessed_in(&format!("{above} ")) {
        return true;
    }
    // In `password = "(sensitive)";`, nothing is left to hide.
    let is_sign = |c: char| c.is_whitespace() || "\"'=:;,>".contains(c);
    let before_secret = line.trim_end_matches(is_sign).strip_suffix(SENSITIVE);
    let line = before_secret.map_or(line, |it| it.trim_end_matches(is_sign));
    let mut words = line.split_whitespace();
    let is_setting = words.next().is_some_and(|name| names.verdict(name, name) == Some(true))
        && words.map(|word| word.trim_matches(is_sign)).any(|it| !it.is_empty() && !is_exempt(it));
    is_setting || names.is_guessed_in(line)
}

/// Selects lines, each with those that continue it: by their indentation, in an open bracket, or after an operator.
pub(crate) fn with_inner_lines(text: &str, is_selected: impl Fn(&str) -> bool) -> HashSet<&str> {
    let mut lines = HashSet::new();
    let mut outer_indent = None;
    let mut brackets = 0_usize;
    let mut goes_on = false;
    for whole in text.lines().filter(|it| !it.trim().is_empty()) {
        let line = whole.trim();
        let indent = whole.len() - whole.trim_start().len() + usize::from(line.starts_with("- "));
        if !goes_on && brackets == 0 && outer_indent.is_none_or(|outer| indent <= outer) {
            outer_indent = is_selected(line).then_some(indent);
        }
        if outer_indent.is_some() {
            brackets = (brackets + line.matches(['{', '[', '(']).count())
                .saturating_sub(line.matches(['}', ']', ')']).count());
            goes_on = line.ends_with(['|', '=', ':', '\\']) || line.ends_with("=>");
            if line.contains(char::is_alphanumeric) {
                lines.insert(line);
            }
        }
    }
    lines
}
