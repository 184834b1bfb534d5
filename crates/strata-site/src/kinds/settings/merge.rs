//! The one rule of plain settings: maps merge, and everything else replaces.

use hashbrown::HashMap;
use strata_merge::{Lists, NoLog, Strategy};
use strata_value::{Entry, Key, Map, Value};

/// Merges a layer over those below it. Their keys keep their order, and new ones follow.
pub(crate) fn overlay(low: &Map, high: &Map) -> Map {
    if low.is_empty() {
        return high.clone();
    }
    let high = respelled(high, low).unwrap_or_else(|| high.clone());
    let layers = [Value::map(high), Value::map(low.clone())];
    let merged = strata_merge::merge(&Strategy::Overlay(Lists::Replace), &layers, &mut NoLog);
    let merged = merged.expect("the readers allow less nesting than a merge does");
    merged.as_ref().and_then(Value::as_map).cloned().unwrap_or_default()
}

/// Writes the keys of a layer as those below it do. Returns `None` if they all are already.
///
/// JSON has only `"443"`, and YAML usually `443`. Programs that read both take them as one key.
fn respelled(high: &Map, low: &Map) -> Option<Map> {
    let not_text = low.iter().map(|entry| entry.key).filter(|key| !key.is_text());
    let by_text: HashMap<Key, Key> = not_text.map(|key| (as_text(key), key)).collect();

    let mut entries: Option<Vec<Entry>> = None;
    for (at, entry) in high.iter().enumerate() {
        let other_spelling = || {
            let text = as_text(entry.key);
            low.entry(by_text.get(&text).copied().unwrap_or(text))
        };
        let Some(below) = low.entry(entry.key).or_else(other_spelling) else { continue };
        let maps = entry.value.as_map().zip(below.value.as_map());
        let inner = maps.and_then(|(high, low)| respelled(high, low));
        if inner.is_some() || below.key != entry.key {
            let own = &mut entries.get_or_insert_with(|| high.entries().to_vec())[at];
            own.key = below.key;
            if let Some(inner) = inner {
                own.value = Value::map(inner).at(entry.value.origin());
            }
        }
    }
    entries.map(Map::new)
}

fn as_text(key: Key) -> Key {
    if key.is_text() { key } else { Key::new(&key.to_string()) }
}
