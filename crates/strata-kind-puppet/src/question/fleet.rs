//! A question to all sites of a fleet.

use strata_hiera::{Explanation, LookupKey};
use strata_site::fleet::asked::Asked;
use strata_site::model::hosts::short_name;
use strata_site::model::marks::hidden_if;
use strata_site::model::{Cause, Doubt, HostId, State};
use strata_value::Value;

use super::{Merge, Question, state_of, with_tokens_as_text};
use crate::Fleet;

/// A key in all trees. Hosts are those of the fleet.
///
/// Environments share most of their data, so a key that is a secret in one is a secret in all.
pub(crate) struct FleetQuestion<'f> {
    fleet: &'f Fleet,
    /// One question for each part of the fleet.
    parts: Vec<Question<'f>>,
}

impl<'f> FleetQuestion<'f> {
    pub(crate) fn new(fleet: &'f Fleet, key: &LookupKey, merge: Option<&Merge<'f>>) -> Self {
        let parts = fleet.parts.iter().map(|part| Question::new(&part.site, key, merge));
        Self { fleet, parts: parts.collect() }
    }

    /// See [`Question::as_code_asks`].
    pub(crate) fn as_code_asks(fleet: &'f Fleet, key: &LookupKey) -> Self {
        let parts = fleet.parts.iter().map(|part| Question::as_code_asks(&part.site, key));
        Self { fleet, parts: parts.collect() }
    }

    /// Marks the secrets in a value that came from a host's own lookup.
    pub(crate) fn marked(&self, value: &Value) -> Value {
        let mut value =
            if self.fleet.has_samples() { with_tokens_as_text(value) } else { value.clone() };
        for question in &self.parts {
            value = question.site.secrets().mark_leaves(&value);
        }
        hidden_if(self.is_secret(), &value)
    }

    /// Marks the secrets in the result, and removes the parts that could show one in another way.
    pub(crate) fn marked_explanation(&self, mut explanation: Explanation) -> Explanation {
        let mut has_secret = self.is_secret();
        if let Ok(Some(answer)) = &mut explanation.result {
            answer.value = self.marked(&answer.value);
            has_secret |= answer.value.contains_marks();
        }
        explanation.result =
            explanation.result.map_err(|errors| self.fleet.with_tokens_hidden(errors));
        // `difference` quotes what the other dialect gives. That text has no marks, and may show a secret that lost here.
        let reaches_secret =
            |question: &Question<'_>| question.site.secrets().may_reach(&question.keys);
        if has_secret || self.parts.iter().any(reaches_secret) {
            explanation.difference = None;
        }
        // The path of a decision shows the names inside the value.
        if self.is_secret() {
            explanation.decisions.clear();
        }
        explanation
    }
}

impl Asked for FleetQuestion<'_> {
    fn groups(&self) -> Vec<Vec<HostId>> {
        let mut groups = Vec::new();
        for (question, part) in self.parts.iter().zip(&self.fleet.parts) {
            groups.extend(question.groups().iter().map(|hosts| part.in_fleet(hosts)));
        }
        groups
    }

    fn state(&self, host: HostId) -> State {
        let (part, local) = self.fleet.places[host as usize];
        let question = &self.parts[part];
        let state = state_of(question.outcome(local), question.sources());
        state.map(|value| hidden_if(self.is_secret(), value))
    }

    fn doubts(&self, host: HostId) -> Vec<Doubt> {
        let (part, local) = self.fleet.places[host as usize];
        let question = &self.parts[part];
        if !question.is_in_doubt(local) {
            return Vec::new();
        }
        // Either the value has a token that only a real host can fill in, or real hosts may read further files.
        let cause =
            if question.has_unknown_tokens(local) { Cause::MissingFact } else { Cause::OtherHosts };
        let names = question.doubts(local).into_iter().map(|name| short_name(name).to_owned());
        vec![Doubt { subjects: names.collect(), ..Doubt::of(cause) }]
    }

    fn is_secret(&self) -> bool {
        self.parts.iter().any(Question::is_secret)
    }
}
