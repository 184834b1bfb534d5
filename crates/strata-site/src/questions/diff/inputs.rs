//! Tells whether two hosts read the same data for a key, even if they read it from different files.

use std::collections::BTreeSet;

use strata_value::{Key, Value};

use crate::kinds::puppet::question::{Question, reads};
use crate::model::HostId;

/// The part of a question's inputs that one host reads.
pub(super) struct HostInputs<'q> {
    question: &'q Question<'q>,
    host: HostId,
    /// The values and the options as written, in search order. `None` is unknown data.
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
            for link in key.values.iter().filter(|link| reads(site, host, **link)) {
                let definition = site.definition(*link);
                written.push(definition.map(|it| (it.entry.key, &it.entry.value)));
                if let Some(definition) = definition {
                    variables.extend(definition.tokens.variables.iter().map(|it| it.name.as_str()));
                }
            }
            for link in key.options.iter().filter(|link| reads(site, host, **link)) {
                let options = site.options_entry(*link);
                written.push(options.map(|it| (it.written().key, &it.written().value)));
            }
        }
        Self { question, host, written, variables }
    }

    pub(super) fn is_same(&self, other: &Self) -> bool {
        let own_facts = &self.question.site.hosts[self.host];
        let other_facts = &other.question.site.hosts[other.host];
        self.written == other.written
            && self.variables.iter().all(|name| own_facts.agrees_with(other_facts, name))
    }

    /// Whether the host has several values, and code merges them in another way than its options do.
    pub(super) fn is_merged_by_code(&self) -> bool {
        let values = self.question.keys[0].values.iter();
        let count = values.filter(|link| reads(self.question.site, self.host, **link)).count();
        count > 1 && self.question.is_merged_by_code()
    }
}
