//! Follows the tasks of one host through their loops and conditions, for the files that they write and the ways they fail.
//!
//! Each task is evaluated by itself, so what an earlier one sets stays unknown.

mod compare;
mod context;
mod files;
mod lines;
mod tasks;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use crate::jinja::{Evaluator, Failure, is_template};
use crate::plays::{Action, Play, ScopeId, Step, member};
use crate::project::Project;
use crate::stack::Stack;
use crate::store::span;
use crate::values::Values;
pub(crate) use compare::Summary;
pub use compare::{RunChanges, RunInputs};
pub(crate) use context::TaskContext;
use context::{Item, LoopVariable};
pub use files::RenderedFile;
pub use lines::Line;
pub use tasks::EvaluatedTask;

/// The most times that one task runs on a host. A longer loop is unknown.
const MAX_TURNS: usize = 5_000;

/// What the tasks of a host do.
#[derive(Default)]
pub struct Run {
    /// In the order of the tasks.
    pub files: Vec<RenderedFile>,
    /// The other tasks that were asked for, in their order.
    pub tasks: Vec<EvaluatedTask>,
    /// The ways in which tasks fail.
    pub failures: Vec<TaskFailure>,
}

/// One way in which a task fails.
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
    scope: ScopeId,
}

/// What a run wants to know about a task.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Interest {
    Nothing,
    /// Its files and failures.
    Effects,
    /// Its arguments too.
    Arguments,
}

/// One task on its way through the includes around it.
struct Walk<'w> {
    project: &'w Project,
    play: &'w Play,
    /// The variables of the host in that play.
    stack: &'w Stack<'w>,
    step: &'w Step,
    scope: ScopeId,
    /// The variables that only an older state has.
    removed: &'w [Key],
    turns: usize,
    /// The turns so far, if the task's arguments are wanted.
    evaluated: Option<Vec<EvaluatedTask>>,
    run: &'w mut Run,
}

/// One turn of a task, with the items of its loop and of those around it.
#[derive(Clone, Default)]
struct Turn {
    variables: Vec<LoopVariable>,
    /// Why it may not happen.
    doubt: Option<String>,
    /// The variables that decide whether it does.
    inputs: Vec<String>,
}

impl Project {
    /// Renders the files that the tasks `template` and `copy` give a host.
    pub fn run(&self, values: &Values) -> Run {
        self.run_steps(values, &[], &|_, step| match step.action {
            Action::Template | Action::Copy => Interest::Effects,
            _ => Interest::Nothing,
        })
    }

    fn run_steps(
        &self,
        values: &Values,
        removed: &[Key],
        interest_in: &dyn Fn(&Play, &Step) -> Interest,
    ) -> Run {
        let mut run = Run::default();
        let mut stack = None;
        for (scope, step) in self.steps_of(values) {
            let play = &self.plays.all[scope.play];
            let interest = interest_in(play, step);
            if interest == Interest::Nothing {
                continue;
            }
            stack.take_if(|(position, _)| *position != scope.play);
            let (_, stack) = stack.get_or_insert_with(|| {
                (scope.play, Stack::of_play(self, &self.hosts()[values.host], scope.play))
            });
            let turn = Turn { doubt: step.keywords.doubt.map(str::to_owned), ..Turn::default() };
            let evaluated = (interest == Interest::Arguments).then(Vec::new);
            let mut walk = Walk {
                project: self,
                play,
                stack,
                step,
                scope,
                removed,
                turns: 0,
                evaluated,
                run: &mut run,
            };
            walk.enter(&step.chain(), &turn);
            let task = walk.evaluated.and_then(EvaluatedTask::of_turns);
            run.tasks.extend(task);
        }
        run
    }

    /// Lists the tasks in the scopes of a host.
    fn steps_of<'s>(&'s self, values: &Values) -> Vec<(ScopeId, &'s Step)> {
        let scopes: Vec<_> = values.scopes().collect();
        let mut steps = Vec::new();
        for of_play in scopes.chunk_by(|a, b| a.play == b.play) {
            let play = of_play[0].play;
            for step in &self.plays.all[play].effects.steps {
                let scope = ScopeId { play, scope: step.scope };
                if of_play.binary_search(&scope).is_ok() {
                    steps.push((scope, &**step));
                }
            }
        }
        steps
    }
}

impl Walk<'_> {
    /// Runs the first of some nested tasks, and in each of its turns the others.
    fn enter(&mut self, chain: &[&Step], outer: &Turn) {
        let Some((step, inner)) = chain.split_first() else { return self.perform(outer) };
        for mut turn in self.turns_of(step, outer) {
            if self.holds(step, &mut turn) && self.chooses(step, &mut turn) {
                self.enter(inner, &turn);
            }
        }
    }

    fn turns_of(&mut self, step: &Step, outer: &Turn) -> Vec<Turn> {
        let mut entries = step.task.as_map().into_iter().flatten();
        let is_loop = |name: &&str| *name == "loop" || name.starts_with("with_");
        let Some((keyword, written)) =
            entries.find_map(|it| Some((it.key.as_str().filter(is_loop)?, &it.value)))
        else {
            return vec![outer.clone()];
        };
        let control = |name| member(member(&step.task, "loop_control")?, name)?.as_str();
        let inputs: Vec<_> =
            self.project.inputs_of(written).into_iter().map(|(name, _)| name).collect();
        let turn_with = |item: Item, index: Item| {
            let mut turn = outer.clone();
            let name = control("loop_var").unwrap_or("item").to_owned();
            turn.variables.push(LoopVariable { name, item, inputs: inputs.clone() });
            if let Some(name) = control("index_var") {
                turn.variables.push(LoopVariable {
                    name: name.to_owned(),
                    item: index,
                    inputs: Vec::new(),
                });
            }
            turn.inputs.extend(inputs.iter().cloned());
            turn
        };
        let (items, is_secret) = self.with_evaluator(&self.context(step, outer), |it| {
            it.watching(|| it.items(keyword, written))
        });
        let failure = match items {
            Ok(items) if self.turns + items.len() <= MAX_TURNS => {
                self.turns += items.len();
                let known =
                    |value| if is_secret { Item::Secret(value) } else { Item::Known(value) };
                let turns = (0..)
                    .zip(items)
                    .map(|(at, item)| turn_with(known(item), Item::Known(Value::int(at))));
                return turns.collect();
            }
            Ok(_) => Failure::Unknown(format!("the task runs more than {MAX_TURNS} times")),
            Err(failure) if is_secret => failure.without_names(),
            Err(failure) => failure,
        };
        let mut turn = turn_with(Item::Unknown(failure.reason()), Item::Unknown(failure.reason()));
        // Ansible asks the condition before it reports an undefined loop.
        if !self.holds(step, &mut turn) {
            return Vec::new();
        }
        self.fail(&failure, span(written.origin()), &turn);
        turn.doubt.get_or_insert_with(|| failure.reason());
        vec![turn]
    }

    /// Whether the conditions of a task may hold.
    fn holds(&mut self, step: &Step, turn: &mut Turn) -> bool {
        for condition in step.own_conditions() {
            let result = match condition.as_str() {
                None => Ok(condition.clone()),
                Some(text) => {
                    let mentions =
                        self.project.layers.templates.mentions(&format!("{{{{ {text} }}}}"));
                    turn.inputs.extend(mentions.variables.iter().cloned());
                    self.evaluate(&self.context(step, turn), |it| {
                        it.expression(text, condition.origin())
                    })
                }
            };
            match result.map(|value| value.as_bool()) {
                Ok(Some(true)) => {}
                Ok(Some(false)) => return false,
                Ok(None) => turn.doubt = Some("its condition is not a boolean".to_owned()),
                Err(failure) => {
                    self.fail(&failure, span(condition.origin()), turn);
                    turn.doubt.get_or_insert_with(|| failure.reason());
                }
            }
        }
        true
    }

    /// Whether a computed name may lead to the file or the role that has the task.
    fn chooses(&self, step: &Step, turn: &mut Turn) -> bool {
        let Action::Choice(target) = &step.action else { return true };
        match self.path(step, turn, &step.arguments) {
            Ok(name) => {
                let name = context::without_top(&name).trim_start_matches("./");
                let name = name.rsplit("../").next().unwrap_or(name);
                let target = format!("/{target}");
                crate::store::EXTENSIONS
                    .iter()
                    .any(|end| target.ends_with(&format!("/{name}{end}")))
            }
            Err(failure) => {
                turn.doubt.get_or_insert_with(|| failure.reason());
                true
            }
        }
    }

    fn perform(&mut self, turn: &Turn) {
        let step = self.step;
        // Ansible evaluates all arguments before it starts a module.
        let context = self.context(step, turn);
        for entry in step.task.as_map().into_iter().flatten().filter(|it| has_arguments(it.key)) {
            for (_, leaf) in
                entry.value.leaves().filter(|(_, it)| it.as_str().is_some_and(is_template))
            {
                if let Err(failure) = self.evaluate(&context, |it| it.evaluate(leaf)) {
                    self.fail(&failure, span(leaf.origin()), turn);
                }
            }
        }
        if matches!(step.action, Action::Template | Action::Copy) && !step.keywords.is_delegated {
            self.write(turn);
        } else if self.evaluated.is_some() {
            let task = self.evaluate_task(turn);
            self.evaluated.get_or_insert_default().push(task);
        }
    }

    /// Keeps a failure, unless it only says that Strata cannot tell.
    fn fail(&mut self, failure: &Failure, place: Span, turn: &Turn) {
        let undefined = match failure {
            Failure::Unknown(_) => return,
            Failure::Undefined(name) => Some(name.clone()),
            Failure::Error(..) => None,
        };
        let is_guarded = undefined.as_ref().is_some_and(|name| turn.inputs.contains(name));
        self.add_failure(TaskFailure {
            undefined,
            is_guarded,
            ..self.failure(failure.reason(), place, turn)
        });
    }

    fn failure(&self, message: String, span: Span, turn: &Turn) -> TaskFailure {
        let (is_doubtful, scope) = (turn.doubt.is_some(), self.scope);
        TaskFailure {
            message,
            span,
            places: Vec::new(),
            undefined: None,
            is_doubtful,
            is_guarded: false,
            scope,
        }
    }

    fn add_failure(&mut self, failure: TaskFailure) {
        let is_known = |known: &TaskFailure| {
            known.message == failure.message && (!known.is_doubtful || failure.is_doubtful)
        };
        if !self.step.keywords.ignores_errors && !self.run.failures.iter().any(is_known) {
            self.run.failures.push(failure);
        }
    }

    /// Like [`Self::with_evaluator`], and keeps secrets out of a failure.
    fn evaluate(
        &self,
        context: &TaskContext<'_>,
        work: impl FnOnce(&Evaluator<'_>) -> Result<Value, Failure>,
    ) -> Result<Value, Failure> {
        let (result, is_secret) = self.with_evaluator(context, |it| it.watching(|| work(it)));
        result.map_err(|failure| if is_secret { failure.without_names() } else { failure })
    }
}

/// Whether a key of a task is its module, or `args`, and a failure in it stops the task.
fn has_arguments(key: Key) -> bool {
    let name = key.as_str().unwrap_or_default();
    // `debug` and `assert` go on after some failures, and are often there to find them.
    !is_keyword(name) && !["assert", "debug", "fail"].iter().any(|module| name.ends_with(module))
}

fn is_keyword(name: &str) -> bool {
    const KEYWORDS: &str = "async become become_method become_user changed_when check_mode connection delay \
        delegate_to environment failed_when ignore_errors listen loop loop_control name no_log notify poll register \
        remote_user retries run_once tags until vars when";
    name.starts_with("with_") || KEYWORDS.split(' ').any(|keyword| keyword == name)
}
