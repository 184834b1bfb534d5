//! Answers the simple lookups of one module straight from its files.
//!
//! A class looks up each of its parameters, and most have no value, or one without a token or an option.
//! The first file with the key then decides. All other cases, and all errors, are left to the full search.

use std::rc::Rc;
use std::sync::Arc;

use smallvec::SmallVec;
use strata_lookup::LookupKey;
use strata_value::Key;

use super::Searched;
use crate::backends::functions::Backend;
use crate::hierarchy::{Provider, Providers};
use crate::lookup_options::OptionsCache;
use crate::lookup_options::entries::KeyOptions;

pub(super) struct Shortcut {
    options: Option<Arc<KeyOptions>>,
    layers: SmallVec<Rc<Provider>, 3>,
}

impl Shortcut {
    /// Returns `None` unless earlier lookups have resolved the layers and the options for a key.
    pub(super) fn new(providers: &Providers, options: &OptionsCache, key: &str) -> Option<Self> {
        let module = LookupKey::root_only(key).module()?;
        let options = options.compiled.get(&Some(module))?.clone();
        let layers = providers.resolved(module)?.into_iter().flatten().collect();
        Some(Self { options, layers })
    }

    pub(super) fn lookup(&self, key: Key) -> Option<Searched> {
        if self.options.as_ref().is_some_and(|options| !matches!(options.of(key), Ok(None))) {
            return None;
        }
        let answer = |value| Searched { value, references: Vec::new() };
        for level in self.layers.iter().flat_map(|layer| &layer.levels) {
            for location in &level.locations {
                // Only a search that has passed a level without an error has loaded its file.
                let file = location.file.get()?.as_ref().ok()?;
                let is_encrypted = match level.backend {
                    Backend::File(_) => false,
                    Backend::Eyaml => true,
                    _ => return None,
                };
                if let Some(found) = file.as_ref().and_then(|file| file.get(key)) {
                    let is_plain = !is_encrypted && !found.has_tokens() && !found.is_rejected();
                    return is_plain.then(|| answer(Some(found.entry.value.clone())));
                }
            }
        }
        self.layers.iter().all(|layer| layer.default_levels.is_empty()).then(|| answer(None))
    }
}
