//! Compares the tasks of one host by their arguments there. Tasks that write a file show that instead.

use std::collections::{BTreeMap, BTreeSet};

use strata_ansible::EvaluatedTask;
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::attributes;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::{Change, Edit, Kind};
use strata_site::model::Location;
use strata_site::model::marks::hidden_if;
use strata_site::secrets::{Audience, Names};
use strata_value::Map;

use super::rendered::{FORMS, RunComparison};

impl RunComparison<'_, '_> {
    /// `causes` are the host's changes of variables, roles and source files.
    pub(super) fn compare_tasks(
        &self,
        mut tasks: OldAndNew<Vec<EvaluatedTask>>,
        causes: &[Change],
    ) -> Vec<Change> {
        drop_unchanged(&mut tasks);
        let mut old_by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for old in tasks.old.iter().rev() {
            old_by_name.entry(&old.name).or_default().push(old);
        }
        let mut changes = Vec::new();
        for new in &tasks.new {
            let old = old_by_name.get_mut(&new.name).and_then(Vec::pop);
            for edit in self.edits_of(old, new) {
                changes.push(self.change_of_task(edit, DiffSide::New, new, causes));
            }
        }
        for old in old_by_name.into_values().flatten() {
            let edit = edit_without_values(&key_of(old), Kind::Removed);
            changes.push(self.change_of_task(edit, DiffSide::Old, old, causes));
        }
        changes
    }

    fn edits_of(&self, old: Option<&EvaluatedTask>, new: &EvaluatedTask) -> Vec<Edit> {
        let key = key_of(new);
        let after = self.attributes_of(new);
        let Some(before) = old.map(|old| self.attributes_of(old)) else {
            return vec![attributes::of_new(&key, &after, FORMS)];
        };
        let mut edits = Vec::new();
        for name in keys_of_both(&before, &after) {
            let values = OldAndNew { old: before.get(name), new: after.get(name) };
            if values.old != values.new {
                edits.extend(attributes::edits(&key, name, values, FORMS));
            }
        }
        edits
    }

    /// A publication must not have what is computed from a name for a secret.
    fn attributes_of(&self, task: &EvaluatedTask) -> Map {
        task.attributes.map_values(|_, entry| {
            let mut inputs = task
                .inputs
                .iter()
                .filter(|(key, _)| *key == entry.key)
                .flat_map(|(_, names)| names);
            hidden_if(
                self.audience == Audience::Published
                    && inputs.any(|name| Names::default().is_secret(name)),
                &entry.value,
            )
        })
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
        edit.doubt.clone_from(&task.doubt);
        let mut change = Change::new(edit);
        let location = Location::at(task.span.start, &self.sides[side].fleet.sources);
        if side == DiffSide::Old {
            change.old_locations.extend(location);
        } else {
            change.new_locations.extend(location);
        }
        change
    }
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
    old.attributes == new.attributes && old.doubt == new.doubt
}

fn key_of(task: &EvaluatedTask) -> String {
    format!("Task[{}]", task.name)
}
