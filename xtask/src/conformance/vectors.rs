//! Reads and runs the JSON Lines vectors of the HCL, CCM and Puppet suites.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use base64ct::{Base64, Encoding};
use serde_json::Value;

use super::{Failure, Suite};

/// Reads one JSON object per line. Only LF ends a line.
pub(super) fn read(path: &Path) -> Result<Vec<Value>, String> {
    let at = |e: &dyn std::fmt::Display| format!("{}: {e}", path.display());
    let text = fs::read_to_string(path).map_err(|e| at(&e))?;
    let lines = text.split('\n').filter(|line| !line.is_empty());
    lines.map(|line| serde_json::from_str(line).map_err(|e| at(&e))).collect()
}

/// Runs a case and records its result. A panic counts as a failure.
pub(super) fn check(suite: &mut Suite, name: &str, check: impl FnOnce() -> Result<(), String>) {
    suite.total += 1;
    let result = catch_unwind(AssertUnwindSafe(check));
    if let Err(detail) = result.unwrap_or_else(|_| Err("panicked".to_owned())) {
        suite.failures.push(Failure { case: name.to_owned(), detail });
    }
}

pub(super) fn id(case: &Value) -> Result<&str, String> {
    case["id"].as_str().ok_or_else(|| "a case has no id".to_owned())
}

pub(super) fn has_tag(case: &Value, tag: &str) -> bool {
    case["tags"].as_array().is_some_and(|tags| tags.iter().any(|t| t == tag))
}

/// Returns the case's source from `field`, or decodes it from `field_b64`.
pub(super) fn source(case: &Value, field: &str) -> Result<Vec<u8>, String> {
    if let Some(text) = case[field].as_str() {
        return Ok(text.as_bytes().to_vec());
    }
    let coded = case[format!("{field}_b64")].as_str().ok_or("a case has no source")?;
    Base64::decode_vec(coded).map_err(|e| e.to_string())
}

pub(super) fn text(source: Vec<u8>) -> Result<String, String> {
    String::from_utf8(source).map_err(|e| e.to_string())
}

/// Describes the first difference between two JSON values, with its path.
pub(super) fn difference(found: &Value, recorded: &Value, path: &str) -> Option<String> {
    match (found, recorded) {
        (Value::Object(a), Value::Object(b)) => {
            let keys: std::collections::BTreeSet<&String> = a.keys().chain(b.keys()).collect();
            keys.into_iter().find_map(|key| {
                let of = |map: &serde_json::Map<String, Value>| map.get(key).cloned();
                match (of(a), of(b)) {
                    (Some(a), Some(b)) => difference(&a, &b, &format!("{path}/{key}")),
                    (a, b) => Some(format!("{path}/{key}: {a:?}, recorded {b:?}")),
                }
            })
        }
        (Value::Array(a), Value::Array(b)) if a.len() == b.len() => {
            let mut pairs = a.iter().zip(b).enumerate();
            pairs.find_map(|(at, (a, b))| difference(a, b, &format!("{path}/{at}")))
        }
        (a, b) => (a != b).then(|| format!("{path}: {a}, recorded {b}")),
    }
}
