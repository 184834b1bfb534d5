//! The entries of `lookup_options`, and how names and `^patterns` match keys.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError, RwLock};

use strata_codec::span;
use strata_diagnostics::Diagnostics;
use strata_merge::Strategy;
use strata_value::{Entry, Key, Kind as ValueKind, Map, Origin, Value};

use crate::error::{Kind, Outcome, error};
use crate::lookup::key_map::KeyMap;
use crate::lookup_options::merge;
use crate::lookup_options::pattern::KeyPattern;

/// Compiled `lookup_options`.
#[derive(Debug, Default)]
pub(crate) struct KeyOptions {
    exact: KeyMap<Arc<Options>>,
    patterns: Vec<(Arc<KeyPattern>, Arc<Options>)>,
    /// Cached pattern matches, because every host looks up the same keys.
    matched: RwLock<KeyMap<Option<Arc<Options>>>>,
}

#[derive(Debug)]
pub(crate) struct Options {
    /// The key or pattern.
    pub pattern: Key,
    pub origin: Origin,
    /// An invalid strategy is only reported when a lookup uses it.
    pub merge: Option<Outcome<Strategy>>,
    pub convert_to: Option<Value>,
    /// Warnings about ignored options.
    pub warnings: Diagnostics,
}

/// Compiled patterns, shared by all hosts.
#[derive(Default)]
pub(crate) struct Patterns(RwLock<HashMap<Key, Arc<KeyPattern>>>);

impl KeyOptions {
    pub(crate) fn compile(map: &Map, patterns: &Patterns) -> Outcome<Self> {
        let mut compiled = Self::default();
        let mut diagnostics = Diagnostics::new();
        for entry in map {
            let Some(text) = entry.key.as_str() else {
                diagnostics.push(non_string_key(entry));
                continue;
            };
            let Some(options) = Options::read(entry).map(Arc::new) else { continue };
            if text.starts_with('^') {
                match patterns.get(entry) {
                    Ok(pattern) => compiled.patterns.push((pattern, options)),
                    Err(more) => diagnostics.extend(more),
                }
            } else {
                compiled.exact.insert(entry.key, options);
            }
        }
        if diagnostics.is_empty() { Ok(compiled) } else { Err(diagnostics) }
    }

    /// Finds a root key's options. An exact name wins, then the first matching pattern.
    pub(crate) fn of(&self, key: Key) -> Outcome<Option<Arc<Options>>> {
        if let Some(options) = self.exact.get(&key) {
            return Ok(Some(Arc::clone(options)));
        }
        if self.patterns.is_empty() {
            return Ok(None);
        }
        let matched = self.matched.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(options) = matched.get(&key) {
            return Ok(options.clone());
        }
        drop(matched);
        let options = self.first_match(key)?;
        let mut matched = self.matched.write().unwrap_or_else(PoisonError::into_inner);
        matched.insert(key, options.clone());
        Ok(options)
    }

    fn first_match(&self, key: Key) -> Outcome<Option<Arc<Options>>> {
        let Some(text) = key.as_str() else { return Ok(None) };
        for (pattern, options) in &self.patterns {
            let matches = pattern.is_match(text).map_err(|failure| {
                let message = format!(
                    "the pattern `{}` is too complex to match against `{text}`",
                    options.pattern
                );
                error(Kind::LookupOptions, message)
                    .at(span(options.origin), "")
                    .note(failure.to_string())
                    .hint("simplify the pattern")
            })?;
            if matches {
                return Ok(Some(Arc::clone(options)));
            }
        }
        Ok(None)
    }
}

impl Options {
    /// Reads an entry; null counts as absent. A malformed entry only affects lookups of its key.
    pub(crate) fn read(entry: &Entry) -> Option<Self> {
        let get =
            |map: &Map, key: &str| map.get(Key::new(key)).filter(|value| !value.is_null()).cloned();
        let mut options = Self {
            pattern: entry.key,
            origin: entry.key_origin,
            merge: None,
            convert_to: None,
            warnings: Diagnostics::new(),
        };
        match entry.value.kind() {
            ValueKind::Null => return None,
            ValueKind::Map(map) => {
                options.merge = get(map, "merge")
                    .filter(|merge| merge.as_bool() != Some(false))
                    .map(|merge| merge::strategy(&merge));
                options.convert_to = get(map, "convert_to");
                options.warnings.extend(merge::ignored_options(map));
            }
            ValueKind::Bool(false) => {}
            // Puppet searches a string for the option names, so most strings have no effect.
            ValueKind::String(text) => {
                if text.contains("merge") {
                    options.merge = Some(Err(not_a_map(entry).into()));
                }
                if text.contains("convert_to") {
                    options.convert_to = Some(entry.value.clone());
                }
            }
            // Make both merging and conversion fail.
            _ => {
                options.merge = Some(Err(not_a_map(entry).into()));
                options.convert_to = Some(entry.value.clone());
            }
        }
        Some(options)
    }
}

impl Patterns {
    /// Compiles an entry's pattern.
    pub(crate) fn get(&self, entry: &Entry) -> Outcome<Arc<KeyPattern>> {
        let known = self.0.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(pattern) = known.get(&entry.key) {
            return Ok(Arc::clone(pattern));
        }
        drop(known);
        let text = entry.key.to_string();
        let compiled = KeyPattern::new(&text).map_err(|failure| {
            error(Kind::LookupOptions, format!("`{text}` is not a valid regular expression"))
                .at(span(entry.key_origin), "a key that begins with `^` is a pattern")
                .note(failure.to_string())
                .hint("fix the pattern, or remove the `^` to match the key literally")
        })?;
        let pattern = Arc::new(compiled);
        let mut known = self.0.write().unwrap_or_else(PoisonError::into_inner);
        known.insert(entry.key, Arc::clone(&pattern));
        Ok(pattern)
    }
}

/// Checks that a module only sets options for its own keys.
pub(crate) fn check_module(map: &Map, module: &str) -> Outcome<()> {
    let mut diagnostics = Diagnostics::new();
    for entry in map {
        let text = entry.key.to_string();
        let (what, rest) = match text.strip_prefix('^') {
            Some(rest) => ("pattern", rest),
            None => ("key", text.as_str()),
        };
        let of_module = rest.strip_prefix(module).is_some_and(|rest| rest.starts_with("::"));
        if !of_module {
            let message = format!("the {what} `{text}` does not belong to the module `{module}`");
            diagnostics.push(
                error(Kind::LookupOptions, message)
                    .at(span(entry.key_origin), "")
                    .note("a module can only set options for its own keys")
                    .hint(format!("prefix it with `{module}::`, or move it to the environment")),
            );
        }
    }
    if diagnostics.is_empty() { Ok(()) } else { Err(diagnostics) }
}

pub(crate) fn not_options(value: &Value) -> Diagnostics {
    error(Kind::LookupOptions, "`lookup_options` must be a map")
        .at(span(value.origin()), format!("this is {}", value.kind_phrase()))
        .hint("map keys to options, for example `lookup_options: {tags: {merge: unique}}`")
        .into()
}

pub(crate) fn non_string_key(entry: &Entry) -> strata_diagnostics::Diagnostic {
    error(
        Kind::LookupOptions,
        format!("the key `{}` in `lookup_options` must be a string", entry.key),
    )
    .at(span(entry.key_origin), "")
    .hint("quote it")
}

pub(crate) fn not_a_map(entry: &Entry) -> strata_diagnostics::Diagnostic {
    error(Kind::LookupOptions, format!("the options for `{}` must be a map", entry.key))
        .at(span(entry.value.origin()), format!("this is {}", entry.value.kind_phrase()))
        .hint("write `{merge: …}` or `{convert_to: …}`")
}
