//! Hides the secrets in the evaluated values of a variable or a local.
//!
//! Declared secrets have marks, which the evaluation passes on. For the others, this first hides each copy of their
//! texts, and then what [decoys](crate::secrets::decoys) show to depend on them.

use std::collections::BTreeMap;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_puppet::follow::Share;
use strata_value::Value;

use super::Name;
use super::evaluation::Evaluation;
use crate::layered::{LayeredFleet, of_hcl};
use crate::secrets::decoys::{Decoys, Suspicion, long_text_of, without_differences};
use crate::secrets::evaluated::goes_into;
use crate::secrets::file_decoys::FileDecoys;
use crate::secrets::marks::{has_leaf, hidden_if, replace_leaves};
use crate::secrets::{Names, content, has_kubernetes_data, is_distinctive};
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
            let value = without_manifests(&without_copies(value));
            let is_secret =
                self.fleet.has_unmarked_secrets(host) || goes_into(&value, &self.secrets);
            hidden_if(is_secret, &value)
        };
        let states: Vec<_> = evaluation.results.iter().map(|state| state.map(marked)).collect();

        let shown = || without_copies(&of_hcl(&Value::list(evaluation.resources.clone())));
        let decoys = Decoys::among(self.leaves_of(evaluation, &secret_texts).into_iter(), shown);
        // A file is changed first, and then a local with its text would not be recognized.
        secret_texts.extend(decoys.texts().cloned());
        let in_files = Arc::new(FileDecoys { names: self.names.clone(), secret_texts });
        let mut others = self.fleet.results_with_decoys(host, self.wanted, &decoys, &in_files);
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

    fn leaves_of<'e>(
        &self,
        evaluation: &'e Evaluation,
        secret_texts: &HashSet<String>,
    ) -> Vec<(&'e Value, Suspicion)> {
        let mut all = Vec::new();
        for (name, value) in &evaluation.inputs {
            let has_members = value.as_map().is_some() || value.as_seq().is_some();
            let by_search = match self.shares.get(name).copied().unwrap_or_default() {
                Share::None => Suspicion::None,
                Share::Part => Suspicion::Part,
                // The search does not say which member it has found.
                Share::Whole if has_members => Suspicion::Member,
                Share::Whole => Suspicion::Whole,
            };
            for (_, leaf) in value.leaves() {
                all.push((leaf, by_search.max(self.by_text(leaf, secret_texts))));
            }
        }
        all
    }

    fn by_text(&self, leaf: &Value, secret_texts: &HashSet<String>) -> Suspicion {
        let Some(text) = long_text_of(leaf) else { return Suspicion::None };
        let is_secret = secret_texts.contains(&text)
            || content::mark(leaf).contains_marks()
            || self.names.is_assigned_in(&text);
        if is_secret {
            Suspicion::Whole
        } else if secret_texts.iter().any(|it| it.contains(&text)) {
            Suspicion::Part
        } else {
            Suspicion::None
        }
    }
}

/// Marks each string that has the data of a secret of Kubernetes.
fn without_manifests(value: &Value) -> Value {
    replace_leaves(value, |leaf| has_kubernetes_data(leaf.as_str()?).then(|| hidden_if(true, leaf)))
}

/// Lists each secret once.
fn all_secrets(evaluations: &[Evaluation]) -> Value {
    let mut seen = HashSet::new();
    let secrets = evaluations.iter().flat_map(|it| &it.secrets);
    let leaves = secrets.flat_map(Value::leaves).map(|(_, leaf)| leaf);
    Value::list(leaves.filter(|it| seen.insert((it.origin(), *it))).cloned().collect::<Vec<_>>())
}
