//! Reads the rows that `PuppetDB` returns for `inventory[certname, facts.os.family] {}`.
//!
//! Each column is a dotted path, so `{"facts.os.family": "Debian"}` stands for the facts
//! `{os: {family: Debian}}`. A name that has dots itself is quoted: `trusted.extensions."1.3.6"`.

use strata_codec::Limits;
use strata_value::{Entry, Key, Map, Value};

/// Whether a key of a row is a path into the facts or the certificate.
pub(super) fn is_column(name: &str) -> bool {
    name.starts_with("facts.") || name.starts_with("trusted.")
}

/// Replaces the dotted columns with nested maps. Returns `None` if a path is malformed.
pub(super) fn nested(row: &Map) -> Option<Map> {
    let mut columns = Vec::new();
    for entry in row {
        let name = entry.key.as_str()?;
        // PuppetDB gives null for a fact that the host lacks.
        if !entry.value.is_null() {
            let path = if is_column(name) { split(name)? } else { vec![entry.key] };
            columns.push((path, entry));
        }
    }
    // A whole map already has the values of the columns inside it.
    columns.sort_by_key(|(path, _)| path.len());
    let mut nested = Map::from_iter([(Key::new("facts"), Value::map(Map::default()))]);
    for (path, entry) in columns {
        nested = insert(&nested, &path, entry);
    }
    Some(nested)
}

fn split(mut rest: &str) -> Option<Vec<Key>> {
    let mut path = Vec::new();
    while path.len() < Limits::DEPTH as usize / 2 {
        let (name, after) = match rest.strip_prefix('"') {
            Some(quoted) => quoted.split_once('"')?,
            None => rest.split_at(rest.find('.').unwrap_or(rest.len())),
        };
        path.push(Key::new(name));
        if after.is_empty() {
            return Some(path);
        }
        rest = after.strip_prefix('.')?;
    }
    None
}

fn insert(map: &Map, path: &[Key], column: &Entry) -> Map {
    let Some((key, rest)) = path.split_first() else { return map.clone() };
    let value = match map.get(*key) {
        _ if rest.is_empty() => column.value.clone(),
        None => Value::map(insert(&Map::default(), rest, column)),
        Some(known) => match known.as_map() {
            Some(inner) => Value::map(insert(inner, rest, column)),
            None => known.clone(),
        },
    };
    let mut entries = map.entries().to_vec();
    entries.push(Entry { key: *key, key_origin: column.key_origin, value });
    Map::new(entries)
}
