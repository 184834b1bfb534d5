//! Explains where a value of a [`LayeredFleet`] comes from, for `lookup --explain` and the explorer.
//!
//! The result is the [`Explanation`] that Hiera gives too: a report for each level, and the decisions of the merge.

use strata_lookup::{
    Answer, Explanation, FoundIn, Layer, LevelReport, LookupKey, Outcome, Query, StrategySource,
};
use strata_merge::{Decision, DecisionLog, Lists};
use strata_value::{Key, Origin, Path, Value};

use super::{Choice, Keys, LayeredFleet, Trace};
use crate::model::HostId;
use crate::model::marks::has_part;

impl LayeredFleet {
    /// Explains a key for a host. It uses only the default of the query.
    pub(super) fn explanation(
        &self,
        host: HostId,
        key: &LookupKey,
        query: &Query<'_>,
    ) -> Explanation {
        let answer = |value, found_in| Answer { key: key.as_str().to_owned(), value, found_in };
        let result = self.value(host, key).map(|found| match found {
            Some(value) => Some(answer(self.marked_for(host, key, &value), FoundIn::Data)),
            None => query.default.map(|value| answer(value.clone(), FoundIn::Default)),
        });
        let deep_merge = self.key(key.root()).and_then(|root| root.deep_merge);
        let decisions = if result.is_ok() { self.merge_decisions(host, key) } else { Vec::new() };
        let trace = self.table.form.trace(self, host, key);
        // The trace of plain settings is about the part that was asked for. Other reports are about the root key, and are narrowed below.
        let is_evaluated = self.table.rules.is_evaluated;
        let is_of_root_key = is_evaluated || trace.is_none();
        let Trace { levels, references } = trace.unwrap_or_else(|| Trace {
            levels: self.reports(host, key.root(), deep_merge.is_some()),
            references: Vec::new(),
        });
        let strategy_source = match deep_merge {
            Some(origin) if !self.has_free_keys() => {
                StrategySource::LookupOptions { pattern: key.root().to_string(), origin }
            }
            _ => StrategySource::Default,
        };
        let is_deep = if is_evaluated {
            levels.iter().any(|level| matches!(level.outcome, Outcome::Merged(_)))
        } else {
            deep_merge.is_some() || self.has_free_keys()
        };
        let mut explanation = Explanation {
            key: key.as_str().to_owned(),
            levels,
            result,
            strategy: if is_deep { "deep" } else { "first" },
            strategy_source,
            convert_to: None,
            decisions,
            references,
            difference: None,
        };
        if is_of_root_key {
            let joins_lists = self.table.rules.lists != Lists::Replace;
            explanation.credit_part(key, joins_lists, |_, origin| {
                self.written_at(host, key.root(), origin).map(|(_, whole)| whole)
            });
        }
        explanation
    }

    /// Repeats the deep merge of a key, and returns what it decides at each path below the key.
    fn merge_decisions(&self, host: HostId, key: &LookupKey) -> Vec<(Path, Decision)> {
        let Some(root) = self.key(key.root()) else { return Vec::new() };
        // The path of a decision would show the names inside a secret, so a secret gets no decisions.
        if root.deep_merge.is_none() || root.is_secret || self.rules_of(host).has_own_merge {
            return Vec::new();
        }
        let mut log = DecisionLog::new();
        self.merged(root, &self.chain(host, key.root()), |_| false, &mut log);
        log.iter().filter_map(|(path, decision)| Some((key.below(path)?, *decision))).collect()
    }

    /// Reports on each level, highest first, and last on the variable's default.
    fn reports(&self, host: HostId, key: Key, is_deep: bool) -> Vec<LevelReport> {
        let choices = &self.table.choices[host as usize];
        let layers = self.table.layers_of(host);
        let is_merged =
            is_deep && layers.filter(|layer| layer.values.get(key).is_some()).count() > 1;
        let mut has_winner = false;
        let mut outcome_of = |origin, may_merge: bool| {
            let is_first = !std::mem::replace(&mut has_winner, true);
            if self.result(host).is_err() {
                Outcome::Present(origin)
            } else if is_merged && may_merge {
                Outcome::Merged(origin)
            } else if is_first {
                Outcome::Won(origin)
            } else {
                Outcome::Shadowed(origin)
            }
        };

        let mut reports = Vec::new();
        for (level, choice) in self.table.levels.iter().zip(choices).rev() {
            let (place, outcome) = match choice {
                // Only a document really skips levels. For other kinds, such a level pads the table.
                Choice::NotSearched if self.table.rules.keys != Keys::OfDocument => continue,
                Choice::Read(id) => {
                    let layer = &self.table.layers[*id];
                    let is_declared = self.rules_of(host).declares(key);
                    let outcome = match (layer.values.entry(key), layer.errors.iter().next()) {
                        (Some(entry), _) if is_declared => {
                            outcome_of(entry.value.origin().or(entry.key_origin), true)
                        }
                        (_, Some(error)) => Outcome::Failed(error.message.clone()),
                        _ if layer.values.is_empty() => Outcome::NoKeys,
                        _ => Outcome::NoSuchKey,
                    };
                    (Some(layer.name.clone()), outcome)
                }
                Choice::Missing(name) => (Some(name.clone()), Outcome::Missing),
                Choice::Undefined => (None, Outcome::Undefined(level.variables.clone())),
                Choice::NotSearched => (None, Outcome::NoMatch),
            };
            reports.push(level_report(&level.template, level.origin, place, outcome));
        }
        if let Some(default) = self.key(key).and_then(|key| key.default.as_ref()) {
            let origin = default.origin();
            reports.push(level_report("default", origin, None, outcome_of(origin, false)));
        }
        reports
    }

    /// Finds the layer or the default that sets a root key at `origin`. Returns the place to show, and the written value.
    pub(super) fn written_at(
        &self,
        host: HostId,
        key: Key,
        origin: Origin,
    ) -> Option<(Origin, Value)> {
        let chain = self.chain(host, key);
        let entries = || chain.iter().filter_map(|link| self.entry(*link, key));
        if let Some(entry) =
            entries().find(|entry| entry.value.origin().or(entry.key_origin) == origin)
        {
            return Some((entry.key_origin, self.as_written(entry)));
        }
        // The origin may also be that of a part inside the value, because an explanation is about the part that was asked for.
        let is_at_origin = |part: &Value| part.origin() == origin;
        if let Some(entry) = entries().find(|entry| has_part(&entry.value, &is_at_origin)) {
            return Some((origin, self.as_written(entry)));
        }
        let root = self.key(key)?;
        let default = root.default.as_ref().filter(|default| default.origin() == origin)?;
        Some((origin, self.with_secrets_marked(&root.name, &self.as_data(default))))
    }

    /// Lists the values that the layers or the default have at a path that starts with a root key, highest first.
    pub fn written_along(&self, host: HostId, path: &Path) -> Vec<(LevelReport, Value)> {
        let Some((strata_value::Step::Key(key), steps)) = path.steps().split_first() else {
            return Vec::new();
        };
        let is_deep = self.key(*key).is_some_and(|key| key.deep_merge.is_some());
        let steps: Path = steps.iter().copied().collect();
        let mut all: Vec<(LevelReport, Value)> = Vec::new();
        for mut report in self.reports(host, *key, is_deep) {
            let (Outcome::Won(origin) | Outcome::Merged(origin) | Outcome::Shadowed(origin)) =
                report.outcome
            else {
                continue;
            };
            let Some((_, whole)) = self.written_at(host, *key, origin) else { continue };
            let marks = whole.marks();
            let Some(part) = steps.get(&whole.reveal(marks)).cloned() else { continue };
            // The line of the part says more than that of its root key.
            let at = part.origin().or(origin);
            report.outcome = match report.outcome {
                Outcome::Won(_) => Outcome::Won(at),
                Outcome::Merged(_) if part.as_map().is_some() => Outcome::Merged(at),
                // Only maps merge. For anything else, the highest one wins.
                Outcome::Merged(_) if all.is_empty() => Outcome::Won(at),
                _ => Outcome::Shadowed(at),
            };
            all.push((report, part.marked(marks)));
        }
        all
    }
}

pub fn level_report(
    template: &str,
    origin: Origin,
    place: Option<String>,
    outcome: Outcome,
) -> LevelReport {
    LevelReport {
        layer: Layer::Environment,
        root: ".".to_owned(),
        is_default: false,
        name: template.to_owned(),
        place,
        template: template.to_owned(),
        template_origin: origin,
        outcome,
    }
}
