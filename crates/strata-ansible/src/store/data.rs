//! Reads a text as JSON or else as YAML, and finds the scalars that are probably not meant.

use strata_codec::yaml::Flavor;
use strata_codec::{Limits, json, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Kind, Value};

use super::extension;
use crate::tagged::{self, UNSAFE, VAULT};

pub(crate) fn parse(source: &SourceFile, warnings: &mut Diagnostics) -> Result<Value, Diagnostics> {
    let mut json_errors = None;
    if source.text().trim_start().starts_with(['{', '[']) {
        match json::read(source, json::Mode::Strict, &Limits::default()) {
            Ok(document) => {
                warnings.extend(document.warnings);
                return Ok(with_tags(&document.value));
            }
            Err(errors) if extension(source.name()) == ".json" => json_errors = Some(errors),
            Err(_) => {}
        }
    }
    parse_yaml(source, warnings).map_err(|errors| json_errors.unwrap_or(errors))
}

pub(super) fn parse_yaml(
    source: &SourceFile,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    let document = yaml::read(source, Flavor::PyYaml, &Limits::default())?;
    warnings.extend(document.warnings);
    find_surprises(&document.value, source, &mut 0, warnings);
    Ok(document.value)
}

/// Replaces the maps that stand for YAML's tags in JSON.
fn with_tags(value: &Value) -> Value {
    let new = match value.kind() {
        Kind::List(list) => Value::list(list.iter().map(with_tags).collect::<Vec<_>>()),
        Kind::Map(map) => {
            for (key, tag) in [("__ansible_vault", VAULT), ("__ansible_unsafe", UNSAFE)] {
                if let Some(text) = map.get(key.into()).and_then(Value::as_str) {
                    return tagged::new(tag, text).at(value.origin());
                }
            }
            Value::map(map.map_values(|_, entry| with_tags(&entry.value)))
        }
        _ => return value.clone(),
    };
    new.at(value.origin())
}

/// A variable may be named `sops` too, but it has no `mac`.
pub(super) fn is_sops(bytes: &[u8]) -> bool {
    let Ok(text) = str::from_utf8(bytes) else { return false };
    if !text.contains("sops") || !text.contains("mac") {
        return false;
    }
    let file = SourceFile::without_place("", text.into());
    let Ok(root) = parse(&file, &mut Diagnostics::new()) else { return false };
    root.member("sops").and_then(|metadata| metadata.member("mac")).is_some()
}

/// `checked` is the address of the last scalar. An alias has an earlier one, and is not reported again.
fn find_surprises(value: &Value, source: &SourceFile, checked: &mut u32, found: &mut Diagnostics) {
    match value.kind() {
        Kind::List(list) => {
            for element in list {
                find_surprises(element, source, checked, found);
            }
        }
        Kind::Map(map) => {
            for entry in map {
                find_surprises(&entry.value, source, checked, found);
            }
        }
        Kind::Bool(false) | Kind::Int(_) | Kind::Float(_) => {
            let Some(address) = value.origin().address().filter(|at| at > checked) else { return };
            *checked = address;
            found.extend(surprise(value, (address - source.base()) as usize, source));
        }
        _ => {}
    }
}

fn surprise(value: &Value, at: usize, source: &SourceFile) -> Option<Diagnostic> {
    let is_end = |c: char| c.is_whitespace() || matches!(c, ',' | ']' | '}');
    let written = source.text().get(at..)?.split(is_end).next()?;
    let reason = match value.kind() {
        Kind::Bool(_) if written == "NO" => "in YAML 1.1, `NO` is false",
        Kind::Int(_) | Kind::Float(_) if written.contains(':') => {
            "in YAML 1.1, digits with colons are a number in base 60"
        }
        Kind::Float(_) if loses_digits(written) => "a number does not keep its last zeros",
        _ => return None,
    };
    let message = format!("Ansible reads this as {}", value.kind_phrase());
    let warning = Diagnostic::warning("lint-yaml-surprise", message).note(reason);
    Some(
        warning
            .at(source.span(at..at + written.len()), "")
            .hint("put it in quotes if it is a string"),
    )
}

/// Whether a float looks like a version that it does not keep: `1.10`, but not `1.0`, `0.50` or `1.0e+10`.
pub(crate) fn loses_digits(written: &str) -> bool {
    let Some((whole, fraction)) = written.split_once('.') else { return false };
    whole.starts_with(|c| matches!(c, '1'..='9'))
        && fraction.ends_with('0')
        && fraction.parse::<u64>().is_ok_and(|fraction| fraction > 0)
}
