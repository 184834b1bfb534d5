//! Records what an evaluation asks for, so that all hosts which give the same answers share its result.
//!
//! Without that, a list of all addresses would cost the square of the number of hosts. The first host records:
//!
//! ```text
//! {% for h in groups.web %}{{ hostvars[h].ip }}:{{ port }} {% endfor %}     groups = {…}, hostvars[…].ip, port = 80
//! ```
//!
//! An evaluation depends on nothing else. So any host with the same [`Peers`] and the same answers gets the same result,
//! and a diff asks the older revision the same questions to see whether the result may differ.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::{Arc, PoisonError, RwLock};

use strata_value::{Origin, Value};

use super::lazy::Extent;
use super::parse::{Statement, Syntax};
use super::render::Rendering;
use super::{Binding, Evaluator, Piece, TemplateFile, Variables};
use crate::cache::Cache;
use crate::search::Touched;
use crate::shape::HOLE;

/// The latest results of one evaluation that are kept. One that differs for each host would fill any number.
const MAX_RESULTS: usize = 16;

/// Equal for all [`Variables`] that give the same answers about other hosts, and that decrypt the same.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Peers {
    pub first_host: usize,
    pub directory: Option<usize>,
    pub is_in_play: bool,
    pub decrypts: bool,
    /// The number of names that tasks may now set differently.
    pub changed_facts: usize,
}

/// What an evaluation has read.
#[derive(Default)]
pub(crate) struct Record {
    /// It has each name of the own host once, and each name of other hosts with the first of those hosts.
    pub questions: Vec<Question>,
    /// The identities of the changed files.
    pub changed_files: BTreeSet<String>,
    /// Whether a changed file may decide which tasks it belongs to.
    pub has_changed_choice: bool,
    /// `None` unless it has read another host, or a value of Vault.
    peers: Option<Peers>,
    has_read_file: bool,
}

pub(crate) struct Question {
    /// `None` for the own host.
    pub host: Option<String>,
    pub name: String,
    pub answer: Binding,
}

/// Passes each question on, and adds it to a record.
pub(crate) struct Recorder<'r> {
    pub variables: &'r dyn Variables,
    pub record: &'r RefCell<Record>,
    /// The variables of loops, innermost last. They follow from earlier answers, so the record lacks them.
    pub own: &'r [(String, Binding)],
    /// What Ansible defines for a task, unless the repository does.
    pub supplied: &'r [(&'static str, Value)],
}

/// The latest results of one evaluation.
pub(crate) struct Results<T>(RwLock<Vec<Arc<T>>>);

/// By the text of a template or the place of a loop, its origin, and how much of it is evaluated.
#[derive(Default)]
pub(super) struct SharedResults(Cache<(String, Origin, Extent), Arc<Results<Shared>>>);

/// A value, and for a part of a file its pieces.
pub(super) type Printed = (Value, Vec<Piece>);

struct Shared {
    record: Record,
    printed: Printed,
    is_secret: bool,
    steps: u64,
}

impl<T> Default for Results<T> {
    fn default() -> Self {
        Self(RwLock::default())
    }
}

impl<T> Results<T> {
    pub(crate) fn find(&self, holds: impl Fn(&T) -> bool) -> Option<Arc<T>> {
        let results = self.0.read().unwrap_or_else(PoisonError::into_inner);
        results.iter().rfind(|result| holds(result)).cloned()
    }

    pub(crate) fn add(&self, result: T) -> Arc<T> {
        let result = Arc::new(result);
        let mut results = self.0.write().unwrap_or_else(PoisonError::into_inner);
        if results.len() == MAX_RESULTS {
            results.remove(0);
        }
        results.push(Arc::clone(&result));
        result
    }
}

impl Record {
    /// Whether the evaluation has asked nothing about its host.
    pub(crate) const fn is_constant(&self) -> bool {
        self.questions.is_empty() && self.peers.is_none()
    }

    /// Whether other variables of the same revision give the same answers.
    pub(crate) fn holds_for(&self, variables: &dyn Variables) -> bool {
        let has_same_answer = |Question { host, name, answer }: &Question| {
            let own = variables.find_in(host.as_deref(), name);
            own == *answer && own.origin() == answer.origin()
        };
        (self.peers.is_none() || self.peers == variables.peers())
            && self.questions.iter().all(has_same_answer)
    }
}

impl Evaluator<'_> {
    /// Runs `work` on a template of the own host. If that goes through the inventory, other hosts get the result too.
    pub(super) fn shared_value(
        &self,
        (text, origin, extent): (&str, Origin, Extent),
        work: &dyn Fn(&Evaluator<'_>) -> Value,
    ) -> Value {
        if !self.templates.mentions(text).has_peers() {
            return work(self);
        }
        let shared = self.shared(&(text.to_owned(), origin, extent), &|it| (work(it), Vec::new()));
        shared.map_or_else(|| work(self), |(value, _)| value)
    }

    /// Returns `None` if the result means something only to the evaluator that makes it.
    pub(super) fn shared(
        &self,
        key: &(String, Origin, Extent),
        work: &dyn Fn(&Evaluator<'_>) -> Printed,
    ) -> Option<Printed> {
        if self.is_shared {
            return None;
        }
        let results = self.templates.shared.0.get_or_make(key, Arc::default);
        let known = results.find(|result| result.record.holds_for(self.variables));
        let shared = known.or_else(|| Some(results.add(self.record(work)?)))?;
        if shared.is_secret {
            self.count_secret();
        }
        // Each host pays, so that a limit does not depend on which one came first.
        self.budget.spend(shared.steps).ok().map(|()| shared.printed.clone())
    }

    fn record(&self, work: &dyn Fn(&Evaluator<'_>) -> Printed) -> Option<Shared> {
        let record = RefCell::default();
        let recorder = Recorder::new(self.variables, &record);
        // This evaluator would not ask again for what it remembers.
        let fresh = Evaluator { is_shared: true, ..Evaluator::new(&recorder, self.templates) };
        let (printed, is_secret) = fresh.watching(|| work(&fresh));
        let memory = fresh.memory.borrow();
        let has_own_objects = printed.0.contains_capsule()
            && (memory.namespaces_made > 0 || !memory.modules.is_empty());
        let record = record.take();
        // The search for a file depends on the play and the role.
        let is_general =
            !has_own_objects && !record.has_read_file && fresh.budget.interruptions() == 0;
        is_general.then(|| Shared { record, printed, is_secret, steps: fresh.budget.steps() })
    }
}

impl Rendering<'_> {
    /// Shares a loop of a file, although the lines around it differ for each host. `context` is all else that `work` uses.
    pub(super) fn shared_loop(
        &self,
        statement: &Statement,
        context: &str,
        work: &dyn for<'w> Fn(&mut Rendering<'w>, &'w Statement) -> Printed,
    ) -> Option<Printed> {
        let stands_alone = self.locals.is_empty() && self.host.is_none() && self.sees_variables;
        let is_long = self.template.mentions.has_peers();
        // In a value, a loop may print something else than text.
        if !stands_alone || !is_long || self.syntax.escapes != Syntax::OF_FILES.escapes {
            return None;
        }
        // The cache of templates keeps each statement at its address.
        let key = (format!("{statement:p} {context}"), Origin::NONE, Extent::File);
        self.evaluator.shared(&key, &|it| {
            work(&mut Rendering::new(it, self.template, self.syntax), statement)
        })
    }
}

impl<'r> Recorder<'r> {
    pub(crate) const fn new(variables: &'r dyn Variables, record: &'r RefCell<Record>) -> Self {
        Self { variables, record, own: &[], supplied: &[] }
    }

    fn keep(&self, host: Option<&str>, name: &str, answer: &Binding) {
        let is_known =
            |known: &Question| known.name == name && known.host.is_some() == host.is_some();
        if self.record.borrow().questions.iter().any(is_known) {
            return;
        }
        if host.is_some() {
            self.peers();
        }
        let question = Question {
            host: host.map(str::to_owned),
            name: name.to_owned(),
            answer: answer.clone(),
        };
        self.record.borrow_mut().questions.push(question);
    }
}

impl Variables for Recorder<'_> {
    fn find(&self, name: &str) -> Binding {
        if let Some((_, item)) = self.own.iter().rfind(|(own, _)| own == name) {
            return item.clone();
        }
        let answer = self.variables.find(name);
        self.keep(None, name, &answer);
        match self.supplied.iter().find(|(own, _)| *own == name) {
            Some((_, value)) if answer.values().is_empty() => Binding::Final(value.clone()),
            _ => answer,
        }
    }

    fn find_of_host(&self, host: &str, name: &str) -> Binding {
        let answer = self.variables.find_of_host(host, name);
        self.keep(Some(host), name, &answer);
        answer
    }

    fn has_host(&self, host: &str) -> Result<bool, String> {
        // Each host has this variable, so a new or a retired one changes an answer.
        self.find_of_host(host, "inventory_hostname");
        self.variables.has_host(host)
    }

    fn hosts(&self) -> Vec<String> {
        self.find_of_host(HOLE, "inventory_hostname");
        self.variables.hosts()
    }

    fn changes_at(&self, folder: &'static str, name: &str) -> Arc<Touched> {
        let touched = self.variables.changes_at(folder, name);
        let mut record = self.record.borrow_mut();
        record.has_read_file = true;
        record.changed_files.extend(touched.identities.iter().cloned());
        touched
    }

    fn read(&self, folder: &'static str, name: &str) -> Result<Arc<str>, String> {
        self.changes_at(folder, name);
        self.variables.read(folder, name)
    }

    fn include(&self, name: &str) -> Result<Option<TemplateFile>, String> {
        self.changes_at("templates", name);
        self.variables.include(name)
    }

    fn templates_at(&self, name: &str) -> Vec<Arc<str>> {
        self.changes_at("templates", name);
        self.variables.templates_at(name)
    }

    fn glob(&self, glob: &str) -> Vec<String> {
        self.changes_at("files", &glob.replace(['*', '?'], HOLE));
        self.variables.glob(glob)
    }

    fn decrypt(&self, text: &str) -> Option<Value> {
        self.peers();
        self.variables.decrypt(text)
    }

    fn has_plugins(&self) -> bool {
        self.variables.has_plugins()
    }

    fn peers(&self) -> Option<Peers> {
        let peers = self.variables.peers();
        self.record.borrow_mut().peers = peers;
        peers
    }
}
