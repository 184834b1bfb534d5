//! Compares the variables of one host in two states of a project.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_value::{Key, Value};

use crate::jinja::Mentions;
use crate::plays::ScopeId;
use crate::project::Project;
use crate::shared::{SharedChanges, may_be_named};
use crate::values::{Answer, Values};

/// One way in which a variable differs for a host.
pub struct KeyChange {
    /// The name of the variable.
    pub key: Key,
    /// `None` if it is not defined.
    pub old: Option<Answer>,
    /// Likewise.
    pub new: Option<Answer>,
    /// The scopes of the new state that have this change. There are none if the host has one value on each side.
    pub scopes: Vec<ScopeId>,
}

/// The description of a scope, and how many of a host's scopes have had it so far.
type Label = (String, usize);

impl Project {
    /// Lists the variables that differ between a host of this project and one of the `new` state.
    pub fn changed_keys(&self, old: &Values, new: (&Self, &Values)) -> Vec<KeyChange> {
        let (new_project, new) = new;
        let are_alike = |one: Option<&Answer>, other: Option<&Answer>| match (one, other) {
            (Some(one), Some(other)) => self.sameness.of_answers(one, other),
            _ => one.is_none() && other.is_none(),
        };
        let only_old = old
            .keys
            .iter()
            .filter(|key| new.keys.binary_search_by(|other| other.cmp_text(**key)).is_err());
        let mut changes = Vec::new();
        for &key in new.keys.iter().chain(only_old) {
            if old.has_same_records(new, key) {
                continue;
            }
            let mut variants = [old.variants(key), new.variants(key)];
            if variants.iter().all(|side| side.len() <= 1) {
                let [old, new] =
                    variants.each_mut().map(|side| side.pop().map(|variant| variant.answer));
                if !are_alike(old.as_ref(), new.as_ref()) {
                    changes.push(KeyChange { key, old, new, scopes: Vec::new() });
                    continue;
                }
            }
            // Even with one value on both sides, some scope may gain or lose it.
            // A scope that only one side has is a change of its own.
            let before = self.by_label(old, key);
            let start = changes.len();
            for (label, (scope, new)) in new_project.by_label(new, key) {
                let Some((_, old)) = before.get(&label).filter(|(_, old)| !are_alike(*old, new))
                else {
                    continue;
                };
                let is_same = |change: &&mut KeyChange| {
                    are_alike(change.old.as_ref(), *old) && are_alike(change.new.as_ref(), new)
                };
                match changes[start..].iter_mut().find(is_same) {
                    Some(change) => change.scopes.extend(scope),
                    None => changes.push(KeyChange {
                        key,
                        old: old.cloned(),
                        new: new.cloned(),
                        scopes: Vec::from_iter(scope),
                    }),
                }
            }
        }
        changes
    }

    /// Lists the unknown values of a host that read something which differs, each with that name and its own place.
    ///
    /// `changed` has the names that differ for this host.
    pub fn keys_in_doubt(
        &self,
        values: &Values,
        mut changed: BTreeSet<String>,
        shared: &SharedChanges,
    ) -> Vec<(Key, String, Value)> {
        let mut pending = Vec::new();
        for &key in &values.keys {
            for variant in values.variants(key) {
                let parts = variant
                    .answer
                    .flaws
                    .iter()
                    .filter_map(|flaw| flaw.path.get(&variant.answer.value));
                for part in parts {
                    if let Some(text) = part.as_str().filter(|text| crate::jinja::is_template(text))
                    {
                        pending.push((key, self.layers.templates.mentions(text), part.clone()));
                    }
                }
            }
        }
        let mut doubts = Vec::new();
        loop {
            let count = doubts.len();
            for (key, mentions, written) in &pending {
                if !changed.contains(&key.to_string())
                    && let Some(name) = changed_input(mentions, &changed, shared)
                {
                    changed.insert(key.to_string());
                    doubts.push((*key, name, written.clone()));
                }
            }
            if doubts.len() == count {
                return doubts;
            }
        }
    }

    /// Returns a variable in each scope, under a name that the scope has in any state.
    fn by_label<'v>(
        &self,
        values: &'v Values,
        key: Key,
    ) -> BTreeMap<Label, (Option<ScopeId>, Option<&'v Answer>)> {
        let mut counts: HashMap<String, usize> = HashMap::new();
        let mut answers = BTreeMap::new();
        for (scope, answer) in values.answers(key) {
            let label = scope.map_or_default(|scope| self.describe(scope, false));
            let count = counts.entry_ref(&label).or_default();
            *count += 1;
            answers.insert((label, *count), (scope, answer));
        }
        answers
    }
}

/// Returns the name of something that differs, and that a template may read.
pub(crate) fn changed_input(
    mentions: &Mentions,
    changed: &BTreeSet<String>,
    shared: &SharedChanges,
) -> Option<String> {
    if let Some(name) = mentions.variables.intersection(changed).next() {
        return Some(name.clone());
    }
    if let Some(name) = shared.input_of(mentions) {
        return Some(name);
    }
    let named = changed.iter().find(|key| may_be_named(key, mentions));
    if mentions.reads_by_name {
        // A template in a file, or a name from a variable, may be any.
        named.or(changed.first()).cloned()
    } else if mentions.variables.contains("hostvars") {
        named.cloned()
    } else {
        None
    }
}
