//! [`Compiled`]: a JSON Schema that is ready to [check](super::schema) values.
//!
//! Strata fetches nothing, so it removes each `$ref` to another document. Helm reads a `pattern` as a regular expression
//! of Go, so for Helm this translates the patterns for the validator.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use jsonschema::{Draft, ValidationError, Validator};
use serde_json::Value as Json;
use strata_codec::span;
use strata_codec::{Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, first_of, one_line};
use strata_go::regexp::translate;
use strata_value::{Key, Kind, Path, Step, Value};

/// The values of these keywords are data, in which `pattern` means nothing.
const WITH_DATA: [&str; 4] = ["const", "default", "enum", "examples"];

/// The values of these keywords are maps from any names to schemas.
const WITH_NAMES: [&str; 5] =
    ["$defs", "definitions", "dependentSchemas", "patternProperties", "properties"];

pub(super) struct Compiled {
    pub validator: Validator,
    /// A warning that names the other documents, if the schema refers to any.
    pub notice: Option<Diagnostic>,
    patterns: GoPatterns,
}

/// The patterns of a schema as they are written, by their translations.
#[derive(Default)]
struct GoPatterns(BTreeMap<String, String>);

impl Compiled {
    pub(super) fn of(source: &SourceFile, is_for_helm: bool) -> Result<Self, Diagnostics> {
        let name = one_line(source.name());
        let invalid = |why: &str, at: &Value| {
            let message = format!("`{name}` is not a valid schema: {}", one_line(why));
            Diagnostic::error("settings-schema", message)
                .at(span(at.origin()), "")
                .hint("correct the schema")
        };
        let written = json::read(source, json::Mode::Strict, &Limits::default())?.value;
        let mut schema = to_json(&written);
        let outside = remove_outside_references(&mut schema, &ids_in(&written));
        let notice = (!outside.is_empty()).then(|| {
            let message = format!(
                "the values are not checked against {}, to which `{name}` refers",
                first_of(&outside)
            );
            let warning = Diagnostic::warning("settings-unknown", message);
            warning.hint("Strata fetches no schema; copy those parts into the file")
        });
        // Helm takes the newest draft for an address without a version, such as `http://json-schema.org/schema#`. So drop that address.
        if Draft::default().detect(&schema) == Draft::Unknown
            && let Some(keywords) = schema.as_object_mut()
        {
            keywords.remove("$schema");
        }
        let mut patterns = GoPatterns::default();
        if is_for_helm {
            patterns.translate_all(&mut schema).map_err(|why| invalid(&why, &written))?;
        }
        let validator = jsonschema::options()
            .offline()
            .build(&schema)
            .map_err(|error| invalid(&error.to_string(), locate(Path::ROOT, &written, &error).1))?;
        Ok(Self { validator, notice, patterns })
    }

    /// Returns a pattern of the validator as the file has it.
    pub(super) fn as_written<'p>(&'p self, pattern: &'p str) -> &'p str {
        self.patterns.0.get(pattern).map_or(pattern, String::as_str)
    }
}

impl GoPatterns {
    /// Translates each `pattern`, and each key of `patternProperties`. The reader limits the depth, and so the recursion.
    fn translate_all(&mut self, schema: &mut Json) -> Result<(), String> {
        let keywords = match schema {
            Json::Array(all) => return all.iter_mut().try_for_each(|it| self.translate_all(it)),
            Json::Object(keywords) => keywords,
            _ => return Ok(()),
        };
        for (keyword, value) in keywords {
            match (keyword.as_str(), value) {
                ("pattern", Json::String(pattern)) => *pattern = self.translate(pattern)?,
                (keyword, Json::Object(members)) if WITH_NAMES.contains(&keyword) => {
                    for (mut name, mut member) in std::mem::take(members) {
                        self.translate_all(&mut member)?;
                        if keyword == "patternProperties" {
                            name = self.translate(&name)?;
                        }
                        members.insert(name, member);
                    }
                }
                (keyword, _) if WITH_DATA.contains(&keyword) => {}
                (_, inner) => self.translate_all(inner)?,
            }
        }
        Ok(())
    }

    fn translate(&mut self, pattern: &str) -> Result<String, String> {
        let refused = |why: &dyn Display| format!("Helm refuses the pattern `{pattern}`: {why}");
        let for_rust = translate(pattern).map_err(|why| refused(&why))?.pattern;
        // The validator expects JavaScript's syntax. The printed form has no flags or named classes, so it suits both.
        let translated = regex_syntax::parse(&for_rust).map_err(|why| refused(&why))?.to_string();
        self.0.insert(translated.clone(), pattern.to_owned());
        Ok(translated)
    }
}

/// Lists the addresses under which a schema has its own parts.
fn ids_in(schema: &Value) -> Vec<String> {
    let mut ids = Vec::new();
    schema.visit(&mut |_, part| {
        let id = part.as_map().and_then(|map| map.get(Key::new("$id"))).and_then(Value::as_str);
        ids.extend(id.map(|id| id.trim_end_matches('#').to_owned()));
    });
    ids
}

/// Removes each `$ref` to another document, and returns those documents. The reader limits the depth, and so the recursion.
fn remove_outside_references(schema: &mut Json, own_ids: &[String]) -> BTreeSet<String> {
    let mut outside = BTreeSet::new();
    let parts: Vec<&mut Json> = match schema {
        Json::Array(elements) => elements.iter_mut().collect(),
        Json::Object(keywords) => {
            let reference = keywords.get("$ref").and_then(Json::as_str).unwrap_or_default();
            let document = reference.split('#').next().unwrap_or_default();
            if !document.is_empty() && !own_ids.iter().any(|id| id.ends_with(document)) {
                outside.insert(document.to_owned());
                keywords.remove("$ref");
            }
            keywords.values_mut().collect()
        }
        _ => Vec::new(),
    };
    for part in parts {
        outside.extend(remove_outside_references(part, own_ids));
    }
    outside
}

/// Converts a value for the validator. A secret becomes an empty string, and the check drops the errors about it.
pub(super) fn to_json(value: &Value) -> Json {
    match value.kind() {
        Kind::Null => Json::Null,
        Kind::Bool(flag) => flag.into(),
        Kind::Int(number) => number.into(),
        Kind::Float(_) | Kind::Big(_) => value.as_f64().into(),
        Kind::Map(map) => {
            map.iter().map(|entry| (entry.key.to_string(), to_json(&entry.value))).collect()
        }
        Kind::List(list) => list.iter().map(to_json).collect(),
        _ => value.as_str().unwrap_or_default().into(),
    }
}

/// Returns the part of a value that an error is about, with its path. `path` leads to the whole value.
pub(super) fn locate<'v>(
    mut path: Path,
    whole: &'v Value,
    error: &ValidationError<'_>,
) -> (Path, &'v Value) {
    let mut part = whole;
    for segment in error.instance_path().segments() {
        let name = segment.to_string();
        let step = match part.as_map() {
            Some(map) => {
                map.iter().map(|entry| entry.key).find(|key| key.to_string() == name).map(Step::Key)
            }
            None => name.parse().ok().map(Step::Index),
        };
        let Some(step) = step else { break };
        let Some(inner) = part.step(step) else { break };
        path.push(step);
        part = inner;
    }
    (path, part)
}
