//! Says which changed file or input makes a task differ.

use std::collections::BTreeSet;

use strata_files::{DiffSide, OldAndNew};

use super::compare::{BothTasks, Comparison, RunChanges};
use super::differences::Difference;
use super::trace::Trace;
use super::{CAUTIOUS, Tasks};
use crate::jinja::{Binding, Question, Variables as _};
use crate::plays::{Action, ScopeId};
use crate::project::Project;
use crate::stack::{Mode, Stack};

/// Something that differs, and that a task reads.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cause {
    /// The path of a file, or a name such as `groups`.
    pub name: String,
    /// For a file, its identity.
    pub identity: Option<String>,
}

/// What a cause does to one host.
pub struct Effect {
    /// The scopes of the tasks that differ, as [described](Project::describe).
    pub scopes: BTreeSet<String>,
    /// Why they may stay as they are.
    pub doubt: Option<String>,
}

/// The doubt about a task that gets an unknown value in one revision.
pub(super) const ONE_SIDE_UNKNOWN: &str = "an unknown value may be another";

/// A task at its position among those of a host.
type TaskOf<'t, 'p> = (&'t Tasks<'p>, usize);

impl RunChanges {
    fn add_cause(&mut self, cause: Cause, scope: String, doubt: Option<String>) {
        let first = || Effect { scopes: BTreeSet::new(), doubt: doubt.clone() };
        let effect = self.causes.entry(cause).or_insert_with(first);
        effect.scopes.insert(scope);
        effect.doubt = doubt.and(effect.doubt.take());
    }
}

impl<'p> Comparison<'p> {
    /// Lists the questions of a task that the same task in the other revision answers differently, each with that answer.
    pub(super) fn other_answers<'t>(
        &self,
        trace: &'t Trace,
        (own, position): TaskOf<'_, 'p>,
        (other, other_position): TaskOf<'_, 'p>,
        mode: Mode,
    ) -> Vec<(&'t Question, Binding)> {
        let mut found = Vec::new();
        for (link, record) in trace.records.iter().enumerate().filter(|(_, it)| !it.is_constant()) {
            let stack =
                other.stack(other_position, other.steps[other_position].step.chain()[link], mode);
            for question in &record.questions {
                if question.host.is_none() {
                    let answer = stack.find(&question.name);
                    found.extend(
                        (!self.is_same(&answer, &question.answer)).then_some((question, answer)),
                    );
                } else if self.has_changed_peer(
                    &own.stack(position, own.steps[position].step, mode),
                    &stack,
                    &question.name,
                ) {
                    found.push((question, Binding::Undefined));
                }
            }
        }
        found
    }

    fn is_same(&self, one: &Binding, other: &Binding) -> bool {
        let is_alike = match (one, other) {
            (Binding::Unknown(one), Binding::Unknown(other)) => one.shape == other.shape,
            _ => std::mem::discriminant(one) == std::mem::discriminant(other),
        };
        let mut pairs = one.values().iter().zip(other.values());
        is_alike
            && one.values().len() == other.values().len()
            && pairs.all(|(one, other)| self.projects.new.sameness.of_values(one, other))
    }

    /// Whether any host has another value for a name. The trace of a task then tells whether it reads that host.
    fn has_changed_peer(&self, own: &Stack<'_>, other: &Stack<'_>, name: &str) -> bool {
        let new = if std::ptr::eq(own.project, self.projects.new) { own } else { other };
        let Some(peers) = new.peers() else { return true };
        self.peers.get_or_make(&(peers, name.to_owned()), || {
            let hosts = own.hosts().into_iter().chain(other.hosts());
            hosts.into_iter().any(|it| {
                !self.is_same(&own.find_of_host(&it, name), &other.find_of_host(&it, name))
            })
        })
    }

    /// Adds the causes of a difference. Returns their names, and whether they are [vague](are_vague).
    pub(super) fn add_difference(
        &self,
        tasks: BothTasks<'_, 'p>,
        Difference { side, position, trace, mode, doubt }: &Difference,
        suspects: &OldAndNew<Vec<usize>>,
        keys: &BTreeSet<String>,
        changes: &mut RunChanges,
    ) -> (Vec<String>, bool) {
        let (own, other) = (tasks[*side], tasks[side.other()]);
        let placed = &own.steps[*position];
        let mut files: Vec<_> =
            trace.records.iter().flat_map(|it| &it.changed_files).cloned().collect();
        let mut names = Vec::new();
        let reads_changed_file = !files.is_empty();
        let identity = own.summary(*position).identity;
        let twin =
            suspects[side.other()].iter().find(|it| other.summary(**it).identity == identity);
        let answers =
            twin.map(|twin| self.other_answers(trace, (own, *position), (other, *twin), *mode));
        for (question, answer) in answers.iter().flatten() {
            let own_files = changed_files_with(&question.answer, own.project);
            let written_in = [own_files, changed_files_with(answer, other.project)].concat();
            match &question.host {
                Some(_) if question.name == "inventory_hostname" => {
                    names.push("hostvars".to_owned());
                }
                Some(_) => {
                    names.push(format!("hostvars[…].{}", crate::shape::shown(&question.name)));
                }
                None if keys.contains(&question.name) => {}
                // The file explains the difference. Beside it, this name would read as a change.
                None if reads_changed_file
                    && is_unknown(&question.answer)
                    && is_unknown(answer) => {}
                None if written_in.is_empty() => names.push(crate::shape::shown(&question.name)),
                None => files.extend(written_in),
            }
        }
        let is_vague = files.is_empty() && are_vague(answers.as_deref().unwrap_or_default(), keys);
        let doubt = doubt.clone().or(is_vague.then(|| ONE_SIDE_UNKNOWN.to_owned()));
        if answers.is_none_or(|answers| answers.is_empty() && files.is_empty()) {
            let edited = placed.step.keywords.sources.iter().filter(|file| self.is_edited(file));
            files.extend(
                edited.filter_map(|file| Some(own.project.changed(file)?.identity.clone())),
            );
        }
        // A new host is in `groups` too, which says more.
        if names.iter().any(|name| name == "groups") {
            names.retain(|name| !name.starts_with("hostvars"));
        }

        let mut causes: Vec<_> =
            files.into_iter().map(|identity| self.cause_of_file(identity)).collect();
        causes.extend(names.into_iter().map(|name| Cause { name, identity: None }));
        for cause in &causes {
            changes.add_cause(
                cause.clone(),
                own.project.describe(placed.scope, false),
                doubt.clone(),
            );
        }
        changes.has_differences = true;
        changes.is_certain |= doubt.is_none();
        let playbook = own.project.playbook_of(placed.scope);
        let in_playbook = |scope: &ScopeId| tasks.new.project.playbook_of(*scope) == playbook;
        changes.scopes.extend(match side {
            DiffSide::New => Some(placed.scope),
            DiffSide::Old => tasks.new.steps.iter().map(|it| it.scope).find(in_playbook),
        });
        (causes.into_iter().map(|cause| cause.name).collect(), is_vague)
    }

    fn cause_of_file(&self, identity: String) -> Cause {
        Cause {
            name: self.projects.new.layers.store.path_of_identity(&identity),
            identity: Some(identity),
        }
    }

    /// Whether a changed file differs in more than its comments and its form. Only YAML may not.
    pub fn is_edited(&self, file: &str) -> bool {
        self.projects.new.changed(file).is_some()
            && self.files.get_or_make(file, || {
                let data = self.projects.map(|project| project.data_in(file));
                data.old.is_none()
                    || data.old.map(|it| crate::jinja::digest_of_value(&it))
                        != data.new.map(|it| crate::jinja::digest_of_value(&it))
            })
    }

    /// A role that Strata cannot read may read any variable. An encrypted file that a host may load may set any.
    pub(super) fn add_unread_roles(
        &self,
        tasks: &Tasks<'p>,
        keys: &BTreeSet<String>,
        changes: &mut RunChanges,
    ) {
        for (position, placed) in tasks.steps.iter().enumerate() {
            let is_unread = placed.step.action == Action::Unread
                && !tasks.trace(position, CAUTIOUS).turns.is_empty();
            let is_last_of_play =
                tasks.steps.get(position + 1).is_none_or(|next| next.stack != placed.stack);
            if !is_unread && !is_last_of_play {
                continue;
            }
            let scope = || tasks.project.describe(placed.scope, false);
            let mut is_reached = is_unread && !keys.is_empty();
            if is_reached && !changes.is_certain {
                let cause = Cause { name: placed.step.module.replace('`', ""), identity: None };
                changes.add_cause(cause, scope(), Some("Strata cannot read it".to_owned()));
            }
            let stack = tasks.stack(position, placed.step, CAUTIOUS);
            for layer in stack.possible_layers().filter(|layer| is_unread || layer.is_encrypted) {
                let Some(file) = tasks.project.changed(&layer.file) else { continue };
                let doubt = Some("the host may load it".to_owned());
                changes.add_cause(self.cause_of_file(file.identity.clone()), scope(), doubt);
                is_reached = true;
            }
            changes.has_differences |= is_reached;
            changes.scopes.extend(is_reached.then_some(placed.scope));
        }
    }
}

/// Whether some answers differ, and each is unknown in one revision without being among the changed variables.
///
/// For example, an encrypted file may define `port`. After its removal, `port | default(80)` is known, but may be the same.
fn are_vague(answers: &[(&Question, Binding)], keys: &BTreeSet<String>) -> bool {
    for (question, other) in answers {
        if !(is_unknown(&question.answer) || is_unknown(other)) || keys.contains(&question.name) {
            return false;
        }
    }
    !answers.is_empty()
}

const fn is_unknown(answer: &Binding) -> bool {
    matches!(answer, Binding::Unknown(_))
}

/// Lists the identities of the changed files in which the values of an answer are written.
fn changed_files_with(answer: &Binding, project: &Project) -> Vec<String> {
    let addresses = answer.values().iter().filter_map(|value| value.origin().address());
    let files = addresses.filter_map(|address| project.layers.store.sources.file_at(address));
    files.filter_map(|file| Some(project.changed(file.name())?.identity.clone())).collect()
}
