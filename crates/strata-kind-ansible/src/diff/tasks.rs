//! Compares the tasks of one host by their arguments there. Tasks that write a file show that instead.

use std::collections::BTreeSet;

use strata_ansible::EvaluatedTask;
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::attributes;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::{Change, Edit, Kind};
use strata_site::model::Location;

use super::rendered::{FORMS, RunComparison, UNKNOWN_PART};

impl RunComparison<'_, '_> {
    /// `causes` are the host's changes of variables, roles and source files.
    pub(super) fn compare_tasks(
        &self,
        mut tasks: OldAndNew<Vec<EvaluatedTask>>,
        causes: &[Change],
    ) -> Vec<Change> {
        let all = tasks.clone();
        // A task that runs once more or once less is neither new nor gone.
        let has = |side: DiffSide, task| all[side].iter().any(|other| does_the_same(other, task));
        drop_unchanged(&mut tasks);
        let mut changes = Vec::new();
        for (new, old) in tasks.new.iter().zip(earlier_selves(&mut tasks.old, &tasks.new)) {
            if old.is_none() && has(DiffSide::Old, new) {
                continue;
            }
            for edit in Self::edits_of(old.as_ref(), new) {
                changes.push(self.change_of_task(edit, DiffSide::New, new, causes));
            }
        }
        for old in tasks.old.iter().filter(|old| !has(DiffSide::New, old)) {
            let edit = edit_without_values(&key_of(old), Kind::Removed);
            changes.push(self.change_of_task(edit, DiffSide::Old, old, causes));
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
        // With the same known parts, both may do the same, however the rest is written.
        if old.digest == new.digest {
            for edit in &mut edits {
                edit.doubt = Some(UNKNOWN_PART.to_owned());
            }
        }
        edits
    }

    fn change_of_task(
        &self,
        mut edit: Edit,
        side: DiffSide,
        task: &EvaluatedTask,
        causes: &[Change],
    ) -> Change {
        let names = task.inputs.iter().flat_map(|(_, names)| names).chain(&task.conditions);
        let mut inputs = [&task.file].into_iter().chain(names);
        edit.cause =
            inputs.find(|input| causes.iter().any(|cause| cause.edit.key == **input)).cloned();
        edit.is_of_resource = true;
        edit.doubt = task.guess.clone().or(edit.doubt);
        let is_conditional = task.doubt.is_some() && edit.doubt.is_none();
        let mut change = Change { is_conditional, ..Change::new(edit) };
        let location = Location::at(task.span.start, &self.sides[side].fleet.sources);
        if side == DiffSide::Old {
            change.old_locations.extend(location);
        } else {
            change.new_locations.extend(location);
        }
        change
    }
}

/// For each new task, takes the old one that it continues, if there is one.
///
/// A renamed task has the same file and module, and the most equal arguments. Without any, it must be the only candidate.
fn earlier_selves(
    old: &mut Vec<EvaluatedTask>,
    new: &[EvaluatedTask],
) -> Vec<Option<EvaluatedTask>> {
    let with_name =
        |task: &EvaluatedTask| Some(old.remove(old.iter().position(|it| it.name == task.name)?));
    let mut selves: Vec<_> = new.iter().map(with_name).collect();
    for (at, task) in new.iter().enumerate() {
        let is_similar = |other: &EvaluatedTask| {
            other.file == task.file
                && other.attributes.iter().next() == task.attributes.iter().next()
        };
        let rivals =
            new.iter().zip(&selves).filter(|(other, known)| known.is_none() && is_similar(other));
        let is_alone =
            rivals.count() == 1 && old.iter().filter(|other| is_similar(other)).count() == 1;
        let equal_arguments = |other: &EvaluatedTask| {
            task.attributes
                .iter()
                .skip(1)
                .filter(|it| other.attributes.get(it.key) == Some(&it.value))
                .count()
        };
        let candidates = old.iter().enumerate().rev().filter(|(_, other)| is_similar(other));
        let best = candidates
            .map(|(position, other)| (position, equal_arguments(other)))
            .max_by_key(|it| it.1);
        if let Some((position, _)) =
            best.filter(|(_, equal)| selves[at].is_none() && (*equal > 0 || is_alone))
        {
            selves[at] = Some(old.remove(position));
        }
    }
    selves
}

/// Removes the pairs of an old and a new task that do the same, starting with the likeliest pairs.
fn drop_unchanged(tasks: &mut OldAndNew<Vec<EvaluatedTask>>) {
    for position in (0..tasks.old.len().min(tasks.new.len())).rev() {
        let (old, new) = (&tasks.old[position], &tasks.new[position]);
        if old.name == new.name && does_the_same(old, new) {
            tasks.old.remove(position);
            tasks.new.remove(position);
        }
    }
    drop_pairs(tasks, |old, new| old.name == new.name);

    // A task that is only renamed does the same. But if both names stay, one task has taken the arguments of another.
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
