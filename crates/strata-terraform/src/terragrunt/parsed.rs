//! Reads each file of Terragrunt once, and evaluates each unit once.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::hash::Hash;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_value::Value;

use super::file::File;
use super::{Guess, Unit};
use crate::declarations::source;
use crate::located::{located, span_in};

/// The directory and the environment.
type UnitKey = (String, BTreeMap<String, String>, Guess);

#[derive(Default)]
pub(crate) struct ParsedUnits {
    files: Once<String, Result<Arc<File>, Diagnostics>>,
    data: Once<String, Option<Value>>,
    units: Once<UnitKey, Arc<Unit>>,
}

struct Once<K, V>(Mutex<HashMap<K, Arc<OnceLock<V>>>>);

impl ParsedUnits {
    pub(crate) fn file(
        &self,
        files: &dyn Files,
        path: &str,
        sources: &SourceMap,
    ) -> Result<Arc<File>, Diagnostics> {
        self.files.get(path.to_owned(), || File::read(source(files, path, sources)?).map(Arc::new))
    }

    /// Reads a file of YAML or JSON only for the origins of its values. A function decodes it by its own rules.
    pub(super) fn data(&self, files: &dyn Files, path: &str, sources: &SourceMap) -> Option<Value> {
        if !matches!(path.rsplit('.').next(), Some("yaml" | "yml" | "json")) {
            return None;
        }
        self.data.get(path.to_owned(), || {
            let file = source(files, path, sources).ok()?;
            file.hide_values();
            let value = yaml::read(&file, Flavor::Goccy, &Limits::default()).ok()?.value;
            Some(located(&value, &|path| span_in(&value, path, file.span(0..0))))
        })
    }

    pub(super) fn unit(&self, key: UnitKey, evaluate: impl FnOnce() -> Unit) -> Arc<Unit> {
        self.units.get(key, || Arc::new(evaluate()))
    }
}

impl fmt::Debug for ParsedUnits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ParsedUnits").finish_non_exhaustive()
    }
}

impl<K, V> Default for Once<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Eq + Hash, V: Clone> Once<K, V> {
    fn get(&self, key: K, make: impl FnOnce() -> V) -> V {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let slot = Arc::clone(all.entry(key).or_default());
        drop(all);
        slot.get_or_init(make).clone()
    }
}
