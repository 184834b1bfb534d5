//! [`Step`]: one task of a play, with all that it inherits from the blocks, includes and roles around it.

use std::sync::{Arc, OnceLock};

use strata_files::path;
use strata_value::{Entry, Key, Value};

use super::arguments::{FREE_FORM, is_inherited, is_of_play};
use super::roles::{PlayReader, Position};
use super::{Condition, Play, member, members};
use crate::jinja::is_template;
use crate::layers::{Layers, Level, Segment};
use crate::run::Summary;
use crate::search::Search;

/// The `src` of these modules is on the host.
const WITH_REMOTE_SOURCE: [&str; 6] = ["fetch", "file", "mount", "slurp", "win_file", "win_unzip"];

pub(crate) struct Step {
    pub action: Action,
    /// Without the name of Ansible's own collection.
    pub module: String,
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
    /// The variables that it sets on its host.
    pub sets: Vec<Key>,
    pub segments: OnceLock<[Arc<Segment>; 2]>,
    pub summary: OnceLock<Summary>,
}

#[derive(PartialEq, Eq, Hash)]
pub(crate) enum Action {
    Template,
    Copy,
    Script,
    /// It loads variables from the file with this name.
    Load {
        search: Search,
        name: Value,
    },
    /// A dynamic include, whose loop and condition decide about the tasks inside.
    Include,
    /// The tasks inside run only if the computed name in the arguments leads to this file or role.
    Choice {
        search: Search,
        target: String,
    },
    /// It stands for the tasks of a role or a file that Strata cannot read.
    Unread,
    Other,
}

/// The parts of a play, in the order of a run.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Phase {
    #[default]
    Before,
    Roles,
    Tasks,
    After,
    Handlers,
}

/// What a task takes over from those around it.
#[derive(Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Keywords {
    /// The nearest dynamic include or choice.
    pub outer: Option<Arc<Step>>,
    pub phase: Phase,
    /// The files that lead to it, and its own.
    pub sources: Vec<String>,
    /// Those such as `become`, outermost first.
    pub inherited: Vec<Entry>,
    /// The entries of `module_defaults`, outermost first.
    pub defaults: Vec<Entry>,
    pub notify: Vec<Value>,
    /// Why a usual run may skip it, whatever its conditions are.
    pub skip_reason: Option<&'static str>,
    /// `no_log`, or `diff: false`.
    pub is_hidden: bool,
    pub ignores_errors: bool,
    /// Whether it acts on another host.
    pub is_delegated: bool,
    /// Whether Ansible needs the file that it names before the run.
    pub is_static: bool,
}

impl Keywords {
    /// Adds the keywords of a play, a role, a block or a task.
    pub(super) fn inherit(&mut self, task: &Value) {
        let is_play = member(task, "hosts").is_some();
        let is_passed_on = |name: &str| is_inherited(name) || is_play && is_of_play(name);
        for entry in task.as_map().into_iter().flatten() {
            let name = entry.key.as_str().unwrap_or_default();
            if name == "module_defaults" {
                let maps = members(Some(&entry.value));
                self.defaults.extend(maps.iter().filter_map(Value::as_map).flatten().cloned());
            } else if is_passed_on(name) {
                self.inherited.retain(|outer| outer.key != entry.key || name == "environment");
                self.inherited.push(entry.clone());
            }
        }
        let is_on = |name| member(task, name).is_some_and(|value| value.as_bool() != Some(false));
        if let Some(handlers) = member(task, "notify") {
            self.notify = members(Some(handlers));
        }
        self.is_hidden |=
            is_on("no_log") || member(task, "diff").is_some_and(|it| it.as_bool() != Some(true));
        self.ignores_errors |= is_on("ignore_errors") || member(task, "failed_when").is_some();
        self.is_delegated |= is_on("delegate_to") || is_on("local_action");
        if is_on("run_once") {
            self.skip_reason = Some("only one host runs the task");
        }
        if members(member(task, "tags")).contains(&Value::text("never")) {
            self.skip_reason = Some("the task has the tag `never`");
        }
    }

    pub(super) fn add(&mut self, name: &str, values: Vec<Value>) {
        let value = Value::list(values);
        self.inherited.push(Entry { key: Key::new(name), key_origin: value.origin(), value });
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
        if self.action == Action::Include {
            expressions.extend(members(member(&self.task, "when")));
        }
        expressions
    }

    /// Returns its `loop` or `with_…`, with the name of that keyword.
    pub(crate) fn loop_keyword(&self) -> Option<(&'static str, &Value)> {
        let is_loop = |name: &&str| *name == "loop" || name.starts_with("with_");
        self.task
            .as_map()?
            .iter()
            .find_map(|it| Some((it.key.as_str().filter(is_loop)?, &it.value)))
    }

    pub(crate) fn segments(&self, layers: &Layers) -> &[Arc<Segment>; 2] {
        self.segments.get_or_init(|| self.variables.clone().map(|levels| layers.segment(levels)))
    }

    /// Says where it looks for one kind of file.
    pub(crate) fn search(&self, folder: &'static str, play: &Play) -> Search {
        if let Action::Choice { search, .. } | Action::Load { search, .. } = &self.action
            && search.folder == folder
        {
            return search.clone();
        }
        let mut directories = play.scopes[self.scope].directories.clone();
        directories.extend([&self.file, &play.file].map(|file| path::parent(file).to_owned()));
        Search::new(folder, &directories)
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
        let argument = |name| member(&self.arguments, name);
        let module = self.module.rsplit('.').next().unwrap_or_default();
        if WITH_REMOTE_SOURCE.contains(&module)
            || argument("remote_src").is_some_and(super::tasks::may_be_true)
        {
            return None;
        }
        match self.action {
            Action::Script => Some((argument("cmd").or(argument(FREE_FORM))?, "files")),
            Action::Unread => None,
            // Modules such as `k8s` render the file in `template`.
            _ if module.ends_with("template") => Some((argument("src")?, "templates")),
            _ if module == "k8s"
                && let Some(name) = argument("template") =>
            {
                Some((name, "templates"))
            }
            _ => Some((argument("src")?, "files")),
        }
    }
}

impl Position {
    pub(super) fn step(&self, action: Action, task: &Value, arguments: &Value) -> Step {
        let mut keywords = self.keywords.clone();
        keywords.sources.extend(self.files.iter().cloned());
        Step {
            action,
            module: String::new(),
            task: task.clone(),
            arguments: arguments.clone(),
            file: self.file().to_owned(),
            scope: self.scope,
            conditions: self.conditions.clone(),
            variables: [self.variables.clone(), self.parameters.clone()],
            keywords,
            sets: Vec::new(),
            segments: OnceLock::new(),
            summary: OnceLock::new(),
        }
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
