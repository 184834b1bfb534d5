//! Follows the tasks of one host through their loops and conditions.
//!
//! A task's [`Trace`] has what it reads, and a hash of what it does. A diff needs that for every task, so hosts share
//! it. Only for a task that differs does it also need the [`Details`]: the files, the arguments and the failures.
//! Each task is evaluated by itself, so what an earlier one sets stays unknown, except with `include_vars`.

mod causes;
mod compare;
mod context;
mod differences;
mod facts;
mod files;
mod lines;
mod targets;
mod tasks;
mod trace;
mod walk;

use std::sync::{Arc, OnceLock};

use strata_diagnostics::Span;
use strata_value::Key;

use crate::cache::Cache;
use crate::jinja::{Results, digest, digest_of_value};
use crate::plays::{Action, Phase, Play, ScopeId, Step};
use crate::project::Project;
use crate::stack::{Included, Mode, Stack, TaskPlace};
use crate::values::Values;
pub use causes::{Cause, Effect};
pub use compare::{Comparison, RunChanges};
pub(crate) use facts::ChangedFacts;
pub use files::RenderedFile;
pub use lines::Line;
pub use tasks::EvaluatedTask;
use trace::Trace;
use walk::Walk;

/// The traces so far, by [`Summary::place`].
pub(crate) type Traces = Cache<u64, Arc<Results<Trace>>>;

/// What one task does on a host.
#[derive(Default)]
struct Details {
    files: Vec<RenderedFile>,
    /// The task, unless it writes a file.
    task: Option<EvaluatedTask>,
    failures: Vec<TaskFailure>,
}

/// One way in which a task fails.
#[derive(Clone)]
pub struct TaskFailure {
    /// It quotes no value but the name of a file.
    pub message: String,
    /// In the task, or in its template.
    pub span: Span,
    /// For a missing file, where Ansible looks.
    pub places: Vec<String>,
    /// The variable or attribute that is not defined.
    undefined: Option<String>,
    /// Whether the task may be skipped.
    is_doubtful: bool,
    /// Whether a condition of the task asks for the undefined name, and so may guard against it.
    is_guarded: bool,
}

/// What a task is, whichever host runs it.
pub(crate) struct Summary {
    /// The same in two revisions if the task and all around it are written alike.
    identity: u64,
    /// The same for each such use of one task in one revision.
    place: u64,
    traces: OnceLock<Arc<Results<Trace>>>,
}

/// The tasks of one host in one revision.
pub(crate) struct Tasks<'p> {
    project: &'p Project,
    steps: Vec<PlacedStep<'p>>,
    /// The variables in each of its plays.
    stacks: Vec<Stack<'p>>,
    included: Vec<Included>,
    /// The variables that only an older revision has.
    removed: Vec<Key>,
}

struct PlacedStep<'p> {
    step: &'p Step,
    scope: ScopeId,
    /// A position in [`Tasks::stacks`].
    stack: usize,
    earlier_includes: usize,
}

/// It rules out nothing that an unseen file may change, and takes no time for Vault.
const CAUTIOUS: Mode = Mode { is_cautious: true, decrypts: false };

/// It assumes that the unseen files replace nothing.
const USUAL: Mode = Mode { is_cautious: false, decrypts: true };

impl Project {
    /// Renders the files that the tasks `template` and `copy` give a host, in the order of the tasks.
    pub fn files_of(&self, values: &Values) -> Vec<(ScopeId, RenderedFile)> {
        let tasks = Tasks::of_host(self, values);
        let mut files = Vec::new();
        for (position, placed) in tasks.steps.iter().enumerate() {
            if matches!(placed.step.action, Action::Template | Action::Copy) {
                let details = Walk::new(&tasks, position, USUAL).details();
                files.extend(details.files.into_iter().map(|file| (placed.scope, file)));
            }
        }
        files
    }
}

impl<'p> Tasks<'p> {
    const fn new(project: &'p Project) -> Self {
        Self {
            project,
            steps: Vec::new(),
            stacks: Vec::new(),
            included: Vec::new(),
            removed: Vec::new(),
        }
    }

    fn of_host(project: &'p Project, values: &Values) -> Self {
        let mut tasks = Self::new(project);
        let scopes: Vec<_> = values.scopes().collect();
        for of_play in scopes.chunk_by(|a, b| a.play == b.play) {
            let play = of_play[0].play;
            let stack = Stack::of_play(project, &project.hosts()[values.host], play);
            let steps = project.plays.all[play].effects.steps.iter().map(Arc::as_ref);
            let is_used =
                |step: &&Step| of_play.binary_search(&ScopeId { play, scope: step.scope }).is_ok();
            tasks.add_play(play, stack, steps.filter(is_used));
        }
        tasks
    }

    /// Whether a host may come to the role that a computed name leads to.
    pub(crate) fn may_choose(stack: &Stack<'p>, play: usize, choice: &'p Step) -> bool {
        let mut tasks = Self::new(stack.project);
        tasks.add_play(play, stack.clone(), [choice].into_iter());
        !tasks.trace(0, CAUTIOUS).turns.is_empty()
    }

    fn add_play(&mut self, play: usize, stack: Stack<'p>, steps: impl Iterator<Item = &'p Step>) {
        self.stacks.push(stack);
        for step in steps {
            // A handler may run between any two tasks.
            let is_handler = step.keywords.phase == Phase::Handlers;
            self.steps.push(PlacedStep {
                step,
                scope: ScopeId { play, scope: step.scope },
                stack: self.stacks.len() - 1,
                earlier_includes: if is_handler { 0 } else { self.included.len() },
            });
            if matches!(step.action, Action::Load { .. }) {
                for (layer, is_certain) in &self.trace(self.steps.len() - 1, CAUTIOUS).loaded {
                    let certain_play = is_certain.then_some(play);
                    self.included.push(Included { layer: Arc::clone(layer), certain_play });
                }
            }
        }
    }

    fn play_of(&self, position: usize) -> &'p Play {
        &self.project.plays.all[self.steps[position].scope.play]
    }

    /// Returns the variables of a task, or of one of the includes around it.
    fn stack<'s>(&'s self, position: usize, link: &'s Step, mode: Mode) -> Stack<'s> {
        let PlacedStep { stack, earlier_includes, .. } = self.steps[position];
        let mut stack: Stack<'s> =
            self.stacks[stack].within(&self.play_of(position).scopes[link.scope]);
        stack.mode = mode;
        stack.task = Some(TaskPlace {
            step: link,
            included: &self.included,
            earlier_includes,
            removed: &self.removed,
            template_directory: None,
        });
        stack
    }

    /// Traces a task, unless another host has the same answers for all that it reads.
    fn trace(&self, position: usize, mode: Mode) -> Arc<Trace> {
        let summary = self.summary(position);
        let traces = summary
            .traces
            .get_or_init(|| self.project.traces.get_or_make(&summary.place, Arc::default));
        let chain = self.steps[position].step.chain();
        let holds = |trace: &Trace| {
            let mut links = chain.iter().zip(&trace.records);
            links.all(|(link, record)| {
                record.is_constant() || record.holds_for(&self.stack(position, link, mode))
            })
        };
        traces.find(holds).unwrap_or_else(|| traces.add(Walk::new(self, position, mode).trace()))
    }

    fn summary(&self, position: usize) -> &'p Summary {
        let (step, play) = (self.steps[position].step, self.play_of(position));
        step.summary.get_or_init(|| {
            let mut text = Vec::new();
            for link in step.chain() {
                let scope = &play.scopes[link.scope];
                let directory = strata_files::path::parent(&play.file);
                text.push(digest(&(
                    &link.action,
                    &link.file,
                    &scope.role,
                    &scope.directories,
                    directory,
                )));
                text.extend([&link.task, &link.arguments].map(digest_of_value));
                text.extend(link.own_conditions().iter().map(digest_of_value));
                let levels = link.variables.iter().flatten().chain(&scope.parameters.levels);
                text.extend(levels.map(|level| digest(&level.layer.values)));
            }
            let keywords = &step.keywords;
            let entries = keywords.inherited.iter().chain(&keywords.defaults);
            text.extend(entries.map(|entry| digest(&(entry.key, digest_of_value(&entry.value)))));
            text.push(digest(&(
                &keywords.notify,
                keywords.skip_reason,
                keywords.ignores_errors,
                keywords.phase,
            )));
            let identity = digest(&text);
            Summary {
                identity,
                place: digest(&(identity, step.task.origin(), step.arguments.origin())),
                traces: OnceLock::new(),
            }
        })
    }
}
