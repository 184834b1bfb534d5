//! `to_yaml`, as Ruby's Psych and libyaml write it. Rare forms are left opaque rather than guessed.

use hashbrown::HashSet;
use strata_value::Value;

use super::json::parse_yaml;
use crate::eval::stop::{Outcome, Stop};
use crate::functions::Call;
use crate::value::text::ruby;
use crate::value::{View, key_value, view, without_secrecy};

/// libyaml breaks a line at the first space after this column.
const WIDTH: usize = 80;

pub(super) fn to_yaml(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let has_options = matches!(call.view(1), View::Hash(options) if !options.is_empty());
    if has_options || !is_filled(call.get(0)) {
        return Err(Stop::Unsupported);
    }
    call.spend(call.get(0).content_len() as usize * 50)?;
    let mut writer = Writer { text: "---\n".to_owned(), collections: HashSet::new() };
    writer.block(&without_secrecy(call.get(0)), 0).ok_or(Stop::Unsupported)?;
    Ok(Value::string(writer.text))
}

struct Writer {
    text: String,
    /// Ruby writes an alias for an object that it has seen. Strata cannot tell whether two equal ones are one.
    collections: HashSet<Value>,
}

fn is_filled(value: &Value) -> bool {
    matches!(view(value), View::Array(_) | View::Hash(_)) && value.content_len() > 0
}

impl Writer {
    /// Writes the lines of a collection. The first is already indented.
    fn block(&mut self, value: &Value, indent: usize) -> Option<()> {
        let members: Vec<_> = match view(value) {
            View::Array(list) => list.iter().map(|element| (None, element)).collect(),
            View::Hash(map) => {
                map.iter().map(|entry| (Some(key_value(entry)), &entry.value)).collect()
            }
            _ => return None,
        };
        for (at, (key, member)) in members.into_iter().enumerate() {
            self.indent(if at == 0 { 0 } else { indent });
            if matches!(view(member), View::Array(_) | View::Hash(_))
                && !self.collections.insert(member.clone())
            {
                return None;
            }
            let Some(key) = key else {
                self.text.push('-');
                self.member(member, indent + 2, None)?;
                continue;
            };
            let key = scalar(&key).filter(|key| key.len() < WIDTH && !key.is_empty())?;
            self.text.extend([&*key, ":"]);
            // A list below a key is not indented.
            self.member(
                member,
                indent + 2,
                Some(if member.as_map().is_some() { indent + 2 } else { indent }),
            )?;
        }
        Some(())
    }

    /// `below` is the indentation if a collection starts on the next line.
    fn member(&mut self, value: &Value, indent: usize, below: Option<usize>) -> Option<()> {
        if is_filled(value) {
            self.text.push(if below.is_some() { '\n' } else { ' ' });
            self.indent(below.unwrap_or(0));
            return self.block(value, below.unwrap_or(indent));
        }
        if let Some(text) = value.as_str().filter(|text| text.trim_end_matches('\n').contains('\n'))
        {
            return self.literal(text, indent);
        }
        let text = scalar(value)?;
        let is_plain = !text.starts_with(['"', '\'']) && !text.contains("  ");
        for (at, word) in text.split(' ').enumerate().filter(|_| !text.is_empty()) {
            let line = self.text.rsplit('\n').next().unwrap_or_default();
            if at > 0 && line.chars().count() > WIDTH {
                is_plain.then_some(())?;
                self.text.push('\n');
                self.indent(indent);
            } else {
                self.text.push(' ');
            }
            self.text.push_str(word);
        }
        self.text.push('\n');
        Some(())
    }

    fn literal(&mut self, text: &str, indent: usize) -> Option<()> {
        let is_odd = text.starts_with([' ', '\n'])
            || text.ends_with("\n\n")
            || text.ends_with(' ')
            || text.contains(" \n");
        if is_odd || text.contains(|char| char != '\n' && !is_printable(char)) {
            return None;
        }
        self.text.push_str(if text.ends_with('\n') { " |\n" } else { " |-\n" });
        for line in text.lines() {
            self.indent(if line.is_empty() { 0 } else { indent });
            self.text.extend([line, "\n"]);
        }
        Some(())
    }

    fn indent(&mut self, width: usize) {
        self.text.extend(std::iter::repeat_n(' ', width));
    }
}

fn is_printable(char: char) -> bool {
    matches!(char, ' '..='~' | '\u{a1}'..='\u{2027}')
}

/// Returns the text of a value that fits on a line. That of undef is empty.
fn scalar(value: &Value) -> Option<String> {
    let text = match view(value) {
        View::Undef | View::Bool(_) | View::Int(_) => return Some(ruby(value)),
        View::Float(_) => {
            return Some(ruby(value)).filter(|text| !text.contains(char::is_alphabetic));
        }
        View::Array(list) if list.is_empty() => return Some("[]".to_owned()),
        View::Hash(map) if map.is_empty() => return Some("{}".to_owned()),
        View::String(text)
            if text.chars().all(is_printable) && !matches!(&**text, "<<" | "Y" | "N") =>
        {
            text
        }
        _ => return None,
    };
    let starts_oddly = text.starts_with(|char: char| !char.is_alphanumeric() && char != '_');
    let is_bad_octal = text.starts_with('0')
        && text.trim_start_matches(|it| ('0'..='7').contains(&it)).starts_with(['8', '9']);
    Some(
        if matches!(&**text, "y" | "n") || starts_oddly && !text.chars().skip(1).any(|it| it == '"')
        {
            format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
        } else if is_bad_octal || parse_yaml(text).as_ref().and_then(Value::as_str) != Some(text) {
            format!("'{}'", text.replace('\'', "''"))
        } else {
            text.to_string()
        },
    )
}
