//! [`TaskContext`]: the variables that only one turn of a task has, above those of its host.

use std::sync::Arc;

use strata_files::path;
use strata_files::path::file_name;
use strata_value::Value;

use super::walk::{Turn, Walk};
use crate::jinja::{Binding, Evaluator, Recorder, Sketch, Syntax, Variables, is_template};
use crate::search::Touched;
use crate::shape::HOLE;

/// The variables of one turn, each with its name. The innermost come last.
pub(super) type TaskContext = Vec<(String, Binding)>;

impl Walk<'_> {
    /// `link` is a position among the includes around the task.
    pub(super) fn with_context<T>(
        &self,
        link: usize,
        turn: &Turn,
        work: impl FnOnce(&dyn Variables) -> T,
    ) -> T {
        let step = self.chain[link];
        let mut stack = self.tasks.stack(self.position, step, self.mode);
        stack
            .task
            .iter_mut()
            .for_each(|task| task.template_directory = turn.template_directory.as_deref());
        let role =
            self.play().scopes[step.scope].role.as_deref().filter(|name| !name.contains('.'));
        let mut supplied = turn.supplied.clone();
        supplied.extend(role.map(|name| ("role_name", Value::string(file_name(name)))));
        work(&Recorder {
            own: &turn.variables,
            supplied: &supplied,
            ..Recorder::new(&stack, &self.records[link])
        })
    }

    pub(super) fn with_evaluator<T>(
        &self,
        link: usize,
        turn: &Turn,
        work: impl FnOnce(&Evaluator<'_>) -> T,
    ) -> T {
        self.with_context(link, turn, |it| {
            work(&Evaluator::new(it, &self.tasks.project.layers.templates))
        })
    }

    pub(super) fn sketch(&self, link: usize, turn: &Turn, written: &Value) -> Sketch {
        if written.depth() == 0
            && !written.contains_capsule()
            && !written.as_str().is_some_and(is_template)
        {
            return Sketch { value: written.clone(), symbol: 0 };
        }
        self.with_evaluator(link, turn, |it| it.sketch(written))
    }

    pub(super) fn changes_at(&self, link: usize, folder: &'static str, name: &str) -> Arc<Touched> {
        self.with_context(link, &Turn::default(), |it| it.changes_at(folder, name))
    }

    /// Returns the shape of a name. No message may quote a secret, so that is unknown.
    pub(super) fn name_of(&self, link: usize, turn: &Turn, written: &Value) -> String {
        let (name, is_secret) =
            self.with_evaluator(link, turn, |it| it.watching(|| it.sketch(written)));
        if is_secret { HOLE.to_owned() } else { name.shape() }
    }

    pub(super) fn name_of_source(&self, written: &Value, turn: &Turn) -> String {
        let name = self.name_of(self.last(), turn, written);
        match self.step().action {
            crate::plays::Action::Script => {
                crate::shape::arguments(&name).next().unwrap_or_default().to_owned()
            }
            _ => name,
        }
    }

    /// Returns a turn in which the module `template` renders a file, and the syntax of that file if it is known.
    pub(super) fn for_template(&self, file: &str, turn: &Turn) -> (Turn, Option<Syntax>) {
        let step = self.step();
        let mut inner =
            Turn { template_directory: Some(path::parent(file).to_owned()), ..turn.clone() };
        let managed =
            self.tasks.project.config.managed_text.as_deref().unwrap_or("Ansible managed");
        let text_of = |name| {
            self.argument(name, turn).filter(|it| it.as_str().is_some() && !it.contains_marks())
        };
        for (name, value) in [
            ("ansible_managed", (!managed.contains(['{', '%'])).then(|| Value::string(managed))),
            (
                "template_path",
                text_of("src").filter(|it| it.as_str().is_some_and(|it| !it.starts_with('/'))),
            ),
            (
                "template_destpath",
                text_of("dest").filter(|it| it.as_str().is_some_and(|it| !it.ends_with('/'))),
            ),
        ] {
            inner.supplied.extend(value.map(|value| (name, value)));
        }
        let mut syntax = Syntax::OF_FILES;
        syntax.trim_blocks = self.flag("trim_blocks", turn).unwrap_or(true);
        syntax.lstrip_blocks = self.flag("lstrip_blocks", turn).unwrap_or(false);
        (inner, (!step.has_own_syntax()).then_some(syntax))
    }

    pub(super) fn sketch_template(&self, file: &str, turn: &Turn) -> Sketch {
        let (inner, syntax) = self.for_template(file, turn);
        let text = self.tasks.project.text_to_sketch(file);
        self.with_evaluator(self.last(), &inner, |it| it.sketch_file(&text, syntax))
    }
}
