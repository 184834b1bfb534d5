//! Collects `lookup_options` from all layers.
//!
//! The key is itself looked up with a `hash` merge: global entries override the environment's,
//! which override the module's. A module's `default_hierarchy` has separate options.

pub(crate) mod convert_to;
pub(crate) mod entries;
pub(crate) mod merge;
pub(crate) mod pattern;

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_lookup::{Layer, LookupKey};
use strata_merge::{NoLog, Strategy};
use strata_value::{Map, Origin, Value};

use crate::error::Outcome;
use crate::hierarchy::Provider;
use crate::host::Host;
use crate::index::Section;
use crate::lookup::invocation::Invocation;
use crate::lookup::key_map::KeyMap;
use crate::lookup_options::entries::{KeyOptions, Options, check_module, not_options};

pub(crate) const LOOKUP_OPTIONS: &str = "lookup_options";

/// The cached result of looking up `lookup_options`.
#[derive(Clone)]
struct Known(Option<Map>);

/// A host's cached `lookup_options`.
#[derive(Default)]
pub(crate) struct OptionsCache {
    /// Set to `Known(None)` while being resolved, so that lookups inside the options see none
    /// (`options-tokens`).
    global: Option<Known>,
    /// The global and environment options, merged.
    environment: Option<Known>,
    /// By module; `None` is for keys without one.
    pub compiled: BTreeMap<Option<&'static str>, Option<Arc<KeyOptions>>>,
    /// The options in each module's `default_hierarchy`.
    module_default: BTreeMap<&'static str, Option<Arc<KeyOptions>>>,
    /// The matching entry of `compiled` for each root key.
    by_key: KeyMap<Option<Arc<Options>>>,
}

impl Host<'_> {
    /// Finds the entry that applies to a key.
    pub(crate) fn options_of(
        &self,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Arc<Options>>> {
        if let Some(index) = self.index {
            return Ok(index
                .options(key.root(), Section::Main)?
                .and_then(|entry| entry.options.clone()));
        }
        if run.global_only {
            return self.find_options(key, None, run);
        }
        if self.is_in_session {
            return self.find_options(key, key.module(), run);
        }
        if let Some(known) = self.options.borrow().by_key.get(&key.root()) {
            return Ok(known.clone());
        }
        let options = self.find_options(key, key.module(), run)?;
        self.options.borrow_mut().by_key.insert(key.root(), options.clone());
        Ok(options)
    }

    fn find_options(
        &self,
        key: &LookupKey,
        module: Option<&'static str>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Arc<Options>>> {
        let known = self.options.borrow().compiled.get(&module).cloned();
        let compiled = match known {
            Some(known) => known,
            None => self.retrieve_options(module, run)?,
        };
        let Some(compiled) = compiled else { return Ok(None) };
        let options = compiled.of(key.root())?;
        for warning in options.iter().flat_map(|options| &options.warnings) {
            self.warn(warning.code, || warning.clone());
        }
        Ok(options)
    }

    fn retrieve_options(
        &self,
        module: Option<&'static str>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Arc<KeyOptions>>> {
        let map = self.merged_options(module, run)?;
        let compiled = self.compile_options(map.as_ref())?;
        if !run.global_only {
            let mut options = self.options.borrow_mut();
            options.compiled.insert(module, compiled.clone());
            // Lookups inside the options may have cached incomplete results.
            options.by_key.clear();
        }
        Ok(compiled)
    }

    /// Merges the global, environment and module options.
    pub(crate) fn merged_options(
        &self,
        module: Option<&'static str>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Map>> {
        let key = LookupKey::root_only(LOOKUP_OPTIONS);
        run.meta(|run| {
            if run.global_only {
                return self.global_options(&key, run);
            }
            let all = self.environment_options(&key, run)?;
            let Some(module) = module else { return Ok(all) };
            let layer = Layer::Module(module.to_owned());
            let own = self.search_layer(&layer, &key, &Strategy::Hash, Origin::NONE, run)?;
            join_options(all, checked_options(own, Some(module))?)
        })
    }

    fn compile_options(&self, map: Option<&Map>) -> Outcome<Option<Arc<KeyOptions>>> {
        let Some(map) = map else { return Ok(None) };
        let compile = || KeyOptions::compile(map, &self.tree.patterns);
        self.tree.key_options(map, compile).map(Some)
    }

    fn global_options(&self, key: &LookupKey, run: &mut Invocation<'_>) -> Outcome<Option<Map>> {
        if let Some(Known(known)) = &self.options.borrow().global {
            return Ok(known.clone());
        }
        self.options.borrow_mut().global = Some(Known(None));
        let found = self.search_layer(&Layer::Global, key, &Strategy::Hash, Origin::NONE, run);
        let map = found.and_then(|found| checked_options(found, None));
        self.options.borrow_mut().global = map.as_ref().ok().cloned().map(Known);
        map
    }

    fn environment_options(
        &self,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Map>> {
        if let Some(Known(known)) = &self.options.borrow().environment {
            return Ok(known.clone());
        }
        let global = self.global_options(key, run)?;
        let own =
            self.search_layer(&Layer::Environment, key, &Strategy::Hash, Origin::NONE, run)?;
        let own = checked_options(own, None)?;
        let all = join_options(global, own)?;
        self.options.borrow_mut().environment = Some(Known(all.clone()));
        Ok(all)
    }

    pub(crate) fn default_hierarchy_options(
        &self,
        provider: &Provider,
        module: &'static str,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Arc<KeyOptions>>> {
        if let Some(known) = self.options.borrow().module_default.get(module) {
            return Ok(known.clone());
        }
        let key = LookupKey::root_only(LOOKUP_OPTIONS);
        let found = run.meta(|run| {
            run.guarded(key.text(), Origin::NONE, |run| {
                self.search_levels(provider, &provider.default_levels, &key, &Strategy::Hash, run)
            })
        })?;
        let map = checked_options(found, Some(module))?;
        let compiled = self.compile_options(map.as_ref())?;
        self.options.borrow_mut().module_default.insert(module, compiled.clone());
        Ok(compiled)
    }
}

/// Validates the value of `lookup_options`. Null counts as absent.
pub(crate) fn checked_options(found: Option<Value>, module: Option<&str>) -> Outcome<Option<Map>> {
    let Some(value) = found.filter(|value| !value.is_null()) else { return Ok(None) };
    let map = value.as_map().ok_or_else(|| not_options(&value))?;
    if let Some(module) = module {
        check_module(map, module)?;
    }
    Ok(Some(map.clone()))
}

/// Merges two layers' options. The higher layer wins per key; the lower one sets the order.
fn join_options(high: Option<Map>, low: Option<Map>) -> Outcome<Option<Map>> {
    let (high, low) = match (high, low) {
        (Some(high), Some(low)) => (high, low),
        (one, other) => return Ok(one.or(other)),
    };
    let layers = [Value::map(high), Value::map(low)];
    let merged = strata_merge::merge(&Strategy::Hash, &layers, &mut NoLog)
        .map_err(|failure| Diagnostics::from(failure.diagnostic()))?;
    Ok(merged.and_then(|value| value.as_map().cloned()))
}
