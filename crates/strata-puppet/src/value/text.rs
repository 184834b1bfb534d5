//! Writes values as text, as Puppet and Ruby each do.

use std::borrow::Cow;
use std::cell::RefCell;
use std::fmt::Write as _;

use arcstr::ArcStr;
use strata_puppet_types::{Pattern, UNKNOWN, ruby};
use strata_value::{CapsuleData, Kind, Marks, Value};

use super::{SECRET, View, content, key_value, marks_in, reference, secrecy, view};
use crate::texts::Piece;

const REDACTED: &str = "Sensitive [value redacted]";

/// A string under construction, with the marks of its parts.
#[derive(Default)]
#[expect(clippy::struct_field_names, reason = "the other fields only describe the text")]
pub(crate) struct Text {
    pub text: String,
    pub marks: Marks,
    /// Those that [`Texts::note`](crate::texts::Texts::note) has listed.
    pub pieces: Vec<Piece>,
}

impl Text {
    pub(crate) fn of(value: &Value) -> Self {
        let mut text = Self::default();
        text.push(value);
        text
    }

    /// Appends a value as `"${value}"` does: `[a, 1]`, `{a => 1}`, and nothing for undef.
    #[inline]
    pub(crate) fn push(&mut self, value: &Value) {
        match value.as_str() {
            Some(text) => self.text.push_str(text),
            None => self.push_other(value),
        }
    }

    fn push_other(&mut self, value: &Value) {
        self.marks |= secrecy(value.marks());
        match view(value) {
            View::Undef => {}
            View::Default => self.text.push_str("default"),
            View::Bool(bool) => self.text.push_str(if bool { "true" } else { "false" }),
            View::Int(number) => drop(write!(self.text, "{number}")),
            View::Float(number) => ruby::ruby_float(number, &mut self.text),
            View::String(text) | View::Type(text) => self.text.push_str(text),
            View::Array(list) => {
                self.text.push('[');
                for (at, element) in list.iter().enumerate() {
                    self.text.push_str(if at == 0 { "" } else { ", " });
                    self.push(element);
                }
                self.text.push(']');
            }
            View::Hash(map) => {
                self.text.push('{');
                for (at, entry) in map.iter().enumerate() {
                    self.text.push_str(if at == 0 { "" } else { ", " });
                    self.push(&key_value(entry));
                    self.text.push_str(" => ");
                    self.push(&entry.value);
                }
                self.text.push('}');
            }
            View::Regexp(source) => {
                self.text.extend(["/", &Pattern::escape_slashes(source), "/"]);
            }
            View::Reference(_) => self.text.push_str(&reference::as_code(value)),
            View::Sensitive => self.text.push_str(REDACTED),
            View::Opaque => self.push_opaque(value),
            View::Other(_, text) if !text.is_empty() => self.text.push_str(text),
            View::Deferred | View::Other(..) => {
                self.push_opaque(&crate::opaque::derived_string("to_s", &[value]));
            }
        }
    }

    fn push_opaque(&mut self, value: &Value) {
        self.marks |= UNKNOWN | secrecy(value.marks());
        match content(value) {
            Kind::String(text) => self.text.push_str(text),
            Kind::Capsule(capsule) => {
                if let CapsuleData::Text(text) = &capsule.data {
                    self.text.push_str(text);
                }
            }
            _ => {}
        }
    }

    /// Like [`Self::into_value`], and keeps the memory for the next string.
    pub(crate) fn take_value(&mut self) -> Value {
        let value = Value::string(self.text.as_str()).marked(std::mem::take(&mut self.marks));
        self.text.clear();
        value
    }

    pub(crate) fn into_value(self) -> Value {
        Value::string(self.text).marked(self.marks)
    }
}

/// Returns `"${value}"` without its marks.
pub(crate) fn as_text(value: &Value) -> Cow<'_, str> {
    value.as_str().map_or_else(|| Text::of(value).text.into(), Cow::Borrowed)
}

/// Whether a text is ASCII without a capital letter, and so needs no conversion.
pub(crate) fn is_lower_case(text: &str) -> bool {
    text.bytes().all(|it| it.is_ascii() && !it.is_ascii_uppercase())
}

/// Builds a short string with one allocation. `write` must not build another.
#[inline]
pub(crate) fn built(write: impl FnOnce(&mut String)) -> ArcStr {
    thread_local! {
        static BUFFER: RefCell<String> = const { RefCell::new(String::new()) };
    }
    BUFFER.with_borrow_mut(|text| {
        text.clear();
        write(text);
        ArcStr::from(text.as_str())
    })
}

/// Ruby's `to_s`, which functions in Ruby use. The caller passes the marks on.
pub(crate) fn ruby(value: &Value) -> String {
    match view(value) {
        View::String(text) => text.to_string(),
        View::Sensitive => REDACTED.to_owned(),
        View::Reference(_) => reference::as_code(value),
        _ if marks_in(value).contains(Marks::SENSITIVE) => REDACTED.to_owned(),
        _ => {
            let mut text = String::new();
            // It fails only for marks, and they are gone.
            let _ = ruby::to_s(&value.unmark_deep().0, &mut text);
            text
        }
    }
}

/// Returns a value's text for a message, unless it is a secret.
pub(crate) fn shown(value: &Value) -> String {
    let text = Text::of(value);
    if text.marks.contains(SECRET) {
        "(sensitive)".to_owned()
    } else {
        crate::opaque::readable(&text.text)
    }
}

/// Quotes a string as Puppet code.
pub(crate) fn quoted(text: &str) -> String {
    let mut quoted = String::with_capacity(text.len() + 2);
    quoted.push('\'');
    let mut chars = text.chars().peekable();
    while let Some(char) = chars.next() {
        let is_special = |next: Option<&char>| next.is_none_or(|it| matches!(it, '\'' | '\\'));
        if char == '\'' || char == '\\' && is_special(chars.peek()) {
            quoted.push('\\');
        }
        quoted.push(char);
    }
    quoted.push('\'');
    quoted
}
