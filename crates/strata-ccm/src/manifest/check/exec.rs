//! Checks `exec` resources.

use super::{Checker, Properties, check_references};
use crate::duration::nanoseconds;
use crate::interpolate::may_hold_expression;
use crate::message::Unmarked;

pub(super) fn check(fields: Properties<'_>, checker: &mut Checker) {
    if checker.checks_schema {
        checker.require_one_of(fields, "ensure", &["present", "absent"]);
    }
    let timeout = fields.text("timeout");
    checker.require(timeout.is_empty() || nanoseconds(timeout.as_str()).is_some(), || {
        fields
            .error("timeout", format!("{} is not a valid duration", timeout.shown()))
            .hint("write `30s`, `5m` or `1h30m`")
    });
    let name = fields.text("name");
    if let Err(reason) = crate::words::split(name.as_str()) {
        checker.push(
            fields.error("name", format!("{} is not a valid command: {reason}", name.shown())),
        );
    }
    for subscription in fields.elements("subscribe").map(Unmarked::of) {
        checker.require(subscription.as_str().matches('#').count() <= 1, || {
            let message = format!("{} has more than one `#`", subscription.shown());
            fields.error("subscribe", message)
        });
    }
    check_references(fields, "subscribe", checker);
    check_path(fields, checker);
    for variable in fields.elements("environment").map(Unmarked::of) {
        check_variable(fields, &variable, checker);
    }
}

fn check_path(fields: Properties<'_>, checker: &mut Checker) {
    let path = fields.text("path");
    if path.is_empty() {
        return;
    }
    checker.require(path.as_str().split(':').all(|dir| dir.starts_with('/')), || {
        fields
            .error("path", format!("{} must contain only absolute directories", path.shown()))
            .hint("separate them with `:`, for example `/usr/bin:/bin`")
    });
}

/// Checks `NAME=value`, which may still contain deferred templates.
fn check_variable(fields: Properties<'_>, variable: &Unmarked, checker: &mut Checker) {
    let error = |reason: &str| {
        let message = format!("{} is not a valid environment variable: {reason}", variable.shown());
        fields.error("environment", message).hint("write `NAME=value`")
    };
    match variable.as_str().split_once('=') {
        None => checker.push(error("it has no `=`")),
        Some(("", _)) => checker.push(error("it has no name")),
        Some((_, "")) => checker.push(error("it has no value")),
        Some((name, _)) => {
            let has_template = may_hold_expression(variable.as_str());
            let is_name = !name.starts_with(|c: char| c.is_ascii_digit())
                && name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_');
            checker.require_by_schema(has_template || is_name, || {
                error("the name must use letters, digits and `_`, and not start with a digit")
            });
        }
    }
}
