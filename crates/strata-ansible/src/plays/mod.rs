//! Playbooks, as far as they decide the values of a host and the files that reach it.
//!
//! A *scope* is a part of a play with its own view of the variables: the play's own tasks, or one use of a role.
//! The order of tasks plays no part. A name that any task of a play may set is unknown in all of that play.

mod playbooks;
mod roles;
mod steps;
mod tasks;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Diagnostics;
use strata_value::{Key, Value};

use crate::layers::{Layer, Level, Segment};
pub(crate) use playbooks::read;
pub(crate) use steps::{Action, Step};
pub(crate) use tasks::arguments_of;
pub use tasks::assignments;

/// All plays of a project. A playbook that several others import has its plays only once.
#[derive(Default)]
pub(crate) struct Plays {
    pub all: Vec<Play>,
    /// For each playbook, the positions of its plays, with those that it imports.
    pub by_playbook: BTreeMap<String, Vec<usize>>,
    /// The errors in playbooks, tasks and roles, by file.
    pub errors: BTreeMap<String, Diagnostics>,
    /// The files of plays, tasks and dependencies.
    pub files: BTreeSet<String>,
    /// The imported playbooks that Strata cannot find, as written.
    pub unread_imports: BTreeSet<String>,
}

pub(crate) struct Play {
    /// The playbook to run for it. That is its own file, unless an import adds variables or a condition.
    pub playbook: String,
    pub file: String,
    pub line: usize,
    /// Its `name`, as written.
    pub name: Option<String>,
    /// Its `hosts`, as written. It is null if the play stands for one of the [`Plays::unread_imports`].
    pub pattern: Value,
    /// Its keywords, other than those whose effect shows in the hosts and the values.
    pub body: Value,
    /// Its own `vars`, and those of its imports.
    pub variables: Arc<Segment>,
    pub variable_files: Vec<VariableFile>,
    /// The `defaults` of its public roles.
    pub defaults: Arc<Segment>,
    /// Their `vars`.
    pub exports: Arc<Segment>,
    /// The first is that of its own tasks.
    pub scopes: Vec<Scope>,
    pub effects: Effects,
}

/// An entry of `vars_files`.
pub(crate) struct VariableFile {
    /// The first that exists counts.
    pub alternatives: Vec<Value>,
    /// The files that it may be, if any name is computed.
    pub candidates: Vec<Arc<Layer>>,
}

/// A name without Jinja that leads to nothing.
#[derive(Clone)]
pub(crate) struct Missing {
    /// What it should name, such as `role`.
    pub noun: &'static str,
    pub name: Value,
    /// The file that has the name.
    pub file: String,
    /// Where Ansible looks for it.
    pub places: Vec<String>,
    pub scope: usize,
    /// `None` if Ansible needs it before it runs any task.
    pub conditions: Option<Vec<Condition>>,
}

/// What the roles and the tasks of a play do.
#[derive(Default)]
pub(crate) struct Effects {
    pub uses: Vec<Use>,
    /// Its tasks, other than blocks and includes.
    pub steps: Vec<Arc<Step>>,
    /// The names that `notify` can have.
    pub handlers: Vec<String>,
    /// It lacks the `src` of tasks, and their handlers.
    pub missing: Vec<Missing>,
    /// The expressions in the `when` of its tasks, each with its scope.
    pub conditions: Vec<(Value, usize)>,
    /// Whether the play has tasks outside of roles, other than those that include a role.
    pub has_tasks: bool,
    /// The names from `set_fact`, `register` and the like, also in earlier plays of a playbook.
    pub set_names: HashSet<Key>,
    /// The names from its own `set_fact` and `register`, each with its task.
    pub facts: Vec<(Key, Value)>,
    /// The names in the `vars` of tasks, and those of loops.
    pub local_names: HashSet<Key>,
    /// Something that may define any further name, such as `include_vars`.
    pub unseen_source: Option<String>,
    pub absent_roles: BTreeSet<String>,
    /// The groups that tasks make, as written.
    pub new_groups: Vec<String>,
}

#[derive(Default)]
pub(crate) struct Scope {
    /// The name of its role as written.
    pub role: Option<String>,
    /// The directories of that role and of those that use it, innermost first.
    pub directories: Vec<String>,
    /// The line of the playbook that leads to it.
    pub line: usize,
    pub defaults: Arc<Segment>,
    pub variables: Arc<Segment>,
    pub parameters: Arc<Segment>,
    pub conditions: Vec<Condition>,
}

/// One play, or one use of a role in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ScopeId {
    pub(crate) play: usize,
    pub(crate) scope: usize,
}

/// One expression of a `when`.
#[derive(Clone)]
pub(crate) struct Condition {
    pub expression: Value,
    /// The scope of a dynamic include. Any other condition is evaluated anew for each task that inherits it.
    pub scope: Option<usize>,
}

/// A place where a play may read a file.
pub(crate) struct Use {
    pub target: Target,
    pub scope: usize,
    pub conditions: Vec<Condition>,
}

pub(crate) enum Target {
    /// A file of tasks or variables, with the name that may lead to it.
    File { path: String, name: Value },
    /// The `src` of a task, or the like.
    Source { name: Value, is_template: bool },
    /// A role whose name is computed.
    Role(Value),
}

impl Play {
    /// Lists the names in its `vars_files`.
    pub(crate) fn variable_file_names(&self) -> impl Iterator<Item = &Value> {
        self.variable_files.iter().flat_map(|entry| &entry.alternatives)
    }
}

impl Effects {
    /// Like [`Self::unseen_source`], or else an absent role.
    pub(crate) fn any_unseen_source(&self) -> Option<String> {
        let role = || self.absent_roles.first().map(|name| format!("the absent role `{name}`"));
        self.unseen_source.clone().or_else(role)
    }
}

impl Scope {
    pub(crate) fn segments(&self) -> [&Arc<Segment>; 3] {
        [&self.defaults, &self.variables, &self.parameters]
    }
}

/// Removes each level that comes again further up, where it has the same effect.
fn without_repeats(levels: Vec<Level>) -> Vec<Level> {
    let mut seen = HashSet::new();
    let mut kept = Vec::new();
    for level in levels.into_iter().rev() {
        if seen.insert(Arc::as_ptr(&level.layer)) {
            kept.push(level);
        }
    }
    kept.reverse();
    kept
}

pub(crate) fn member<'v>(map: &'v Value, name: &str) -> Option<&'v Value> {
    map.as_map()?.get(Key::new(name)).filter(|value| !value.is_null())
}

/// Lists the members of a list, or else the value itself.
pub(crate) fn members(value: Option<&Value>) -> Vec<Value> {
    match value {
        Some(value) => value.as_seq().map_or_else(|| vec![value.clone()], |list| list.to_vec()),
        None => Vec::new(),
    }
}

/// Removes the collection from the name of a built-in module.
fn short_name(action: &str) -> &str {
    action.trim_start_matches("ansible.builtin.").trim_start_matches("ansible.legacy.")
}
