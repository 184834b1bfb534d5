//! The forms in which values are shown: JSON as in Puppet's recorded catalogs, and one line of text.

use std::fmt::Write as _;

use strata_value::{Key, Map, Marks, Value, json};

use crate::value::text::Text;
use crate::value::{View, array, content, key_value, view};
use crate::{SECRET, opaque};

pub(super) const HIDDEN: &str = "(sensitive)";

/// Whether to show secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(clippy::exhaustive_enums, reason = "there is no third way")]
pub enum Secrets {
    /// Each becomes `(sensitive)`.
    Hidden,
    /// For comparing with Puppet. Encrypted values are opaque even so.
    Shown,
}

/// Turns a value into plain data. Each kind that JSON lacks is a map with a key such as `$ref`.
pub fn data(value: &Value, secrets: Secrets) -> Value {
    let inner = |value: &Value| data(value, secrets);
    let is_hidden = secrets == Secrets::Hidden && value.marks().contains(SECRET);
    match view(value) {
        View::Sensitive if secrets == Secrets::Hidden => tagged([("$sensitive", text(HIDDEN))]),
        View::Sensitive => tagged([("$sensitive", inner(&value.reveal(Marks::SENSITIVE)))]),
        View::Opaque => {
            let reason = ("$opaque", text(&opaque::reason(value).unwrap_or_default()));
            if is_hidden || !opaque::has_known_text(value) {
                return tagged([reason]);
            }
            tagged([reason, ("text", text(&opaque::readable(&Text::of(value).text)))])
        }
        _ if is_hidden => text(HIDDEN),
        View::Undef => Value::NULL,
        View::Default => tagged([("$default", Value::bool(true))]),
        View::Float(number) if !number.is_finite() => {
            tagged([("$float", text(&Text::of(value).text))])
        }
        View::Bool(_) | View::Int(_) | View::Float(_) | View::String(_) => value.reveal(SECRET),
        View::Array(list) => array(list.iter().map(inner)),
        View::Hash(map)
            if map.iter().all(|it| it.key.as_str().is_some_and(|it| !it.starts_with('$'))) =>
        {
            Value::map(map.map_values(|_, entry| inner(&entry.value)))
        }
        View::Hash(map) => {
            let pairs = map.iter().map(|it| array([inner(&key_value(it)), inner(&it.value)]));
            tagged([("$hash", array(pairs))])
        }
        View::Regexp(source) => tagged([("$regex", text(source))]),
        View::Type(name) => tagged([("$type", text(name))]),
        View::Reference(reference) => tagged([("$ref", text(reference))]),
        View::Deferred => {
            let [name, arguments] = deferred_call(value);
            tagged([("$deferred", inner(&name)), ("arguments", inner(&arguments))])
        }
        // A catalog has a symbol of Ruby as a string.
        View::Other("symbol", name) => text(name),
        View::Other(kind, written) => {
            tagged([("$value", text(written)), ("type", text(type_name(kind)))])
        }
    }
}

/// Writes a value on one line, with its secrets hidden.
pub fn line(value: &Value) -> String {
    let mut out = String::new();
    write(value, &mut out);
    json::printable(&out).into_owned()
}

/// Turns a value without secrets into data for people. Each kind that JSON lacks becomes a string.
pub fn plain(value: &Value) -> Value {
    match view(value) {
        View::Undef => Value::NULL,
        View::Float(number) if !number.is_finite() => text(&line(value)),
        View::Bool(_) | View::Int(_) | View::Float(_) | View::String(_) => value.clone(),
        View::Array(list) => array(list.iter().map(plain)),
        View::Hash(map) => Value::map(
            map.iter()
                .map(|it| (Key::new(&bare(&key_value(it))), plain(&it.value)))
                .collect::<Map>(),
        ),
        View::Opaque if opaque::has_known_text(value) => text(&bare(value)),
        _ => text(&line(value)),
    }
}

/// Whether any part of a value is a secret.
pub fn has_secret(value: &Value) -> bool {
    let marks = crate::value::marks_in(value);
    marks.contains(SECRET) || marks.contains(Marks::SENSITIVE)
}

/// Whether any part of a value is opaque.
pub fn is_opaque(value: &Value) -> bool {
    opaque::is_in(value)
}

/// Writes a title or a notice without quotes, with its secrets hidden.
pub fn bare(value: &Value) -> String {
    crate::value::text::shown(value)
}

fn write(value: &Value, out: &mut String) {
    let quoted = |text: &str| json::write(&Value::string(text), &json::Options::default());
    let is_secret = value.marks().contains(SECRET);
    match view(value) {
        View::Opaque if is_secret || !opaque::has_known_text(value) => {
            let _ = write!(out, "«{}»", opaque::reason(value).unwrap_or_default());
        }
        View::Sensitive => out.push_str(HIDDEN),
        _ if is_secret => out.push_str(HIDDEN),
        View::Opaque if crate::value::reference::text_of(value).is_some() => {
            out.push_str(&bare(value));
        }
        View::Opaque | View::String(_) => out.push_str(&quoted(&bare(value)).unwrap_or_default()),
        View::Undef => out.push_str("undef"),
        View::Reference(reference) => out.push_str(reference),
        View::Array(list) => {
            out.push('[');
            for (at, element) in list.iter().enumerate() {
                out.push_str(if at == 0 { "" } else { ", " });
                write(element, out);
            }
            out.push(']');
        }
        View::Hash(map) => {
            out.push('{');
            for (at, entry) in map.iter().enumerate() {
                out.push_str(if at == 0 { "" } else { ", " });
                write(&key_value(entry), out);
                out.push_str(" => ");
                write(&entry.value, out);
            }
            out.push('}');
        }
        View::Deferred => {
            let [name, arguments] = deferred_call(value);
            out.push_str("Deferred(");
            write(&name, out);
            out.push_str(", ");
            write(&arguments, out);
            out.push(')');
        }
        _ => out.push_str(&Text::of(value).text),
    }
}

fn deferred_call(value: &Value) -> [Value; 2] {
    ["name", "arguments"].map(|name| match content(value) {
        strata_value::Kind::Map(map) => map.get(Key::new(name)).cloned().unwrap_or(Value::NULL),
        _ => Value::NULL,
    })
}

fn type_name(capsule: &str) -> &str {
    match capsule {
        "semver" => "SemVer",
        "semverrange" => "SemVerRange",
        "timestamp" => "Timestamp",
        "timespan" => "Timespan",
        "uri" => "URI",
        "binary" => "Binary",
        other => other,
    }
}

fn text(text: &str) -> Value {
    Value::string(text)
}

fn tagged<const N: usize>(fields: [(&str, Value); N]) -> Value {
    Value::map(fields.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

/// Returns the text of a string up to its first opaque part. The string must have lost its marks.
pub fn known_start(value: &Value) -> &str {
    value.as_str().map_or("", opaque::known_start)
}
