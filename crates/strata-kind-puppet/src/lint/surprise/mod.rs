//! `yaml-surprise` for the keys and values of a file that could be read.
//!
//! A scalar is a *suspect* if YAML reads it differently from how it looks, as `0644` is read as 420. The
//! type of its parameter then gets a say: the value is checked again with the scalar in quotes. If that
//! adds a problem, as it does for `Integer`, the author meant the number, and there is no finding.

mod reading;

use std::ops::Range;

use hashbrown::{HashMap, HashSet};
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Severity};
use strata_hiera::index::LOOKUP_OPTIONS;
use strata_hiera::types::{Problem, Verdict};
use strata_site::lint::Rule;
use strata_site::model::source::offset;
use strata_site::secrets::suggests_secret;
use strata_value::{Entry, Key, Marks, Origin, Value};

use crate::Site;
use crate::data_file::DataFile;
use crate::secrets::is_suspect_file;
use reading::{Reading, describe};

/// Bounds the type checks for one root key. If it has more suspects, neighbors share a verdict.
const MAX_TRIALS: usize = 64;

/// How much of a scalar is read to decide whether it deserves a closer look.
const GLANCE_BYTES: usize = 64;

/// A key or value that may not be what its author meant.
struct Suspect {
    root: Key,
    /// Its bytes in the file. The range is empty unless it is an unquoted scalar.
    at: Range<usize>,
    value: Value,
    reading: Reading,
    is_key: bool,
    /// Whether this use of the scalar is a secret, or has a name that suggests one.
    is_secret: bool,
}

/// The search in one top-level entry.
struct Search<'a> {
    site: &'a Site,
    file: &'a DataFile,
    entry: &'a Entry,
    /// The keys that lead to the current value.
    path: Vec<Key>,
    suspects: Vec<Suspect>,
}

/// With `has_secrets`, a level may decrypt the file, so no finding quotes one of its scalars.
pub(super) fn check(site: &Site, file: &DataFile, has_secrets: bool) -> Vec<Diagnostic> {
    let has_secrets = has_secrets || is_suspect_file(file);
    let mut surprises = Vec::new();
    // Aliases repeat a scalar. It is reported once, and is hidden if any use of it is secret. `Site::secrets` follows
    // aliases too, but not from a name that merely suggests a secret, and not for the keys of a map.
    let mut hidden = HashSet::new();
    for entry in &file.map {
        let mut search = Search { site, file, entry, path: Vec::new(), suspects: Vec::new() };
        search.entry(entry);
        let secret = search.suspects.iter().filter(|suspect| suspect.is_secret);
        hidden.extend(secret.map(|suspect| suspect.at.start));
        surprises.extend(search.finish());
    }
    // If one scalar has several uses, a fatal one is kept.
    surprises.sort_by_key(|surprise| (surprise.at.start, !surprise.reading.is_fatal()));
    surprises.dedup_by_key(|surprise| surprise.at.start);
    let mut findings = Vec::new();
    for surprise in &surprises {
        findings.push(surprise.finding(file, has_secrets || hidden.contains(&surprise.at.start)));
    }
    findings
}

impl Search<'_> {
    fn entry(&mut self, entry: &Entry) {
        if !entry.key.is_text() {
            self.scalar(&entry.key.to_value().at(entry.key_origin), true);
        }
        if self.entry.key.is_text() {
            self.path.push(entry.key);
            self.value(&entry.value);
            self.path.pop();
        }
    }

    fn value(&mut self, value: &Value) {
        if let Some(map) = value.as_map() {
            map.iter().for_each(|entry| self.entry(entry));
        } else if let Some(list) = value.as_seq() {
            list.iter().for_each(|element| self.value(element));
        } else if value.as_str().is_none() && !value.is_null() {
            self.scalar(value, false);
        }
    }

    fn scalar(&mut self, value: &Value, is_key: bool) {
        let root = self.entry.key;
        let start = self.offset(value.origin());
        let Some(reading) = self.reading(value, start, is_key) else { return };
        let at = self.file.outline().plain_at(start).unwrap_or(start..start);
        let is_secret = self.site.secrets().of_key(root)
            || self.site.secrets().is_secret_leaf(value)
            || self.path.iter().filter_map(|key| key.as_str()).any(suggests_secret);
        self.suspects.push(Suspect { root, at, value: value.clone(), reading, is_key, is_secret });
    }

    /// Says how YAML misreads the scalar at the offset `start`, if it does.
    fn reading(&self, value: &Value, start: usize, is_key: bool) -> Option<Reading> {
        if self.path.is_empty() {
            return Some(Reading::RootKey);
        }
        if let Some(rejected) = Reading::rejected(value, is_key) {
            return Some(rejected);
        }
        // The first bytes show that most scalars are fine. So most files need no outline, which gives the exact text.
        let text = self.file.text.text();
        let is_part = |byte: &u8| byte.is_ascii_alphanumeric() || b"+-.,:_".contains(byte);
        let length = text.get(start..)?.bytes().take(GLANCE_BYTES).take_while(is_part).count();
        Reading::of(value, &text[start..start + length])?;
        let written = self.file.outline().plain_at(start)?;
        Reading::of(value, &text[written])
    }

    /// Drops the suspects that the parameter's type agrees with, or may agree with.
    fn finish(mut self) -> Vec<Suspect> {
        if self.suspects.is_empty() {
            return self.suspects;
        }
        let Some(key) = self.entry.key.as_str() else { return self.suspects };
        let mut is_unknown = key == LOOKUP_OPTIONS || self.site.lacks_module_of(key);
        let mut agreed = HashSet::new();
        if let Some(ty) = self.site.code.type_of_parameter(key) {
            let as_read = self.verdict(&ty.text, &[]);
            is_unknown |= as_read.is_unresolved;
            let place = |problem: &Problem| (problem.origin, problem.is_incomplete);
            let known: Vec<_> = as_read.problems.iter().map(place).collect();
            for group in self.suspects.chunks(self.suspects.len().div_ceil(MAX_TRIALS)) {
                let in_quotes = self.verdict(&ty.text, group);
                if in_quotes.problems.iter().any(|problem| !known.contains(&place(problem))) {
                    agreed.extend(group.iter().map(|suspect| suspect.at.start));
                }
            }
        }
        let is_meant = |suspect: &Suspect| {
            agreed.contains(&suspect.at.start) || (is_unknown && suspect.reading.is_idiom())
        };
        self.suspects.retain(|suspect| suspect.reading.is_fatal() || !is_meant(suspect));
        self.suspects
    }

    /// Checks the value as if some suspects were in quotes.
    fn verdict(&self, ty: &str, suspects: &[Suspect]) -> Verdict {
        let text = self.file.text.text();
        let strings =
            suspects.iter().map(|suspect| (suspect.at.start, &text[suspect.at.clone()])).collect();
        let value = self.quoted(&self.entry.value, &strings);
        let marks = if ty.contains("Sensitive") { Marks::SENSITIVE } else { Marks::NONE };
        self.site.code.aliases.check(ty, &value.marked(marks))
    }

    /// Replaces the scalars that start at some offsets with strings.
    fn quoted(&self, value: &Value, strings: &HashMap<usize, &str>) -> Value {
        let string = |origin| strings.get(&self.offset(origin)).copied();
        let entry = |entry: &Entry| Entry {
            key: string(entry.key_origin).map_or(entry.key, Key::new),
            key_origin: entry.key_origin,
            value: self.quoted(&entry.value, strings),
        };
        let quoted = if let Some(map) = value.as_map() {
            Value::map(map.iter().map(entry).collect::<Vec<_>>())
        } else if let Some(list) = value.as_seq() {
            Value::list(list.iter().map(|part| self.quoted(part, strings)).collect::<Vec<_>>())
        } else if let Some(text) = string(value.origin()) {
            Value::string(text)
        } else {
            value.clone()
        };
        quoted.at(value.origin())
    }

    fn offset(&self, origin: Origin) -> usize {
        offset(&self.file.text, span(origin))
    }
}

impl Suspect {
    fn finding(&self, file: &DataFile, is_secret: bool) -> Diagnostic {
        let Self { root, reading, .. } = *self;
        let written = &file.text.text()[self.at.clone()];
        // A symbol can be any text, so it may be a password under any name.
        let is_hidden = is_secret || written.is_empty() || reading == Reading::Symbol;
        let subject = match (self.is_key, is_hidden) {
            (true, true) => "this key".to_owned(),
            (true, false) => format!("the key `{written}`"),
            (false, true) => format!("a value in `{root}`"),
            (false, false) => format!("`{written}`"),
        };
        let mut finding = Rule::YamlSurprise
            .finding(format!("Puppet reads {subject} as {}", describe(&self.value, is_secret)))
            .at(file.text.span(self.at.clone()), "")
            .path(root.to_string())
            .note(reading.reason())
            .hint(if written.is_empty() { "write a string instead" } else { reading.advice() });
        if reading.is_fatal() {
            finding.severity = Severity::Error;
            finding.notes.push(format!("Puppet fails to look up `{root}`"));
        }
        finding
    }
}
