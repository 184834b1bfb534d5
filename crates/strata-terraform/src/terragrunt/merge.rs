//! Merges what a unit sets over what an include does (Terragrunt, "`include`").

use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Map, Value};

use super::file::error;
use crate::traces::Traces;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Strategy {
    Shallow,
    Deep,
}

/// An object whose names may not all be known.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    pub known: Map,
    /// Any other name may have this unknown value.
    pub rest: Option<Value>,
}

pub(super) struct Merger<'m> {
    pub strategy: Strategy,
    pub traces: &'m mut Traces,
}

impl Members {
    /// Returns `None` unless the value is an object, null or unknown.
    pub(super) fn of(value: &Value) -> Option<Self> {
        let (plain, marks) = value.unmark();
        match plain.as_map() {
            Some(map) => {
                let known = map.map_values(|_, it| it.value.clone().marked(marks));
                Some(Self { known, rest: None })
            }
            None if plain.is_null() => Some(Self::default()),
            None if plain.is_known() => None,
            None => Some(Self { known: Map::default(), rest: Some(value.clone()) }),
        }
    }

    pub(super) fn to_value(&self, traces: &mut Traces) -> Value {
        let known = Value::object(self.known.clone());
        match &self.rest {
            Some(rest) if self.known.is_empty() => rest.clone(),
            // The trace of `rest` must stay as it is, so this one goes to a known value.
            Some(rest) => traces.joined(&[&self.known.entries()[0].value, &known, rest]),
            None => known,
        }
    }
}

impl Merger<'_> {
    /// The last one wins.
    pub(super) fn all(&mut self, all: &[Members]) -> Result<Members, Diagnostics> {
        all.iter().try_fold(Members::default(), |lower, upper| self.inputs(&lower, upper))
    }

    pub(super) fn inputs(
        &mut self,
        lower: &Members,
        upper: &Members,
    ) -> Result<Members, Diagnostics> {
        let mut known = Vec::new();
        for entry in lower.known.iter().filter(|it| upper.known.get(it.key).is_none()) {
            let uncertain = upper.rest.as_ref().map(|it| self.traces.joined(&[&entry.value, it]));
            known.push((entry.key, uncertain.unwrap_or_else(|| entry.value.clone())));
        }
        for entry in &upper.known {
            let value = match lower.known.get(entry.key).or(lower.rest.as_ref()) {
                Some(below) => self.value(below, &entry.value)?,
                None => entry.value.clone(),
            };
            known.push((entry.key, value));
        }
        let rest = match (&lower.rest, &upper.rest) {
            (Some(below), Some(above)) => Some(self.traces.joined(&[above, below])),
            (one, other) => one.clone().or_else(|| other.clone()),
        };
        Ok(Members { known: Map::from_iter(known), rest })
    }

    /// Merges all but the inputs.
    pub(super) fn settings(&mut self, lower: &Map, upper: &Map) -> Result<Map, Diagnostics> {
        by_name(lower, upper, |name, below, above| match name.as_str().unwrap_or_default() {
            "terraform" => within(below, above, |name, below, above| match name.as_str() {
                Some("extra_arguments" | "before_hook" | "after_hook" | "error_hook") => {
                    within(below, above, |_, _, block| Ok(block.clone()))
                }
                _ => self.value(below, above),
            }),
            "generate" => within(below, above, |name, _, block| match self.strategy {
                Strategy::Deep => Ok(block.clone()),
                Strategy::Shallow => Err(error(format!("an include also generates `{name}`"))
                    .at(span_of(block), "")
                    .hint("rename one of the blocks, or set `merge_strategy = \"deep\"`")
                    .into()),
            }),
            "dependency" | "feature" => within(below, above, |_, a, b| self.value(a, b)),
            "dependencies" => {
                Merger { strategy: Strategy::Deep, traces: self.traces }.value(below, above)
            }
            "remote_state" => Ok(above.clone()),
            _ => self.value(below, above),
        })
    }

    /// The limit on the depth of values bounds the recursion.
    fn value(&mut self, lower: &Value, upper: &Value) -> Result<Value, Diagnostics> {
        let ((below, lower_marks), (above, upper_marks)) = (lower.unmark(), upper.unmark());
        let is_scalar = above.is_known() && above.as_seq().is_none() && above.as_map().is_none();
        if self.strategy == Strategy::Shallow || is_scalar || below.is_null() {
            return Ok(upper.clone());
        }
        if !below.is_known() || !above.is_known() {
            return Ok(self.traces.joined(&[upper, lower]));
        }
        let merged = match (below.as_seq(), above.as_seq()) {
            (Some(first), Some(second)) => Value::tuple([&first[..], &second[..]].concat()),
            (None, Some(_)) => {
                return Err(error("a deep merge cannot put a list over another kind of value")
                    .at(span_of(upper), "")
                    .label(span_of(lower), "this is no list")
                    .hint("make both lists")
                    .into());
            }
            _ => within(&below, &above, |_, a, b| self.value(a, b))?,
        };
        Ok(merged.marked(lower_marks | upper_marks).at(upper.origin()))
    }
}

pub(super) fn span_of(value: &Value) -> Span {
    value.origin().address().map_or(Span::NONE, Span::at)
}

/// Like [`by_name`], if both values are objects.
fn within(
    lower: &Value,
    upper: &Value,
    of_both: impl FnMut(Key, &Value, &Value) -> Result<Value, Diagnostics>,
) -> Result<Value, Diagnostics> {
    let (Some(below), Some(above)) = (lower.as_map(), upper.as_map()) else {
        return Ok(upper.clone());
    };
    Ok(Value::object(by_name(below, above, of_both)?).at(upper.origin()))
}

/// A name that both have stays at its place in `lower`.
fn by_name(
    lower: &Map,
    upper: &Map,
    mut of_both: impl FnMut(Key, &Value, &Value) -> Result<Value, Diagnostics>,
) -> Result<Map, Diagnostics> {
    let mut all = Vec::new();
    for entry in lower {
        all.push(match upper.get(entry.key) {
            Some(above) => (entry.key, of_both(entry.key, &entry.value, above)?),
            None => (entry.key, entry.value.clone()),
        });
    }
    let own = upper.iter().filter(|it| lower.get(it.key).is_none());
    Ok(all.into_iter().chain(own.map(|it| (it.key, it.value.clone()))).collect())
}
