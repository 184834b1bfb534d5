//! Checks the data paths and locations in standard error.

use regex::Regex;
use serde_json::Value as Json;
use strata_value::Value;

use super::super::read::{int, list, text};
use super::display;

/// Looks for each path among the JSON arrays in `stream`. Depending on `key`, it must appear
/// exactly, appear as a prefix, or never be extended.
pub(super) fn arrays(key: &str, stream: &str, expected: &Value) -> Result<Vec<String>, String> {
    let found = arrays_in(stream);
    let mut failed = Vec::new();
    for path in list(expected, key)? {
        let wanted = list(path, key)?.iter().map(step).collect::<Result<Vec<_>, _>>()?;
        let good = match key {
            "stderr_paths" => found.contains(&wanted),
            "stderr_path_prefixes" => found.iter().any(|path| path.starts_with(&wanted)),
            _ => !found.iter().any(|path| path.starts_with(&wanted) && path.len() > wanted.len()),
        };
        if !good {
            failed.push(format!("{key}: {}", display(path)));
        }
    }
    Ok(failed)
}

fn step(value: &Value) -> Result<String, String> {
    match value.as_int() {
        Some(index) => Ok(index.to_string()),
        None => text(value, "a path segment").map(str::to_owned),
    }
}

/// Finds the complete, non-empty JSON arrays in `text` and converts their elements to strings.
fn arrays_in(text: &str) -> Vec<Vec<String>> {
    let mut found = Vec::new();
    for (at, _) in text.match_indices('[') {
        let mut values = serde_json::Deserializer::from_str(&text[at..]).into_iter::<Json>();
        if let Some(Ok(Json::Array(elements))) = values.next()
            && !elements.is_empty()
        {
            let text = |element: &Json| match element {
                Json::String(text) => text.clone(),
                other => other.to_string(),
            };
            found.push(elements.iter().map(text).collect());
        }
    }
    found
}

/// Checks that `stream` mentions a line and column.
pub(super) fn position(stream: &str) -> Vec<String> {
    let pattern = r"(?is):\d+:\d+|line \d+.{0,4}col(?:umn)? \d+";
    let exists = Regex::new(pattern).expect("a valid pattern").is_match(stream);
    if exists { Vec::new() } else { vec!["stderr_position: none found".to_owned()] }
}

/// Checks that `stream` mentions each `[file, line]`.
pub(super) fn positions(stream: &str, expected: &Value) -> Result<Vec<String>, String> {
    let mut failed = Vec::new();
    for pair in list(expected, "stderr_positions")? {
        let [file, line] = list(pair, "stderr_positions")? else {
            return Err("an element of stderr_positions is not a pair".to_owned());
        };
        let (file, line) = (regex::escape(text(file, "a file")?), int(line, "a line")?);
        let pattern = format!(r"(?s){file}(?::{line}|.{{0,20}}[Ll]ine {line})(?:[^0-9]|$)");
        if !Regex::new(&pattern).map_err(|e| e.to_string())?.is_match(stream) {
            failed.push(format!("stderr_positions: {}", display(pair)));
        }
    }
    Ok(failed)
}

#[cfg(test)]
mod tests {
    use super::{arrays_in, position};

    #[test]
    fn arrays_are_found_wherever_they_begin() {
        let text = r#"error[x]: at ["a", 0, "b"] [ and [] and ["c"#;
        assert_eq!(arrays_in(text), [vec!["a", "0", "b"]]);
    }

    #[test]
    fn positions_come_in_two_forms() {
        for text in ["main.hcl:3:14", "Line 3, column 14", "line 3 col 1"] {
            assert!(position(text).is_empty(), "{text}");
        }
        assert_ne!(position("main.hcl:3"), [] as [std::string::String; 0]);
    }
}
