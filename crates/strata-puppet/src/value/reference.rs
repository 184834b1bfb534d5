//! References to resources and classes. Their text is that of a catalog: `File[/etc/motd]`, `Class[Web::Site]`.

use arcstr::ArcStr;
use strata_puppet_types::code::{PASSED_REFERENCE, REFERENCE};
use strata_value::{Capsule, CapsuleData, Kind, Marks, Value};

use super::text::{built, quoted};
use super::{View, array, capsule, content, view};

/// `marks` are those of the title.
pub(crate) fn new(text: impl Into<ArcStr>, marks: Marks) -> Value {
    capsule(REFERENCE, text).marked(marks)
}

/// Joins a type in any spelling and a title.
pub(crate) fn text(ty: &str, title: &str) -> String {
    let mut text = String::with_capacity(ty.len() + title.len() + 2);
    push_capitalized(ty, &mut text);
    let is_class = text == "Class";
    text.push('[');
    if is_class {
        push_capitalized(title, &mut text);
    } else {
        text.push_str(title);
    }
    text.push(']');
    text
}

/// Like [`text`], for a type that is capitalized already.
pub(crate) fn of_type(ty: &str, title: &str) -> ArcStr {
    if ty == "Class" { text(ty, title).into() } else { joined(ty, title) }
}

/// Like [`text`], and changes neither part.
pub(crate) fn joined(ty: &str, title: &str) -> ArcStr {
    built(|text| {
        text.push_str(ty);
        text.push('[');
        text.push_str(title);
        text.push(']');
    })
}

/// Returns the text of a reference, even if its title is opaque.
pub(crate) fn text_of(value: &Value) -> Option<&ArcStr> {
    match content(value) {
        Kind::Capsule(Capsule {
            type_name: REFERENCE | PASSED_REFERENCE,
            data: CapsuleData::Text(text),
        }) => Some(text),
        _ => None,
    }
}

/// Splits a text into the type and the title.
pub(crate) fn parts(text: &str) -> Option<(&str, &str)> {
    let (ty, rest) = text.split_once('[')?;
    Some((ty, rest.strip_suffix(']')?))
}

/// Returns a value as a class or a defined type gets it for a parameter.
pub(crate) fn as_passed(value: &Value) -> Value {
    if !value.contains_capsule() {
        return value.clone();
    }
    let passed = match view(value) {
        View::Reference(text) => capsule(PASSED_REFERENCE, text.clone()),
        View::Array(list) => array(list.iter().map(as_passed)),
        View::Hash(map) => Value::map(map.map_values(|_, entry| as_passed(&entry.value))),
        _ => return value.clone(),
    };
    passed.marked(value.marks()).at(value.origin())
}

/// Writes a reference as code does: `File['/etc/motd']`.
pub(crate) fn as_code(reference: &Value) -> String {
    let text = text_of(reference).map_or("", ArcStr::as_str);
    let is_passed =
        matches!(content(reference), Kind::Capsule(it) if it.type_name == PASSED_REFERENCE);
    match parts(text).filter(|_| !is_passed) {
        Some(("Class", title)) => format!("Class[{}]", title.to_lowercase()),
        Some((ty, title)) => format!("{ty}[{}]", quoted(title)),
        None => text.to_owned(),
    }
}

/// Turns `::web::SITE` into `Web::Site`.
pub(crate) fn capitalized(name: &str) -> String {
    let mut text = String::with_capacity(name.len());
    push_capitalized(name, &mut text);
    text
}

fn push_capitalized(name: &str, text: &mut String) {
    let name = name.trim_prefix("::");
    let mut start = text.len();
    text.push_str(name);
    text[start..].make_ascii_lowercase();
    for segment in name.as_bytes().split(|byte| *byte == b':') {
        if let Some(first) = text.get_mut(start..=start) {
            first.make_ascii_uppercase();
        }
        start += segment.len() + 1;
    }
}
