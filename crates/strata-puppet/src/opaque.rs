//! Values that only a server can compute.
//!
//! An opaque value has a reason, and an identity that is made of all that it was computed from. Equal
//! identities mean equal values. Both are in its text, which has the mark [`UNKNOWN`]:
//!
//! ```text
//! generate('/bin/motd')               «Strata does not run `generate` #6f1c0a52d9e4b7a3»
//! "# Managed.\n${generate(…)}"        # Managed.\n«Strata does not run `generate` #6f1c0a52d9e4b7a3»
//! ```
//!
//! Two noncharacters of Unicode stand in the place of `«` and `»`, so that no real text looks opaque.
//! Interpolation then needs no rule of its own, and `==` on values compares identities. A value that is
//! certain to be a string is one. Any other is a capsule with such a text.

pub(crate) mod bounds;
mod identity;

use arcstr::ArcStr;
pub use strata_puppet_types::UNKNOWN;
use strata_puppet_types::code::OPAQUE;
use strata_value::opaque::{CLOSE, IDENTITY_DIGITS, OPEN, only_part};
use strata_value::{Capsule, CapsuleData, Kind, Marks, Value};

use crate::value::text::built;
use crate::value::{capsule, content, marks_in};
use crate::{Part, Pattern, SECRET};

/// Returns an opaque value of any type. If an input is a secret, so is the result.
pub fn value(reason: &str, inputs: &[&Value]) -> Value {
    of_any_type(text(reason, identity::of(reason, "", inputs))).marked(marks(inputs))
}

/// Like [`value`], for a string.
pub fn string(reason: &str, inputs: &[&Value]) -> Value {
    Value::string(text(reason, identity::of(reason, "", inputs))).marked(marks(inputs))
}

/// Like [`value`], for a reason that names a line. The identity is that of the reason without it.
pub(crate) fn placed(reason: &str, without_place: &str) -> Value {
    of_any_type(text(reason, identity::of(without_place, "", &[]))).marked(UNKNOWN)
}

/// Returns the reason of all values that a missing module would compute.
pub fn not_installed(module: &str) -> String {
    format!("the module `{module}` is not installed")
}

fn of_any_type(text: ArcStr) -> Value {
    capsule(OPAQUE, text)
}

/// Says why a value, or its first opaque part, is opaque.
pub fn reason(value: &Value) -> Option<String> {
    reason_in(value).map(str::to_owned)
}

fn reason_in(value: &Value) -> Option<&str> {
    if !marks_in(value).contains(UNKNOWN) {
        return None;
    }
    let text = match content(value) {
        Kind::String(text) => text,
        Kind::Capsule(capsule) => match &capsule.data {
            CapsuleData::Text(text) => text,
            CapsuleData::Bytes(_) => return None,
        },
        Kind::List(list) => return list.iter().find_map(reason_in),
        Kind::Map(map) => return map.iter().find_map(|entry| reason_in(&entry.value)),
        _ => return None,
    };
    if let Some((reason, _)) = only_part(text) {
        return Some(reason);
    }
    pieces(text).find_map(|(_, reason)| reason)
}

/// Returns the reason of a value that has no known part, and is not a secret.
pub fn sole_reason(value: &Value) -> Option<&str> {
    let (Kind::String(text)
    | Kind::Capsule(Capsule { type_name: OPAQUE, data: CapsuleData::Text(text) })) = content(value)
    else {
        return None;
    };
    if value.marks() == UNKNOWN { Some(only_part(text)?.0) } else { None }
}

/// Whether nothing is known about a value's content. A known list may still have opaque elements.
#[inline]
pub(crate) fn is(value: &Value) -> bool {
    value.marks().contains(UNKNOWN)
}

/// Whether any part of a value is opaque.
#[inline]
pub(crate) fn is_in(value: &Value) -> bool {
    marks_in(value).contains(UNKNOWN)
}

/// Whether a value is opaque, and may even be undef or false.
#[inline]
pub fn is_any(value: &Value) -> bool {
    is(value) && matches!(content(value), Kind::Capsule(capsule) if capsule.type_name == OPAQUE)
}

/// Returns the result of an operation on inputs of which some are opaque. It has the reason of the first.
pub(crate) fn derived(operation: &str, inputs: &[&Value]) -> Value {
    with_operation(of_any_type, operation, inputs)
}

/// Like [`derived`], for a string.
pub(crate) fn derived_string(operation: &str, inputs: &[&Value]) -> Value {
    with_operation(Value::string, operation, inputs)
}

/// Returns the value that is `first` or `second`, as `cause` decides.
pub(crate) fn either(cause: &Value, first: &Value, second: &Value) -> Value {
    if first == second {
        return first.clone();
    }
    let is_string = |value: &Value| {
        !value.marks().contains(Marks::SENSITIVE) && matches!(content(value), Kind::String(_))
    };
    let make = if is_string(first) && is_string(second) { Value::string } else { of_any_type };
    with_operation(make, "either", &[cause, first, second])
}

fn with_operation(make: fn(ArcStr) -> Value, operation: &str, inputs: &[&Value]) -> Value {
    let identity = identity::of("", operation, inputs);
    let value = match inputs.iter().find_map(|input| Some((reason_in(input)?, input.origin()))) {
        Some((reason, origin)) => make(text(reason, identity)).at(origin),
        None => make(text(&format!("Strata cannot compute this `{operation}`"), identity)),
    };
    value.marked(marks(inputs))
}

fn marks(inputs: &[&Value]) -> Marks {
    let is_secret = |input: &&Value| {
        let marks = marks_in(input);
        marks.contains(SECRET) || marks.contains(Marks::SENSITIVE)
    };
    if inputs.iter().any(is_secret) { UNKNOWN | SECRET } else { UNKNOWN }
}

fn text(reason: &str, identity: u64) -> ArcStr {
    let digits: [u8; IDENTITY_DIGITS] =
        std::array::from_fn(|at| b"0123456789abcdef"[(identity >> (4 * at)) as usize % 16]);
    let reason = if reason.is_ascii() { reason } else { &reason.replace([OPEN, CLOSE], "") };
    built(|text| {
        text.push(OPEN);
        text.push_str(reason);
        text.push_str(" #");
        text.push_str(str::from_utf8(&digits).unwrap_or_default());
        text.push(CLOSE);
    })
}

/// Whether an opaque string has a known part, and so is not empty.
pub(crate) fn has_known_text(value: &Value) -> bool {
    let is_reference = crate::value::reference::text_of(value).is_some();
    let is_literal = |part: &Part| matches!(part, Part::Literal(_));
    is_reference || pattern(value).is_some_and(|it| it.parts().iter().any(is_literal))
}

/// Whether two texts with opaque parts may be equal, as far as their known starts and ends tell.
pub(crate) fn may_be_equal(one: &str, other: &str) -> bool {
    let [start, other_start] = [one, other].map(known_start);
    let [end, other_end] = [one, other].map(|it| it.rsplit(CLOSE).next().unwrap_or_default());
    (start.starts_with(other_start) || other_start.starts_with(start))
        && (end.ends_with(other_end) || other_end.ends_with(end))
}

pub(crate) fn known_start(text: &str) -> &str {
    text.split(OPEN).next().unwrap_or_default()
}

/// Returns the known parts of a string.
pub(crate) fn pattern(value: &Value) -> Option<Pattern> {
    let Kind::String(text) = content(value) else { return None };
    let mut parts = Vec::new();
    for (known, reason) in pieces(text) {
        parts.push(Part::Literal(known.to_owned()));
        parts.extend(reason.map(|_| Part::Computed));
    }
    Some(parts.into_iter().collect())
}

/// Writes each opaque part of a text as `«reason»`. An identity could help to guess a secret, so it is left out.
pub(crate) fn readable(text: &str) -> String {
    let mut readable = String::with_capacity(text.len());
    for (known, reason) in pieces(text) {
        readable.push_str(known);
        if let Some(reason) = reason {
            readable.extend(["«", reason, "»"]);
        }
    }
    readable
}

/// Replaces each opaque part of a text.
pub fn filled(text: &str, filler: &str) -> String {
    pieces(text).flat_map(|(known, reason)| [known, reason.map_or("", |_| filler)]).collect()
}

/// Splits a text into its known and its opaque parts, each with whether it is opaque.
pub(crate) fn split(text: &str) -> impl Iterator<Item = (&str, bool)> {
    let parts = text.split_inclusive(CLOSE).flat_map(|piece| {
        let (known, marker) = piece.split_at(piece.find(OPEN).unwrap_or(piece.len()));
        [(known, false), (marker, true)]
    });
    parts.filter(|it| !it.0.is_empty())
}

/// Splits a text into its known parts, each with the reason of the opaque part that follows.
fn pieces(text: &str) -> impl Iterator<Item = (&str, Option<&str>)> {
    text.split(CLOSE).map(|piece| match piece.split_once(OPEN) {
        Some((known, marker)) => {
            (known, Some(marker.rsplit_once('#').map_or(marker, |it| it.0.trim_end())))
        }
        None => (piece, None),
    })
}

/// Lists the bytes of each opaque part of a text.
pub(crate) fn parts(text: &str) -> impl Iterator<Item = std::ops::Range<usize>> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + text[end..].find(OPEN)?;
        end = start + text[start..].find(CLOSE)? + CLOSE.len_utf8();
        Some(start..end)
    })
}

/// Keeps only the identity of each opaque part. A reason may name a line, which moves while the value stays.
pub(crate) fn without_reasons(text: &str) -> String {
    let mut bare = String::with_capacity(text.len());
    if let Some((_, identity)) = only_part(text) {
        bare.push(OPEN);
        bare.push_str(identity);
        bare.push(CLOSE);
        return bare;
    }
    let mut end = 0;
    for part in parts(text) {
        bare.push_str(&text[end..part.start]);
        bare.push(OPEN);
        end = part.end;
        bare.extend(text[part].rsplit('#').next());
    }
    bare + &text[end..]
}

/// Returns a value for `==` between two evaluations: its opaque parts have only their identities.
pub fn comparable(value: &Value) -> Value {
    let plain = match content(value) {
        _ if !is_in(value) => return value.clone(),
        Kind::String(text) => Value::string(without_reasons(text)),
        Kind::Capsule(Capsule { type_name, data: CapsuleData::Text(text) }) => {
            capsule(type_name, without_reasons(text))
        }
        Kind::List(list) => crate::value::array(list.iter().map(comparable)),
        Kind::Map(map) => Value::map(map.map_values(|_, it| comparable(&it.value))),
        _ => value.clone(),
    };
    plain.marked(value.marks())
}
