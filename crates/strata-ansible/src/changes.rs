//! Compares the variables of one host in two states of a project.

use std::collections::BTreeMap;

use strata_value::Key;

use crate::plays::ScopeId;
use crate::project::Project;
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

/// A variable in one scope of a host.
struct ScopedAnswer<'v> {
    /// `None` for the inventory.
    scope: Option<ScopeId>,
    play_name: Option<&'v str>,
    answer: Option<&'v Answer>,
}

/// A host's scopes by their description, which is the same in any state.
type ByLabel<'v> = BTreeMap<String, Vec<ScopedAnswer<'v>>>;

impl Project {
    /// Lists the variables that differ between a host of this project and one of the `new` state.
    pub fn changed_keys(
        &self,
        old: &Values,
        (new_project, new): (&Self, &Values),
    ) -> Vec<KeyChange> {
        let mut changes = self.changed_answers(old, (new_project, new));
        // Only a value of Vault that differs needs to be decrypted. It may have the same plain text.
        let mut keys: Vec<_> = changes.iter().map(|change| change.key).collect();
        keys.retain(|key| self.is_sealed(old, *key) || new_project.is_sealed(new, *key));
        changes.retain(|change| !keys.contains(&change.key));
        changes.extend(self.changed_answers(
            &self.decrypted(old, &keys),
            (new_project, &new_project.decrypted(new, &keys)),
        ));
        changes
    }

    fn changed_answers(&self, old: &Values, new: (&Self, &Values)) -> Vec<KeyChange> {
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
            let after = new_project.by_label(new, key);
            let start = changes.len();
            for (old, new) in paired_scopes(&before, &after, are_alike) {
                let scope = new.scope;
                let (old, new) = (old.answer, new.answer);
                if are_alike(old, new) {
                    continue;
                }
                let is_same = |change: &&mut KeyChange| {
                    are_alike(change.old.as_ref(), old) && are_alike(change.new.as_ref(), new)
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

    /// Returns a variable in each scope.
    fn by_label<'v>(&'v self, values: &'v Values, key: Key) -> ByLabel<'v> {
        let mut answers = ByLabel::new();
        for (scope, answer) in values.answers(key) {
            let label = scope.map_or_default(|scope| self.describe(scope, false));
            let play_name = scope.and_then(|scope| self.plays.all[scope.play].name.as_deref());
            answers.entry(label).or_default().push(ScopedAnswer { scope, play_name, answer });
        }
        answers
    }
}

/// Pairs each new scope with the old one that it continues, if there is one.
///
/// A playbook may use a role several times. Those uses pair by the name of their play, and then in their order.
/// If one is added or removed, the order says little, so uses with the same answer pair first.
fn paired_scopes<'a, 'v>(
    before: &'a ByLabel<'v>,
    after: &'a ByLabel<'v>,
    are_alike: impl Fn(Option<&Answer>, Option<&Answer>) -> bool,
) -> Vec<(&'a ScopedAnswer<'v>, &'a ScopedAnswer<'v>)> {
    type Rule<'r> = &'r dyn Fn(&ScopedAnswer<'_>, &ScopedAnswer<'_>) -> bool;
    let all_rules: [Rule<'_>; 3] = [
        &|old, new| old.play_name == new.play_name && are_alike(old.answer, new.answer),
        &|old, new| old.play_name == new.play_name,
        &|_, _| true,
    ];
    let mut pairs = Vec::new();
    for (label, new_scopes) in after {
        let mut old_left: Vec<_> = before.get(label).into_iter().flatten().collect();
        let mut new_left: Vec<_> = new_scopes.iter().collect();
        let rules = if old_left.len() == new_left.len() { &all_rules[1..] } else { &all_rules[..] };
        for fits in rules {
            for new in std::mem::take(&mut new_left) {
                match old_left.iter().position(|old| fits(old, new)) {
                    Some(position) => pairs.push((old_left.remove(position), new)),
                    None => new_left.push(new),
                }
            }
        }
    }
    pairs
}
