//! Replaces unknown values with what they are.

use strata_value::opaque::{AFTER_APPLY, UNSET, is_placeholder};
use strata_value::{Kind, Seq, Step, Value};

use crate::{Cause, Source};

/// Replaces each unknown value with the result of `replace` for its path.
pub fn replace_unknown(value: &Value, replace: &mut dyn FnMut(&[Step], &Value) -> Value) -> Value {
    walk(value, &mut Vec::new(), replace)
}

fn walk(
    value: &Value,
    path: &mut Vec<Step>,
    replace: &mut dyn FnMut(&[Step], &Value) -> Value,
) -> Value {
    if !value.contains_unknown() {
        return value.clone();
    }
    if !value.is_known() {
        return replace(path, value);
    }
    let mut inner = |step: Step, value: &Value| {
        path.push(step);
        let value = walk(value, path, replace);
        path.pop();
        value
    };
    let mut elements =
        |all: &Seq| all.iter().enumerate().map(|(at, it)| inner(at.into(), it)).collect::<Vec<_>>();
    let replaced = match value.kind() {
        Kind::List(all) => Value::list(elements(all)),
        Kind::Tuple(all) => Value::tuple(elements(all)),
        Kind::Set(all) => Value::set_in_order(elements(all)),
        Kind::Map(map) => Value::map(map.map_values(|_, it| inner(Step::Key(it.key), &it.value))),
        Kind::Object(map) => {
            Value::object(map.map_values(|_, it| inner(Step::Key(it.key), &it.value)))
        }
        Kind::Marked(_) => walk(&value.unmark().0, path, replace).marked(value.marks()),
        _ => value.clone(),
    };
    replaced.at(value.origin())
}

/// Returns a placeholder if only variables without a value keep a value from being known.
pub fn unset_placeholder(causes: &[Cause]) -> Option<String> {
    let is_unset = !causes.is_empty() && causes.iter().all(|it| it.source == Source::Variable);
    let names: Vec<_> = causes.iter().map(|it| it.address.as_str()).collect();
    is_unset.then(|| format!("{UNSET}{})", names.join(", ")))
}

impl Cause {
    /// Whether a value has a string that only names the causes of an unknown value.
    pub fn has_placeholder_in(value: &Value) -> bool {
        let value = value.unmark_deep().0;
        let mut texts = value.leaves().filter_map(|(_, leaf)| leaf.as_str());
        texts.any(is_placeholder)
    }
}

/// Returns the placeholder that fits the causes.
pub(crate) fn described(causes: &[Cause]) -> String {
    unset_placeholder(causes).unwrap_or_else(|| placeholder(causes))
}

/// For example `(known after apply: resource aws_instance.web.id)`. Terraform's console has the same
/// words before the colon.
pub fn placeholder(causes: &[Cause]) -> String {
    let named: Vec<String> = causes.iter().take(3).map(Cause::to_string).collect();
    let (colon, more) =
        (if named.is_empty() { "" } else { ": " }, if causes.len() > 3 { ", …" } else { "" });
    format!("{AFTER_APPLY}{colon}{}{more})", named.join(", "))
}
