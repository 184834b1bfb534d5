//! Explains a value in the form that Hiera's explanations have.

use strata_lookup::{
    Answer, Explanation, FoundIn, Layer, LevelReport, LookupKey, Outcome, Query, StrategySource,
};
use strata_merge::{DecisionLog, Lists};
use strata_value::{Key, Origin, Path, Value};

use super::{Choice, Keys, LayeredFleet, Trace};
use crate::model::HostId;

impl LayeredFleet {
    /// Of the query, only the default counts.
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
        let root = self.key(key.root());
        let deep_merge = root.and_then(|root| root.deep_merge);
        let mut decisions = Vec::new();
        // The path of a decision shows the names inside the value.
        if let Some(root) =
            root.filter(|root| deep_merge.is_some() && !root.is_secret && result.is_ok())
            && !self.rules_of(host).has_own_merge
        {
            let mut log = DecisionLog::new();
            self.merged(root, &self.chain(host, key.root()), |_| false, &mut log);
            decisions.extend(log.iter().filter_map(|(path, it)| Some((key.below(path)?, *it))));
        }
        let trace = self.table.form.trace(self, host, key);
        // Plain settings report on the part that was asked for.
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

    /// Reports on each level, highest first, and last on the variable's default.
    fn reports(&self, host: HostId, key: Key, is_deep: bool) -> Vec<LevelReport> {
        let choices = &self.table.choices[host as usize];
        let layers = choices.iter().filter_map(Choice::layer).map(|id| &self.table.layers[id]);
        let is_merged = is_deep && layers.filter(|it| it.values.get(key).is_some()).count() > 1;
        let mut has_winner = false;
        let mut outcome_of =
            |origin, may_merge: bool| match std::mem::replace(&mut has_winner, true) {
                _ if self.result(host).is_err() => Outcome::Present(origin),
                _ if is_merged && may_merge => Outcome::Merged(origin),
                false => Outcome::Won(origin),
                true => Outcome::Shadowed(origin),
            };

        let mut reports = Vec::new();
        for (level, choice) in self.table.levels.iter().zip(choices).rev() {
            let (place, outcome) = match choice {
                // Elsewhere, such a level only pads the table.
                Choice::NotSearched if self.table.rules.keys != Keys::OfDocument => continue,
                Choice::Read(id) => {
                    let layer = &self.table.layers[*id];
                    let outcome = match (
                        layer.values.entry(key).filter(|_| self.rules_of(host).declares(key)),
                        layer.errors.iter().next(),
                    ) {
                        (Some(entry), _) => {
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

    /// Finds what is written for a root key, in the layer or the default whose value starts at `origin`.
    pub(super) fn written_at(
        &self,
        host: HostId,
        key: Key,
        origin: Origin,
    ) -> Option<(Origin, Value)> {
        for link in self.chain(host, key) {
            if let Some(entry) = self.entry(link, key)
                && entry.value.origin().or(entry.key_origin) == origin
            {
                return Some((entry.key_origin, self.as_written(entry)));
            }
        }
        // An explanation has the origin of the part that was asked for.
        for entry in self.chain(host, key).into_iter().filter_map(|link| self.entry(link, key)) {
            if has_origin(&entry.value, origin) {
                return Some((origin, self.as_written(entry)));
            }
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
            // Only maps merge. For anything else, the highest one wins.
            if report.outcome == Outcome::Merged(origin) && part.as_map().is_none() {
                report.outcome =
                    if all.is_empty() { Outcome::Won(origin) } else { Outcome::Shadowed(origin) };
            }
            // The line of the part says more than that of its root key.
            if let Outcome::Won(at) | Outcome::Merged(at) | Outcome::Shadowed(at) =
                &mut report.outcome
            {
                *at = part.origin().or(origin);
            }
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

/// The limit on the depth of values bounds the recursion.
fn has_origin(value: &Value, origin: Origin) -> bool {
    value.origin() == origin
        || value.as_seq().is_some_and(|all| all.iter().any(|it| has_origin(it, origin)))
        || value.as_map().is_some_and(|all| all.iter().any(|it| has_origin(&it.value, origin)))
}
