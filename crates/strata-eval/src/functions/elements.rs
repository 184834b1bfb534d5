//! Helpers for the collection functions.

use std::sync::Arc;

use strata_value::{Entry, Key, Kind, Origin, Seq, Type, Value};

use crate::FunctionError;

/// Looks through a value's marks. The caller must apply them to the result.
pub(super) fn content(value: &Value) -> Kind<'_> {
    match value.kind() {
        Kind::Marked(marked) => marked.reveal(marked.marks()).unwrap_or(Kind::Null),
        kind => kind,
    }
}

/// The collection must be unmarked.
pub(super) fn element_type(collection: &Value) -> Option<Arc<Type>> {
    collection.ty().element().cloned()
}

/// Builds a list with the same element type as an unmarked list or set.
pub(super) fn list_like(collection: &Value, elements: Vec<Value>) -> Value {
    // The elements imply their type, unless the collection had to declare it.
    let declares = collection.as_seq().is_some_and(|seq| seq.element_type().is_some());
    let element = if declares || elements.is_empty() { element_type(collection) } else { None };
    Value::list(Seq::of_type(elements, element))
}

/// Sorts entries by key. The last duplicate wins.
pub(super) fn sorted_entries(entries: impl IntoIterator<Item = (Key, Value)>) -> Vec<Entry> {
    let entry = |(key, value)| Entry { key, key_origin: Origin::NONE, value };
    let mut entries: Vec<Entry> = entries.into_iter().map(entry).collect();
    // This sort is stable, and fast on presorted runs.
    entries.sort_by(|a, b| a.key.cmp_text(b.key));
    entries.dedup_by(|later, earlier| {
        let same = later.key == earlier.key;
        if same {
            std::mem::swap(later, earlier);
        }
        same
    });
    entries
}

pub(super) const fn is_sequence(ty: &Type) -> bool {
    matches!(ty, Type::List(_) | Type::Tuple(_))
}

/// Returns the elements of an unmarked list or tuple.
pub(super) fn sequence(value: &Value) -> Option<&Seq> {
    match value.kind() {
        Kind::List(seq) | Kind::Tuple(seq) => Some(seq),
        _ => None,
    }
}

pub(super) fn not_a_sequence(at: usize, found: &Type) -> FunctionError {
    let found_name = found.friendly_name();
    let error =
        FunctionError::argument(at, format!("a list or tuple is required, not {found_name}"));
    match found {
        Type::Set(_) => error.hint("sets are unordered; convert with `tolist`"),
        Type::Bool | Type::Number | Type::String => error.hint("wrap the value in brackets: `[…]`"),
        _ => error,
    }
}
