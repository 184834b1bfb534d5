//! Checks `register_when_stable` entries.

use std::net::IpAddr;

use strata_go::time::format_duration;
use strata_value::Value;

use super::{Checker, Properties};
use crate::duration::nanoseconds;
use crate::message::Unmarked;

pub(super) fn check(fields: Properties<'_>, checker: &mut Checker) {
    for (at, element) in fields.elements("register_when_stable").enumerate() {
        let Some(map) = element.as_map() else { continue };
        let path = format!("{}.register_when_stable[{at}]", fields.path);
        check_entry(Properties { map, origin: element.origin(), path: &path }, checker);
    }
}

fn check_entry(entry: Properties<'_>, checker: &mut Checker) {
    for field in ["cluster", "protocol", "service"] {
        let name = entry.text(field);
        let is_name = name.as_str().starts_with(|c: char| c.is_ascii_alphabetic())
            && name.as_str().bytes().all(|b| b.is_ascii_alphanumeric() || b"_-".contains(&b));
        checker.require(is_name, || {
            let message = if name.is_empty() {
                format!("a registration needs a `{field}`")
            } else {
                format!("{} is not a valid {field} name", name.shown())
            };
            entry
                .error(field, message)
                .hint("start with a letter; use letters, digits, `_` and `-`")
        });
    }
    let address = entry.text("address");
    checker.require(address.as_str().parse::<IpAddr>().is_ok(), || {
        let message = if address.is_empty() {
            "a registration needs an `address`".to_owned()
        } else {
            format!("{} is not a valid IP address", address.shown())
        };
        entry.error("address", message)
    });
    let port = entry.get("port").map(|port| port.reveal(port.marks()).as_int());
    match port {
        None => {
            checker
                .require_by_schema(false, || entry.error("port", "a registration needs a `port`"));
        }
        Some(port) => checker.require(port.is_some_and(|port| (1..=65535).contains(&port)), || {
            entry.error("port", "a port must be between 1 and 65535")
        }),
    }
    checker.require((1..=255).contains(&entry.integer("priority")), || {
        entry.error("priority", "`priority` must be between 1 and 255")
    });
}

/// Normalizes a `ttl` to `never`, a duration such as `10m0s`, or null if it is empty or zero.
/// Returns `None` if it is invalid.
pub(in crate::manifest) fn lifetime(given: &Value) -> Option<Value> {
    let text = Unmarked::of(given);
    match text.as_str().trim() {
        "" => return Some(Value::NULL),
        "never" => return Some(given.clone()),
        _ => {}
    }
    let nanoseconds = nanoseconds(text.as_str())?;
    if nanoseconds <= 0 {
        return Some(Value::NULL);
    }
    Some(Value::string(format_duration(nanoseconds)).marked(given.marks()))
}
