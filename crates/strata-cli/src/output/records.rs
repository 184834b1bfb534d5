//! The JSON forms that `diff`, `test` and `lookup --hosts` share.

use strata_site::{Error, HostId, Location, State};
use strata_value::{Key, Map, Marks, Value};

use super::brief::{SENSITIVE, writable};

pub(crate) type Field = (&'static str, Value);

pub(crate) fn record(fields: impl IntoIterator<Item = Field>) -> Value {
    Value::map(fields.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

pub(crate) fn list(values: impl IntoIterator<Item = Value>) -> Value {
    Value::list(Vec::from_iter(values))
}

pub(crate) fn number(number: usize) -> Value {
    Value::int(i64::try_from(number).unwrap_or(i64::MAX))
}

pub(crate) fn hosts(hosts: &[HostId], names: &[&str]) -> Value {
    list(hosts.iter().map(|host| Value::string(names[*host as usize])))
}

pub(crate) fn location(location: &Location) -> Value {
    record([("file", Value::string(&location.file)), ("line", number(location.line))])
}

pub(crate) fn locations<'l>(all: impl IntoIterator<Item = &'l Location>) -> Value {
    list(all.into_iter().map(location))
}

pub(crate) fn error(error: &Error) -> Value {
    record([
        ("code", Value::string(error.code)),
        ("message", Value::string(&error.message)),
        ("help", error.hint.as_ref().map_or(Value::NULL, Value::string)),
        ("location", error.location.as_ref().map_or(Value::NULL, location)),
    ])
}

/// Returns `value` and perhaps `sensitive`, or one of `missing`, `unknown` and `error`.
pub(crate) fn state(state: &State) -> Vec<Field> {
    let flag = |name| (name, Value::bool(true));
    match state {
        State::Value(value) => {
            let shown = ("value", super::redacted_as(&writable(value), Marks::NONE, SENSITIVE));
            [shown].into_iter().chain(value.contains_marks().then(|| flag("sensitive"))).collect()
        }
        State::Missing => vec![flag("missing")],
        State::Unknown => vec![flag("unknown")],
        State::Failed(failure) => vec![("error", error(failure))],
    }
}
