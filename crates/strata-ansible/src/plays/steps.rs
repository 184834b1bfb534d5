//! [`Step`]: one task of a play, with all that it inherits from the blocks, includes and roles around it.

use std::sync::{Arc, OnceLock};

use strata_files::path;
use strata_value::Value;

use super::roles::{PlayReader, Position};
use super::{Condition, Play, member, members};
use crate::jinja::is_template;
use crate::layers::{Level, Segment};
use crate::run::Summary;

pub(crate) struct Step {
    pub action: Action,
    /// As it is written.
    pub task: Value,
    /// Those of its module, as a map.
    pub arguments: Value,
    pub file: String,
    pub scope: usize,
    /// With those of the dynamic includes around it.
    pub conditions: Vec<Condition>,
    /// The `vars` of tasks, weakest first: those below the parameters of a role, and those above.
    pub variables: [Vec<Level>; 2],
    pub keywords: Keywords,
    pub segments: OnceLock<[Arc<Segment>; 2]>,
    pub summary: OnceLock<Summary>,
}

#[derive(PartialEq, Eq, Hash)]
pub(crate) enum Action {
    Template,
    Copy,
    Script,
    /// A dynamic include, whose loop and condition decide about the tasks inside.
    Include,
    /// The tasks inside run only if the computed name in the arguments leads to this file or role.
    Choice(String),
    Other,
}

/// What a task takes over from those around it.
#[derive(Clone, Default)]
pub(crate) struct Keywords {
    /// The nearest dynamic include or choice.
    pub outer: Option<Arc<Step>>,
    pub notify: Vec<Value>,
    /// Why a usual run may skip it, whatever its conditions are.
    pub doubt: Option<&'static str>,
    /// `no_log`, or `diff: false`.
    pub is_hidden: bool,
    pub ignores_errors: bool,
    /// Whether it acts on another host.
    pub is_delegated: bool,
}

impl Keywords {
    pub(super) fn inherit(&mut self, task: &Value) {
        let is_on = |name| member(task, name).is_some_and(|value| value.as_bool() != Some(false));
        if let Some(handlers) = member(task, "notify") {
            self.notify = members(Some(handlers));
        }
        self.is_hidden |=
            is_on("no_log") || member(task, "diff").is_some_and(|it| it.as_bool() != Some(true));
        self.ignores_errors |= is_on("ignore_errors") || member(task, "failed_when").is_some();
        self.is_delegated |= member(task, "delegate_to").is_some();
        if is_on("run_once") {
            self.doubt = Some("only one host runs the task");
        }
        if members(member(task, "tags")).contains(&Value::text("never")) {
            self.doubt = Some("the task has the tag `never`");
        }
    }
}

impl Step {
    /// Lists the includes and choices around it, outermost first, and then itself.
    pub(crate) fn chain(&self) -> Vec<&Self> {
        let outwards = std::iter::successors(Some(self), |step| step.keywords.outer.as_deref());
        let mut chain: Vec<_> = outwards.collect();
        chain.reverse();
        chain
    }

    /// Lists the expressions that must hold for each of its items.
    pub(crate) fn own_conditions(&self) -> Vec<Value> {
        let inherited = self.conditions.iter().filter(|condition| condition.scope.is_none());
        let mut expressions: Vec<_> = inherited.map(|it| it.expression.clone()).collect();
        match self.action {
            Action::Include => expressions.extend(members(member(&self.task, "when"))),
            Action::Choice(_) => expressions.clear(),
            _ => {}
        }
        expressions
    }

    /// Lists the directories in which it looks for files.
    pub(crate) fn search_path(&self, play: &Play) -> Vec<String> {
        let mut directories = play.scopes[self.scope].directories.clone();
        directories.extend([&self.file, &play.file].map(|file| path::parent(file).to_owned()));
        directories
    }

    /// Whether its template has other delimiters, line breaks or an encoding.
    pub(crate) fn has_own_syntax(&self) -> bool {
        let mut names =
            self.arguments.as_map().into_iter().flatten().filter_map(|it| it.key.as_str());
        names.any(|name| {
            name.ends_with("_string") || matches!(name, "newline_sequence" | "output_encoding")
        })
    }

    /// Returns the name of its file in the repository, with the folder that has such files.
    pub(crate) fn source(&self) -> Option<(&Value, &'static str)> {
        let (name, folder) = match self.action {
            Action::Template => (member(&self.arguments, "src")?, "templates"),
            Action::Copy => (member(&self.arguments, "src")?, "files"),
            Action::Script => (member(&self.arguments, super::tasks::FREE_FORM)?, "files"),
            _ => return None,
        };
        Some((name, folder))
    }
}

impl Position {
    pub(super) fn step(&self, action: Action, task: &Value, arguments: &Value) -> Arc<Step> {
        Arc::new(Step {
            action,
            task: task.clone(),
            arguments: arguments.clone(),
            file: self.file().to_owned(),
            scope: self.scope,
            conditions: self.conditions.clone(),
            variables: [self.variables.clone(), self.parameters.clone()],
            keywords: self.keywords.clone(),
            segments: OnceLock::new(),
            summary: OnceLock::new(),
        })
    }

    /// Goes to the file or the role that a name leads to, or may.
    pub(super) fn choosing(&self, written: Option<&Value>, target: &str) -> Self {
        let mut inner = self.clone();
        if let Some(name) = written.filter(|name| name.as_str().is_some_and(is_template)) {
            inner.keywords.outer =
                Some(self.step(Action::Choice(target.to_owned()), &Value::NULL, name));
        }
        inner
    }
}

impl PlayReader<'_, '_> {
    pub(super) fn add_handler(&mut self, task: &Value, position: &Position) {
        let names =
            member(task, "name").cloned().into_iter().chain(members(member(task, "listen")));
        for name in names {
            let name = name.as_str().unwrap_or_default();
            self.effects.handlers.push(name.to_owned());
            if let Some(role) = position.roles.last() {
                self.effects.handlers.push(format!("{} : {name}", role.name));
            }
        }
    }

    /// `is_static` says that Ansible needs it before the run.
    pub(super) fn add_missing(
        &mut self,
        noun: &'static str,
        name: &Value,
        places: Vec<String>,
        is_static: bool,
        position: &Position,
    ) {
        let is_plain =
            name.as_str().is_some_and(|text| !is_template(text) && !text.starts_with(['/', '~']));
        if is_plain && !position.is_guessed && (is_static || !position.keywords.ignores_errors) {
            self.effects.missing.push(super::Missing {
                noun,
                name: name.clone(),
                file: position.file().to_owned(),
                places,
                scope: position.scope,
                conditions: (!is_static || position.is_dynamic)
                    .then(|| position.conditions.clone()),
            });
        }
    }
}
