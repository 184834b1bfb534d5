//! The one rule of plain settings: maps merge, and everything else replaces.
//!
//! A property test holds this to the strategy `overlay` of `strata-merge`. That crate needs a regex
//! engine for other strategies, which a small library cannot afford.

use hashbrown::HashMap;
use strata_value::{Entry, Key, Map, Value};

/// Merges a layer over those below it. Their keys keep their order, and new ones follow.
pub fn overlay(low: &Map, high: &Map) -> Map {
    if low.is_empty() {
        return high.clone();
    }
    changed(low, high).unwrap_or_else(|| low.clone())
}

/// Returns `None` if `high` sets nothing, as in `db: {}`. Then `low` keeps its origins.
///
/// The readers limit the depth of values, and so the recursion.
fn changed(low: &Map, high: &Map) -> Option<Map> {
    // JSON has only `"443"`, and YAML usually `443`. Programs that read both take them as one key.
    let mut by_text = HashMap::new();
    for (position, entry) in low.iter().enumerate() {
        if !entry.key.is_text() {
            by_text.insert(as_text(entry.key), position);
        }
    }

    let mut entries = low.entries().to_vec();
    let mut is_changed = false;
    for entry in high {
        let position = low.position(entry.key).or_else(|| {
            let text = as_text(entry.key);
            by_text.get(&text).copied().or_else(|| low.position(text))
        });
        match position {
            None => entries.push(entry.clone()),
            Some(position) => {
                let below = &low.entries()[position];
                let Some(value) = changed_value(&below.value, &entry.value) else { continue };
                entries[position] = Entry { key: below.key, key_origin: entry.key_origin, value };
            }
        }
        is_changed = true;
    }
    is_changed.then(|| low.with_entries(entries.len(), |position| entries[position].clone()))
}

fn changed_value(low: &Value, high: &Value) -> Option<Value> {
    match (low.as_map(), high.as_map()) {
        (Some(low), Some(map)) => Some(Value::map(changed(low, map)?).at(high.origin())),
        _ => Some(high.clone()),
    }
}

fn as_text(key: Key) -> Key {
    if key.is_text() { key } else { Key::new(&key.to_string()) }
}
