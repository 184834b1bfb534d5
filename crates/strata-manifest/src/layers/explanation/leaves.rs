//! Finds a variable's leaves and the sources that set them.

use hashbrown::HashMap;
use strata_value::{Key, Map, Value};

use super::Source;
use super::removed::Tree;

/// A value that is not a map, or an empty map from which nothing was removed.
pub(super) struct Leaf<'a> {
    pub(super) path: &'a [Key],
    pub(super) winner: Winner,
    /// The other sources that set this path, highest first.
    pub(super) shadowed: &'a [Source],
}

pub(super) enum Winner {
    Selected(Source),
    /// The index of the layer that removed the leaf.
    Removed(usize),
}

/// Visits a variable's leaves in path order, in time linear in `supplied`.
///
/// `current` is the final value. `supplied` has each source's value, highest first.
pub(super) fn leaves(
    name: Key,
    current: &Value,
    removed: Option<&Tree>,
    supplied: Vec<(Source, &Value)>,
    visit: &mut impl FnMut(Leaf<'_>),
) {
    walk(&mut vec![name], Some(current), removed, supplied, visit);
}

/// The depth limit on inputs bounds the recursion.
fn walk(
    path: &mut Vec<Key>,
    current: Option<&Value>,
    removed: Option<&Tree>,
    supplied: Vec<(Source, &Value)>,
    visit: &mut impl FnMut(Leaf<'_>),
) {
    let keys = keys_below(current, removed);
    if keys.is_empty() {
        return leaf(path, current, removed, &supplied, visit);
    }
    let mut below: HashMap<Key, Vec<(Source, &Value)>> = HashMap::new();
    for (source, value) in supplied {
        for entry in value.as_map().into_iter().flatten() {
            below.entry(entry.key).or_default().push((source, &entry.value));
        }
    }
    for key in keys {
        path.push(key);
        let current = current.and_then(Value::as_map).and_then(|map| map.get(key));
        let removed = removed.and_then(|tree| tree.children.get(&key));
        walk(path, current, removed, below.remove(&key).unwrap_or_default(), visit);
        path.pop();
    }
}

/// Lists the child keys in order. Includes removed keys, unless another kind of value has replaced
/// the map.
fn keys_below(current: Option<&Value>, removed: Option<&Tree>) -> Vec<Key> {
    let map = current.and_then(Value::as_map);
    let mut keys: Vec<Key> = map.map_or_default(Map::entries).iter().map(|e| e.key).collect();
    if let Some(tree) = removed
        && (current.is_none() || map.is_some())
    {
        keys.extend(tree.children.keys().copied());
    }
    keys.sort_by(|a, b| a.cmp_text(*b));
    keys.dedup();
    keys
}

fn leaf(
    path: &[Key],
    current: Option<&Value>,
    removed: Option<&Tree>,
    supplied: &[(Source, &Value)],
    visit: &mut impl FnMut(Leaf<'_>),
) {
    let mut sources = supplied.iter().map(|(source, _)| *source);
    let winner = match (current, removed.and_then(|tree| tree.by)) {
        (Some(_), _) => sources.next().map(Winner::Selected),
        (None, by) => by.map(Winner::Removed),
    };
    if let Some(winner) = winner {
        visit(Leaf { path, winner, shadowed: &sources.collect::<Vec<_>>() });
    }
}
