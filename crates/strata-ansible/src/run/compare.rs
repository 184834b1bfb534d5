//! Compares the tasks of one host in two revisions.
//!
//! A task that is written alike in both, and that gets the same answers for all that it reads, does the same. So only
//! the new revision is traced for those. The others are *suspects*, and are traced in both.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_files::{DiffSide, OldAndNew};
use strata_value::{Key, Value};

use super::causes::{Cause, Effect, ONE_SIDE_UNKNOWN};
use super::differences::{Difference, differences};
use super::walk::Walk;
use super::{CAUTIOUS, EvaluatedTask, RenderedFile, TaskFailure, Tasks, USUAL};
use crate::cache::Cache;
use crate::jinja::Peers;
use crate::plays::{Action, Play, ScopeId, Step, member};
use crate::project::Project;
use crate::stack::{Mode, Stack};
use crate::values::Values;

/// Two revisions of a project.
pub struct Comparison<'p> {
    pub(super) projects: OldAndNew<&'p Project>,
    /// Whether any host has another value for a name in `hostvars`.
    pub(super) peers: Cache<(Peers, String), bool>,
    /// Whether a file of plays or tasks has other data.
    pub(super) files: Cache<String, bool>,
}

/// What the tasks of a host do differently.
#[derive(Default)]
pub struct RunChanges {
    /// The files of the tasks that differ.
    pub files: OldAndNew<Vec<RenderedFile>>,
    /// The other tasks that differ. Those of a role that the host leaves are left out.
    pub tasks: OldAndNew<Vec<EvaluatedTask>>,
    /// The certain failures that only the new revision has.
    pub failures: Vec<TaskFailure>,
    /// The changed files and the inputs that lead to the differences, other than the host's changed variables.
    pub causes: BTreeMap<Cause, Effect>,
    /// Whether a task differs for certain, when it runs.
    pub is_certain: bool,
    /// The new scopes whose tasks differ, or may.
    pub scopes: BTreeSet<ScopeId>,
    /// Whether any task differs, or may.
    pub has_differences: bool,
    /// Whether the host has any task at all.
    pub has_tasks: bool,
    /// The names that the differing tasks set.
    facts: HashSet<Key>,
}

/// What the differences of one task have in common.
struct Shown {
    /// As they are written.
    tasks: Vec<Value>,
    causes: Vec<String>,
    /// Whether one side only knows more than the other.
    is_vague: bool,
}

pub(super) type BothTasks<'t, 'p> = OldAndNew<&'t Tasks<'p>>;

impl<'p> Comparison<'p> {
    /// Both projects must have been read with the [changed files](crate::Layout::changes).
    pub fn new(projects: OldAndNew<&'p Project>) -> Self {
        Self { projects, peers: Cache::default(), files: Cache::default() }
    }

    /// Lets the hosts see which names the tasks of the others set differently. Returns whether to compare them again.
    pub fn share_facts<'c>(&self, all: impl Iterator<Item = &'c RunChanges>) -> bool {
        self.projects.new.facts.add(all.flat_map(|changes| &changes.facts).copied())
    }

    /// Compares a host. `keys` are its changed variables.
    pub fn of_host(&self, values: OldAndNew<&Values>, keys: &BTreeSet<String>) -> RunChanges {
        let old = Tasks::of_host(self.projects.old, values.old);
        let mut new = Tasks::of_host(self.projects.new, values.new);
        let is_gone = |key: &Key| values.new.keys.binary_search_by(|it| it.cmp_text(*key)).is_err();
        new.removed = values.old.keys.iter().copied().filter(is_gone).collect();
        self.compare(OldAndNew { old: &old, new: &new }, keys)
    }

    /// Lists the failures of a host that only the new revision has.
    pub fn of_new_host(&self, values: &Values) -> RunChanges {
        let tasks = Tasks::of_host(self.projects.new, values);
        let mut changes = RunChanges::default();
        for position in 0..tasks.steps.len() {
            let trace = tasks.trace(position, USUAL);
            let details =
                trace.details.get_or_init(|| Walk::new(&tasks, position, USUAL).details());
            // Any other failure is as likely to be one of all hosts.
            let is_of_host = |it: &&TaskFailure| it.undefined.is_some() || !it.places.is_empty();
            for failure in details.failures.iter().filter(is_of_host) {
                self.add_failure(failure, &tasks, position, &mut changes);
            }
        }
        changes
    }

    /// Compares the plays whose hosts only a run can tell. Also lists the variables that they read.
    pub fn of_unplaced_plays(&self) -> (RunChanges, Vec<String>) {
        let tasks = self.projects.map(|project| {
            let mut tasks = Tasks::new(project);
            for (position, play) in project.plays.all.iter().enumerate() {
                let fleet =
                    project.fleets.iter().find(|it| it.placements[position].is_incomplete());
                if let Some(fleet) = fleet.filter(|_| !self.is_repaired_import(play)) {
                    let steps = play.effects.steps.iter().map(Arc::as_ref);
                    tasks.add_play(position, Stack::of_any_host(project, fleet, position), steps);
                }
            }
            tasks
        });
        let mut names = BTreeSet::new();
        for position in 0..tasks.new.steps.len() {
            let trace = tasks.new.trace(position, CAUTIOUS);
            names.extend(
                trace.records.iter().flat_map(|it| &it.questions).map(|it| it.name.clone()),
            );
        }
        (self.compare(tasks.as_ref(), &BTreeSet::new()), Vec::from_iter(names))
    }

    /// Whether a play stands for a playbook that does not exist, and the new revision no longer imports it.
    fn is_repaired_import(&self, play: &Play) -> bool {
        let imports = &self.projects.new.plays.unread_imports;
        let mut names = play.effects.missing.iter().filter_map(|missing| missing.name.as_str());
        play.pattern.is_null() && names.any(|name| !imports.contains(name))
    }

    fn compare(&self, tasks: BothTasks<'_, 'p>, keys: &BTreeSet<String>) -> RunChanges {
        let has_tasks = tasks.iter().any(|tasks| !tasks.steps.is_empty());
        let mut changes = RunChanges { has_tasks, ..RunChanges::default() };
        let mut playbooks: BTreeMap<&str, OldAndNew<Vec<usize>>> = BTreeMap::new();
        for side in DiffSide::BOTH {
            for position in 0..tasks[side].steps.len() {
                playbooks.entry(&tasks[side].play_of(position).playbook).or_default()[side]
                    .push(position);
            }
        }
        let mut old_failures = HashSet::new();
        for positions in playbooks.values() {
            let suspects = self.suspects(tasks, positions);
            let shown = self.add_differences(tasks, &suspects, keys, &mut changes);
            // A loop may gain an item, or a role may run once less. Only all uses of the task can show that.
            for side in DiffSide::BOTH {
                for &position in &positions[side] {
                    let step = tasks[side].steps[position].step;
                    let Some(shown) = shown.get(&label_of(step)) else { continue };
                    if suspects[side].contains(&position) || shown.tasks.contains(&step.task) {
                        let task = (side, position);
                        self.add_details(tasks, task, shown, &mut old_failures, &mut changes);
                    }
                }
            }
        }
        self.add_unread_roles(tasks.new, keys, &mut changes);
        add_derived_facts(tasks.new, &mut changes.facts);
        changes
    }

    /// Adds the causes of all suspects that differ. Returns those to show, by their [labels](label_of).
    fn add_differences(
        &self,
        tasks: BothTasks<'_, 'p>,
        suspects: &OldAndNew<Vec<usize>>,
        keys: &BTreeSet<String>,
        changes: &mut RunChanges,
    ) -> HashMap<(&'p str, &'p str), Shown> {
        let mut found = differences(tasks, suspects, USUAL);
        let usual = found.len();
        if tasks.new.stacks.iter().chain(&tasks.old.stacks).any(Stack::has_unseen_files) {
            let doubt = "a file that Strata cannot read may set what leads to it";
            for more in differences(tasks, suspects, Mode { is_cautious: true, ..USUAL }) {
                if !found.iter().any(|it| it.side == more.side && it.position == more.position) {
                    found.push(Difference { doubt: Some(doubt.to_owned()), ..more });
                }
            }
        }
        let mut shown = HashMap::new();
        for (number, difference) in found.iter().enumerate() {
            let step = tasks[difference.side].steps[difference.position].step;
            let loaded = difference.trace.loaded.iter().flat_map(|(layer, _)| &layer.values);
            changes.facts.extend(loaded.map(|entry| entry.key).chain(step.sets.iter().copied()));
            // The tasks that read its variables show what `include_vars` changes.
            if matches!(step.action, Action::Load { .. }) {
                continue;
            }
            let (causes, is_vague) =
                self.add_difference(tasks, difference, suspects, keys, changes);
            if number < usual {
                let first = || Shown { tasks: Vec::new(), causes: Vec::new(), is_vague: true };
                let own = shown.entry(label_of(step)).or_insert_with(first);
                own.tasks.push(step.task.clone());
                own.causes.extend(causes);
                own.is_vague &= is_vague;
            }
        }
        shown
    }

    /// Lists the tasks of one playbook that may differ: those from the first edit to the last, and those that read a change.
    fn suspects(
        &self,
        tasks: BothTasks<'_, 'p>,
        positions: &OldAndNew<Vec<usize>>,
    ) -> OldAndNew<Vec<usize>> {
        let is_alike = |(old, new): &(&usize, &usize)| {
            tasks.old.summary(**old).identity == tasks.new.summary(**new).identity
        };
        let start = positions.old.iter().zip(&positions.new).take_while(is_alike).count();
        let rest = positions.as_ref().map(|all| &all[start..]);
        let end = rest.old.iter().rev().zip(rest.new.iter().rev()).take_while(is_alike).count();
        let mut suspects = rest.map(|rest| rest[..rest.len() - end].to_vec());
        let first = positions.old.iter().zip(&positions.new).take(start);
        for (&old, &new) in first.chain(rest.old.iter().rev().zip(rest.new.iter().rev()).take(end))
        {
            let trace = tasks.new.trace(new, CAUTIOUS);
            let has_changed_file = trace
                .records
                .iter()
                .any(|it| it.has_changed_choice || !it.changed_files.is_empty());
            if has_changed_file
                || !self
                    .other_answers(&trace, (tasks.new, new), (tasks.old, old), CAUTIOUS)
                    .is_empty()
            {
                suspects.old.push(old);
                suspects.new.push(new);
            }
        }
        suspects.old.sort_unstable();
        suspects.new.sort_unstable();
        suspects
    }

    /// Adds the files, the arguments and the failures of a task. The old side comes first.
    fn add_details(
        &self,
        tasks: BothTasks<'_, 'p>,
        (side, position): (DiffSide, usize),
        Shown { causes, is_vague, .. }: &Shown,
        old_failures: &mut HashSet<String>,
        changes: &mut RunChanges,
    ) {
        let own = tasks[side];
        let trace = own.trace(position, USUAL);
        let details = trace.details.get_or_init(|| Walk::new(own, position, USUAL).details());
        let doubt = is_vague.then(|| ONE_SIDE_UNKNOWN.to_owned());
        for file in &details.files {
            changes.files[side].push(RenderedFile {
                inputs: [&file.inputs[..], causes].concat(),
                guess: file.guess.clone().or(doubt.clone()),
                ..file.clone()
            });
        }
        let role = own.project.role_of(own.steps[position].scope);
        let has_role =
            || tasks.new.steps.iter().any(|it| tasks.new.project.role_of(it.scope) == role);
        if let Some(task) = details.task.as_ref().filter(|_| side == DiffSide::New || has_role()) {
            changes.tasks[side].push(EvaluatedTask {
                conditions: [&task.conditions[..], causes].concat(),
                guess: task.guess.clone().or(doubt),
                ..task.clone()
            });
        }
        for failure in &details.failures {
            if side == DiffSide::Old {
                old_failures.insert(failure.message.clone());
            } else if !old_failures.contains(&failure.message) {
                self.add_failure(failure, own, position, changes);
            }
        }
    }

    /// Keeps a failure, unless `-e` or an unknown condition may prevent it.
    fn add_failure(
        &self,
        failure: &TaskFailure,
        tasks: &Tasks<'_>,
        position: usize,
        changes: &mut RunChanges,
    ) {
        let old = self.projects.old;
        let is_certain = match &failure.undefined {
            None => !failure.is_doubtful,
            // The variable was there for a host that runs the task.
            Some(name) if tasks.removed.contains(&Key::new(name)) => {
                !failure.is_doubtful || !failure.is_guarded
            }
            Some(name) => {
                let is_defined =
                    || old.layers.files().iter().any(|it| it.values.get(Key::new(name)).is_some());
                !failure.is_doubtful
                    && old.plays.by_playbook.contains_key(&tasks.play_of(position).playbook)
                    && (is_defined() || !old.is_read(name))
            }
        };
        if is_certain && changes.failures.iter().all(|known| known.message != failure.message) {
            changes.failures.push(failure.clone());
        }
    }
}

/// Returns what stays the same when a task is edited.
fn label_of(step: &Step) -> (&str, &str) {
    (&step.file, member(&step.task, "name").and_then(Value::as_str).unwrap_or(&step.module))
}

/// One name may be made of another: a new `port` changes `address`, and so `url`.
fn add_derived_facts(tasks: &Tasks<'_>, facts: &mut HashSet<Key>) {
    for (position, placed) in tasks.steps.iter().enumerate() {
        if facts.is_empty() || placed.step.sets.is_empty() {
            continue;
        }
        let trace = tasks.trace(position, CAUTIOUS);
        let mut questions = trace.records.iter().flat_map(|record| &record.questions);
        if questions
            .any(|question| Key::known(&question.name).is_some_and(|key| facts.contains(&key)))
        {
            facts.extend(&placed.step.sets);
        }
    }
}
