//! Removing empty and duplicate elements.

use std::hash::{Hash, Hasher};

use hashbrown::HashSet;
use strata_value::{Kind, Type, Value};

use super::elements::list_like;
use super::join::strings;
use crate::{Body, Builtin, Parameter, ParameterType};

const ANY_LIST: ParameterType<'static> = ParameterType::List(&ParameterType::Any);

pub(super) const TABLE: &[Builtin] = &[
    Builtin::new(
        "compact",
        "Removes empty strings and nulls from a list.",
        &[Parameter::new(
            "list",
            ParameterType::List(&ParameterType::String),
            "The list of strings.",
        )],
        Body::Fixed(ParameterType::List(&ParameterType::String), |args| Ok(compact(&args[0]))),
    ),
    Builtin::new(
        "distinct",
        "Removes duplicates from a list, keeping the first of each.",
        &[Parameter::new("list", ANY_LIST, "The list.")],
        Body::Computed {
            result: |args| Ok(args[0].ty()),
            body: |args| Ok(distinct_elements(&args[0])),
        },
    ),
];

fn compact(list: &Value) -> Value {
    if list.contains_unknown() {
        return Value::unknown_of(Type::list(Type::String));
    }
    let is_nonempty = |text: &&Value| text.as_str().is_some_and(|text| !text.is_empty());
    let elements = list.as_seq().into_iter().flatten();
    strings(elements.filter(is_nonempty).cloned().collect())
}

fn distinct_elements(list: &Value) -> Value {
    if list.contains_unknown() {
        return Value::unknown_of(list.ty());
    }
    let elements = list.as_seq().map_or(&[][..], |seq| seq);
    let distinct = distinct(elements);
    if distinct.len() == elements.len() { list.clone() } else { list_like(list, distinct) }
}

/// Compares wholly known, unmarked values by HCL's rules: numbers by value, and nulls regardless of
/// type.
struct ByValue<'v>(&'v Value);

/// Values that differ only below this depth have the same hash.
const HASHED_LEVELS: u32 = 16;

impl PartialEq for ByValue<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.0.equals(other.0).as_bool() == Some(true)
    }
}

impl Eq for ByValue<'_> {}

impl Hash for ByValue<'_> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        hash(self.0, HASHED_LEVELS, state);
    }
}

fn hash(value: &Value, levels: u32, state: &mut impl Hasher) {
    match value.kind() {
        // Zero is the only number with two representations.
        Kind::Float(0.0) => Value::int(0).hash(state),
        Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => {
            seq.len().hash(state);
            let elements = if levels > 0 { seq.iter() } else { [].iter() };
            elements.for_each(|element| hash(element, levels - 1, state));
        }
        Kind::Map(_) | Kind::Object(_) => {
            let elements = value.elements().filter(|_| levels > 0);
            for (key, element) in elements.into_iter().flatten() {
                if let strata_value::ElementKey::Name(key) = key {
                    key.hash(state);
                }
                hash(element, levels - 1, state);
            }
        }
        _ => value.hash(state),
    }
}

/// A set of wholly known, unmarked values.
pub(super) struct Distinct<'v>(HashSet<ByValue<'v>>);

impl<'v> Distinct<'v> {
    fn insert(&mut self, value: &'v Value) -> bool {
        self.0.insert(ByValue(value))
    }

    pub(super) fn contains(&self, value: &Value) -> bool {
        self.0.contains(&ByValue(value))
    }
}

impl<'v> FromIterator<&'v Value> for Distinct<'v> {
    fn from_iter<I: IntoIterator<Item = &'v Value>>(values: I) -> Self {
        Self(values.into_iter().map(ByValue).collect())
    }
}

/// The values must be wholly known and unmarked.
pub(super) fn distinct(values: &[Value]) -> Vec<Value> {
    let mut seen = Distinct(HashSet::with_capacity(values.len()));
    values.iter().filter(|value| seen.insert(value)).cloned().collect()
}

/// Returns the values that occur an odd number of times. They must be wholly known and unmarked.
pub(super) fn odd<'v>(values: impl IntoIterator<Item = &'v Value>) -> Vec<Value> {
    let mut odd = HashSet::new();
    for value in values {
        if !odd.remove(&ByValue(value)) {
            odd.insert(ByValue(value));
        }
    }
    odd.into_iter().map(|ByValue(value)| value.clone()).collect()
}
