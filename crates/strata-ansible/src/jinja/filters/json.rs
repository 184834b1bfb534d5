//! Reads and writes JSON as Python does.

use std::fmt::Write;

use strata_codec::{Limits, json};
use strata_diagnostics::SourceFile;
use strata_value::{Kind, Map, Value};

use super::collections::sorted_positions;
use crate::jinja::arguments::Arguments;
use crate::jinja::{limits, python, special};

pub(super) fn read(text: &str) -> Option<Value> {
    // Ansible gives these keys a meaning.
    if text.contains("__ansible") {
        return None;
    }
    let document = json::read(
        &SourceFile::without_place("", text.into()),
        json::Mode::Strict,
        &Limits::default(),
    )
    .ok()?;
    document.warnings.is_empty().then_some(document.value)
}

struct Writer {
    out: String,
    indent: Option<usize>,
    sorts_keys: bool,
    escapes_html: bool,
}

pub(super) fn write(name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [indent, sort_keys] = arguments.bind(["indent", "sort_keys"])?;
    if (name == "to_json" && !arguments.positional.is_empty())
        || (name == "tojson" && sort_keys.0.is_some())
    {
        return None;
    }
    let indent = match indent.0 {
        Some(indent) => Some(u8::try_from(indent.as_int()?).ok()?.into()),
        None => (name == "to_nice_json").then_some(4),
    };
    let is_sorted = sort_keys.flag_or(name != "to_json")?;
    let mut writer = Writer {
        out: String::new(),
        indent,
        sorts_keys: is_sorted,
        escapes_html: name == "tojson",
    };
    writer.value(subject, 0)?;
    Some(if name == "tojson" {
        special::new(special::MARKUP, writer.out)
    } else {
        Value::string(writer.out)
    })
}

pub(super) fn ordered_pairs(map: &Map, sorts_keys: bool) -> Option<Vec<(Value, Value)>> {
    let pairs: Vec<_> = python::pairs(map).collect();
    if !sorts_keys {
        return Some(pairs);
    }
    let keys: Vec<Value> = pairs.iter().map(|(key, _)| key.clone()).collect();
    Some(sorted_positions(&keys, false)?.into_iter().map(|index| pairs[index].clone()).collect())
}

impl Writer {
    fn value(&mut self, value: &Value, depth: usize) -> Option<()> {
        match value.kind() {
            Kind::Null => self.out.push_str("null"),
            Kind::Bool(flag) => write!(self.out, "{flag}").ok()?,
            Kind::Int(_) | Kind::Float(_) => self.out.push_str(&python::text(value)?),
            Kind::String(text) => self.string(text)?,
            Kind::List(elements) | Kind::Tuple(elements) => {
                self.out.push('[');
                for (index, element) in elements.iter().enumerate() {
                    self.separate(index, depth + 1);
                    self.value(element, depth + 1)?;
                }
                self.close(']', elements.len(), depth);
            }
            Kind::Map(map) => {
                self.out.push('{');
                for (index, (key, value)) in ordered_pairs(map, self.sorts_keys)?.iter().enumerate()
                {
                    self.separate(index, depth + 1);
                    self.string(
                        &python::text(key)
                            .filter(|_| matches!(key.kind(), Kind::String(_) | Kind::Int(_)))?,
                    )?;
                    self.out.push_str(": ");
                    self.value(value, depth + 1)?;
                }
                self.close('}', map.len(), depth);
            }
            _ => return None,
        }
        limits::fits(self.out.len(), 1)
    }

    fn separate(&mut self, index: usize, depth: usize) {
        if index > 0 {
            self.out.push_str(if self.indent.is_some() { "," } else { ", " });
        }
        if let Some(indent) = self.indent {
            self.out.push('\n');
            self.out.push_str(&" ".repeat(indent * depth));
        }
    }

    fn close(&mut self, bracket: char, length: usize, depth: usize) {
        if length > 0 {
            self.separate(0, depth);
        }
        self.out.push(bracket);
    }

    fn string(&mut self, text: &str) -> Option<()> {
        self.out.push('"');
        for c in text.chars() {
            match c {
                '"' | '\\' | '\n' | '\r' | '\t' => self.out.extend(c.escape_default()),
                '\x08' => self.out.push_str("\\b"),
                '\x0c' => self.out.push_str("\\f"),
                ' '..='~' if !(self.escapes_html && "<>&'".contains(c)) => self.out.push(c),
                _ => {
                    for unit in c.encode_utf16(&mut [0; 2]) {
                        write!(self.out, "\\u{unit:04x}").ok()?;
                    }
                }
            }
        }
        self.out.push('"');
        Some(())
    }
}
