//! Shape and size checks shared by all versions of `hiera.yaml`.

use arcstr::ArcStr;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_value::{Entry, Key, KeyName, Kind as ValueKind, Map, Value};

use super::Template;
use crate::error::{Kind, Outcome, error};

pub(super) type Errors = Vec<Diagnostic>;

/// A map with a fixed set of keys. Its getters return `None` for absent or invalid values.
pub(super) struct Struct<'a> {
    map: &'a Map,
    /// The map's name in messages, such as `the level`.
    what: &'a str,
}

impl<'a> Struct<'a> {
    /// Reports any key that is not in `known`.
    pub(super) fn new(
        map: &'a Map,
        what: &'a str,
        known: &[&str],
        diagnostics: &mut Errors,
    ) -> Self {
        for entry in map {
            if entry.key.as_str().is_some_and(|key| known.contains(&key)) {
                continue;
            }
            let mut diagnostic =
                error(Kind::Config, format!("{what} has an unknown key `{}`", entry.key))
                    .at(span(entry.key_origin), "not allowed here");
            diagnostic = match did_you_mean(&entry.key.to_string(), known.iter().copied()) {
                Some(close) => diagnostic.hint(format!("did you mean `{close}`?")),
                None => diagnostic.hint(format!("valid keys are {}", list(known))),
            };
            diagnostics.push(diagnostic);
        }
        Self { map, what }
    }

    pub(super) fn entry(&self, key: &str) -> Option<&'a Entry> {
        self.map.entry(Key::new(key))
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.entry(key).is_some()
    }

    /// Reads a non-empty string.
    pub(super) fn text(&self, key: &str, diagnostics: &mut Errors) -> Option<Template> {
        self.read(key, "a non-empty string", diagnostics, non_empty)
    }

    /// Reads a non-empty list of non-empty strings.
    pub(super) fn texts(&self, key: &str, diagnostics: &mut Errors) -> Option<Vec<Template>> {
        self.read(key, "a list of non-empty strings", diagnostics, |value| match value.kind() {
            ValueKind::List(list) if !list.is_empty() => list.iter().map(non_empty).collect(),
            _ => None,
        })
    }

    pub(super) fn map(&self, key: &str, diagnostics: &mut Errors) -> Option<&'a Map> {
        self.read(key, "a map", diagnostics, Value::as_map)
    }

    /// Converts the value of a key, and reports one that is not what is `wanted`.
    fn read<T>(
        &self,
        key: &str,
        wanted: &str,
        diagnostics: &mut Errors,
        convert: fn(&'a Value) -> Option<T>,
    ) -> Option<T> {
        let value = &self.entry(key)?.value;
        let converted = convert(value);
        if converted.is_none() {
            diagnostics.push(self.mismatch(key, value, wanted));
        }
        converted
    }

    pub(super) fn maps(
        &self,
        key: &str,
        diagnostics: &mut Errors,
    ) -> Option<Vec<(&'a Map, &'a Value)>> {
        let entry = self.entry(key)?;
        let ValueKind::List(list) = entry.value.kind() else {
            diagnostics.push(self.mismatch(key, &entry.value, "a list of levels"));
            return None;
        };
        let mut maps = Vec::with_capacity(list.len());
        for value in list {
            match value.as_map() {
                Some(map) => maps.push((map, value)),
                None => diagnostics.push(
                    error(Kind::Config, format!("each level in `{key}` must be a map"))
                        .at(span(value.origin()), format!("this is {}", value.kind_phrase()))
                        .hint("write `- name: …` and `path: …` below it"),
                ),
            }
        }
        Some(maps)
    }

    pub(super) fn mismatch(&self, key: &str, value: &Value, wanted: &str) -> Diagnostic {
        error(Kind::Config, format!("`{key}` in {} must be {wanted}", self.what))
            .at(span(value.origin()), format!("this is {}", found(value)))
    }
}

pub(super) fn non_empty(value: &Value) -> Option<Template> {
    match value.kind() {
        ValueKind::String(text) if !text.is_empty() => {
            Some(Template { text: ArcStr::clone(text), origin: value.origin() })
        }
        _ => None,
    }
}

fn found(value: &Value) -> String {
    match value.kind() {
        ValueKind::String(text) if text.is_empty() => "an empty string".to_owned(),
        ValueKind::List(list) if list.is_empty() => "an empty list".to_owned(),
        ValueKind::Null => "null".to_owned(),
        _ => value.kind_phrase(),
    }
}

/// Whether a value has only string keys and no Ruby-specific types.
pub(super) fn is_data(value: &Value) -> bool {
    match value.kind() {
        ValueKind::List(list) => list.iter().all(is_data),
        ValueKind::Map(map) => {
            map.iter().all(|e| matches!(e.key.name(), KeyName::Text(_)) && is_data(&e.value))
        }
        ValueKind::Capsule(_) => false,
        _ => true,
    }
}

pub(super) fn list(names: &[&str]) -> String {
    let quoted: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
    quoted.join(", ")
}

/// The levels of one `hiera.yaml`. More are an error.
const MAX_LEVELS: usize = 1_000;
/// The glob patterns of one `hiera.yaml`. More are an error.
const MAX_GLOBS: usize = 1_000;
/// The limit on paths, globs and URIs combined. More are an error.
const MAX_LOCATIONS: usize = 10_000;

/// Limits the size of a configuration up front, because every host resolves all its locations.
pub(super) fn check_size(map: &Map) -> Outcome<()> {
    let (mut levels, mut globs, mut locations) = (0, 0, 0);
    for key in ["hierarchy", "default_hierarchy", "plan_hierarchy"] {
        let Some(hierarchy) = map.get(Key::new(key)) else { continue };
        for level in hierarchy.as_seq().map_or(&[][..], |levels| levels) {
            let of = |key: &str| {
                let value = level.member(key);
                value.map_or(0, |value| value.as_seq().map_or(1, |list| list.len()))
            };
            levels += 1;
            globs += of("glob") + of("globs");
            locations += of("path") + of("paths") + of("uri") + of("uris");
            let beyond = [
                (levels, MAX_LEVELS, "levels"),
                (globs, MAX_GLOBS, "patterns"),
                (locations + globs, MAX_LOCATIONS, "paths"),
            ];
            if let Some((_, limit, what)) = beyond.iter().find(|(count, limit, _)| count > limit) {
                let message = format!("the configuration has more than {limit} {what}");
                return Err(error(Kind::Config, message)
                    .at(span(level.origin()), "")
                    .hint("use one path with a variable instead of one path per value")
                    .into());
            }
        }
    }
    Ok(())
}
