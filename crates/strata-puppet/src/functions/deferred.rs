//! `call` with a `Deferred`, which makes the call at once instead of on the agent.

use strata_puppet_types::code::DEFERRED;
use strata_value::{Key, Value};

use super::Call;
use super::collections::{dig, option, variable_along};
use crate::eval::scopes::TOP;
use crate::eval::stop::{Outcome, Stop};
use crate::value::{self, View, key_value, marks_in, view};

/// Replaces each `Deferred` in a value with its result.
pub(super) fn resolved(call: &mut Call<'_, '_>, value: &Value) -> Outcome<Value> {
    if !marks_in(value).contains(DEFERRED) {
        return Ok(value.clone());
    }
    match view(value) {
        View::Deferred if value.marks() == DEFERRED => result(call, &value.reveal(DEFERRED)),
        View::Array(list) => Ok(Value::list(all_resolved(call, list)?).marked(value.marks())),
        View::Hash(map) => {
            let mut pairs = Vec::new();
            for entry in map {
                pairs.push((key_value(entry), resolved(call, &entry.value)?));
            }
            Ok(value::hash(pairs).marked(value.marks()))
        }
        _ => Err(Stop::Unsupported),
    }
}

fn all_resolved(call: &mut Call<'_, '_>, values: &[Value]) -> Outcome<Vec<Value>> {
    values.iter().map(|value| resolved(call, value)).collect()
}

fn result(call: &mut Call<'_, '_>, deferred: &Value) -> Outcome<Value> {
    // Neither accessor sees through a mark, so no error can name a secret.
    let name = option(deferred, "name").and_then(Value::as_str).ok_or(Stop::Unsupported)?;
    let given = option(deferred, "arguments").and_then(Value::as_seq).ok_or(Stop::Unsupported)?;
    let arguments = all_resolved(call, given)?;
    if let Some(variable) = name.strip_prefix('$') {
        let value = variable_along(call, &format!("::{variable}"), &[]);
        return dig(call, value, &arguments);
    }
    let span = call.span;
    call.evaluator.in_bare_scope(TOP, |it| it.call_function(Key::new(name), &arguments, None, span))
}
