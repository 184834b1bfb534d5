//! The objects of a template that are not plain data. Each is a capsule with a string.
//!
//! A failure is such an object too. In `gone.x | upper | default(1)`, it passes through `.x` and `upper` to `default`.
//! An operator or a condition raises it instead, which ends the template.
//!
//! A set stands for a list whose order Python takes from hashes, as in the result of `union`.

use strata_value::{Entry, Kind, Value};

use super::{Failure, Outcome, python};
use crate::shape::{self, HOLE};
use crate::tagged;
pub(super) use crate::tagged::{new, parts};

/// A written template that is not evaluated yet.
pub(super) const TEMPLATE: &str = "template";
/// Like [`TEMPLATE`], from `hostvars`. Its first line is the name of the host.
pub(super) const TEMPLATE_OF_HOST: &str = "template of host";
pub(super) const UNDEFINED: &str = "undefined";
pub(super) const ERROR: &str = "error";
/// With the reason, and perhaps [`SHAPE`] and a shape.
pub(super) const UNKNOWN: &str = "unknown";
/// The result of `a if false`, which prints as nothing.
pub(super) const BLANK: &str = "if";
/// A string in which `+` and some filters would escape HTML.
pub(super) const MARKUP: &str = "tojson";
/// With its start, stop and step, separated by spaces.
pub(super) const RANGE: &str = "range";
/// With its number.
pub(super) const NAMESPACE: &str = "namespace";
pub(super) const HOSTVARS: &str = "hostvars";
/// With the name of the host.
pub(super) const HOST: &str = "hostvars[…]";
pub(super) const VARS: &str = "vars";
pub(super) const OMIT: &str = "omit";
/// With the number of its module, and its position there.
pub(super) const MACRO: &str = "macro";
/// A method of a map that is not called.
pub(super) const METHOD: &str = "method";

const SHAPE: char = '\0';

pub(super) fn is(type_name: &str, value: &Value) -> bool {
    tagged::text_of(type_name, value).is_some()
}

pub(super) fn failed(failure: Failure) -> Value {
    match failure {
        Failure::Undefined(name) => new(UNDEFINED, name),
        Failure::Error(message, origin) => new(ERROR, message).at(origin),
        Failure::Unknown(reason) => new(UNKNOWN, reason),
    }
}

pub(super) fn unknown(reason: &str, shape: &str) -> Value {
    new(UNKNOWN, format!("{reason}{SHAPE}{shape}"))
}

/// Returns an unknown string with a shape.
pub(super) fn partial(shape: &str) -> Value {
    unknown("it depends on the run", shape)
}

/// Returns the [shape](crate::shape) of the text that a value prints as.
pub(crate) fn shape(value: &Value) -> String {
    let known = match tagged::text_of(UNKNOWN, value) {
        Some(text) => text.split_once(SHAPE).map(|(_, shape)| shape.to_owned()),
        None => printable(value).ok().and_then(|it| Some(python::text(&it)?.into_owned())),
    };
    known.unwrap_or_else(|| HOLE.to_owned())
}

/// Whether a value is unknown, but has some known text.
pub(super) fn has_shape(value: &Value) -> bool {
    is(UNKNOWN, value) && shape(value) != HOLE
}

/// Whether a value is a path in the repository, and only the place of that is unknown.
pub(super) fn is_exact(value: &Value) -> bool {
    is(UNKNOWN, value) && shape::is_exact(&shape(value))
}

/// Returns the last part of such a path, unless that is `.` or `..`.
pub(super) fn file_name(value: &Value) -> Option<Value> {
    let path = Some(shape(value)).filter(|path| is_exact(value) && !path.contains(shape::OR))?;
    path.rsplit('/').next().filter(|name| !name.ends_with('.')).map(Value::string)
}

/// Whether a value is `hostvars`, or stands for any of its hosts.
pub(super) fn has_any_host(value: &Value) -> bool {
    matches!(parts(value), Some((HOSTVARS, _) | (HOST, HOLE)))
}

fn reason_in(text: &str) -> &str {
    text.split(SHAPE).next().unwrap_or(text)
}

pub(super) fn is_failure(value: &Value) -> bool {
    matches!(parts(value), Some((UNDEFINED | ERROR | UNKNOWN, _)))
}

pub(super) fn raise(value: &Value) -> Outcome<()> {
    match parts(value) {
        Some((UNDEFINED, name)) => Err(Failure::Undefined(name.to_owned())),
        Some((ERROR, message)) => Err(Failure::Error(message.to_owned(), value.origin())),
        Some((UNKNOWN, text)) => Err(Failure::Unknown(reason_in(text).to_owned())),
        _ => Ok(()),
    }
}

/// Makes a failure unknown, where Ansible may not reach it or may meet another one first.
pub(super) fn doubt(failure: Failure) -> Failure {
    match failure {
        Failure::Undefined(name) => {
            Failure::Unknown(format!("it may need `{name}`, which is not defined"))
        }
        Failure::Error(..) => Failure::Unknown("it may need a value that has an error".to_owned()),
        Failure::Unknown(_) => failure,
    }
}

/// Says why an operation on a value has no known result.
pub(super) fn refuse(operation: &str, value: &Value) -> Failure {
    let reason = match (value.kind(), parts(value)) {
        (Kind::Set(_), _) => {
            "the order of `union`, `intersect` and `difference` can differ in each run"
        }
        (_, Some((OMIT, _))) => "`omit` has no value, and leaves out a parameter of a task",
        (_, Some((HOSTVARS | HOST | VARS, _))) => "it uses all variables of a host",
        (_, Some((tagged::TIMESTAMP, _))) => "Strata does not evaluate times",
        (_, Some((BLANK, _))) => "it uses the result of an `if` without `else`",
        (_, Some((UNKNOWN, text))) => reason_in(text),
        _ => return Failure::unsupported(operation),
    };
    Failure::Unknown(reason.to_owned())
}

/// Returns the string that a special object prints as.
pub(super) fn text(value: &Value) -> Option<&str> {
    match parts(value)? {
        (BLANK | MARKUP, text) => Some(text),
        (tagged::TIMESTAMP, date) if date.len() == "2000-01-01".len() => Some(date),
        _ => None,
    }
}

/// Turns a resolved value into the data that Ansible would store.
pub(super) fn plain(value: &Value) -> Outcome {
    stored(value, true)
}

/// Turns tuples into lists, and drops each `omit` from its collection, as Ansible does before it prints one.
pub(super) fn printable(value: &Value) -> Outcome {
    stored(value, false)
}

fn stored(value: &Value, is_final: bool) -> Outcome {
    let result = match value.kind() {
        Kind::List(_) | Kind::Map(_) if value.depth() == 1 && !value.contains_capsule() => {
            value.clone()
        }
        Kind::List(elements) | Kind::Tuple(elements) => {
            let mut kept = Vec::with_capacity(elements.len());
            for element in elements {
                if !is(OMIT, element) {
                    kept.push(stored(element, is_final)?);
                }
            }
            Value::list(kept)
        }
        Kind::Map(map) => {
            let mut kept = Vec::with_capacity(map.len());
            for entry in map {
                if !is(OMIT, &entry.value) {
                    kept.push(Entry { value: stored(&entry.value, is_final)?, ..*entry });
                }
            }
            Value::map(kept)
        }
        Kind::Capsule(_) | Kind::Set(_) if is_final => match text(value) {
            Some(text) if !is(BLANK, value) => python::string(text),
            _ => return Err(refuse(value.kind_name(), value)),
        },
        _ => value.clone(),
    };
    Ok(result.at(value.origin()))
}
