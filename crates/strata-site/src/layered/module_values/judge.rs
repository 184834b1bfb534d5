//! Hides the secrets in the evaluated values of a variable or a local.
//!
//! Declared secrets have marks, which the evaluation passes on. For the others, this first hides each copy of their
//! texts, and then what [decoys](crate::secrets::decoys) show to depend on them.

use std::collections::BTreeMap;

use hashbrown::HashSet;
use strata_puppet::follow::Share;
use strata_value::Value;

use super::Name;
use super::evaluation::Evaluation;
use crate::layered::{LayeredFleet, of_hcl};
use crate::secrets::decoys::{Decoys, long_text_of, without_differences};
use crate::secrets::evaluated::goes_into;
use crate::secrets::marks::{has_leaf, hidden_if};
use crate::secrets::{Names, content, is_distinctive};
use crate::{HostId, State};

/// What all hosts together say about the secrets in a result.
pub(super) struct Judge<'j> {
    fleet: &'j LayeredFleet,
    wanted: &'j Name,
    names: &'j Names,
    /// What one host conceals is a secret for the others too.
    secrets: Value,
    /// How much of each input may go into a secret, by the text of the code.
    shares: BTreeMap<&'j Name, Share>,
}

impl<'j> Judge<'j> {
    pub(super) fn new(
        fleet: &'j LayeredFleet,
        wanted: &'j Name,
        names: &'j Names,
        evaluations: &'j [Evaluation],
        share_in_secret: impl Fn(&str, &str) -> Share,
    ) -> Self {
        let mut shares = BTreeMap::new();
        for (name, value) in evaluations.iter().flat_map(|it| &it.inputs) {
            if has_leaf(value, &|leaf| long_text_of(leaf).is_some()) {
                shares
                    .entry(name)
                    .or_insert_with(|| share_in_secret(&name.directory, &name.address));
            }
        }
        Self { fleet, wanted, names, secrets: all_secrets(evaluations), shares }
    }

    /// Marks the secrets in a host's results. Also returns whether any of them is a guess.
    pub(super) fn states_of(&self, host: HostId, evaluation: &Evaluation) -> (Vec<State>, bool) {
        // A copy of a declared secret or of a secret variable is always hidden. Other suspects must be distinctive for that.
        let mut sure: Vec<_> = self.fleet.result(host).iter().cloned().map(Value::map).collect();
        sure.push(hidden_if(true, &self.secrets));
        let mut copied = self.names.secret_texts_in(&sure);
        let mut secret_texts = self.names.secret_texts_in(&evaluation.suspects());
        copied.extend(secret_texts.iter().filter(|it| is_distinctive(it)).cloned());
        secret_texts.extend(copied.iter().cloned());
        let without_copies =
            |value: &Value| self.names.without_texts(&copied, &content::mark(value));
        let marked = |value: &Value| {
            let value = without_copies(value);
            let is_secret =
                self.fleet.has_unmarked_secrets(host) || goes_into(&value, &self.secrets);
            hidden_if(is_secret, &value)
        };
        let states: Vec<_> = evaluation.results.iter().map(|state| state.map(marked)).collect();

        let shown = || without_copies(&of_hcl(&Value::list(evaluation.resources.clone())));
        let decoys = Decoys::among(self.leaves_of(evaluation, &secret_texts).into_iter(), shown);
        if decoys.is_empty() {
            return (states, false);
        }
        let mut others = self.fleet.results_with_decoys(host, self.wanted, &decoys);
        if others.len() != states.len() {
            others = vec![State::Unknown; states.len()];
        }
        let compare = |(state, other): (&State, &State)| match other.value() {
            Some(other) => state.map(|value| without_differences(value, other)),
            None => state.map(|value| hidden_if(true, value)),
        };
        let compared: Vec<_> = states.iter().zip(&others).map(compare).collect();
        let has_guess = compared != states;
        (compared, has_guess)
    }

    /// Lists the leaves of the inputs, each with how much of it may be in a secret.
    fn leaves_of<'e>(
        &self,
        evaluation: &'e Evaluation,
        secret_texts: &HashSet<String>,
    ) -> Vec<(&'e Value, Share)> {
        let mut all = Vec::new();
        for (name, value) in &evaluation.inputs {
            let mut by_search = self.shares.get(name).copied().unwrap_or_default();
            // The search does not say which member it has found.
            if value.as_map().is_some() || value.as_seq().is_some() {
                by_search = by_search.min(Share::Part);
            }
            for (_, leaf) in value.leaves() {
                all.push((leaf, by_search.max(self.share_by_text(leaf, secret_texts))));
            }
        }
        all
    }

    fn share_by_text(&self, leaf: &Value, secret_texts: &HashSet<String>) -> Share {
        let Some(text) = long_text_of(leaf) else { return Share::None };
        let is_secret = secret_texts.contains(&text)
            || content::mark(leaf).contains_marks()
            || self.names.is_assigned_in(&text);
        if is_secret {
            Share::Whole
        } else if secret_texts.iter().any(|it| it.contains(&text)) {
            Share::Part
        } else {
            Share::None
        }
    }
}

/// Lists each secret once.
fn all_secrets(evaluations: &[Evaluation]) -> Value {
    let mut seen = HashSet::new();
    let secrets = evaluations.iter().flat_map(|it| &it.secrets);
    let leaves = secrets.flat_map(Value::leaves).map(|(_, leaf)| leaf);
    Value::list(leaves.filter(|it| seen.insert((it.origin(), *it))).cloned().collect::<Vec<_>>())
}
