//! Compares the tasks of one host by their evaluated arguments. `rendered` compares the tasks that write a file.
//!
//! Tasks have no ids, so this first drops the pairs that do the same, and then finds an old version for each new task.
//! The `attributes` of a task are its module, which comes first, and its arguments. Its `digest` is a hash of the known
//! parts, and its `symbol` is a hash of the unknown parts.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use strata_ansible::EvaluatedTask;
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::attributes;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::{Change, Edit, Kind};

use super::rendered::{FORMS, ResourceComparison, UNKNOWN_PART, resource_change};

impl ResourceComparison<'_, '_> {
    pub(super) fn compare_tasks(&self, all: &OldAndNew<Vec<EvaluatedTask>>) -> Vec<Change> {
        let mut tasks = all.clone();
        // A task that runs once more or once less is neither new nor gone. So `has` searches all tasks of a side, also the dropped ones.
        let has = |side: DiffSide, task| all[side].iter().any(|other| does_the_same(other, task));
        drop_unchanged(&mut tasks);
        let mut changes = Vec::new();
        for (new, old) in tasks.new.iter().zip(take_old_versions(&mut tasks.old, &tasks.new)) {
            if old.is_none() && has(DiffSide::Old, new) {
                continue;
            }
            for edit in Self::edits_of(old.as_ref(), new) {
                changes.push(self.change_of_task(edit, DiffSide::New, new));
            }
        }
        for old in tasks.old.iter().filter(|old| !has(DiffSide::New, old)) {
            let edit = edit_without_values(&key_of(old), Kind::Removed);
            changes.push(self.change_of_task(edit, DiffSide::Old, old));
        }
        changes
    }

    fn edits_of(old: Option<&EvaluatedTask>, new: &EvaluatedTask) -> Vec<Edit> {
        let key = key_of(new);
        let after = &new.attributes;
        let Some(old) = old else {
            return vec![attributes::of_new(&key, after, FORMS)];
        };
        let before = &old.attributes;
        let mut edits = Vec::new();
        for name in keys_of_both(before, after) {
            let values = OldAndNew { old: before.get(name), new: after.get(name) };
            if values.old != values.new {
                edits.extend(attributes::edits(&key, name, values, FORMS));
            }
        }
        if edits.is_empty() {
            edits.push(edit_without_values(&key, Kind::Changed));
        }
        // If only the unknown parts differ, they may still have the same values in a run.
        if old.digest == new.digest {
            for edit in &mut edits {
                edit.doubt = Some(UNKNOWN_PART.to_owned());
            }
        }
        edits
    }

    /// Gives the edit of a task its cause and its location.
    fn change_of_task(&self, mut edit: Edit, side: DiffSide, task: &EvaluatedTask) -> Change {
        let names = task.inputs.iter().flat_map(|(_, names)| names).chain(&task.conditions);
        edit.cause = self.first_changed([&task.file].into_iter().chain(names));
        edit.doubt = task.guess.clone().or(edit.doubt);
        resource_change(edit, side, self.locate(task.span, side), task.doubt.as_deref())
    }
}

/// For each new task, removes its old version from `old` and returns it, if there is one.
///
/// That is the task of the same name. For a renamed task, it is the similar task with the most equal arguments. If no
/// argument is equal, the two must be the only similar tasks that are left.
fn take_old_versions(
    old: &mut Vec<EvaluatedTask>,
    new: &[EvaluatedTask],
) -> Vec<Option<EvaluatedTask>> {
    let mut versions = Vec::new();
    for task in new {
        let namesake = old.iter().position(|other| other.name == task.name);
        versions.push(namesake.map(|position| old.remove(position)));
    }
    for (position, task) in new.iter().enumerate() {
        if versions[position].is_some() {
            continue;
        }
        let candidates: Vec<_> = (0..old.len()).filter(|&at| are_similar(&old[at], task)).collect();
        let rivals =
            (0..new.len()).filter(|&at| versions[at].is_none() && are_similar(&new[at], task));
        let is_only_pair = candidates.len() == 1 && rivals.count() == 1;
        // Among equally good candidates, the first one wins.
        let best =
            candidates.into_iter().min_by_key(|&at| Reverse(equal_arguments(task, &old[at])));
        if let Some(best) = best
            && (is_only_pair || equal_arguments(task, &old[best]) > 0)
        {
            versions[position] = Some(old.remove(best));
        }
    }
    versions
}

/// Whether two tasks are in the same file, and use the same module.
fn are_similar(one: &EvaluatedTask, other: &EvaluatedTask) -> bool {
    one.file == other.file && one.attributes.iter().next() == other.attributes.iter().next()
}

fn equal_arguments(new: &EvaluatedTask, old: &EvaluatedTask) -> usize {
    let arguments = new.attributes.iter().skip(1);
    arguments.filter(|entry| old.attributes.get(entry.key) == Some(&entry.value)).count()
}

/// Removes the pairs of an old and a new task that do the same, starting with the likeliest pairs.
fn drop_unchanged(tasks: &mut OldAndNew<Vec<EvaluatedTask>>) {
    for position in (0..tasks.old.len().min(tasks.new.len())).rev() {
        let OldAndNew { old, new } = tasks.as_ref().map(|tasks| &tasks[position]);
        if old.name == new.name && does_the_same(old, new) {
            tasks.old.remove(position);
            tasks.new.remove(position);
        }
    }
    drop_pairs(tasks, |old, new| old.name == new.name);

    // Pair the renamed tasks too. Require that a name comes or goes: if both stay, one task has taken the arguments of another.
    let old_names: BTreeSet<_> = tasks.old.iter().map(|task| task.name.clone()).collect();
    let new_names: BTreeSet<_> = tasks.new.iter().map(|task| task.name.clone()).collect();
    drop_pairs(tasks, |old, new| !new_names.contains(&old.name) || !old_names.contains(&new.name));
}

fn drop_pairs(
    tasks: &mut OldAndNew<Vec<EvaluatedTask>>,
    may_pair: impl Fn(&EvaluatedTask, &EvaluatedTask) -> bool,
) {
    for new in std::mem::take(&mut tasks.new) {
        match tasks.old.iter().position(|old| may_pair(old, &new) && does_the_same(old, &new)) {
            Some(position) => drop(tasks.old.remove(position)),
            None => tasks.new.push(new),
        }
    }
}

fn does_the_same(old: &EvaluatedTask, new: &EvaluatedTask) -> bool {
    old.attributes == new.attributes && old.symbol == new.symbol
}

fn key_of(task: &EvaluatedTask) -> String {
    format!("Task[{}]", task.name)
}
