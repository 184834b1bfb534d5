//! [`Walk`]: takes one task through the loops, the conditions and the computed names around it.

use std::cell::RefCell;

use strata_codec::span;
use strata_diagnostics::{Span, Work};
use strata_value::{Key, Value};

use super::context::TaskContext;
use super::trace::Trace;
use super::{Details, EvaluatedTask, TaskFailure, Tasks};
use crate::jinja::{Binding, Evaluator, Failure, Record, digest, is_template, shape_of};
use crate::plays::{Action, Play, Step, is_keyword, member};
use crate::shape;
use crate::stack::Mode;

/// The most times that one task runs on a host. A longer loop is unknown.
const MAX_TURNS: usize = 5_000;

pub(super) struct Walk<'w> {
    pub tasks: &'w Tasks<'w>,
    pub position: usize,
    pub mode: Mode,
    /// The includes around the task, outermost first, and then the task. Each is a *link*.
    pub chain: Vec<&'w Step>,
    /// What each link has read.
    pub records: Vec<RefCell<Record>>,
    pub trace: Trace,
    /// `None` if only the trace is wanted.
    pub details: Option<Details>,
    /// The arguments in each turn so far, for the details.
    evaluated: Vec<EvaluatedTask>,
    turns: usize,
}

/// One turn of a task, with the items of its loop and of those around it.
#[derive(Clone, Default)]
pub(super) struct Turn {
    pub variables: TaskContext,
    /// For each of those, the variables that its loop reads.
    pub inputs_of_loops: Vec<(String, Vec<String>)>,
    /// What Ansible defines for the template of the task.
    pub supplied: Vec<(&'static str, Value)>,
    pub template_directory: Option<String>,
    /// Why it may not happen.
    pub doubt: Option<String>,
    /// Whether that is a name with an unknown part, which may lead elsewhere.
    pub is_guess: bool,
    /// Once it is traced, its digest.
    pub digest: u64,
    /// The symbol of all that decides whether it happens, and once it is traced of all that it does.
    pub symbol: u64,
    /// The variables that decide that.
    pub inputs: Vec<String>,
}

impl Turn {
    fn depend_on(&mut self, symbol: u64, reason: String) {
        self.symbol = digest(&(self.symbol, symbol));
        self.doubt.get_or_insert(reason);
    }
}

impl<'w> Walk<'w> {
    pub(super) fn new(tasks: &'w Tasks<'w>, position: usize, mode: Mode) -> Self {
        let chain = tasks.steps[position].step.chain();
        let records = chain.iter().map(|_| RefCell::default()).collect();
        let (trace, evaluated) = (Trace::default(), Vec::new());
        Self { tasks, position, mode, chain, records, trace, details: None, evaluated, turns: 0 }
    }

    pub(super) fn trace(mut self) -> Trace {
        self.run();
        Trace { records: self.records.into_iter().map(RefCell::into_inner).collect(), ..self.trace }
    }

    pub(super) fn details(mut self) -> Details {
        self.details = Some(Details::default());
        self.run();
        Details {
            task: EvaluatedTask::of_turns(self.evaluated),
            ..self.details.unwrap_or_default()
        }
    }

    pub(super) const fn last(&self) -> usize {
        self.chain.len() - 1
    }

    pub(super) fn step(&self) -> &'w Step {
        self.chain[self.last()]
    }

    pub(super) fn play(&self) -> &'w Play {
        self.tasks.play_of(self.position)
    }

    fn run(&mut self) {
        Work::Task.add();
        let mut turn = Turn::default();
        if let Some(reason) = self.step().keywords.skip_reason {
            turn.depend_on(digest(reason), reason.to_owned());
        }
        self.enter(0, &turn);
    }

    /// Runs one link, and in each of its turns the later ones.
    fn enter(&mut self, link: usize, outer: &Turn) {
        if link == self.chain.len() {
            return self.perform(outer);
        }
        for mut turn in self.turns_of(link, outer) {
            if self.holds(link, &mut turn) && self.chooses(link, &mut turn) {
                self.enter(link + 1, &turn);
            }
        }
    }

    fn turns_of(&mut self, link: usize, outer: &Turn) -> Vec<Turn> {
        let step = self.chain[link];
        let Some((keyword, written)) = step.loop_keyword() else { return vec![outer.clone()] };
        let control = |name| member(member(&step.task, "loop_control")?, name)?.as_str();
        let inputs = self.names_read_by(written);
        let turn_with = |item: Binding, index: Binding| {
            let mut turn = outer.clone();
            let name = control("loop_var").unwrap_or("item").to_owned();
            turn.inputs_of_loops.push((name.clone(), inputs.clone()));
            turn.variables.push((name, item));
            turn.variables.extend(control("index_var").map(|name| (name.to_owned(), index)));
            turn.inputs.extend(inputs.iter().cloned());
            turn
        };
        let ((items, sketch), is_secret) = self.with_evaluator(link, outer, |it| {
            it.watching(|| {
                let items = it.items(keyword, written);
                let sketch = items.is_err().then(|| it.sketch_items(keyword, written));
                (items, sketch)
            })
        });
        let known = |value| if is_secret { Binding::Secret(value) } else { Binding::Final(value) };
        let symbol = sketch.as_ref().map_or(0, |sketch| sketch.symbol);
        let sketched = sketch.as_ref().and_then(|sketch| Some(sketch.value.as_seq()?.to_vec()));
        let failure = match (items, sketched) {
            (Ok(items), _) | (Err(Failure::Unknown(_)), Some(items)) => {
                if self.turns + items.len() <= MAX_TURNS {
                    self.turns += items.len();
                    let mut turns = Vec::new();
                    for (at, item) in (0..).zip(items) {
                        // An unknown item has only its shape, and the symbol is that of all items.
                        let symbol = if item.contains_capsule() {
                            outer.symbol.wrapping_add(symbol)
                        } else {
                            outer.symbol
                        };
                        turns.push(Turn {
                            symbol,
                            ..turn_with(known(item), Binding::Final(Value::int(at)))
                        });
                    }
                    return turns;
                }
                Failure::Unknown(format!("the task runs more than {MAX_TURNS} times"))
            }
            (Err(failure), _) if is_secret => failure.without_names(),
            (Err(failure), _) => failure,
        };
        let sketch = sketch.unwrap_or_else(|| self.sketch(link, outer, written));
        let mut item = Binding::unknown(failure.reason());
        if let (Binding::Unknown(item), None) = (&mut item, sketch.value.as_seq()) {
            item.shape = shape_of(&sketch.value);
        }
        let mut turn = turn_with(item, Binding::unknown(failure.reason()));
        // Ansible asks the condition before it reports an undefined loop.
        if !self.holds(link, &mut turn) {
            return Vec::new();
        }
        self.fail(&failure, span(written.origin()), &turn);
        turn.depend_on(digest(&(sketch.digest(), sketch.symbol)), failure.reason());
        vec![turn]
    }

    /// Whether the conditions of a link may hold.
    fn holds(&mut self, link: usize, turn: &mut Turn) -> bool {
        // The tasks behind a choice have its conditions too.
        if link < self.last() && matches!(self.chain[link].action, Action::Choice { .. }) {
            return true;
        }
        for condition in self.chain[link].own_conditions() {
            let result = match condition.as_str() {
                None => Ok(condition.clone()),
                Some(text) => {
                    if self.details.is_some() {
                        let mentions = self
                            .tasks
                            .project
                            .layers
                            .templates
                            .mentions(&format!("{{{{ {text} }}}}"));
                        turn.inputs.extend(mentions.variables.iter().cloned());
                    }
                    self.evaluate(link, turn, |it| it.expression(text, condition.origin()))
                }
            };
            let reason = match result.map(|value| value.as_bool()) {
                Ok(Some(true)) => continue,
                Ok(Some(false)) => return false,
                Err(Failure::Unknown(_))
                    if let Some(text) = condition.as_str()
                        && self.with_evaluator(link, turn, |it| it.is_false(text)) =>
                {
                    return false;
                }
                Ok(None) => "its condition is not a boolean".to_owned(),
                Err(failure) => {
                    self.fail(&failure, span(condition.origin()), turn);
                    failure.reason()
                }
            };
            let sketch = self.with_evaluator(link, turn, |it| it.sketch_expressions(&condition));
            turn.depend_on(digest(&(sketch.digest(), sketch.symbol)), reason);
        }
        true
    }

    /// Whether a computed name may lead to the file or the role that has the task.
    fn chooses(&mut self, link: usize, turn: &mut Turn) -> bool {
        let step = self.chain[link];
        let Action::Choice { search, target } = &step.action else { return true };
        let name = self.name_of(link, turn, &step.arguments);
        if target.is_empty() {
            self.trace.names.push(name);
            return false;
        }
        let (fits, is_certain) = if search.folder == "roles" {
            (shape::fits(&name, target), shape::is_exact(&name))
        } else {
            let found = self.tasks.project.find(search, &name);
            // A file that comes or goes may lead the name elsewhere.
            let changes = self.tasks.project.changes_at(search, &name);
            self.records[link].borrow_mut().has_changed_choice |= !changes.identities.is_empty();
            (found.files.contains(target), found.is_certain)
        };
        if !is_certain {
            turn.is_guess = true;
            let symbol = self.sketch(link, turn, &step.arguments).symbol;
            turn.depend_on(
                symbol,
                format!("only a run can tell what `{}` is", shape::shown(&name)),
            );
        }
        fits
    }

    fn perform(&mut self, turn: &Turn) {
        let Some(traced) = self.trace_turn(turn) else { return };
        self.trace.turns.push(traced);
        if self.details.is_none() {
            return;
        }
        let step = self.step();
        // Ansible evaluates all arguments before it starts a module.
        for entry in step.task.as_map().into_iter().flatten().filter(|it| has_arguments(it.key)) {
            for (_, leaf) in
                entry.value.leaves().filter(|(_, it)| it.as_str().is_some_and(is_template))
            {
                if let Err(failure) = self.evaluate(self.last(), turn, |it| it.evaluate(leaf)) {
                    self.fail(&failure, span(leaf.origin()), turn);
                }
            }
        }
        let turn = &Turn { digest: traced.digest, symbol: traced.symbol, ..turn.clone() };
        if matches!(step.action, Action::Template | Action::Copy) && !step.keywords.is_delegated {
            self.write(turn);
        } else {
            self.evaluated.push(self.evaluate_task(turn));
        }
    }

    /// Keeps a failure, unless it only says that Strata cannot tell.
    pub(super) fn fail(&mut self, failure: &Failure, place: Span, turn: &Turn) {
        let undefined = match failure {
            Failure::Unknown(_) => return,
            Failure::Undefined(name) => Some(name.clone()),
            Failure::Error(..) => None,
        };
        let is_guarded = undefined.as_ref().is_some_and(|name| turn.inputs.contains(name));
        self.add_failure(TaskFailure {
            undefined,
            is_guarded,
            ..Self::failure(failure.reason(), place, turn)
        });
    }

    pub(super) fn failure(message: String, span: Span, turn: &Turn) -> TaskFailure {
        TaskFailure {
            message,
            span,
            places: Vec::new(),
            undefined: None,
            is_doubtful: turn.doubt.is_some(),
            is_guarded: false,
        }
    }

    pub(super) fn add_failure(&mut self, failure: TaskFailure) {
        let is_wanted = !self.step().keywords.ignores_errors;
        if let Some(details) = self.details.as_mut().filter(|_| is_wanted) {
            details.failures.push(failure);
        }
    }

    /// Like [`Self::with_evaluator`], and keeps secrets out of a failure.
    fn evaluate(
        &self,
        link: usize,
        turn: &Turn,
        work: impl FnOnce(&Evaluator<'_>) -> Result<Value, Failure>,
    ) -> Result<Value, Failure> {
        let (result, is_secret) = self.with_evaluator(link, turn, |it| it.watching(|| work(it)));
        result.map_err(|failure| if is_secret { failure.without_names() } else { failure })
    }
}

/// Whether a key of a task is its module, or `args`, and a failure in it stops the task.
fn has_arguments(key: Key) -> bool {
    let name = key.as_str().unwrap_or_default();
    // `debug` and `assert` go on after some failures, and are often there to find them.
    (name == "args" || !is_keyword(name))
        && !["assert", "debug", "fail"].iter().any(|module| name.ends_with(module))
}
