//! Checks the output of `--explain-inputs`.

use std::collections::BTreeSet;

use strata_value::Value;

use super::super::read::{self, get, list, map, pairs, strings};
use super::display;

/// Compares the lines that start with `[`, collapsing runs of spaces.
pub(super) fn text(stdout: &str, expected: &Value) -> Result<Vec<String>, String> {
    let lines = stdout.lines().filter(|line| line.starts_with('['));
    let got: Vec<String> = lines
        .map(|line| line.split(' ').filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" "))
        .collect();
    let wanted = strings(expected, "explain_text")?;
    let good = got == wanted;
    Ok(if good { Vec::new() } else { vec![format!("explain_text: {}", wanted.join("\n"))] })
}

/// `explain` lists all inputs in order. Each entry of `explain_includes` must match some input.
pub(super) fn data(key: &str, stdout: &str, expected: &Value) -> Result<Vec<String>, String> {
    let document = match read::json("standard output", stdout) {
        Ok(document) => document,
        Err(error) => return Ok(vec![format!("{key}: {error}")]),
    };
    let inputs = document.as_map().and_then(|map| get(map, "inputs")).and_then(Value::as_seq);
    let Some(inputs) = inputs else { return Ok(vec![format!("{key}: `inputs` is missing")]) };
    let wanted = list(expected, key)?;
    let mut failed = Vec::new();
    if key == "explain" && inputs.len() != wanted.len() {
        failed.push(format!("explain: {} inputs, expected {}", inputs.len(), wanted.len()));
    }
    for (at, entry) in wanted.iter().enumerate() {
        let good = if key == "explain" {
            match inputs.get(at) {
                Some(input) => matches(input, entry)?,
                None => false,
            }
        } else {
            let mut any = false;
            for input in inputs {
                any |= matches(input, entry)?;
            }
            any
        };
        if !good {
            failed.push(format!("{key}: {}", display(entry)));
        }
    }
    Ok(failed)
}

fn matches(input: &Value, entry: &Value) -> Result<bool, String> {
    let Some(input) = input.as_map() else { return Ok(false) };
    map(entry, "an entry")?;
    for (member, wanted) in pairs(entry, "an entry")? {
        let got = get(input, member);
        let good = match member {
            "path" | "selected" | "removed_by" => got == Some(wanted),
            "shadowed" => {
                let set = |value: &Value| {
                    strings(value, member).map(|list| list.into_iter().collect::<BTreeSet<_>>())
                };
                got.and_then(|got| set(got).ok()) == Some(set(wanted)?)
            }
            other => return Err(format!("unknown input field {other}")),
        };
        if !good {
            return Ok(false);
        }
    }
    Ok(true)
}
