//! The search order behind [`Host::lookup`], following Puppet's `lookup` function.
//!
//! Overrides come first, then the global, environment and module layers, then the module's
//! `default_hierarchy`, then default values. The query or `lookup_options` sets the merge strategy.
//! Values are interpolated, merged, dug into and converted, in that order.

mod all_keys;
mod default_hierarchy;
pub(crate) mod invocation;
pub(crate) mod key_map;
pub(crate) mod merge;
pub(crate) mod query;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_lookup::{DECRYPTED, Layer, LookupKey, Reference};
use strata_merge::Strategy;
use strata_value::{Key, Map, Origin, Value};

use crate::backends::Source;
use crate::error::Outcome;
use crate::hierarchy::{Level, Provider};
use crate::host::Host;
use crate::index::Unknown;
use crate::lookup::invocation::Invocation;
use crate::lookup::merge::fold;
use crate::lookup_options::LOOKUP_OPTIONS;
use crate::lookup_options::convert_to::{aliases_in, convert, is_secret};
use crate::types::UNKNOWN;

impl Host<'_> {
    /// Runs the nested lookup for a token.
    pub(crate) fn lookup_in_token(
        &self,
        key: &LookupKey,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let given = |map: Option<&Map>| map.and_then(|m| m.get(Key::new(key.as_str())).cloned());
        if let Some(value) = given(run.overrides) {
            return Ok(Some(value));
        }
        let log = run.log.take();
        let earlier = run.references.as_ref().map_or(0, Vec::len);
        let is_for_function = std::mem::take(&mut run.is_for_function);
        let found = self.search(key, None, asked_at, run);
        run.is_for_function = is_for_function;
        run.log = log;
        let found = found.inspect_err(|errors| {
            if self.index.is_some() && !Unknown::caused(errors) {
                run.trail.insert(0, (key.root(), asked_at));
            }
        })?;
        if let Some(references) = &mut run.references {
            let found_at = found.as_ref().map(Value::origin);
            let at = if self.is_in_session { earlier } else { references.len() };
            references.insert(at, Reference { key: key.as_str().to_owned(), asked_at, found_at });
        }
        let found = if is_for_function { found.map(|it| self.concealed(key, it)) } else { found };
        Ok(found.or_else(|| given(run.defaults)))
    }

    /// Finds a key in the data, then merges, digs and converts.
    pub(crate) fn search(
        &self,
        key: &LookupKey,
        merge: Option<&Strategy>,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        if is_reserved(key.as_str()) {
            return Ok(None);
        }
        run.nested(asked_at, |run| self.search_and_convert(key, merge, asked_at, run))
    }

    fn search_and_convert(
        &self,
        key: &LookupKey,
        merge: Option<&Strategy>,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let options = self.options_of(key, run)?;
        let strategy = match (merge, options.as_ref().and_then(|o| o.merge.as_ref())) {
            (Some(strategy), _) | (None, Some(Ok(strategy))) => strategy,
            (None, Some(Err(diagnostics))) => return Err(diagnostics.clone()),
            (None, None) => &Strategy::First,
        };
        let is_secret = is_secret(options.as_deref());
        let guard = |diagnostics| if is_secret { hidden(diagnostics) } else { diagnostics };
        let found = self.search_layers(key, strategy, asked_at, run).map_err(guard)?;
        let found = match found {
            Some(value) if value.contains_marks() => {
                self.dig_out(key, value, run).map_err(hidden)?
            }
            Some(value) => self.dig_out(key, value, run).map_err(guard)?,
            None => None,
        };
        let found = match found {
            None if !run.global_only => self.search_default_hierarchy(key, asked_at, run)?,
            found => found,
        };
        match (found, options.as_ref().and_then(|o| o.convert_to.as_ref())) {
            (Some(value), Some(spec)) => {
                let marks = value.all_marks();
                let is_unknown =
                    marks.contains(UNKNOWN) || self.is_in_session && marks.contains(DECRYPTED);
                if self.has_unknowns() && (is_unknown && !is_secret || !aliases_in(spec).is_empty())
                {
                    return Err(Unknown.into());
                }
                convert(key, &value, spec, options.as_deref()).map(Some).map_err(guard)
            }
            (found, _) => Ok(found),
        }
    }

    /// Merges the root key's values across layers.
    pub(crate) fn search_layers(
        &self,
        key: &LookupKey,
        strategy: &Strategy,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        /// `None` is the layer of the key's module.
        static LAYERS: [Option<Layer>; 3] = [Some(Layer::Global), Some(Layer::Environment), None];
        if let Some(index) = self.index {
            return self.search_index(index, key, strategy, asked_at, run);
        }
        let asked = if run.global_only { &LAYERS[..1] } else { &LAYERS[..] };
        fold(strategy, asked, run, |layer, run| {
            let provider = match layer {
                Some(layer) => self.provider(layer, run)?,
                None => self.module_provider(key, run)?,
            };
            match provider {
                Some(provider) => self.search_provider(&provider, key, strategy, asked_at, run),
                None => Ok(None),
            }
        })
    }

    pub(crate) fn search_layer(
        &self,
        layer: &Layer,
        key: &LookupKey,
        strategy: &Strategy,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        match self.provider(layer, run)? {
            Some(provider) => self.search_provider(&provider, key, strategy, asked_at, run),
            None => Ok(None),
        }
    }

    fn search_provider(
        &self,
        provider: &Provider,
        key: &LookupKey,
        strategy: &Strategy,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let outer = run.global_only;
        if provider.config.version == 3 && self.provider(&Layer::Environment, run)?.is_none() {
            // Without an environment layer, lookups from version 3 data stay in the global layer.
            run.global_only = true;
        }
        let found = run.guarded(key.text(), asked_at, |run| {
            self.search_levels(provider, &provider.levels, key, strategy, run)
        });
        run.global_only = outer;
        found
    }

    pub(crate) fn search_levels(
        &self,
        provider: &Provider,
        levels: &[Level],
        key: &LookupKey,
        strategy: &Strategy,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        // Each lookup searches all levels for its options.
        let is_for_value = key.root_text() != LOOKUP_OPTIONS;
        fold(strategy, levels, run, |level, run| {
            if is_for_value {
                level.is_searched.set(true);
            }
            if let [location] = level.locations.as_slice()
                && !matches!(strategy, Strategy::Unique)
            {
                // Only `unique` changes a single value.
                return self.value_at(Source { provider, level, location }, key, run);
            }
            fold(strategy, &level.locations, run, |location, run| {
                self.value_at(Source { provider, level, location }, key, run)
            })
        })
    }

    pub(crate) fn dig_out(
        &self,
        key: &LookupKey,
        value: Value,
        run: &Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        if key.segments().is_empty() && !key.is_path() {
            return Ok(Some(value));
        }
        key.dig(&value, self.dialect).map_err(|error| run.with_chain(*error).into())
    }
}

/// `lookup_options` itself cannot be looked up.
fn is_reserved(key: &str) -> bool {
    key.strip_prefix(LOOKUP_OPTIONS).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Stops diagnostics from quoting source lines.
fn hidden(diagnostics: Diagnostics) -> Diagnostics {
    diagnostics.into_iter().map(Diagnostic::hide_source).collect()
}

/// Whether a layer can have a key. A module has only keys that start with its name.
pub(crate) fn is_in_layer(key: &str, layer: &Layer) -> bool {
    let Layer::Module(module) = layer else { return true };
    key.strip_prefix(module.as_str()).is_some_and(|rest| rest.starts_with("::"))
}
