//! `yaml_data`, `json_data` and `hocon_data`.
//!
//! Each file is parsed once and shared by all hosts. Each value is scanned once for tokens and
//! unsupported types, so a lookup can share a plain value without walking or copying it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use strata_codec::{Limits, decode, hocon, json, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span};
use strata_files::Files;
use strata_value::{CapsuleData, Entry, Key, KeyName, Kind as ValueKind, Map, Value};

use crate::backends::functions::Format;
use crate::error::{Kind, Outcome, code, error, file_error, span};

#[derive(Debug)]
pub(crate) struct DataFile {
    /// Empty if the document is not a map.
    pub map: Map,
    pub content: Content,
    pub warnings: Diagnostics,
    /// Flags for each entry's value, computed on first use.
    flags: Box<[AtomicU8]>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    Map,
    /// An empty document, null or false. These count as an empty map.
    Empty,
    Other {
        found: String,
        at: Span,
        hint: Option<String>,
    },
}

const KNOWN: u8 = 1;
const TOKENS: u8 = 2;
const REJECTED: u8 = 4;

impl DataFile {
    /// Returns `None` if the file does not exist.
    pub(crate) fn read(
        path: &str,
        format: Format,
        files: &dyn Files,
        sources: &SourceMap,
    ) -> Outcome<Option<Self>> {
        let Some((source, document)) = read_document(path, format, files, sources)? else {
            return Ok(None);
        };
        let value = &document.value;
        let (map, content) = match value.kind() {
            ValueKind::Map(map) => (map.clone(), Content::Map),
            ValueKind::Null | ValueKind::Bool(false) if format == Format::Yaml => {
                (Map::default(), Content::Empty)
            }
            _ => {
                let (at, hint) = (span(value.origin()), document.mapping_hint(&source));
                (Map::default(), Content::Other { found: value.kind_phrase(), at, hint })
            }
        };
        let flags = map.iter().map(|_| AtomicU8::new(0)).collect();
        let mut warnings = document.warnings;
        warnings.extend(map.iter().filter(|entry| !entry.key.is_text()).map(non_string_key));
        Ok(Some(Self { map, content, warnings, flags }))
    }

    pub(crate) fn get(&self, key: Key) -> Option<DataEntry<'_>> {
        let at = self.map.position(key)?;
        let entry = &self.map.entries()[at];
        let mut flags = self.flags[at].load(Ordering::Relaxed);
        if flags == 0 {
            flags = KNOWN | flags_of(&entry.value);
            self.flags[at].store(flags, Ordering::Relaxed);
        }
        Some(DataEntry { entry, flags })
    }
}

/// An entry with its cached flags.
pub(crate) struct DataEntry<'a> {
    pub entry: &'a Entry,
    flags: u8,
}

impl DataEntry<'_> {
    /// Whether any string or key in the value may contain a token.
    pub(crate) fn has_tokens(&self) -> bool {
        self.flags & TOKENS != 0
    }

    /// Whether the value contains a symbol or an unsupported key.
    pub(crate) fn is_rejected(&self) -> bool {
        self.flags & REJECTED != 0
    }
}

/// Warns about root keys such as `no:`, `on:` and `1:`, which no lookup can match.
#[cold]
fn non_string_key(entry: &Entry) -> Diagnostic {
    let found = entry.key.to_value().kind_phrase();
    Diagnostic::warning(
        code(Kind::Data),
        format!("this key is {found}, but lookups only match strings"),
    )
    .at(span(entry.key_origin), "")
    .hint("put the key in quotes")
}

/// The nesting limit of Ruby's JSON parser.
const RUBY_JSON_DEPTH: u32 = 100;

pub(crate) fn read_document(
    path: &str,
    format: Format,
    files: &dyn Files,
    sources: &SourceMap,
) -> Outcome<Option<(Arc<SourceFile>, strata_codec::Document)>> {
    let contents = files.read(path, u64::MAX).map_err(|failure| file_error(Kind::Io, failure))?;
    let Some(contents) = contents else { return Ok(None) };
    let text = decode(path, contents.into_vec())?;
    let source = sources.add(path, text);
    let mut document = parse(&source, format)?;
    document.warn_of_later_documents(code(Kind::Data), &source);
    Ok(Some((source, document)))
}

pub(crate) fn parse(source: &SourceFile, format: Format) -> Outcome<strata_codec::Document> {
    let limits = Limits::default();
    match format {
        Format::Yaml => yaml::read(source, yaml::Profile::Psych, &limits),
        Format::Json => {
            let limits = Limits { depth: RUBY_JSON_DEPTH, ..limits };
            json::read(source, json::Mode::Ruby, &limits)
        }
        Format::Hocon => hocon::read(source, &limits),
    }
}

/// Whether a value is Puppet's `RichData`: keys are strings or numbers, and there are no symbols.
pub(crate) fn is_rich_data(value: &Value) -> bool {
    flags_of(value) & REJECTED == 0
}

fn flags_of(value: &Value) -> u8 {
    match value.kind() {
        ValueKind::String(text) if text.contains("%{") => TOKENS,
        ValueKind::List(list) => list.iter().fold(0, |all, v| all | flags_of(v)),
        ValueKind::Map(map) => {
            map.iter().fold(0, |all, e| all | flags_of_key(e.key) | flags_of(&e.value))
        }
        ValueKind::Capsule(c) if c.type_name == "symbol" => match &c.data {
            // The symbol `:default` is Puppet's value `default`.
            CapsuleData::Text(text) if text == "default" => 0,
            _ => REJECTED,
        },
        _ => 0,
    }
}

fn flags_of_key(key: Key) -> u8 {
    match key.name() {
        KeyName::Text(text) if text.contains("%{") => TOKENS,
        KeyName::Text(_) => 0,
        KeyName::Other(value) => match value.kind() {
            ValueKind::Int(_) | ValueKind::Float(_) | ValueKind::Big(_) => 0,
            _ => REJECTED,
        },
    }
}

pub(crate) fn rejected(entry: &Entry) -> Diagnostic {
    error(Kind::Data, format!("the value of `{}` contains an unsupported type", entry.key))
        .at(span(entry.value.origin()), "")
        .note("map keys must be strings or numbers, and values cannot be Ruby symbols")
        .hint("quote keys such as `yes`, `no`, `~` and values that begin with a colon")
}
