//! [`TaskContext`]: the variables and the search path that only one task has.

use strata_files::path;
use strata_value::{Key, Value};

use super::{Turn, Walk};
use crate::discover::file_name;
use crate::jinja::{Binding, Evaluator, Failure};
use crate::plays::Step;

/// Stands for the place of the repository on the machine of a run.
const TOP: &str = "/«top»/";

pub(crate) struct TaskContext<'c> {
    step: &'c Step,
    /// The innermost come last.
    variables: Vec<LoopVariable>,
    /// What Ansible defines for the task, unless the repository does.
    pub(super) supplied: Vec<(&'static str, String)>,
    pub search_path: Vec<String>,
    /// Where its template is, while that is rendered.
    pub template_directory: Option<String>,
    /// The variables that only an older state has.
    pub removed: &'c [Key],
}

#[derive(Clone)]
pub(super) struct LoopVariable {
    pub name: String,
    pub item: Item,
    /// The variables that the loop reads.
    pub inputs: Vec<String>,
}

#[derive(Clone)]
pub(super) enum Item {
    Known(Value),
    Secret(Value),
    /// With the reason.
    Unknown(String),
}

impl TaskContext<'_> {
    pub(crate) fn loop_variable(&self, name: &str) -> Option<Binding> {
        Some(match &self.variables.iter().rfind(|variable| variable.name == name)?.item {
            Item::Known(value) => Binding::Final(value.clone()),
            Item::Secret(value) => Binding::Secret(value.clone()),
            Item::Unknown(reason) => Binding::Unknown(reason.clone()),
        })
    }

    pub(crate) fn supplied(&self, name: &str) -> Option<Value> {
        self.supplied.iter().find(|(own, _)| *own == name).map(|(_, text)| Value::string(text))
    }
}

impl<'w> Walk<'w> {
    pub(super) fn context<'c>(&self, step: &'c Step, turn: &Turn) -> TaskContext<'c>
    where
        'w: 'c,
    {
        let role = self.play.scopes[step.scope].role.as_deref().filter(|name| !name.contains('.'));
        TaskContext {
            step,
            variables: turn.variables.clone(),
            supplied: Vec::from_iter(role.map(|name| ("role_name", file_name(name).to_owned()))),
            search_path: step.search_path(self.play),
            template_directory: None,
            removed: self.removed,
        }
    }

    pub(super) fn with_evaluator<T>(
        &self,
        context: &TaskContext<'_>,
        work: impl FnOnce(&Evaluator<'_>) -> T,
    ) -> T {
        let (step, layers) = (context.step, &self.project.layers);
        let segments = step
            .segments
            .get_or_init(|| step.variables.clone().map(|levels| layers.segment(levels)));
        let mut stack =
            self.stack.within(&self.play.scopes[step.scope]).with_task_variables(segments);
        stack.task = Some(context);
        work(&Evaluator::new(&stack, &layers.templates))
    }

    /// Evaluates the name of a file. It may start at the [top](without_top), through `role_path` or `playbook_dir`.
    pub(super) fn path(
        &self,
        step: &Step,
        turn: &Turn,
        written: &Value,
    ) -> Result<String, Failure> {
        let mut context = self.context(step, turn);
        let role = self.play.scopes[step.scope].directories.first();
        context.supplied.extend(role.map(|directory| ("role_path", format!("{TOP}{directory}"))));
        context.supplied.push(("playbook_dir", format!("{TOP}{}", path::parent(&self.play.file))));
        let (name, is_secret) =
            self.with_evaluator(&context, |it| it.watching(|| it.evaluate(written)));
        if is_secret {
            return Err(Failure::Unknown("the name of its file is a secret".to_owned()));
        }
        name?
            .as_str()
            .map(str::to_owned)
            .ok_or_else(|| Failure::Unknown("the name of its file is no string".to_owned()))
    }
}

/// Makes a name that starts at the top of the repository a path of its files.
pub(super) fn without_top(name: &str) -> &str {
    name.strip_prefix(TOP).unwrap_or(name)
}
