//! `to_yaml`, as Ruby's Psych and libyaml write it. Rare forms are left opaque rather than guessed.

use hashbrown::HashSet;
use strata_codec::yaml::{Emitter, ScalarStyle};
use strata_value::Value;

use super::json::parse_yaml;
use crate::eval::stop::{Outcome, Stop};
use crate::functions::Call;
use crate::value::text::ruby;
use crate::value::{View, key_value, view, without_secrecy};

pub(super) fn to_yaml(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let has_options = matches!(call.view(1), View::Hash(options) if !options.is_empty());
    if has_options || !is_filled(call.get(0)) {
        return Err(Stop::Unsupported);
    }
    call.spend(call.get(0).content_len() as usize * 50)?;
    let mut writer = Writer { emitter: Emitter::default(), collections: HashSet::new() };
    writer.write(&without_secrecy(call.get(0))).ok_or(Stop::Unsupported)?;
    Ok(Value::string(format!("---\n{}", writer.emitter.finish())))
}

struct Writer {
    emitter: Emitter,
    /// Ruby writes an alias for an object that it has seen. Strata cannot tell whether two equal ones are one.
    collections: HashSet<Value>,
}

fn is_filled(value: &Value) -> bool {
    matches!(view(value), View::Array(_) | View::Hash(_)) && value.content_len() > 0
}

impl Writer {
    /// Returns `None` for a form that is left opaque.
    fn write(&mut self, value: &Value) -> Option<()> {
        match view(value) {
            View::Array(_) | View::Hash(_) if !self.collections.insert(value.clone()) => {
                return None;
            }
            View::Array(list) => {
                self.emitter.begin_list();
                for element in list {
                    self.write(element)?;
                }
                self.emitter.end();
            }
            View::Hash(map) => {
                self.emitter.begin_map();
                for entry in map {
                    let key = key_value(entry);
                    // Psych gives such a key a tag.
                    if matches!(view(&key), View::Undef) {
                        return None;
                    }
                    self.emitter.key(&ruby(&key), style_of(&key)?);
                    self.write(&entry.value)?;
                }
                self.emitter.end();
            }
            _ => self.emitter.scalar(&ruby(value), style_of(value)?),
        }
        Some(())
    }
}

fn style_of(scalar: &Value) -> Option<ScalarStyle> {
    match view(scalar) {
        View::Float(_) if ruby(scalar).contains(char::is_alphabetic) => None,
        View::Undef | View::Bool(_) | View::Int(_) | View::Float(_) => Some(ScalarStyle::Plain),
        View::String(text) => style_of_string(text),
        _ => None,
    }
}

/// Follows `visit_String` in Psych's `YAMLTree`.
fn style_of_string(text: &str) -> Option<ScalarStyle> {
    let is_usual = |char| matches!(char, '\n' | ' '..='~' | '\u{a1}'..='\u{2027}');
    if !text.chars().all(is_usual) || matches!(text, "<<" | "Y" | "N") {
        return None;
    }
    if text.contains('\n') {
        let has_several_lines = text.trim_end_matches('\n').contains('\n');
        // After empty lines at the end, some versions of libyaml close the document with `...`.
        return (has_several_lines && !text.ends_with("\n\n")).then_some(ScalarStyle::Literal);
    }
    let starts_oddly = text.starts_with(|char: char| !char.is_alphanumeric() && char != '_');
    if matches!(text, "y" | "n") || starts_oddly && !text.chars().skip(1).any(|it| it == '"') {
        return Some(ScalarStyle::DoubleQuoted);
    }
    let is_bad_octal = text.starts_with('0')
        && text.trim_start_matches(|it| ('0'..='7').contains(&it)).starts_with(['8', '9']);
    if is_bad_octal || parse_yaml(text).as_ref().and_then(Value::as_str) != Some(text) {
        return Some(ScalarStyle::SingleQuoted);
    }
    Some(ScalarStyle::Plain)
}
