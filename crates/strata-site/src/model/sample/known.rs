//! [`KnownFacts`]: the few facts that a [sample](super::Sample) knows, and helpers for the nested maps that hold facts.

use strata_lookup::{FactSource, UnknownFact};
use strata_value::{Key, Map, Value};

/// Facts of which only some parts are known. With `os.family`, both `os.name` and `os` as a whole are unknown.
#[derive(Clone, Default)]
pub struct KnownFacts {
    pub values: Map,
    /// The paths whose whole values are known.
    paths: Vec<Vec<Key>>,
}

impl KnownFacts {
    /// Sets a fact by its dotted name, such as `os.family`.
    pub fn set(&mut self, name: &str, value: Value) {
        self.set_at(&steps(name), value);
    }

    pub fn set_at(&mut self, path: &[Key], value: Value) {
        self.values = with_value(&self.values, path, value);
        self.paths.push(path.to_vec());
    }
}

impl FactSource for KnownFacts {
    fn fact(&self, name: Key, path: &[Key]) -> Result<Option<Value>, UnknownFact> {
        let covers = |known: &Vec<Key>| known[0] == name && path.starts_with(&known[1..]);
        if self.paths.iter().any(covers) {
            Ok(self.values.get(name).cloned())
        } else {
            Err(UnknownFact::of_sample())
        }
    }

    fn all(&self) -> Result<Map, UnknownFact> {
        Err(UnknownFact::of_sample())
    }

    fn names(&self) -> Vec<&str> {
        self.values.iter().filter_map(|entry| entry.key.as_str()).collect()
    }

    fn sample(&self) -> Option<&Map> {
        Some(&self.values)
    }
}

/// Splits `os.family` or `ec2.'a.b'` into its keys.
pub fn steps(name: &str) -> Vec<Key> {
    let mut is_quoted = false;
    let parts = name.split(|c| {
        is_quoted ^= c == '\'' || c == '"';
        c == '.' && !is_quoted
    });
    parts.map(|part| Key::new(part.trim_matches(['\'', '"']))).collect()
}

/// Returns a map that has a value at a path, and maps on the way there.
pub fn with_value(map: &Map, path: &[Key], value: Value) -> Map {
    let Some((first, rest)) = path.split_first() else { return map.clone() };
    let value = if rest.is_empty() {
        value
    } else {
        let inner = map.get(*first).and_then(Value::as_map).cloned().unwrap_or_default();
        Value::map(with_value(&inner, rest, value))
    };
    map.iter().map(|entry| (entry.key, entry.value.clone())).chain([(*first, value)]).collect()
}

/// Follows a dotted name through nested maps.
pub fn value_at<'m>(map: &'m Map, name: &str) -> Option<&'m Value> {
    value_along(map, &steps(name))
}

/// Follows a path through nested maps. An empty path leads to nothing.
pub fn value_along<'m>(map: &'m Map, path: &[Key]) -> Option<&'m Value> {
    let (first, rest) = path.split_first()?;
    rest.iter().try_fold(map.get(*first)?, |outer, key| outer.as_map()?.get(*key))
}

/// Merges two maps at all depths. `top` wins.
pub fn merged(base: &Map, top: &Map) -> Map {
    let top = top.map_values(|_, entry| {
        match (base.get(entry.key).and_then(Value::as_map), entry.value.as_map()) {
            (Some(base), Some(top)) => Value::map(merged(base, top)),
            _ => entry.value.clone(),
        }
    });
    strata_lookup::facts::overlay(base, &top)
}

/// Whether two maps have different values at a path that both have.
pub fn differ(one: &Map, other: &Map) -> bool {
    one.iter().any(|entry| {
        let Some(value) = other.get(entry.key) else { return false };
        match (entry.value.as_map(), value.as_map()) {
            (Some(one), Some(other)) => differ(one, other),
            _ => entry.value != *value,
        }
    })
}
