//! `yaml_data`, `json_data` and `hocon_data`.
//!
//! Each file is parsed once and shared by all hosts. Each value is scanned once for tokens and
//! unsupported types, so a lookup can share a plain value without walking or copying it.

use std::fmt;
use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, OnceLock};

use strata_codec::{Document, Limits, decode, hocon, json, span, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::Files;
use strata_lookup::{Dialect, Layer};
use strata_value::{CapsuleData, Entry, Key, KeyName, Kind as ValueKind, Map, Value};

use crate::Tree;
use crate::backends::functions::Format;
use crate::error::{Kind, Outcome, code, error, file_error};
use crate::index::{LOOKUP_OPTIONS, OptionsEntry, Tokens};

/// One version of a file in a [`Store`](crate::Store). Get it from [`Tree::data_file`].
pub struct DataFile {
    source: Arc<SourceFile>,
    pub(crate) format: Option<Format>,
    /// `Ok(None)` for a file without a format.
    document: Outcome<Option<Document>>,
    /// Empty if the document is not a map.
    pub(crate) map: Map,
    /// The warnings that a lookup gives about the file.
    pub(crate) warnings: Diagnostics,
    /// Flags for each entry's value, computed on first use.
    flags: Box<[AtomicU8]>,
    tokens: OnceLock<Arc<[Tokens]>>,
    /// As the first layer that asked reads them.
    options: OnceLock<(Layer, Outcome<Arc<[OptionsEntry]>>)>,
}

const KNOWN: u8 = 1;
const TOKENS: u8 = 2;
const REJECTED: u8 = 4;

impl DataFile {
    /// Returns `None` if the file does not exist.
    pub(crate) fn read(
        path: &str,
        format: Option<Format>,
        files: &dyn Files,
        sources: &SourceMap,
    ) -> Option<Self> {
        let text = match files.read(path, u64::MAX) {
            Ok(contents) => decode(path, contents?.into_vec()).map_err(Diagnostics::from),
            Err(failure) => Err(file_error(Kind::Io, failure).into()),
        };
        let source = sources.add(path, text.clone().unwrap_or_default());
        source.hide_values();
        let document = text.and_then(|_| format.map(|format| parse(&source, format)).transpose());

        let (mut map, mut warnings) = (Map::default(), Diagnostics::new());
        if let Ok(Some(document)) = &document {
            map = document.value.as_map().cloned().unwrap_or_default();
            warnings = document.warnings.clone();
            warnings.extend(document.later_documents_warning(code(Kind::Data), &source));
            warnings.extend(map.iter().filter(|entry| !entry.key.is_text()).map(non_string_key));
        }
        let flags = map.iter().map(|_| AtomicU8::new(0)).collect();
        let (tokens, options) = (OnceLock::new(), OnceLock::new());
        Some(Self { source, format, document, map, warnings, flags, tokens, options })
    }

    /// The text, which is empty if the file cannot be read or decoded.
    pub fn source(&self) -> &Arc<SourceFile> {
        &self.source
    }

    /// The parsed file, or `None` if Strata does not know its format.
    pub fn document(&self) -> Result<Option<&Document>, &Diagnostics> {
        self.document.as_ref().map(Option::as_ref)
    }

    /// The top-level keys. There are none unless the document is a map.
    pub fn map(&self) -> &Map {
        &self.map
    }

    /// Says if the document is a string or a list. That is an error if lookups refuse the file.
    pub fn not_a_map(&self, dialect: Dialect) -> Option<Diagnostic> {
        let document = self.document().ok()??;
        let is_yaml = self.format == Some(Format::Yaml);
        match document.value.kind() {
            ValueKind::Map(_) => return None,
            ValueKind::Null | ValueKind::Bool(false) if is_yaml => return None,
            _ => {}
        }
        let message = format!("`{}` does not contain a mapping", self.source.name());
        let label = format!("the document is {}", document.value.kind_phrase());
        let diagnostic = if is_yaml && !dialect.is_strict() {
            Diagnostic::warning(code(Kind::Data), message)
                .note("Puppet 7 and Hiera treat it as empty, and Puppet 8 fails")
        } else {
            error(Kind::Data, message)
        };
        let hint = document.mapping_hint(&self.source);
        let hint = hint.as_deref().unwrap_or("write keys and values, for example `key: value`");
        Some(diagnostic.at(span(document.value.origin()), label).hint(hint))
    }

    /// Like [`Self::not_a_map`], and says so if a guessed dialect makes it an error.
    pub fn not_a_map_in(&self, tree: &Tree, dialect: Dialect) -> Option<Diagnostic> {
        let diagnostic = self.not_a_map(dialect)?;
        if dialect.is_strict() && self.format == Some(Format::Yaml) {
            return Some(diagnostic.further_hint(tree.dialect_reason()));
        }
        Some(diagnostic)
    }

    /// The tokens of each entry of [`Self::map`].
    pub fn tokens(&self, tree: &Tree) -> Arc<[Tokens]> {
        let scan = || self.map.iter().map(|entry| tree.tokens(&entry.value)).collect();
        Arc::clone(self.tokens.get_or_init(scan))
    }

    /// The entries of `lookup_options`. An error makes every lookup in the layer fail.
    pub fn options(&self, tree: &Tree, layer: &Layer) -> Result<Arc<[OptionsEntry]>, Diagnostics> {
        let Some(written) = self.map.entry(LOOKUP_OPTIONS.into()) else { return Ok(Arc::new([])) };
        let read = || tree.options_entries(written, layer).map(Arc::from);
        let (first, options) = self.options.get_or_init(|| (layer.clone(), read()));
        if first == layer { options.clone() } else { read() }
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

impl fmt::Debug for DataFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DataFile").field("name", &self.source.name()).finish_non_exhaustive()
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

/// The nesting limit of Ruby's JSON parser. A deeper data file is an error.
const RUBY_JSON_DEPTH: u32 = 100;

pub(crate) fn parse(source: &SourceFile, format: Format) -> Outcome<Document> {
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
