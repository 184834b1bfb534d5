//! The `raw` and `table` formats, which print strings without JSON quoting.

use strata_diagnostics::Diagnostics;
use strata_value::{Kind, Value, json};

use super::compact;

pub(super) fn raw(value: &Value) -> Result<String, Diagnostics> {
    match value.as_str() {
        Some(text) => Ok(text.to_owned()),
        None if value.is_null() => Ok(String::new()),
        None => compact(value),
    }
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
