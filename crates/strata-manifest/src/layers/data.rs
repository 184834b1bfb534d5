//! Parses input files. Manifests, layers, vars files and facts follow the same rules.

use std::ops::Range;

use strata_codec::json::{self, Mode};
use strata_codec::yaml::{self, Profile};
use strata_codec::{Limits, span};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span};
use strata_eval::of_data;
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::usage::Usage;
use crate::Failure;
use crate::limits::{MAX_DEPTH, MAX_NODES, MAX_READ, MAX_TEXT};

/// An input's top-level map in source order, and its size.
pub(super) struct Data {
    pub(super) map: Map,
    pub(super) usage: Usage,
}

#[expect(
    clippy::case_sensitive_file_extension_comparisons,
    reason = "only a lowercase `.json` selects JSON"
)]
pub(super) fn is_json(name: &str) -> bool {
    name.ends_with(".json")
}

/// Parses a file that contains one map.
///
/// The result has plain lists and maps, distinguishes integers from floats, and is in NFC as HCL
/// requires. Limits apply to this file alone; the caller checks the totals.
pub(super) fn read(file: &SourceFile) -> Result<Data, Diagnostics> {
    let limits = Limits { depth: MAX_DEPTH, nodes: MAX_NODES as u32, bytes: MAX_READ as usize };
    let document = if is_json(file.name()) {
        json::read(file, Mode::Exact, &limits)
    } else {
        yaml::read(file, Profile::Strict, &limits)
    };
    let document = document.map_err(with_fixed_limit_hints)?;
    let Some(map) = document.value.as_map() else {
        let found = match document.documents {
            0 => "nothing".to_owned(),
            _ => document.value.kind_phrase(),
        };
        return Err(Diagnostic::error(
            "manifest-mapping",
            format!("expected a map, found {found}"),
        )
        .at(file.span(0..0), "the whole file")
        .hint(
            document
                .mapping_hint(file)
                .as_deref()
                .unwrap_or("write `name: value` pairs, or `{}` for an empty map"),
        )
        .into());
    };
    let Data { map, usage } = of(map)?;
    Ok(Data { map, usage: Usage { read: file.text().len() as u64, ..usage } })
}

/// Measures and normalizes an already parsed map.
pub(super) fn of(map: &Map) -> Result<Data, Diagnostics> {
    let value = Value::map(map.clone());
    if value.depth() > MAX_DEPTH {
        return Err(too_deep(map));
    }
    let mut measure = Measure { usage: Usage::default(), is_ascii: true };
    measure.value(&value);
    let map = if measure.is_ascii { map.clone() } else { normal_map(map)? };
    Ok(Data { map, usage: measure.usage })
}

#[cold]
fn too_deep(map: &Map) -> Diagnostics {
    let deepest = map.iter().max_by_key(|entry| entry.value.depth());
    let at = deepest.map_or(Span::NONE, |entry| span(entry.key_origin));
    Diagnostic::error("limit-depth", format!("collections are nested more than {MAX_DEPTH} deep"))
        .at(at, "aliases count as their expanded values")
        .hint("flatten the data; this limit cannot be raised")
        .into()
}

/// Replaces the codec's advice to raise a limit, which is not possible here.
#[cold]
fn with_fixed_limit_hints(errors: Diagnostics) -> Diagnostics {
    let mut all = Diagnostics::new();
    for mut error in errors {
        if error.code.starts_with("limit-") {
            error.hint = Some("shrink or flatten the data; this limit cannot be raised".into());
        }
        all.push(error);
    }
    all
}

/// Measures data with aliases expanded, stopping once it exceeds a limit.
struct Measure {
    usage: Usage,
    is_ascii: bool,
}

impl Measure {
    /// Recursion is bounded because the depth was already checked.
    fn value(&mut self, value: &Value) {
        self.usage.nodes += 1;
        if self.usage.nodes > MAX_NODES || self.usage.text > MAX_TEXT {
            return;
        }
        match value.kind() {
            Kind::String(text) => self.text(text),
            Kind::List(seq) => seq.iter().for_each(|element| self.value(element)),
            Kind::Map(map) => {
                for entry in map {
                    self.usage.nodes += 1;
                    self.text(entry.key.as_str().unwrap_or_default());
                    self.value(&entry.value);
                }
            }
            _ => {}
        }
    }

    fn text(&mut self, text: &str) {
        self.usage.text += text.len() as u64;
        self.is_ascii &= text.is_ascii();
    }
}

/// Normalizes keys and strings to NFC.
fn normal_map(map: &Map) -> Result<Map, Diagnostics> {
    let mut entries = Vec::with_capacity(map.len());
    for entry in map {
        let key = Value::text(entry.key.as_str().unwrap_or_default());
        let key = key.as_str().map_or(entry.key, Key::new);
        entries.push(Entry { key, key_origin: entry.key_origin, value: normal(&entry.value)? });
    }
    let origins: Vec<Origin> = entries.iter().map(|entry| entry.key_origin).collect();
    let (map, duplicates) = Map::with_duplicates(entries);
    let Some(duplicate) = duplicates.first() else { return Ok(map) };
    let at = |entry: usize| span(origins[entry]);
    Err(Diagnostic::error("manifest-key", "two keys are equal after Unicode normalization")
        .at(at(duplicate.later), "defined again")
        .label(at(duplicate.earlier), "first defined here")
        .note("HCL treats composed and decomposed accented characters as equal")
        .hint("remove one of them")
        .into())
}

fn normal(value: &Value) -> Result<Value, Diagnostics> {
    let normal = match value.kind() {
        Kind::String(text) if !text.is_ascii() => Value::text(text),
        Kind::List(seq) => Value::list(seq.iter().map(normal).collect::<Result<Vec<_>, _>>()?),
        Kind::Map(map) => Value::map(normal_map(map)?),
        _ => return Ok(value.clone()),
    };
    Ok(normal.at(value.origin()))
}

/// Reads a facts file into an HCL object.
///
/// The file is strict JSON if its name ends in `.json`, and YAML otherwise. It must contain a map
/// and follow the same rules as a layer. The caller enforces
/// [`MAX_FACTS`](crate::limits::MAX_FACTS). Add the file to the source map as private, so that
/// errors do not quote facts.
pub fn read_facts(file: &SourceFile) -> Result<Value, Failure> {
    facts_value(file.name(), read(file).map_err(Failure::of_configuration)?)
}

/// Like [`read_facts`], for facts that are already parsed. Errors call their source `name`.
pub fn check_facts(name: &str, facts: &Map) -> Result<Value, Failure> {
    facts_value(name, of(facts).map_err(Failure::of_configuration)?)
}

fn facts_value(name: &str, data: Data) -> Result<Value, Failure> {
    if let Err(exceeded) = (Usage { read: 0, ..data.usage }).check() {
        return Err(Failure::of_configuration(exceeded.diagnostic(name)));
    }
    of_data(&Value::map(data.map)).map_err(|error| {
        let at = span(error.origin);
        let diagnostic = Diagnostic::error("manifest-facts", error.problem.to_string()).at(at, "");
        Failure::of_configuration(Diagnostics::from(diagnostic.hint("correct the fact")))
    })
}

/// Locates `part` of a string in its file. Falls back to the start of the string if it contains
/// escapes.
pub(super) fn text_span(file: &SourceFile, text: &Value, part: Range<usize>) -> Span {
    let whole = span(text.origin());
    let written = whole.start.checked_sub(file.base()).filter(|_| !whole.is_none());
    let (Some(start), Some(content)) = (written.map(|start| start as usize), text.as_str()) else {
        return whole;
    };
    let after = file.text().get(start..).unwrap_or_default();
    let quote = usize::from(after.starts_with(['"', '\'']));
    if !after[quote..].starts_with(content) {
        return whole;
    }
    file.span(start + quote + part.start..start + quote + part.end)
}
