//! Parses scenarios and program output into values.

use std::fs;
use std::path::Path;

use strata_codec::{Limits, json, yaml};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_value::{Key, Map, Value};

pub(super) fn yaml(name: &str, text: &str) -> Result<Value, String> {
    let sources = SourceMap::default();
    let file = sources.add(name, text.into());
    let read = yaml::read(&file, yaml::Profile::Core, &Limits::default());
    read.map(|document| document.value).map_err(|errors| describe(&errors, &sources))
}

/// Parses JSON, keeping integers exact.
pub(super) fn json(name: &str, text: &str) -> Result<Value, String> {
    let sources = SourceMap::default();
    let file = sources.add(name, text.into());
    let read = json::read(&file, json::Mode::Strict, &Limits::default());
    read.map(|document| document.value).map_err(|errors| describe(&errors, &sources))
}

fn describe(errors: &Diagnostics, sources: &SourceMap) -> String {
    errors.concise(sources).collect::<Vec<_>>().join("\n")
}

pub(super) fn file(path: &Path) -> Result<String, String> {
    fs::read_to_string(path).map_err(|e| format!("{}: {e}", path.display()))
}

pub(super) fn get<'a>(map: &'a Map, key: &str) -> Option<&'a Value> {
    map.get(Key::new(key))
}

pub(super) fn text<'a>(value: &'a Value, what: &str) -> Result<&'a str, String> {
    value.as_str().ok_or_else(|| format!("{what} is not a string"))
}

pub(super) fn map<'a>(value: &'a Value, what: &str) -> Result<&'a Map, String> {
    value.as_map().ok_or_else(|| format!("{what} is not a map"))
}

pub(super) fn list<'a>(value: &'a Value, what: &str) -> Result<&'a [Value], String> {
    value.as_seq().map(|seq| &**seq).ok_or_else(|| format!("{what} is not a list"))
}

pub(super) fn int(value: &Value, what: &str) -> Result<u64, String> {
    let int = value.as_int().and_then(|n| u64::try_from(n).ok());
    int.ok_or_else(|| format!("{what} is not a number"))
}

pub(super) fn strings(value: &Value, what: &str) -> Result<Vec<String>, String> {
    list(value, what)?.iter().map(|v| text(v, what).map(str::to_owned)).collect()
}

/// Returns the entries of a map with string keys.
pub(super) fn pairs<'a>(
    value: &'a Value,
    what: &str,
) -> Result<Vec<(&'static str, &'a Value)>, String> {
    let pair = |entry: &'a strata_value::Entry| {
        let key = entry.key.as_str().ok_or_else(|| format!("a key of {what} is not a string"))?;
        Ok((key, &entry.value))
    };
    map(value, what)?.iter().map(pair).collect()
}
