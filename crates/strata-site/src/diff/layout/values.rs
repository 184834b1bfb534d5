//! Writes values as text: as JSON if they are short, and otherwise as a list of their parts.

use strata_diagnostics::one_line;
use strata_value::opaque::{AFTER_APPLY, addresses_in_placeholder};
use strata_value::{Step, Value};

use super::node::{Detail, ItemList};
use super::{LayoutOptions, length};
use crate::model::records::{SENSITIVE, json};

/// The most characters of a map or a list that is written in one piece. A longer one is written by its parts.
const MAX_UNSPLIT: usize = 60;

/// The most lines for the parts of one value.
const MAX_VALUE_LINES: usize = 3;

impl LayoutOptions<'_> {
    /// Writes a value as JSON on one line. It hides a secret, and shortens Terraform's placeholders for unknown values.
    pub(super) fn value_text(&self, value: &Value) -> String {
        if is_secret(value) {
            return SENSITIVE.to_owned();
        }
        if self.has_plans() && !self.is_whole() {
            match value.as_str().and_then(addresses_in_placeholder).as_deref() {
                Some([only]) => return one_line(&format!("(from {only})")),
                // Name none of several addresses, because the value may read only some of them.
                Some(_) => return format!("{AFTER_APPLY})"),
                None => {}
            }
            if let Some(list) = value.as_seq() {
                let members: Vec<_> = list.iter().map(|member| self.value_text(member)).collect();
                return format!("[{}]", members.join(","));
            }
        }
        one_line(&json(value))
    }

    /// Like [`Self::value_text`], but leaves out the quotes of a plain word.
    pub(super) fn unquoted_text(&self, value: &Value) -> String {
        match value.as_str() {
            Some(text) if is_plain_word(text) => text.to_owned(),
            _ => self.value_text(value),
        }
    }

    /// Writes one value between some words. A long map or list is split into items, so that it can wrap.
    pub(super) fn value_between(&self, before: &str, value: &Value, after: &str) -> Detail {
        let text = self.value_text(value);
        let (open, items, close) =
            if self.is_whole() || length(&text) <= MAX_UNSPLIT || is_scalar(value) {
                ("", vec![text], "")
            } else if let Some(list) = value.as_seq()
                && !is_nested(value)
            {
                ("[", list.iter().map(|member| self.value_text(member)).collect(), "]")
            } else {
                ("{", self.leaf_texts(value), "}")
            };
        Detail::List(ItemList {
            start: format!("{before}{open}"),
            items,
            end: format!("{close}{after}"),
            max_lines: MAX_VALUE_LINES,
        })
    }

    /// Lists the leaves of a value as `path: leaf`. A list of scalars is one leaf.
    pub(super) fn leaf_texts(&self, value: &Value) -> Vec<String> {
        let mut texts = Vec::new();
        self.push_leaf_texts(&mut texts, "", value);
        texts
    }

    /// Appends the leaves of `value`, which is at `path` in the outermost value.
    fn push_leaf_texts(&self, texts: &mut Vec<String>, path: &str, value: &Value) {
        if let Some(map) = value.as_map()
            && !map.is_empty()
        {
            // Nested blocks and unknown values go last, or they would push the plain attributes out of sight.
            let mut entries: Vec<_> = map.iter().collect();
            entries.sort_by_key(|entry| (is_nested(&entry.value), is_unknown(&entry.value)));
            for entry in entries {
                self.push_leaf_texts(texts, &path_below(path, Step::Key(entry.key)), &entry.value);
            }
        } else if let Some(list) = value.as_seq()
            && is_nested(value)
        {
            for (index, member) in list.iter().enumerate() {
                if list.len() == 1 {
                    // The only member needs no index.
                    self.push_leaf_texts(texts, path, member);
                } else {
                    self.push_leaf_texts(texts, &path_below(path, Step::Index(index)), member);
                }
            }
        } else if path.is_empty() {
            texts.push(self.value_text(value));
        } else {
            texts.push(format!("{}: {}", one_line(path), self.value_text(value)));
        }
    }
}

/// Appends a step to a dotted path, which may be empty.
fn path_below(path: &str, step: Step) -> String {
    format!("{path}.{step}").trim_start_matches('.').to_owned()
}

pub(super) fn is_secret(value: &Value) -> bool {
    !value.marks().is_empty()
}

pub(super) fn is_scalar(value: &Value) -> bool {
    value.depth() == 0
}

/// Whether a map or a list contains another one.
fn is_nested(value: &Value) -> bool {
    value.depth() > 1
}

/// Whether a value is Terraform's placeholder for an unknown value.
fn is_unknown(value: &Value) -> bool {
    value.as_str().and_then(addresses_in_placeholder).is_some()
}

/// Whether a string can go without quotes, because nobody could take it for another value.
fn is_plain_word(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.chars().all(is_word_character)
        && !matches!(text, "true" | "false" | "null" | "unset")
}

fn is_word_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || "_-.:@/[]".contains(character)
}
