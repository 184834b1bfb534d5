//! Builds nested hashes from path-value pairs (`[Hash, tree]`).

use std::collections::HashMap;

use strata_value::{Entry, Key, Origin, Value};

use super::MAX_DEPTH;
use super::collection::not_a_tree;
use super::error::Reason;
use super::view::{View, view, visible};

/// A part of the hash under construction.
enum Subtree {
    Leaf(Value),
    List(Vec<Subtree>),
    Hash { places: HashMap<Key, usize>, entries: Vec<(Key, Subtree)> },
}

/// Builds the hash; later pairs win. An empty path adds its value's entries to the root. With
/// `hash_leaves`, array values become hashes keyed by index.
pub(super) fn tree(pairs: Vec<(Value, Value)>, hash_leaves: bool) -> Result<Value, Reason> {
    let mut root = Subtree::empty();
    for (path, value) in pairs {
        let View::Array(path) = view(&path) else {
            return Err(not_a_tree());
        };
        if path.len() > MAX_DEPTH {
            return Err(format!("a path cannot have more than {MAX_DEPTH} steps").into());
        }
        if path.is_empty() {
            root.extend(&value)?;
            continue;
        }
        let mut at = &mut root;
        for step in path {
            at = at.step(step)?;
        }
        *at = if hash_leaves { array_as_hash(value, MAX_DEPTH) } else { Subtree::Leaf(value) };
    }
    Ok(root.finish())
}

impl Subtree {
    fn empty() -> Self {
        Self::Hash { places: HashMap::new(), entries: vec![] }
    }

    /// Expands a leaf so that a path can descend into it.
    fn open(&mut self) {
        let Self::Leaf(value) = self else {
            return;
        };
        let opened = match view(value) {
            View::Array(list) => Self::List(list.iter().cloned().map(Self::Leaf).collect()),
            View::Hash(map) => {
                let mut hash = Self::empty();
                for entry in map {
                    hash.insert(entry.key, Self::Leaf(entry.value.clone()));
                }
                hash
            }
            _ => return,
        };
        *self = opened;
    }

    fn insert(&mut self, key: Key, node: Self) {
        if let Self::Hash { places, entries } = self {
            if let Some(&at) = places.get(&key) {
                entries[at].1 = node;
            } else {
                places.insert(key, entries.len());
                entries.push((key, node));
            }
        }
    }

    /// Returns the child for a step, creating it if needed.
    fn step(&mut self, step: &Value) -> Result<&mut Self, Reason> {
        self.open();
        match self {
            Self::Hash { places, entries } => {
                let key = Key::of(&visible(step));
                let at = *places.entry(key).or_insert(entries.len());
                if at == entries.len() {
                    entries.push((key, Self::empty()));
                }
                Ok(&mut entries[at].1)
            }
            Self::List(list) => {
                let at = step.as_int().and_then(|n| usize::try_from(n).ok());
                let at = at.filter(|at| *at <= list.len());
                let at =
                    at.ok_or("an array index must name an existing element or the next one")?;
                if at == list.len() {
                    list.push(Self::empty());
                }
                Ok(&mut list[at])
            }
            Self::Leaf(_) => {
                Err("a path passes through a value that is not a hash or an array".into())
            }
        }
    }

    /// Adds the entries of a hash, or the elements of an array keyed by index.
    fn extend(&mut self, value: &Value) -> Result<(), Reason> {
        match view(value) {
            View::Array(list) => {
                for (at, element) in (0_i64..).zip(list) {
                    self.insert(Key::of(&Value::int(at)), Self::Leaf(element.clone()));
                }
            }
            View::Hash(map) => {
                for entry in map {
                    self.insert(entry.key, Self::Leaf(entry.value.clone()));
                }
            }
            _ => return Err("the value for an empty path must be an array or a hash".into()),
        }
        Ok(())
    }

    fn finish(self) -> Value {
        match self {
            Self::Leaf(value) => value,
            Self::List(list) => Value::list(list.into_iter().map(Self::finish).collect::<Vec<_>>()),
            Self::Hash { entries, .. } => {
                let entry = |(key, node): (Key, Self)| Entry {
                    key,
                    key_origin: Origin::NONE,
                    value: node.finish(),
                };
                Value::map(entries.into_iter().map(entry).collect::<Vec<_>>())
            }
        }
    }
}

/// Converts an array, and arrays directly nested in it, to hashes keyed by index.
fn array_as_hash(value: Value, depth: usize) -> Subtree {
    match (view(&value), depth.checked_sub(1)) {
        (View::Array(list), Some(depth)) => {
            let mut hash = Subtree::empty();
            for (at, element) in (0_i64..).zip(list) {
                hash.insert(Key::of(&Value::int(at)), array_as_hash(element.clone(), depth));
            }
            hash
        }
        _ => Subtree::Leaf(value),
    }
}
