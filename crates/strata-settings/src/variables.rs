//! Environment variables as layers.
//!
//! Each variable is a small source file, named after it, so that its value has an origin like any other.

use std::mem::discriminant;
use std::sync::Arc;

use strata_codec::Limits;
use strata_diagnostics::SourceFile;
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use crate::shared::yaml_value;

/// Returns a layer that sets the one value of a variable. `below` has the keys that its name may mean.
pub(crate) fn layer(variable: &SourceFile, prefix: &str, below: &Map) -> Map {
    let name = variable.name()[prefix.len()..].trim_start_matches('_');
    if name.is_empty() {
        return Map::default();
    }
    let below = Value::map(below.clone());
    let mut overridden = Some(&below);
    let mut keys = Vec::new();
    for part in name.splitn(Limits::DEPTH as usize, "__") {
        let known = overridden.and_then(|outer| known_keys(part, outer));
        for key in known.unwrap_or_else(|| vec![Key::new(&part.to_lowercase())]) {
            overridden = overridden.and_then(|outer| outer.as_map()?.get(key));
            keys.push(key);
        }
    }

    // `#[serde(flatten)]` does not say which type a field needs, so the overridden value is the best guide.
    let typed = overridden.and_then(|old| parse_like(old, variable.text()));
    let origin = Origin::at(variable.base());
    let mut value = located(&typed.unwrap_or_else(|| Value::string(&**variable.text())), origin);
    for key in keys.into_iter().rev() {
        value = Value::map(vec![Entry { key, key_origin: origin, value }]).at(origin);
    }
    value.as_map().cloned().unwrap_or_default()
}

/// Returns the variable that an address belongs to.
pub(crate) fn at(address: u32, variables: &[Arc<SourceFile>]) -> Option<&SourceFile> {
    variables.iter().map(Arc::as_ref).find(|variable| variable.base() == address)
}

pub(crate) fn parse_bool(text: &str) -> Option<Value> {
    match text {
        "true" | "True" | "TRUE" | "1" => Some(Value::bool(true)),
        "false" | "False" | "FALSE" | "0" => Some(Value::bool(false)),
        _ => None,
    }
}

pub(crate) fn parse_number(text: &str) -> Option<Value> {
    // YAML would also take a comment or a tag.
    let is_one_word = text.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c));
    yaml_value(text).filter(|value| is_one_word && value.as_number().is_some())
}

/// Parses `[a, b]` or `{a: 1}`.
pub(crate) fn parse_collection(text: &str) -> Option<Value> {
    if text.starts_with(['[', '{']) { yaml_value(text) } else { None }
}

/// Parses a text as the kind of value that it overrides.
fn parse_like(old: &Value, text: &str) -> Option<Value> {
    match old.kind() {
        Kind::Bool(_) => parse_bool(text),
        Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => parse_number(text),
        kind @ (Kind::List(_) | Kind::Map(_)) => {
            parse_collection(text).filter(|new| discriminant(&new.kind()) == discriminant(&kind))
        }
        _ => None,
    }
}

/// Finds the existing path that a name such as `DB_POOL_SIZE` stands for. A whole key wins over a nested one.
fn known_keys(name: &str, outer: &Value) -> Option<Vec<Key>> {
    let name = normalized(name);
    let mut nested = None;
    for entry in outer.as_map()? {
        let Some(rest) = name.strip_prefix(&normalized(&entry.key.to_string())) else { continue };
        if rest.is_empty() {
            return Some(vec![entry.key]);
        }
        if nested.is_none()
            && let Some(rest) = rest.strip_prefix('_')
            && let Some(mut keys) = known_keys(rest, &entry.value)
        {
            keys.insert(0, entry.key);
            nested = Some(keys);
        }
    }
    nested
}

fn normalized(name: &str) -> String {
    name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "_")
}

/// Gives a value and all that is in it the origin of a variable.
fn located(value: &Value, origin: Origin) -> Value {
    let copy = match value.kind() {
        Kind::List(list) => {
            Value::list(list.iter().map(|element| located(element, origin)).collect::<Vec<_>>())
        }
        Kind::Map(map) => {
            let mut entries = Vec::new();
            for entry in map {
                let value = located(&entry.value, origin);
                entries.push(Entry { key: entry.key, key_origin: origin, value });
            }
            Value::map(entries)
        }
        _ => value.clone(),
    };
    copy.at(origin)
}
