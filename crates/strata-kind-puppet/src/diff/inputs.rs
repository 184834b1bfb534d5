//! Tells whether two hosts read the same data for a key, even if they read it from different files.
//!
//! A diff between two hosts uses this to report gaps only for the keys whose inputs differ.
//!
//! A *question* is the lookup of one key for all hosts. Its inputs are the values and the lookup options
//! of that key, and of every key that the tokens in those values refer to.

use std::collections::BTreeSet;

use strata_site::model::HostId;
use strata_value::{Key, Value};

use super::unchanged::options_entry;
use crate::hierarchy::variable_names;
use crate::question::{Question, reads};

/// The part of a question's inputs that one host reads.
pub(super) struct HostInputs<'q> {
    question: &'q Question<'q>,
    host: HostId,
    /// The entries with the values and the options, in search order. `None` is unknown data.
    written: Vec<Option<(Key, &'q Value)>>,
    /// The variables in the tokens of those values.
    pub variables: BTreeSet<&'q str>,
}

impl<'q> HostInputs<'q> {
    pub(super) fn new(question: &'q Question<'q>, host: HostId) -> Self {
        let site = question.site;
        let mut written = Vec::new();
        let mut variables = BTreeSet::new();
        for key in &question.keys {
            for &link in &key.values {
                if !reads(site, host, link) {
                    continue;
                }
                let Some(definition) = site.definition(link) else {
                    written.push(None);
                    continue;
                };
                written.push(Some((definition.entry.key, &definition.entry.value)));
                variables.extend(variable_names(definition.tokens));
            }
            for &link in &key.options {
                if reads(site, host, link) {
                    written.push(options_entry(site, link).map(|entry| (entry.key, &entry.value)));
                }
            }
        }
        Self { question, host, written, variables }
    }

    /// Whether both hosts read the same entries, and agree on the variables in them.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        let own_facts = &self.question.site.hosts[self.host];
        let other_facts = &other.question.site.hosts[other.host];
        self.written == other.written
            && self.variables.iter().all(|name| own_facts.agrees_with(other_facts, name))
    }

    /// Whether the host has several values, and code merges them in another way than its options do.
    pub(super) fn is_merged_by_code(&self) -> bool {
        let asked_key = &self.question.keys[0];
        let links = asked_key.values.iter();
        let value_count = links.filter(|link| reads(self.question.site, self.host, **link)).count();
        value_count > 1 && self.question.is_merged_by_code()
    }
}
