//! The `unique` strategy.

use strata_value::{Kind, Value};

use crate::distinct::{Distinct, all_distinct};
use crate::error::{MergeError, Role};
use crate::hash::not_plain;
use crate::log::{Decision, Journal, Log};

const EXPECTED: &str = "scalars and lists of plain data";

/// Handles a single source: a list is deduplicated but not flattened.
pub(crate) fn alone(value: &Value, journal: &mut Journal<'_, impl Log>) -> Value {
    match value.as_seq() {
        Some(elements) if !all_distinct(elements) => {
            let mut distinct = Distinct::with_capacity(elements.len());
            elements.iter().for_each(|element| insert(&mut distinct, element, journal));
            Value::list(distinct.into_vec()).at(value.origin())
        }
        _ => value.clone(),
    }
}

/// The elements found so far.
pub(crate) struct Elements {
    first: Value,
    /// `None` until a second value arrives. Until then, the first keeps its duplicates.
    distinct: Option<Distinct<Value>>,
}

impl Elements {
    pub(crate) const fn new(first: Value) -> Self {
        Self { first, distinct: None }
    }

    /// Adds the elements of a lower value.
    pub(crate) fn add(
        &mut self,
        value: &Value,
        journal: &mut Journal<'_, impl Log>,
    ) -> Result<(), MergeError> {
        // The first value is only checked once there is a second, and may still be a map or null.
        if let (None, Some(offending)) = (&self.distinct, not_plain(&self.first)) {
            return Err(MergeError::kind(Role::Higher, offending, EXPECTED));
        }
        check_lower(value)?;
        let distinct = self.distinct.get_or_insert_with(|| {
            let mut distinct = Distinct::with_capacity(1);
            flatten(&self.first, |element| insert(&mut distinct, element, journal));
            distinct
        });
        journal.record(|| Decision::Merged { high: self.first.origin(), low: value.origin() });
        flatten(value, |element| insert(distinct, element, journal));
        Ok(())
    }

    /// Returns the merged list, sharing the first value if nothing changed.
    pub(crate) fn finish(self) -> Value {
        let elements = self.distinct.map_or_else(
            || {
                let mut elements = Vec::new();
                flatten(&self.first, |element| elements.push(element.clone()));
                elements
            },
            Distinct::into_vec,
        );
        match self.first.as_seq() {
            Some(first) if **first == *elements => self.first,
            _ => Value::list(elements).at(self.first.origin()),
        }
    }
}

fn check_lower(value: &Value) -> Result<(), MergeError> {
    let offending = match value.kind() {
        Kind::Null | Kind::Map(_) | Kind::Object(_) => Some(value),
        Kind::Capsule(_) => None,
        _ => not_plain(value),
    };
    offending.map_or(Ok(()), |value| Err(MergeError::kind(Role::Lower, value, EXPECTED)))
}

fn insert(distinct: &mut Distinct<Value>, element: &Value, journal: &mut Journal<'_, impl Log>) {
    if let Some(kept) = distinct.insert(element.clone()) {
        let kept = kept.origin();
        journal.record(|| Decision::Duplicate { kept, lost: element.origin() });
    }
}

/// Visits the elements of nested lists in order. Any other value counts as one element.
fn flatten<'v>(value: &'v Value, mut each: impl FnMut(&'v Value)) {
    let Some(elements) = value.as_seq() else { return each(value) };
    let mut open = vec![elements.iter()];
    while let Some(elements) = open.last_mut() {
        match elements.next() {
            None => {
                open.pop();
            }
            Some(element) => match element.as_seq() {
                Some(inner) => open.push(inner.iter()),
                None => each(element),
            },
        }
    }
}
