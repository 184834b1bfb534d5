//! Merges what an [`Index`] lists, nested as in [`crate::lookup`]: layers, levels, locations.

use strata_lookup::LookupKey;
use strata_merge::Strategy;
use strata_value::{Origin, Value};

use super::level::Reader;
use super::{Found, Index, OptionsEntry, Section, Unknown};
use crate::Host;
use crate::backends::data_file::{is_rich_data, rejected};
use crate::error::Outcome;
use crate::lookup::invocation::Invocation;
use crate::lookup::merge::fold_some;
use crate::types::UNKNOWN;

/// A merge only distinguishes one source from several.
const SEVERAL: usize = 2;

impl Host<'_> {
    pub(crate) fn search_index(
        &self,
        index: &dyn Index,
        key: &LookupKey,
        strategy: &Strategy,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let found = index.entries(key.root(), Section::Main);
        let layers = found.chunk_by(|a, b| a.level.layer() == b.level.layer());
        fold_some(strategy, layers, SEVERAL, run, |layer, run| {
            run.guarded(key.text(), asked_at, |run| self.merge_levels(layer, key, strategy, run))
        })
    }

    pub(crate) fn search_index_defaults(
        &self,
        index: &dyn Index,
        key: &LookupKey,
        asked_at: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let strategy = OptionsEntry::strategy(index.options(key.root(), Section::Default)?)?;
        let found = index.entries(key.root(), Section::Default);
        run.guarded(key.text(), asked_at, |run| self.merge_levels(&found, key, &strategy, run))?
            .map_or(Ok(None), |value| self.dig_out(key, value, run))
    }

    fn merge_levels(
        &self,
        layer: &[Found<'_>],
        key: &LookupKey,
        strategy: &Strategy,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let Some(first) = layer.first() else { return Ok(None) };
        let levels = layer.chunk_by(|a, b| a.level.at == b.level.at);
        fold_some(strategy, levels, first.level.siblings().len(), run, |level, run| {
            let count = if level[0].is_only_location { 1 } else { SEVERAL };
            fold_some(strategy, level, count, run, |found, run| {
                let value = self.value_of(found, key, run)?;
                run.has_unknown_strings |= value.all_marks().contains(UNKNOWN);
                if run.has_unknown_strings && has_unknown_knockout(&value, strategy) {
                    return Err(Unknown.into());
                }
                Ok(Some(value))
            })
        })
    }

    fn value_of(
        &self,
        found: &Found<'_>,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Value> {
        let entry = found.entry?;
        if !is_rich_data(&entry.value) {
            return Err(run.with_chain(rejected(entry)).into());
        }
        match found.level.reader() {
            Some(Reader::Eyaml) => self.decrypt(&entry.value, None, key, run),
            _ => self.interpolate(&entry.value, run),
        }
    }
}

/// Whether a string such as `--%{role}` removes something unknown.
fn has_unknown_knockout(value: &Value, strategy: &Strategy) -> bool {
    let (Strategy::Deep(options) | Strategy::ReverseDeep(options)) = strategy else { return false };
    let Some(knockout) = &options.knockout_prefix else { return false };
    value.leaves().filter(|(_, leaf)| leaf.marks().contains(UNKNOWN)).any(|(_, leaf)| {
        leaf.reveal(UNKNOWN).as_str().is_some_and(|text| text.starts_with(knockout.prefix()))
    })
}
