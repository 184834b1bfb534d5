//! Merges the values of a unit over the values of an include (Terragrunt, "`include`").
//!
//! The *upper* value is the unit's, and wins. The *lower* one is the include's. For example, `{ a = [2] }`
//! over `{ a = [1], b = 1 }` gives `a = [2]` in a shallow merge, and `a = [1, 2]` in a deep one. Both keep `b`.

use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Map, Value};

use super::file::error;
use crate::traces::Traces;

/// The `merge_strategy` of an include.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Strategy {
    Shallow,
    Deep,
}

/// An object whose names may not all be known.
#[derive(Clone, Debug, Default)]
pub(super) struct PartialObject {
    pub known: Map,
    /// An unknown value that any name outside `known` may have.
    pub unknown_rest: Option<Value>,
    /// The names whose values are unknown only because the rest may override them.
    pub overridable: Vec<Key>,
}

/// Merges values with one strategy. An unknown result gets its trace in `traces`.
pub(super) struct Merger<'m> {
    pub strategy: Strategy,
    pub traces: &'m mut Traces,
}

impl PartialObject {
    /// Converts a value. Returns `None` unless it is an object, null or unknown.
    pub(super) fn of(value: &Value) -> Option<Self> {
        let (plain, marks) = value.unmark();
        match plain.as_map() {
            Some(map) => {
                let known = map.map_values(|_, entry| entry.value.clone().marked(marks));
                Some(Self { known, ..Self::default() })
            }
            None if plain.is_null() => Some(Self::default()),
            None if plain.is_known() => None,
            None => Some(Self { unknown_rest: Some(value.clone()), ..Self::default() }),
        }
    }

    /// Returns the object, or an unknown value if some names are unknown.
    pub(super) fn to_value(&self, traces: &mut Traces) -> Value {
        let known = Value::object(self.known.clone());
        match &self.unknown_rest {
            Some(rest) if self.known.is_empty() => rest.clone(),
            Some(rest) => {
                // The result takes the origin of the first value here. That must not be `rest`, whose
                // trace has to stay as it is.
                let first_known = &self.known.entries()[0].value;
                traces.joined(&[first_known, &known, rest])
            }
            None => known,
        }
    }
}

impl Merger<'_> {
    /// Merges several objects of inputs. The last one wins.
    pub(super) fn layers(
        &mut self,
        layers: &[PartialObject],
    ) -> Result<PartialObject, Diagnostics> {
        let mut merged = PartialObject::default();
        for upper in layers {
            merged = self.inputs(&merged, upper)?;
        }
        Ok(merged)
    }

    /// Merges two objects of inputs.
    pub(super) fn inputs(
        &mut self,
        lower: &PartialObject,
        upper: &PartialObject,
    ) -> Result<PartialObject, Diagnostics> {
        let mut known = Vec::new();
        let mut overridable = upper.overridable.clone();
        for entry in &lower.known {
            if upper.known.get(entry.key).is_some() {
                continue;
            }
            let becomes_unknown = upper.unknown_rest.is_some() && !entry.value.contains_unknown();
            if becomes_unknown || lower.overridable.contains(&entry.key) {
                overridable.push(entry.key);
            }
            let value = match &upper.unknown_rest {
                // The unknown part of `upper` may override this name.
                Some(rest) => self.traces.joined(&[&entry.value, rest]),
                None => entry.value.clone(),
            };
            known.push((entry.key, value));
        }
        for entry in &upper.known {
            let value = match lower.known.get(entry.key).or(lower.unknown_rest.as_ref()) {
                Some(lower_value) => self.value(lower_value, &entry.value)?,
                None => entry.value.clone(),
            };
            known.push((entry.key, value));
        }
        let unknown_rest = match (&lower.unknown_rest, &upper.unknown_rest) {
            (Some(lower_rest), Some(upper_rest)) => {
                Some(self.traces.joined(&[upper_rest, lower_rest]))
            }
            (Some(only), None) | (None, Some(only)) => Some(only.clone()),
            (None, None) => None,
        };
        Ok(PartialObject { known: Map::from_iter(known), unknown_rest, overridable })
    }

    /// Merges everything but the inputs.
    pub(super) fn settings(&mut self, lower: &Map, upper: &Map) -> Result<Map, Diagnostics> {
        merge_maps(lower, upper, |name, lower, upper| self.setting(name, lower, upper))
    }

    /// Merges a setting that both files have. Some settings have rules of their own.
    fn setting(&mut self, name: Key, lower: &Value, upper: &Value) -> Result<Value, Diagnostics> {
        match name.as_str().unwrap_or_default() {
            "terraform" => merge_objects(lower, upper, |name, lower, upper| {
                self.member_of_terraform(name, lower, upper)
            }),
            "generate" => {
                merge_objects(lower, upper, |label, _, block| self.repeated_generate(label, block))
            }
            "dependency" | "feature" => self.members(lower, upper),
            "dependencies" => {
                Merger { strategy: Strategy::Deep, traces: self.traces }.value(lower, upper)
            }
            "remote_state" => Ok(upper.clone()),
            _ => self.value(lower, upper),
        }
    }

    fn member_of_terraform(
        &mut self,
        name: Key,
        lower: &Value,
        upper: &Value,
    ) -> Result<Value, Diagnostics> {
        match name.as_str() {
            // A block replaces the whole block with the same label.
            Some("extra_arguments" | "before_hook" | "after_hook" | "error_hook") => {
                merge_objects(lower, upper, |_, _, upper_block| Ok(upper_block.clone()))
            }
            _ => self.value(lower, upper),
        }
    }

    /// Handles a `generate` block whose label both files use. Only a deep merge allows that.
    fn repeated_generate(&self, label: Key, upper_block: &Value) -> Result<Value, Diagnostics> {
        match self.strategy {
            Strategy::Deep => Ok(upper_block.clone()),
            Strategy::Shallow => Err(error(format!("an include also generates `{label}`"))
                .at(span_of(upper_block), "")
                .hint("rename one of the blocks, or set `merge_strategy = \"deep\"`")
                .into()),
        }
    }

    /// Merges two objects member by member.
    fn members(&mut self, lower: &Value, upper: &Value) -> Result<Value, Diagnostics> {
        merge_objects(lower, upper, |_, lower, upper| self.value(lower, upper))
    }

    /// Merges two values by the strategy. The limit on the depth of values bounds the recursion.
    fn value(&mut self, lower: &Value, upper: &Value) -> Result<Value, Diagnostics> {
        let (plain_lower, lower_marks) = lower.unmark();
        let (plain_upper, upper_marks) = upper.unmark();
        let upper_is_scalar = plain_upper.is_known()
            && plain_upper.as_seq().is_none()
            && plain_upper.as_map().is_none();
        if self.strategy == Strategy::Shallow || upper_is_scalar || plain_lower.is_null() {
            return Ok(upper.clone());
        }
        if !plain_lower.is_known() || !plain_upper.is_known() {
            return Ok(self.traces.joined(&[upper, lower]));
        }
        let merged = match (plain_lower.as_seq(), plain_upper.as_seq()) {
            (Some(first), Some(second)) => Value::tuple([&first[..], &second[..]].concat()),
            (None, Some(_)) => {
                return Err(error("a deep merge cannot put a list over another kind of value")
                    .at(span_of(upper), "")
                    .label(span_of(lower), "this is no list")
                    .hint("make both lists")
                    .into());
            }
            _ => self.members(&plain_lower, &plain_upper)?,
        };
        Ok(merged.marked(lower_marks | upper_marks).at(upper.origin()))
    }
}

pub(super) fn span_of(value: &Value) -> Span {
    strata_codec::span(value.origin())
}

/// Merges two values with [`merge_maps`] if both are objects. Otherwise `upper` wins.
fn merge_objects(
    lower: &Value,
    upper: &Value,
    merge_common: impl FnMut(Key, &Value, &Value) -> Result<Value, Diagnostics>,
) -> Result<Value, Diagnostics> {
    let (Some(lower_map), Some(upper_map)) = (lower.as_map(), upper.as_map()) else {
        return Ok(upper.clone());
    };
    Ok(Value::object(merge_maps(lower_map, upper_map, merge_common)?).at(upper.origin()))
}

/// Joins two maps. A name that both have gets its value from `merge_common`, and keeps its position in `lower`.
fn merge_maps(
    lower: &Map,
    upper: &Map,
    mut merge_common: impl FnMut(Key, &Value, &Value) -> Result<Value, Diagnostics>,
) -> Result<Map, Diagnostics> {
    let mut merged = Vec::new();
    for entry in lower {
        let value = match upper.get(entry.key) {
            Some(upper_value) => merge_common(entry.key, &entry.value, upper_value)?,
            None => entry.value.clone(),
        };
        merged.push((entry.key, value));
    }
    for entry in upper {
        if lower.get(entry.key).is_none() {
            merged.push((entry.key, entry.value.clone()));
        }
    }
    Ok(Map::from_iter(merged))
}
