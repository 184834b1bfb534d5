//! Values as Puppet code sees them.
//!
//! They are ordinary [`Value`]s, so data needs no conversion. Four marks add to them:
//!
//! | mark | meaning |
//! | --- | --- |
//! | `SENSITIVE` | Puppet's `Sensitive`, which code must unwrap |
//! | [`SECRET`] | code can read it, but no output may show it, or anything computed from it |
//! | `UNKNOWN` | it is [opaque](crate::opaque) |
//! | `DEFERRED` | a call that the agent makes |

pub(crate) mod compare;
pub(crate) mod reference;
pub(crate) mod text;
mod types;

use std::borrow::Cow;

use arcstr::ArcStr;
use strata_puppet_types::UNKNOWN;
pub use strata_puppet_types::code::SECRET;
use strata_puppet_types::code::{DEFERRED, INFERRED_TYPE, PASSED_REFERENCE, REFERENCE, TYPE};
use strata_value::{Capsule, CapsuleData, Entry, Key, Kind, Map, Marks, Origin, Seq, Value};

pub(crate) static UNDEF: Value = Value::NULL;

/// A value by its Puppet type. It looks through [`SECRET`], so the reader must pass that mark on.
#[derive(Clone, Copy)]
pub(crate) enum View<'v> {
    Undef,
    Default,
    Bool(bool),
    Int(i64),
    Float(f64),
    String(&'v ArcStr),
    Array(&'v Seq),
    Hash(&'v Map),
    Regexp(&'v ArcStr),
    Type(&'v ArcStr),
    /// Such as `File[/etc/motd]`.
    Reference(&'v ArcStr),
    Sensitive,
    Deferred,
    Opaque,
    /// A time, a version, a URI or bytes: the name of its capsule, and its text.
    Other(&'static str, &'v str),
}

#[inline]
pub(crate) fn view(value: &Value) -> View<'_> {
    match value.kind() {
        Kind::String(text) => View::String(text),
        Kind::Null => View::Undef,
        Kind::Bool(bool) => View::Bool(bool),
        _ => any_view(value),
    }
}

/// This is apart from [`view`], so that the most common values need no call.
#[inline(never)]
fn any_view(value: &Value) -> View<'_> {
    let marks = value.marks();
    if !marks.is_empty() {
        if marks.contains(Marks::SENSITIVE) {
            return View::Sensitive;
        } else if marks.contains(UNKNOWN) {
            return View::Opaque;
        } else if marks.contains(DEFERRED) {
            return View::Deferred;
        }
    }
    match content(value) {
        Kind::Null => View::Undef,
        Kind::Bool(bool) => View::Bool(bool),
        Kind::Int(number) => View::Int(number),
        Kind::Float(number) => View::Float(number),
        Kind::String(text) => View::String(text),
        Kind::List(list) => View::Array(list),
        Kind::Map(map) => View::Hash(map),
        Kind::Capsule(Capsule { type_name, data: CapsuleData::Text(text) }) => match *type_name {
            "symbol" if text == "default" => View::Default,
            "symbol" if text == "undef" => View::Undef,
            "regexp" => View::Regexp(text),
            TYPE | INFERRED_TYPE => View::Type(text),
            REFERENCE | PASSED_REFERENCE => View::Reference(text),
            other => View::Other(other, text),
        },
        _ => View::Other(value.kind_name(), ""),
    }
}

/// Returns what is behind all marks.
#[inline]
pub(crate) fn content(value: &Value) -> Kind<'_> {
    match value.kind() {
        Kind::Marked(marked) => marked.reveal(marked.marks()).unwrap_or(Kind::Null),
        kind => kind,
    }
}

/// Collects the marks at all depths.
#[inline]
pub(crate) fn marks_in(value: &Value) -> Marks {
    if value.contains_marks() { all_marks(value) } else { Marks::NONE }
}

fn all_marks(value: &Value) -> Marks {
    match content(value) {
        Kind::List(list) => list.iter().fold(value.marks(), |all, it| all | marks_in(it)),
        Kind::Map(map) => map.iter().fold(value.marks(), |all, it| all | marks_in(&it.value)),
        _ => value.marks(),
    }
}

/// Returns [`SECRET`] if the marks have it.
pub(crate) fn secrecy(marks: Marks) -> Marks {
    if marks.contains(SECRET) { SECRET } else { Marks::NONE }
}

/// Removes [`SECRET`] at all depths, for code outside this crate. The caller marks the result.
pub(crate) fn without_secrecy(value: &Value) -> Value {
    if !marks_in(value).contains(SECRET) {
        return value.clone();
    }
    let marks = value.marks().without(SECRET);
    let plain = value
        .reveal(value.marks())
        .map_leaves(|leaf| leaf.contains_marks().then(|| without_secrecy(leaf)));
    plain.marked(marks)
}

pub(crate) fn capsule(type_name: &'static str, text: impl Into<ArcStr>) -> Value {
    Value::capsule(Capsule { type_name, data: CapsuleData::Text(text.into()) })
}

pub(crate) fn default() -> Value {
    capsule("symbol", arcstr::literal!("default"))
}

pub(crate) fn array(elements: impl IntoIterator<Item = Value>) -> Value {
    Value::list(elements.into_iter().collect::<Vec<_>>())
}

pub(crate) fn integer(count: usize) -> Value {
    Value::int(i64::try_from(count).unwrap_or(i64::MAX))
}

/// Builds a hash, in which the last of equal keys wins. Keys have no marks, so theirs go to the hash.
pub(crate) fn hash(pairs: impl IntoIterator<Item = (Value, Value)>) -> Value {
    let mut marks = Marks::NONE;
    let pairs = pairs.into_iter();
    let mut entries = Vec::with_capacity(pairs.size_hint().0);
    for (key, value) in pairs {
        marks |= marks_in(&key);
        entries.push(Entry { key: key_of(&key), key_origin: key.origin(), value });
    }
    if marks.contains(UNKNOWN) {
        let pair = |entry: Entry| array([entry.key.to_value(), entry.value]);
        let pairs = array(entries.into_iter().map(pair)).marked(secrecy(marks));
        return crate::opaque::derived("hash", &[&pairs]);
    }
    Value::map(Map::new(entries)).marked(secrecy(marks))
}

pub(crate) fn key_of(value: &Value) -> Key {
    match view(value) {
        View::String(text) => Key::new(text),
        _ => Key::of(&without_secrecy(value).at(Origin::NONE)),
    }
}

/// Returns the key of an entry as a value.
pub(crate) fn key_value(entry: &Entry) -> Value {
    entry.key.to_value().at(entry.key_origin)
}

#[inline]
pub(crate) fn text_of(value: &Value) -> Option<&ArcStr> {
    if let View::String(text) = view(value) { Some(text) } else { None }
}

#[inline]
pub(crate) fn is_undef(value: &Value) -> bool {
    match value.kind() {
        Kind::Null => true,
        Kind::Capsule(capsule) if capsule.type_name != "symbol" => false,
        Kind::Marked(_) | Kind::Capsule(_) => matches!(view(value), View::Undef),
        _ => false,
    }
}

/// Whether a value is a type that is narrower than its text. See [`INFERRED_TYPE`].
pub(crate) fn is_inferred(value: &Value) -> bool {
    matches!(content(value), Kind::Capsule(it) if it.type_name == INFERRED_TYPE)
}

/// Whether a condition takes the value as true, or `None` if that is opaque.
#[inline]
pub(crate) fn truth(value: &Value) -> Option<bool> {
    match view(value) {
        View::Undef | View::Bool(false) => Some(false),
        View::Opaque if crate::opaque::is_any(value) => None,
        _ => Some(true),
    }
}

/// Appends the elements of arrays at all depths, or the value itself.
pub(crate) fn flatten_into(value: &Value, flat: &mut Vec<Value>) {
    let View::Array(list) = view(value) else { return flat.push(value.clone()) };
    let start = flat.len();
    flat.reserve(list.len());
    for element in list {
        flatten_into(element, flat);
    }
    if value.marks().contains(SECRET) {
        for element in &mut flat[start..] {
            *element = element.clone().marked(SECRET);
        }
    }
}

pub(crate) fn flattened<'v>(values: impl IntoIterator<Item = &'v Value>) -> Vec<Value> {
    let values = values.into_iter();
    let mut flat = Vec::with_capacity(values.size_hint().0);
    for value in values {
        flatten_into(value, &mut flat);
    }
    flat
}

/// Like [`flattened`], for one value. It copies nothing if that is flat already.
pub(crate) fn flat(value: &Value) -> Cow<'_, [Value]> {
    match view(value) {
        View::Array(list) if value.depth() == 1 && value.marks().is_empty() => Cow::Borrowed(list),
        View::Array(_) => Cow::Owned(flattened([value])),
        _ => Cow::Borrowed(std::slice::from_ref(value)),
    }
}

/// Names the type of a value with its article, for a message.
pub(crate) fn type_phrase(value: &Value) -> &'static str {
    match view(value) {
        View::Undef => "undef",
        View::Default => "`default`",
        View::Bool(_) => "a Boolean",
        View::Int(_) => "an Integer",
        View::Float(_) => "a Float",
        View::String(_) => "a String",
        View::Array(_) => "an Array",
        View::Hash(_) => "a Hash",
        View::Regexp(_) => "a Regexp",
        View::Type(_) => "a Type",
        View::Reference(_) => "a reference",
        View::Sensitive => "a Sensitive",
        View::Deferred => "a Deferred",
        View::Opaque | View::Other(..) => "another kind of value",
    }
}
