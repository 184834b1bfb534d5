//! Makes the [`Explanation`] of a lookup.
//!
//! An explanation runs the lookup with a merge log, then walks all levels again, including those
//! that the lookup never reached. Ordinary lookups therefore need no bookkeeping.

mod difference;
mod levels;

use strata_lookup::{Explanation, LookupKey, Query, StrategySource};
use strata_merge::{Decision, Strategy};
use strata_value::Path;

use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::lookup::query::KeyArg;

impl Host<'_> {
    /// Looks up a key and explains the result.
    pub fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation {
        let mut run = Invocation::traced();
        let result = self.run_query(&[KeyArg::Parsed(key)], query, &mut run);
        let mut explanation = Explanation {
            key: key.as_str().to_owned(),
            result,
            strategy: "first",
            strategy_source: StrategySource::Default,
            convert_to: None,
            levels: Vec::new(),
            decisions: Vec::new(),
            references: run.references.take().unwrap_or_default(),
            difference: None,
        };
        if let Some(log) = run.log.take() {
            let dug = |(path, d): &(Path, Decision)| Some((key.below(path)?, *d));
            explanation.decisions = log.iter().filter_map(dug).collect();
        }
        self.explain_strategy(key, query, &mut explanation);
        self.add_level_reports(key, &mut explanation);
        explanation.difference = self.difference(key, query, &explanation.result);
        explanation
    }

    fn explain_strategy(&self, key: &LookupKey, query: &Query<'_>, explanation: &mut Explanation) {
        let options = self.options_of(key, &mut Invocation::default()).ok().flatten();
        let set_in_data = options.as_ref().and_then(|o| o.merge.as_ref()?.as_ref().ok());
        let in_query =
            query.merge.and_then(|merge| crate::lookup_options::merge::strategy(merge).ok());
        let strategy: Option<&Strategy> = in_query.as_ref().or(set_in_data);
        if let Some(strategy) = strategy {
            explanation.strategy = strategy.name();
        }
        if query.merge.is_some() {
            explanation.strategy_source = StrategySource::Query;
        }
        let Some(options) = &options else { return };
        if query.merge.is_none() && options.merge.is_some() {
            explanation.strategy_source = StrategySource::LookupOptions {
                pattern: options.pattern.to_string(),
                origin: options.origin,
            };
        }
        explanation.convert_to = options.convert_to.as_ref().map(|spec| {
            let text = strata_value::json::write(spec, &strata_value::json::Options::default());
            (text.unwrap_or_default().trim_matches('"').to_owned(), options.origin)
        });
    }
}
