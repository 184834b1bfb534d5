//! Writes the steps of a path so that they parse back.
//!
//! A path without brackets and backslashes also means the same to Puppet's `lookup`.

use std::fmt::Write as _;

use super::parse::{is_bare_member, is_integer};
use crate::{Key, KeyName, Step};

/// Appends the key of a map to a path, which may be empty.
pub fn append_key(path: &mut String, key: Key) {
    let dot = if path.is_empty() { "" } else { "." };
    let _ = match key.name() {
        // Puppet has no spelling for these two.
        KeyName::Text("") => write!(path, "[\"\"]"),
        KeyName::Other(value) if value.as_int().is_none() => {
            write!(path, "[{:?}]", key.to_string())
        }
        KeyName::Text(text) if reads_as_other_step(text) => write!(path, "{dot}'{text}'"),
        _ => write!(path, "{dot}{}", Step::Key(key)),
    };
}

/// Whether a key would pass for a position, a member or a pattern, and single quotes can prevent that.
fn reads_as_other_step(text: &str) -> bool {
    (is_integer(text) || text.contains(['[', '*']))
        && !text.contains('\'')
        && !text.contains(char::is_control)
}

/// Appends the member of a list that has `name` under `key`.
pub fn append_member(path: &mut String, key: Key, name: &str) {
    let _ = if is_bare_member(name) {
        write!(path, "[{name}]")
    } else {
        write!(path, "[{key}={name:?}]")
    };
}
