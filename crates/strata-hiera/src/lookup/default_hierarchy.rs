//! `default_hierarchy`: a module's fallback data.
//!
//! It is searched only if no layer has the key, so its values never merge with other layers. Its
//! levels merge by its own `lookup_options`; the query's merge strategy does not apply.

use strata_lookup::LookupKey;
use strata_merge::Strategy;
use strata_value::{Origin, Value};

use crate::error::Outcome;
use crate::host::Host;
use crate::lookup::invocation::Invocation;

impl Host<'_> {
    pub(super) fn search_default_hierarchy(
        &self,
        key: &LookupKey,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let Some(module) = key.module() else { return Ok(None) };
        if let Some(index) = self.index {
            return self.search_index_defaults(index, key, asked_at, run);
        }
        let Some(provider) = self.module_provider(key, run)? else { return Ok(None) };
        if provider.default_levels.is_empty() {
            return Ok(None);
        }
        let options = self.default_hierarchy_options(&provider, module, run)?;
        let options = options.map(|options| options.of(key.root())).transpose()?.flatten();
        let strategy = options.and_then(|o| o.merge.clone()).unwrap_or(Ok(Strategy::First))?;
        let found = run.guarded(key.text(), asked_at, |run| {
            self.search_levels(&provider, &provider.default_levels, key, &strategy, run)
        })?;
        match found {
            Some(value) => self.dig_out(key, value, run),
            None => Ok(None),
        }
    }
}
