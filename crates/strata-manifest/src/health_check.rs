//! Records in a catalog which rule its health checks follow.
//!
//! A check fails for any status but 0, unless it has `format = "nagios"`. In older bundles, all checks
//! follow the rule of Nagios, and most have no `format`. So a new bundle writes `format` into each check,
//! as null if the configuration has none. Older agents take that null for a missing property, whereas
//! they refuse a new property, a new value and a new member of the catalog.

use strata_value::{Entry, Key, Origin, Seq, Value};

use crate::Resource;

/// Gives each health check of a resource a `format`.
pub(crate) fn record_rule(resource: &mut Resource) {
    let Some(at) = resource.attributes.position(Key::new("health_check")) else { return };
    let (checks, marks) = resource.attributes.entries()[at].value.unmark();
    // The check of resources reports any other value.
    let Some(checks) = checks.as_seq() else { return };
    let checks = Value::tuple(Seq::new(checks.iter().map(with_format).collect()));
    resource.attributes =
        resource.attributes.with_changes([(at, checks.marked(marks))], Vec::new());
}

fn with_format(check: &Value) -> Value {
    let key = Key::new("format");
    let (unmarked, marks) = check.unmark();
    match unmarked.as_map() {
        Some(properties) if properties.get(key).is_none() => {
            let format = Entry { key, key_origin: Origin::NONE, value: Value::NULL };
            Value::object(properties.with_changes([], vec![format])).marked(marks)
        }
        _ => check.clone(),
    }
}
