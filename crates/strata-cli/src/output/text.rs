//! The `raw`, `env` and `table` formats, which print strings without JSON quoting.

use std::fmt::Write as _;

use strata_diagnostics::Diagnostics;
use strata_value::{Kind, Value, json};

use super::{cannot, compact};

pub(super) fn raw(value: &Value) -> Result<String, Diagnostics> {
    match value.as_str() {
        Some(text) => Ok(text.to_owned()),
        None if value.is_null() => Ok(String::new()),
        None => compact(value),
    }
}

/// Names are the keys in upper case, with `_` for anything but letters and digits. Collections
/// become JSON.
pub(super) fn env(value: &Value) -> Result<String, Diagnostics> {
    let Some(map) = value.as_map() else {
        return Err(cannot("variables", format!("it is {}, not a map", value.kind_phrase())));
    };
    let mut names: Vec<String> = Vec::with_capacity(map.len());
    let mut out = String::new();
    for entry in map {
        let name = variable(&entry.key.to_string());
        if names.contains(&name) {
            return Err(cannot("variables", format!("two keys become `{name}`")));
        }
        let text = raw(&entry.value)?;
        let _ = writeln!(out, "{name}='{}'", text.replace('\'', r"'\''"));
        names.push(name);
    }
    Ok(out)
}

fn variable(key: &str) -> String {
    let letter = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_uppercase() } else { '_' };
    let name: String = key.chars().map(letter).collect();
    if name.starts_with(|c: char| c.is_ascii_digit()) { format!("_{name}") } else { name }
}

pub(super) fn table(value: &Value) -> Result<String, Diagnostics> {
    let rows: Vec<(String, String)> = match value.kind() {
        Kind::Map(map) | Kind::Object(map) => map
            .iter()
            .map(|entry| Ok((line(entry.key.to_string())?, cell(&entry.value)?)))
            .collect::<Result<_, Diagnostics>>()?,
        Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => list
            .iter()
            .enumerate()
            .map(|(at, element)| Ok((at.to_string(), cell(element)?)))
            .collect::<Result<_, Diagnostics>>()?,
        _ => {
            let text = raw(value)?;
            return if text.lines().all(is_printable) { Ok(text) } else { line(text) };
        }
    };
    let width = rows.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
    let lines =
        rows.iter().map(|(name, cell)| format!("{name:width$}  {cell}").trim_end().to_owned());
    Ok(lines.collect::<Vec<_>>().join("\n"))
}

fn cell(value: &Value) -> Result<String, Diagnostics> {
    line(raw(value)?)
}

/// Quotes a string that contains control characters, which a terminal would interpret.
fn line(text: String) -> Result<String, Diagnostics> {
    if is_printable(&text) {
        return Ok(text);
    }
    Ok(json::printable(&compact(&Value::string(text))?).into_owned())
}

fn is_printable(text: &str) -> bool {
    text.chars().all(json::is_printable)
}
