//! The registry of backend functions, and the traits for custom `data_hash`, `lookup_key` and
//! `data_dig` backends.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_lookup::LookupKey;
use strata_value::{Map, Value};

use crate::backends::unknown::{Unknown, confined_to, is_within};
use crate::config::{FunctionKind, FunctionName};
use crate::error::{Kind, Outcome, error};
use crate::scope::Scope;

/// A `data_hash` backend, which returns all keys of a level at once.
///
/// Strata caches the result for each host and interpolates its values.
pub trait DataHash: Send + Sync {
    /// Returns the level's data, which must be a map.
    fn data_hash(&self, call: &mut Call<'_>) -> Result<Value, FunctionError>;
}

/// A `lookup_key` backend, which returns one root key at a time.
///
/// Strata does not interpolate the result; call [`Call::interpolate`] for that.
pub trait LookupKeyFunction: Send + Sync {
    /// Returns the key's value, or `None` if the backend does not have it.
    fn lookup_key(&self, key: &str, call: &mut Call<'_>) -> Result<Option<Value>, FunctionError>;
}

/// A `data_dig` backend, which returns one dotted key at a time.
pub trait DataDig: Send + Sync {
    /// Returns the value at the full dotted key, or `None` if the backend does not have it.
    fn data_dig(
        &self,
        key: &LookupKey,
        call: &mut Call<'_>,
    ) -> Result<Option<Value>, FunctionError>;
}

/// The context of a call to a backend.
pub struct Call<'a> {
    /// The level's interpolated options, plus `path` or `uri` if the level has one.
    pub options: &'a Map,
    /// The host's variables.
    pub scope: &'a dyn Scope,
    pub(crate) interpolate: &'a mut dyn FnMut(&Value) -> Outcome<Value>,
}

impl Call<'_> {
    /// Whether the level may have a key, by its option `confine_to_keys`.
    pub fn is_for(&self, key: &str) -> bool {
        is_within(confined_to(self.options).as_ref(), key)
    }

    /// Resolves the `%{…}` tokens in a value.
    pub fn interpolate(&mut self, value: &Value) -> Result<Value, FunctionError> {
        (self.interpolate)(value).map_err(FunctionError::Diagnostics)
    }
}

/// An error from a custom backend.
#[derive(Clone, Debug)]
pub enum FunctionError {
    /// A one-line message, reported at the function's name in `hiera.yaml`.
    Message(String),
    /// Diagnostics with their own locations.
    Diagnostics(Diagnostics),
}

/// Custom backends, by function name.
///
/// They override the built-in `yaml_data`, `json_data`, `hocon_data` and `eyaml_lookup_key`.
#[derive(Clone, Default)]
pub struct Functions {
    data_hash: BTreeMap<String, Arc<dyn DataHash>>,
    lookup_key: BTreeMap<String, Arc<dyn LookupKeyFunction>>,
    data_dig: BTreeMap<String, Arc<dyn DataDig>>,
}

impl Functions {
    /// Creates a registry without custom backends.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a `data_hash` function.
    #[must_use]
    pub fn with_data_hash(mut self, name: &str, function: impl DataHash + 'static) -> Self {
        self.data_hash.insert(name.to_owned(), Arc::new(function));
        self
    }

    /// Adds a `lookup_key` function.
    #[must_use]
    pub fn with_lookup_key(
        mut self,
        name: &str,
        function: impl LookupKeyFunction + 'static,
    ) -> Self {
        self.lookup_key.insert(name.to_owned(), Arc::new(function));
        self
    }

    /// Adds a `data_dig` function.
    #[must_use]
    pub fn with_data_dig(mut self, name: &str, function: impl DataDig + 'static) -> Self {
        self.data_dig.insert(name.to_owned(), Arc::new(function));
        self
    }

    /// Returns `None` if the function is neither registered nor built in.
    pub(crate) fn find(&self, wanted: &FunctionName) -> Option<Backend> {
        let name = wanted.name.text.as_str();
        let found = match wanted.kind {
            FunctionKind::DataHash => {
                self.data_hash.get(name).map(|f| Backend::DataHash(Arc::clone(f)))
            }
            FunctionKind::LookupKey => {
                self.lookup_key.get(name).map(|f| Backend::LookupKey(Arc::clone(f)))
            }
            FunctionKind::DataDig => {
                self.data_dig.get(name).map(|f| Backend::DataDig(Arc::clone(f)))
            }
            FunctionKind::Hiera3Backend => None,
        };
        found.or_else(|| built_in(wanted.kind, name))
    }

    /// Returns an error if the name looks like a typo rather than a third-party function.
    pub(crate) fn typo(&self, wanted: &FunctionName) -> Option<Diagnostic> {
        let (kind, name) = (wanted.kind.key(), wanted.name.text.as_str());
        let other = FunctionKind::ALL.into_iter().find(|kind| self.has(*kind, name));
        let hint = if let Some(other) = other {
            format!("`{name}` is a `{0}` function: write `{0}: {name}`", other.key())
        } else {
            let built_in = BUILT_IN.iter().filter(|(kind, _)| *kind == wanted.kind);
            let names = built_in.map(|(_, name)| *name).chain(self.names(wanted.kind));
            let close = did_you_mean(name, names).filter(|close| is_close_in_kind(name, close))?;
            format!("did you mean `{close}`?")
        };
        let diagnostic = error(Kind::Backend, format!("unknown `{kind}` function `{name}`"))
            .at(span(wanted.name.origin), "")
            .hint(hint);
        Some(diagnostic)
    }

    fn has(&self, kind: FunctionKind, name: &str) -> bool {
        BUILT_IN.contains(&(kind, name)) || self.names(kind).any(|known| known == name)
    }

    fn names(&self, kind: FunctionKind) -> Box<dyn Iterator<Item = &str> + '_> {
        match kind {
            FunctionKind::DataHash => Box::new(self.data_hash.keys().map(String::as_str)),
            FunctionKind::LookupKey => Box::new(self.lookup_key.keys().map(String::as_str)),
            FunctionKind::DataDig => Box::new(self.data_dig.keys().map(String::as_str)),
            FunctionKind::Hiera3Backend => Box::new(std::iter::empty()),
        }
    }
}

pub(crate) enum Backend {
    File(Format),
    Eyaml,
    DataHash(Arc<dyn DataHash>),
    LookupKey(Arc<dyn LookupKeyFunction>),
    DataDig(Arc<dyn DataDig>),
    /// A function that Strata cannot run.
    Unknown(Box<Unknown>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Format {
    Yaml,
    Json,
    Hocon,
}

const BUILT_IN: [(FunctionKind, &str); 4] = [
    (FunctionKind::DataHash, "yaml_data"),
    (FunctionKind::DataHash, "json_data"),
    (FunctionKind::DataHash, "hocon_data"),
    (FunctionKind::LookupKey, "eyaml_lookup_key"),
];

fn built_in(kind: FunctionKind, name: &str) -> Option<Backend> {
    let backend = match name {
        "yaml_data" => Backend::File(Format::Yaml),
        "json_data" => Backend::File(Format::Json),
        "hocon_data" => Backend::File(Format::Hocon),
        "eyaml_lookup_key" => Backend::Eyaml,
        _ => return None,
    };
    BUILT_IN.contains(&(kind, name)).then_some(backend)
}

/// Most backends share their ending, which alone would make `sops_lookup_key` a typo of `eyaml_lookup_key`.
fn is_close_in_kind(name: &str, other: &str) -> bool {
    let starts = |end| name.strip_suffix(end).zip(other.strip_suffix(end));
    let starts = ["_lookup_key", "_data"].into_iter().find_map(starts);
    starts.is_none_or(|(name, other)| did_you_mean(name, [other]).is_some())
}
