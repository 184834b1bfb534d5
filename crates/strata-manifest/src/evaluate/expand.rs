//! Expands `for_each` and `count` into instances.

use std::cmp::Ordering;

use strata_diagnostics::Diagnostic;
use strata_value::{Key, Kind, Map, Value};

use super::keys::KEYS;
use super::run::{Blocked, Run};
use super::scope::{entry, object, sensitive};
use crate::declaration::{Expansion, ExpansionKind};
use crate::limits::MAX_INSTANCES;
use crate::{BY_CONTENT, InstanceKey};

type ExpansionError = Box<Diagnostic>;

/// An instance's key, and the `each` or `count` variable for its body.
pub(super) type Expanded = (Option<InstanceKey>, Option<Map>);

impl Run<'_> {
    /// Returns the instances of a block, sorted by key.
    pub(super) fn expand(
        &mut self,
        instance: usize,
        expansion: Option<&Expansion>,
        existing: usize,
    ) -> Result<Vec<Expanded>, Blocked> {
        let Some(expansion) = expansion else { return Ok(vec![(None, None)]) };
        let value = self.value(instance, &expansion.uses, None, &expansion.expression)?;
        let value = value.reveal(BY_CONTENT);
        self.check_decided(&value, expansion.expression.span)?;
        let expanded = match expansion.kind {
            ExpansionKind::ForEach => for_each(&value),
            ExpansionKind::Count => count(&value),
        };
        let expanded = expanded.and_then(|instances| {
            let is_too_many = instances.len() + existing > MAX_INSTANCES;
            if is_too_many { Err(too_many()) } else { Ok(instances) }
        });
        expanded.map_err(|error| self.fail(error.at(expansion.expression.span, "")))
    }
}

/// Builds the value of a whole block: an object for `for_each`, a tuple for `count`, otherwise the
/// only instance.
pub(super) fn combine(
    expansion: Option<&Expansion>,
    instances: Vec<(Option<InstanceKey>, Value)>,
) -> Value {
    match expansion.map(|expansion| expansion.kind) {
        None => instances.into_iter().next().map_or(Value::NULL, |(_, value)| value),
        Some(ExpansionKind::Count) => {
            Value::tuple(instances.into_iter().map(|(_, value)| value).collect::<Vec<_>>())
        }
        Some(ExpansionKind::ForEach) => {
            let named = |(key, value)| match key {
                Some(InstanceKey::Name(name)) => Some(entry(name, value)),
                _ => None,
            };
            object(instances.into_iter().filter_map(named).collect())
        }
    }
}

fn for_each(value: &Value) -> Result<Vec<Expanded>, ExpansionError> {
    let secret = || sensitive("`for_each`", "its keys would appear in instance names").into();
    if !value.marks().is_empty() {
        return Err(secret());
    }
    let named = |name: Key, content: &Value| {
        let each = vec![entry(KEYS.key, name.to_value()), entry(KEYS.value, content.clone())];
        let each = [(KEYS.each, Value::object(Map::new(each)))];
        (Some(InstanceKey::Name(name)), Some(each.into_iter().collect()))
    };
    let mut instances: Vec<Expanded> = match value.kind() {
        Kind::Map(map) | Kind::Object(map) => {
            map.iter().map(|entry| named(entry.key, &entry.value)).collect()
        }
        Kind::Set(elements) => {
            let name = |element: &Value| match element.kind() {
                Kind::String(text) => Ok(named(Key::text(text), element)),
                Kind::Marked(_) => Err(secret()),
                _ => Err(not_iterable("a set whose elements are not strings").into()),
            };
            elements.iter().map(name).collect::<Result<_, _>>()?
        }
        Kind::List(_) | Kind::Tuple(_) => {
            let hint = "use `toset(…)` for a list of strings, or build a map: `{ for x in … : x.name => x }`";
            return Err(not_iterable("a list").hint(hint).into());
        }
        _ => return Err(not_iterable(&value.kind_phrase()).into()),
    };
    instances.sort_by(|(a, _), (b, _)| match (a, b) {
        (Some(InstanceKey::Name(a)), Some(InstanceKey::Name(b))) => a.cmp_text(*b),
        _ => Ordering::Equal,
    });
    Ok(instances)
}

fn count(value: &Value) -> Result<Vec<Expanded>, ExpansionError> {
    if !value.marks().is_empty() {
        return Err(sensitive("`count`", "the number of instances would reveal the value").into());
    }
    if value.as_number().is_none() {
        let message = format!("`count` must be a number, found {}", value.kind_phrase());
        let error = Diagnostic::error("config-expansion", message);
        return Err(error.note("values are not converted automatically").into());
    }
    let not = |what: &str| {
        Box::new(Diagnostic::error("config-expansion", format!("`count` must be {what}")))
    };
    let Some(whole) = value.as_whole() else { return Err(not("an integer")) };
    if whole < 0.into() {
        return Err(not("zero or more"));
    }
    let number = usize::try_from(&whole).ok().filter(|number| *number <= MAX_INSTANCES);
    let numbered = |index: usize| {
        let number = entry(KEYS.index, Value::count(i64::try_from(index).unwrap_or(i64::MAX)));
        let count = [(KEYS.count, Value::object(Map::new(vec![number])))];
        (Some(InstanceKey::Index(index as u64)), Some(count.into_iter().collect()))
    };
    Ok((0..number.ok_or_else(too_many)?).map(numbered).collect())
}

fn not_iterable(what: &str) -> Diagnostic {
    let message = format!("`for_each` cannot iterate over {what}");
    Diagnostic::error("config-expansion", message).note(
        "every instance needs a name, so `for_each` takes a map, an object or a set of strings",
    )
}

fn too_many() -> ExpansionError {
    let message = format!("a host has more than {MAX_INSTANCES} instances");
    Diagnostic::error("config-limit", message).into()
}
