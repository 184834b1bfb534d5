//! The regular expressions of one environment.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use arcstr::ArcStr;
use strata_ruby_text::{BadPattern, Pattern};

/// Patterns by source, so that each is compiled at most once.
#[derive(Debug, Default)]
pub(super) struct Patterns(Mutex<HashMap<ArcStr, Pattern>>);

impl Patterns {
    /// Takes a pattern from the cache without compiling it. Without a cache, it must compile now.
    pub(super) fn read(source: &str, cache: Option<&Self>) -> Result<Pattern, BadPattern> {
        cache.map_or_else(|| Pattern::new(source), |cache| Ok(cache.get(source)))
    }

    pub(super) fn get(&self, source: &str) -> Pattern {
        let mut cache = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(pattern) = cache.get(source) {
            return pattern.clone();
        }
        cache.entry(source.into()).or_insert(Pattern::lazy(source)).clone()
    }
}
