//! Caches the files and the units of Terragrunt, so that Strata reads each file once and evaluates
//! each unit once.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::hash::Hash;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::secrets;
use strata_files::Files;
use strata_value::{SecretTrail, Value};

use super::file::TerragruntFile;
use super::tracer::DataFile;
use super::{EnvFallback, Expansion, Unit};
use crate::declarations::source;
use crate::functions::json_text;
use crate::located::{located, span_in};
use crate::stacks::Checkout;
use crate::variable_files::{values_in, variable_file};

/// The arguments that the result of a unit depends on.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct UnitKey {
    pub directory: String,
    pub environment: BTreeMap<String, String>,
    pub env_fallback: EnvFallback,
    /// Whether the checkout has fetched packages, which may hold templates.
    pub has_fetched: bool,
    pub reads_template: bool,
}

impl UnitKey {
    pub(super) fn new(
        checkout: &Checkout,
        directory: &str,
        environment: &BTreeMap<String, String>,
        env_fallback: EnvFallback,
    ) -> Self {
        Self {
            directory: directory.to_owned(),
            environment: environment.clone(),
            env_fallback,
            has_fetched: checkout.fetched.is_some(),
            reads_template: true,
        }
    }
}

/// The cache for one version of a repository.
#[derive(Default)]
pub(crate) struct ParsedUnits {
    files: OnceMap<String, Result<Arc<TerragruntFile>, Diagnostics>>,
    data: OnceMap<String, Option<Arc<DataFile>>>,
    variable_files: OnceMap<String, Result<Option<VariableFileValues>, Diagnostics>>,
    units: Evaluations<Arc<Unit>>,
    expansions: Evaluations<Option<Arc<Expansion>>>,
    /// Says which secrets the evaluations follow.
    pub(crate) trail: Option<SecretTrail>,
}

/// Each result has a trail of its own, so that a reader gets the same secrets whoever has evaluated it first.
type Evaluations<V> = OnceMap<UnitKey, (V, Option<SecretTrail>)>;

/// The contents of a file for `read_tfvars_file`.
#[derive(Clone)]
pub(super) struct VariableFileValues {
    pub data: Arc<DataFile>,
    /// The values as a string of JSON.
    pub json: Value,
}

/// A map that computes the value of each key once, even if several threads ask for it.
#[derive(Debug)]
pub(crate) struct OnceMap<K, V>(Mutex<HashMap<K, Arc<OnceLock<V>>>>);

impl ParsedUnits {
    /// Reads and compiles a file of Terragrunt. Paths with the same `key` share the result.
    pub(crate) fn file(
        &self,
        key: &str,
        files: &dyn Files,
        path: &str,
        sources: &SourceMap,
    ) -> Result<Arc<TerragruntFile>, Diagnostics> {
        self.files.get_or_init(key.to_owned(), || {
            TerragruntFile::read(&source(files, path, sources)?).map(Arc::new)
        })
    }

    /// Reads a YAML or JSON file, only to learn the origins of its values.
    ///
    /// The values themselves come from a function such as `yamldecode`, which has its own rules.
    pub(super) fn data(
        &self,
        key: &str,
        files: &dyn Files,
        path: &str,
        sources: &SourceMap,
    ) -> Option<Arc<DataFile>> {
        if !matches!(path.rsplit('.').next(), Some("yaml" | "yml" | "json")) {
            return None;
        }
        self.data.get_or_init(key.to_owned(), || {
            let file = source(files, path, sources).ok()?;
            file.hide_values();
            let value = yaml::read(&file, Flavor::Goccy, &Limits::default()).ok()?.value;
            Some(DataFile::new(located(&value, &|path| span_in(&value, path, file.span(0..0)))))
        })
    }

    /// Reads a file of variables. Returns `None` if it is encrypted.
    pub(super) fn variable_file(
        &self,
        key: &str,
        files: &dyn Files,
        path: &str,
        sources: &SourceMap,
    ) -> Result<Option<VariableFileValues>, Diagnostics> {
        self.variable_files.get_or_init(key.to_owned(), || {
            let Some(values) = values_in(&variable_file(files, path, sources)?)? else {
                return Ok(None);
            };
            let object = Value::object(values);
            Ok(Some(VariableFileValues { json: json_text(&object), data: DataFile::new(object) }))
        })
    }

    pub(super) fn unit(&self, key: &UnitKey, evaluate: impl FnOnce() -> Arc<Unit>) -> Arc<Unit> {
        self.evaluated(&self.units, key, evaluate)
    }

    pub(super) fn expansion(
        &self,
        key: &UnitKey,
        expand: impl FnOnce() -> Option<Expansion>,
    ) -> Option<Arc<Expansion>> {
        self.evaluated(&self.expansions, key, || expand().map(Arc::new))
    }

    fn evaluated<V: Clone>(
        &self,
        cache: &Evaluations<V>,
        key: &UnitKey,
        evaluate: impl FnOnce() -> V,
    ) -> V {
        let (result, trail) = cache.get_or_init(key.clone(), || {
            match self.trail.as_ref().map(SecretTrail::restarted) {
                Some(trail) => (secrets::follow(&trail, evaluate), Some(trail)),
                None => (evaluate(), None),
            }
        });
        if let Some(trail) = &trail {
            secrets::resume(trail);
        }
        result
    }
}

impl fmt::Debug for ParsedUnits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ParsedUnits").finish_non_exhaustive()
    }
}

impl<K, V> Default for OnceMap<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Eq + Hash, V: Clone> OnceMap<K, V> {
    pub(crate) fn get_or_init(&self, key: K, make: impl FnOnce() -> V) -> V {
        let mut slots = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let slot = Arc::clone(slots.entry(key).or_default());
        // Unlock first, so that other threads can compute other keys meanwhile.
        drop(slots);
        slot.get_or_init(make).clone()
    }
}
