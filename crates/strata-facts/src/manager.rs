//! Caches and refreshes facts.

use std::error::Error;
use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use strata_value::Value;

use crate::families::Family;
use crate::gather::{Gathered, LastGood, Provider, ReadFiles, gather, merged};
use crate::jobs::Jobs;
use crate::options::Options;
use crate::{Image, SshKeys};

/// Gathers and caches facts.
///
/// Gathering never exceeds the deadline. An unresponsive source, such as a dead mount, is abandoned
/// with a warning. A source that fails keeps its previous facts.
pub struct Manager {
    options: Options,
    providers: Vec<Arc<dyn Provider>>,
    jobs: Jobs,
    last_good: Mutex<LastGood>,
    read_files: ReadFiles,
    cache: Mutex<Option<Gathered>>,
}

/// The supplied facts are not a map, or are nested too deeply to merge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotAMap(String);

impl fmt::Display for NotAMap {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "invalid facts: {}", self.0)
    }
}

impl Error for NotAMap {}

impl Manager {
    /// Creates a manager. Facts are gathered on first use.
    pub fn new(options: Options) -> Self {
        Self {
            options,
            providers: Vec::new(),
            jobs: Jobs::default(),
            last_good: Mutex::default(),
            read_files: ReadFiles::default(),
            cache: Mutex::default(),
        }
    }

    /// Creates a manager that also has the keys of the host's SSH server.
    pub fn of_host(options: Options) -> Self {
        let keys = SshKeys::of(options.image.as_ref());
        Self::new(options).with_provider(keys)
    }

    /// Adds a provider. Later providers win.
    #[must_use]
    pub fn with_provider(mut self, provider: impl Provider + 'static) -> Self {
        self.providers.push(Arc::new(provider));
        self
    }

    /// Returns the cached facts, gathering them on first use. Only [`Manager::set`] and
    /// [`Manager::merge`] change them afterwards.
    pub fn cached(&self) -> Gathered {
        self.cached_or_gathered(&mut lock(&self.cache)).clone()
    }

    /// Gathers the facts again within [`Options::deadline`], leaving the cache unchanged.
    pub fn fresh(&self) -> Gathered {
        self.fresh_within(self.options.deadline)
    }

    /// Like [`Manager::fresh`], with a custom deadline.
    pub fn fresh_within(&self, deadline: Duration) -> Gathered {
        let last_good = &mut lock(&self.last_good);
        let read_files = &self.read_files;
        gather(&self.options, &self.providers, &self.jobs, last_good, read_files, deadline)
    }

    /// Returns the facts files read by the latest run, lowest priority first.
    pub fn files(&self) -> Vec<PathBuf> {
        lock(&self.read_files).clone()
    }

    /// Names the families that no run so far could gather. Their members are empty.
    pub fn failed_families(&self) -> Vec<&'static str> {
        let last_good = lock(&self.last_good);
        let mut names = Vec::new();
        for family in Family::ALL {
            let is_wanted = family.is_selected(&self.options) && family.is_available();
            if is_wanted && !last_good.contains_key(&family.source_name()) {
                names.push(family.name());
            }
        }
        names
    }

    /// Replaces the cached facts.
    pub fn set(&self, facts: Value) -> Result<(), NotAMap> {
        let warnings = strata_diagnostics::Diagnostics::new();
        *lock(&self.cache) = Some(Gathered { facts: require_map(facts)?, warnings });
        Ok(())
    }

    /// Merges `facts` over the cached facts, gathering those first if necessary.
    pub fn merge(&self, facts: &Value) -> Result<(), NotAMap> {
        let facts = require_map(facts.clone())?;
        let cache = &mut lock(&self.cache);
        let below = self.cached_or_gathered(cache);
        below.facts = merged(&below.facts, &facts).map_err(|reason| NotAMap(reason.to_string()))?;
        Ok(())
    }

    fn cached_or_gathered<'k>(&self, cache: &'k mut Option<Gathered>) -> &'k mut Gathered {
        cache.get_or_insert_with(|| self.fresh())
    }
}

impl fmt::Debug for Manager {
    /// Omits the facts, which may contain secrets.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let providers: Vec<&str> = self.providers.iter().map(|provider| provider.name()).collect();
        out.debug_struct("Manager")
            .field("options", &self.options)
            .field("providers", &providers)
            .finish_non_exhaustive()
    }
}

/// Returns the name of an image, or else of the running system. An image may have none.
pub fn host_name(image: Option<Image>) -> Option<String> {
    if let Some(image) = image {
        return image.name;
    }
    let facts = Manager::new(Options { no_host_facts: false, ..Options::none() }).fresh().facts;
    let mut value = &facts;
    for step in ["host", "info", "hostname"] {
        value = value.member(step)?;
    }
    value.as_str().map(str::to_owned)
}

fn require_map(facts: Value) -> Result<Value, NotAMap> {
    match facts.as_map() {
        Some(_) => Ok(facts),
        None => Err(NotAMap(format!("expected a map, found {}", facts.kind_phrase()))),
    }
}

/// Ignores poisoning: each lock guards a single assignment, so the data stays consistent.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
