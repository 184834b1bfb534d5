//! Playbooks, as far as they decide the values of a host and the files that reach it.
//!
//! A *scope* is a part of a play with its own view of the variables: the play's own tasks, or one use of a role.
//! A name that any task of a play may set is unknown in all of that play, unless only `include_vars` sets it.
//!
//! A name with Jinja leads to the files or the roles in [`Targets`], which the evaluation for the hosts has found.

mod arguments;
mod playbooks;
mod roles;
mod steps;
mod tasks;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostics;
use strata_value::{Key, Origin, Value};

use crate::layers::{Level, Segment};
pub use arguments::assignments;
pub(crate) use arguments::{is_expression, is_inherited, is_keyword};
pub(crate) use playbooks::{names_of_files, read};
pub(crate) use steps::{Action, Phase, Step};

/// For a play and the location of a computed name, the files or the roles that it may lead to.
pub(crate) type Targets = HashMap<(usize, Origin), BTreeMap<String, Certainty>>;

/// How sure it is that some host comes to a target. The least sure is first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Certainty {
    /// It fits a name with an unknown part.
    Possible,
    Exact,
    /// The name is exact, and leads to no file.
    Missing,
}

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
    /// The `vars_files` whose names need no host.
    pub variable_files: BTreeSet<String>,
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
    /// Its own `vars`, and those of its imports.
    pub variables: Arc<Segment>,
    /// For each entry of `vars_files`, its names. The first that exists counts.
    pub variable_files: Vec<Vec<Value>>,
    /// The `defaults` of its public roles.
    pub defaults: Arc<Segment>,
    /// Their `vars`.
    pub exports: Arc<Segment>,
    /// The first is that of its own tasks.
    pub scopes: Vec<Scope>,
    pub effects: Effects,
}

/// A name that leads to nothing.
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
    /// Its tasks in the order of a run, without blocks and includes. Each computed name is a [choice](Action::Choice) without a target.
    pub steps: Vec<Arc<Step>>,
    /// The files that `include_vars` may load.
    pub loaded_files: BTreeSet<String>,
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
    /// Likewise, the names from an `include_vars` that has a fixed place among the tasks.
    pub loaded_names: HashSet<Key>,
    /// The names in the `vars` of tasks, and those of loops.
    pub local_names: HashSet<Key>,
    /// Something that may define any further name, such as `include_vars`.
    pub unseen_source: Option<String>,
    /// Whether it has a role whose name only a run can tell.
    pub has_unknown_role: bool,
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
    /// The nearest computed name that leads to it.
    pub choice: Option<Arc<Step>>,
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

impl Plays {
    /// Lists the names that a task with the module `tempfile` registers, and that no other task sets.
    pub(crate) fn temporary_names(&self) -> HashSet<Key> {
        let mut temporary = HashSet::new();
        let mut others = HashSet::new();
        for step in self.all.iter().flat_map(|play| &play.effects.steps) {
            // After `run_once`, all hosts have the same path, and may read what another one has put there.
            let mut keywords = step.keywords.inherited.iter();
            let is_own_path =
                step.module == "tempfile" && keywords.all(|it| it.key.as_str() != Some("run_once"));
            let names = if is_own_path { &mut temporary } else { &mut others };
            names.extend(step.sets.iter().copied());
        }
        &temporary - &others
    }
}

impl Effects {
    pub(crate) fn may_set(&self, name: Key) -> bool {
        self.set_names.contains(&name) || self.loaded_names.contains(&name)
    }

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
    map.member(name).filter(|value| !value.is_null())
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
