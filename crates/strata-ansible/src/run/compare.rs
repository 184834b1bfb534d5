//! Runs the tasks of one host in two states, but only those that a change may reach.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, PoisonError};

use hashbrown::{HashMap, HashSet};
use strata_files::{DiffSide, OldAndNew};
use strata_value::{Key, Origin, Value};

use super::{EvaluatedTask, Interest, RenderedFile, Run, TaskFailure};
use crate::changes::changed_input;
use crate::jinja::{Mentions, is_template};
use crate::lookups::places_of;
use crate::plays::{Action, Play, Step};
use crate::project::Project;
use crate::reach::{Reach, add_mentions};
use crate::shared::SharedChanges;
use crate::values::Values;

/// What a task depends on, whichever host runs it.
pub(crate) struct Summary {
    /// The same in two states if the task and those around it are.
    identity: u64,
    /// The same in two states if the task itself is written alike.
    text: u64,
    mentions: Vec<Arc<Mentions>>,
    /// The identity of its template, its file or its directory.
    source: Option<String>,
    /// Whether it may read other files.
    is_open: bool,
}

/// What differs for a host.
#[derive(Clone, Copy)]
pub struct RunInputs<'i> {
    /// The names of the variables.
    pub keys: &'i BTreeSet<String>,
    /// The identities of the changed files that are not variables, tasks or playbooks.
    pub files: &'i BTreeSet<String>,
    /// What differs for the other hosts.
    pub shared: &'i SharedChanges,
}

/// What the tasks of a host do differently.
#[derive(Default)]
pub struct RunChanges {
    /// The files of the tasks that the change may reach.
    pub files: OldAndNew<Vec<RenderedFile>>,
    /// The other tasks that are edited or read what differs, in the roles that both states have.
    pub tasks: OldAndNew<Vec<EvaluatedTask>>,
    /// The certain failures that only the new state has.
    pub failures: Vec<TaskFailure>,
}

/// The tasks of one host in one state, before any is evaluated.
#[derive(Default)]
struct WrittenTasks<'p> {
    /// How often it has the tasks with each identity. It may use one role several times.
    uses: HashMap<u64, usize>,
    /// Where each text is written. An edit may give a task the text of another.
    texts: HashMap<u64, HashSet<Origin>>,
    /// The texts of the tasks that read something which differs.
    reached_texts: HashSet<u64>,
    /// `None` stands for the plays' own tasks.
    roles: HashSet<Option<&'p str>>,
}

impl<'p> WrittenTasks<'p> {
    fn of(project: &'p Project, values: &Values, inputs: RunInputs<'_>) -> Self {
        let mut tasks = Self::default();
        for (scope, step) in project.steps_of(values) {
            let play = &project.plays.all[scope.play];
            let summary = project.summary(play, step);
            *tasks.uses.entry(summary.identity).or_default() += 1;
            tasks.texts.entry(summary.text).or_default().insert(step.task.origin());
            if summary.reads(inputs) {
                tasks.reached_texts.insert(summary.text);
            }
            tasks.roles.insert(play.scopes[step.scope].role.as_deref());
        }
        tasks
    }

    /// Counts the places that have a task with this text.
    fn copies_of(&self, text: u64) -> usize {
        self.texts.get(&text).map_or(0, HashSet::len)
    }
}

impl RunChanges {
    /// Compares a host. Without `old` values it is new, and only its failures are listed.
    pub fn of(
        sides: OldAndNew<&Reach<'_>>,
        old: Option<&Values>,
        new: &Values,
        inputs: RunInputs<'_>,
    ) -> Self {
        let projects = sides.map(|reach| reach.project);
        let Some(old) = old else {
            let mut failures = projects.new.run_steps(new, &[], &|_, _| Interest::Effects).failures;
            // Any other failure is as likely to be one of all hosts.
            failures.retain(|it| {
                (it.undefined.is_some() || !it.places.is_empty()) && is_certain(it, &[], sides)
            });
            return Self { failures, ..Self::default() };
        };
        let values = OldAndNew { old, new };
        let written =
            OldAndNew::from_fn(|side| WrittenTasks::of(projects[side], values[side], inputs));
        let is_gone = |key: &Key| new.keys.binary_search_by(|other| other.cmp_text(*key)).is_err();
        let removed: Vec<_> = old.keys.iter().copied().filter(is_gone).collect();
        let run_on = |side: DiffSide, removed: &[Key]| -> Run {
            projects[side].run_steps(values[side], removed, &|play, step| {
                let summary = projects[side].summary(play, step);
                let (own, other) = (&written[side], &written[side.other()]);
                let role = play.scopes[step.scope].role.as_deref();
                let is_edited = own.copies_of(summary.text) != other.copies_of(summary.text);
                // A new variable around a task reaches it on one side. Alone, that side's task would look new.
                let is_reached = own.reached_texts.contains(&summary.text)
                    || other.reached_texts.contains(&summary.text);
                if step.action == Action::Other
                    && other.roles.contains(&role)
                    && (is_edited || is_reached)
                {
                    Interest::Arguments
                } else if is_reached && summary.reads(inputs)
                    || own.uses.get(&summary.identity) != other.uses.get(&summary.identity)
                {
                    Interest::Effects
                } else {
                    Interest::Nothing
                }
            })
        };
        let (before, after) = (run_on(DiffSide::Old, &[]), run_on(DiffSide::New, &removed));
        let mut failures = after.failures;
        failures.retain(|failure| {
            before.failures.iter().all(|known| known.message != failure.message)
                && is_certain(failure, &removed, sides)
        });
        let tasks = OldAndNew { old: before.tasks, new: after.tasks };
        Self { files: OldAndNew { old: before.files, new: after.files }, tasks, failures }
    }
}

/// Whether a failure is no matter of what a run gets with `-e`, or of a condition.
fn is_certain(failure: &TaskFailure, removed: &[Key], sides: OldAndNew<&Reach<'_>>) -> bool {
    let Some(name) = &failure.undefined else { return !failure.is_doubtful };
    let key = Key::new(name);
    if removed.contains(&key) {
        // The variable was there for a host that runs the task.
        return !failure.is_doubtful || !failure.is_guarded;
    }
    let old = sides.old.project;
    let is_defined = old.layers.files().iter().any(|layer| layer.values.get(key).is_some());
    let is_old_playbook =
        old.plays.by_playbook.contains_key(sides.new.project.playbook_of(failure.scope));
    !failure.is_doubtful && is_old_playbook && (is_defined || !sides.old.is_read(name))
}

impl Summary {
    fn reads(&self, RunInputs { keys, files, shared }: RunInputs<'_>) -> bool {
        let has_file =
            |source: &String| files.iter().any(|file| crate::discover::is_inside(file, source));
        self.is_open && !(keys.is_empty() && files.is_empty() && shared.is_empty())
            || self.source.as_ref().is_some_and(has_file)
            || self.mentions.iter().any(|mentions| changed_input(mentions, keys, shared).is_some())
    }
}

impl Project {
    fn summary<'s>(&self, play: &Play, step: &'s Step) -> &'s Summary {
        step.summary.get_or_init(|| {
            let mut hasher = DefaultHasher::new();
            let mut mentions = Vec::new();
            step.task.hash(&mut hasher);
            let text = hasher.finish();
            (&play.playbook, &play.scopes[step.scope].role).hash(&mut hasher);
            for link in step.chain() {
                (&link.action, &link.task, &link.arguments).hash(&mut hasher);
                mentions.push(self.mentions_of_task(
                    if link.task.is_null() { &link.arguments } else { &link.task },
                    false,
                ));
            }
            (step.keywords.is_delegated, step.keywords.is_hidden).hash(&mut hasher);
            for condition in &step.conditions {
                condition.expression.hash(&mut hasher);
                mentions.push(self.mentions_of_task(&condition.expression, true));
            }
            // Another use of the role may have the same tasks, with other parameters.
            let parameters = &play.scopes[step.scope].parameters.levels;
            for entry in step
                .variables
                .iter()
                .flatten()
                .chain(parameters)
                .flat_map(|level| &level.layer.values)
            {
                (entry.key, &entry.value).hash(&mut hasher);
                mentions.push(self.mentions_of_task(&entry.value, false));
            }

            let name = step.source().and_then(|(name, folder)| Some((name.as_str()?, folder)));
            let mut is_open = name.is_some_and(|(name, _)| is_template(name));
            let source = name.filter(|_| !is_open).and_then(|(name, folder)| {
                let mut places = places_of(&step.search_path(play), folder, name).into_iter();
                places.find(|place| self.layers.store.exists(place))
            });
            if let Some(text) = source
                .as_ref()
                .filter(|_| step.action == Action::Template)
                .and_then(|it| self.plain_text(it))
            {
                mentions.push(self.layers.templates.mentions_in_file(&text));
            }
            is_open |= matches!(step.action, Action::Template | Action::Copy)
                && mentions.iter().any(|it| it.reads_by_name || it.has_lookup);
            // Both states must agree on whether they run the task.
            (&source, is_open).hash(&mut hasher);
            let source = source.map(|file| self.layers.store.files.identity(&file));
            Summary { identity: hasher.finish(), text, mentions, source, is_open }
        })
    }

    /// Many plays share the tasks of a role.
    fn mentions_of_task(&self, written: &Value, is_expression: bool) -> Arc<Mentions> {
        let known = || self.mentions_of_tasks.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (written.clone(), is_expression);
        if let Some(mentions) = known().get(&key) {
            return Arc::clone(mentions);
        }
        let mut mentions = Mentions::default();
        add_mentions(written, is_expression, &self.layers.templates, &mut mentions);
        Arc::clone(known().entry(key).or_insert(Arc::new(mentions)))
    }
}
