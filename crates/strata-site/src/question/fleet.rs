//! A question to all sites of a fleet.

use std::collections::BTreeSet;

use strata_hiera::{Explanation, LookupKey};
use strata_value::Value;

use super::{Merge, Question, with_tokens_as_text};
use crate::hosts::{Column, HostId};
use crate::secrets::marks::hidden_if;
use crate::{Fleet, Location, State};

/// A key in all trees. Hosts are those of the fleet.
///
/// Environments share most of their data, so a key that is a secret in one is a secret in all.
pub(crate) struct FleetQuestion<'f> {
    fleet: &'f Fleet,
    /// For each part of the fleet.
    parts: Vec<Question<'f>>,
}

impl<'f> FleetQuestion<'f> {
    pub(crate) fn new(fleet: &'f Fleet, key: &LookupKey, merge: Option<&'f Merge<'f>>) -> Self {
        let parts = fleet.parts.iter().map(|part| Question::new(&part.site, key, merge));
        Self { fleet, parts: parts.collect() }
    }

    /// See [`Question::as_code_asks`].
    pub(crate) fn as_code_asks(fleet: &'f Fleet, key: &LookupKey) -> Self {
        let parts = fleet.parts.iter().map(|part| Question::as_code_asks(&part.site, key));
        Self { fleet, parts: parts.collect() }
    }

    /// Divides all hosts into groups that get the same state for the same reasons.
    pub(crate) fn groups(&self) -> Vec<Vec<HostId>> {
        let mut groups = Vec::new();
        for (question, part) in self.parts.iter().zip(&self.fleet.parts) {
            groups.extend(question.groups().iter().map(|hosts| part.in_fleet(hosts)));
        }
        groups
    }

    /// Like [`Self::groups`], with only the wanted hosts.
    pub(crate) fn groups_among(&self, is_wanted: impl Fn(HostId) -> bool) -> Vec<Vec<HostId>> {
        let mut groups = self.groups();
        groups.retain_mut(|hosts| {
            hosts.retain(|host| is_wanted(*host));
            !hosts.is_empty()
        });
        groups
    }

    /// Gives each host the number of its group.
    pub(crate) fn column(&self) -> Column {
        let mut column = vec![0; self.fleet.facts.len()];
        for (number, group) in (0..).zip(self.groups()) {
            for host in group {
                column[host as usize] = number;
            }
        }
        column.into()
    }

    /// Looks up the key, and marks its secrets.
    pub(crate) fn state(&self, host: HostId) -> State {
        let (part, local) = self.fleet.places[host as usize];
        let question = &self.parts[part];
        let state = State::of(question.outcome(local), question.sources());
        state.map(|value| hidden_if(self.is_secret(), value))
    }

    /// See [`Question::doubts`].
    pub(crate) fn doubts(&self, host: HostId) -> BTreeSet<&'f str> {
        let (part, local) = self.fleet.places[host as usize];
        self.parts[part].doubts(local)
    }

    /// Like [`Self::state`], but unknown if it may be that no host that fits a sample gets this result.
    ///
    /// A sample lacks a key that its real hosts get from another level, and shows tokens where they have text.
    pub(crate) fn state_to_judge(&self, host: HostId) -> State {
        let (part, local) = self.fleet.places[host as usize];
        let question = &self.parts[part];
        match self.state(host) {
            state if !question.is_in_doubt(local) => state,
            state @ State::Value(_) if !question.has_unknown_tokens(local) => state,
            _ => State::Unknown,
        }
    }

    /// Whether a host that fits a sample may get another result.
    pub(crate) fn is_in_doubt(&self, host: HostId) -> bool {
        let (part, local) = self.fleet.places[host as usize];
        self.parts[part].is_in_doubt(local)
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
        explanation.result = explanation.result.map_err(|it| self.fleet.with_tokens_hidden(it));
        // The result of another dialect is text, and can have a value that lost here.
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

    pub(crate) fn locations(&self, host: HostId, state: &State) -> Vec<Location> {
        state.locations(self.fleet.tree(host).sources())
    }

    pub(crate) fn is_secret(&self) -> bool {
        self.parts.iter().any(Question::is_secret)
    }
}
