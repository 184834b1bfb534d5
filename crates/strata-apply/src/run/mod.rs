//! Starts a run and takes its resources in order.

mod conflicts;
mod directory;
mod effects;
mod event;
mod fingerprint;
mod health;
mod owed;
mod packages;
mod prune;
mod recheck;
mod reload;
mod remember;
mod select;
mod state;
mod subscriptions;
mod tally;
mod turn;

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use strata_diagnostics::{Code, Diagnostic, Diagnostics};

use crate::host::Host;
use crate::memory::{Doomed, Memory};
use crate::problem::Problem;
use crate::source::{Body, Resource, Resources};
use crate::{Leftover, Mode, Options};

pub use directory::StateDirectory;
pub(crate) use directory::write_state;
pub use event::{Event, Health, HealthResult, Outcome};
use owed::Owed;
pub(crate) use owed::boot_id;
use prune::PendingPrune;
pub use select::selects;
pub use state::RunLock;
pub(crate) use state::create_directories;
use subscriptions::Subscriptions;
pub use tally::Tally;
use turn::{Record, Turn};

const LOCKED: Code = "apply-locked";
const STATE: Code = "apply-state";

/// A plan or an application in progress. Each call of `next` handles one resource, and at the end one
/// that a later change [undid](Event::is_recheck).
///
/// An application holds the host's lock until it is dropped. It may be dropped at any time.
pub struct Run<'a> {
    list: &'a [Resource<'a>],
    selected: Vec<bool>,
    subscriptions: Subscriptions<'a>,
    host: Host,
    owed: Owed,
    /// The copy that resources with `noop` work on.
    rehearsal: Option<(Host, Owed)>,
    records: Vec<Option<Record>>,
    next: usize,
    /// The resources to check once more at the end: those before the last change.
    to_recheck: Range<usize>,
    is_whole_host: bool,
    /// For the id of each resource in pieces, the last selected one.
    last_pieces: HashMap<&'a str, usize>,
    /// The events of the pieces so far, by the index of the last one.
    unfinished: BTreeMap<usize, Event>,
    /// The events of leftovers, which come before the next turn.
    queued: VecDeque<Event>,
    memory: Option<Memory<'a>>,
    /// The undos that come before the first turn.
    early_undos: Vec<Doomed>,
    pending_prune: Option<PendingPrune>,
    /// The resources that were passed over for the prune.
    waiting: VecDeque<usize>,
    /// Why the run has not pruned.
    prune_hold: Option<String>,
    /// Set at the end of the run.
    leftovers: Option<Vec<Leftover>>,
    record_warning: Option<Diagnostic>,
    unused_forget: Option<&'a str>,
}

impl<'a> Run<'a> {
    /// The codes of the errors of [`Self::start`] that do not mean invalid input.
    pub const OPERATIONAL: &'static [Code] = &[LOCKED, STATE];

    /// Checks that the host has what the resources need, and takes the lock for [`Mode::Apply`].
    ///
    /// Sets the umask of the process to 022, so that commands do the same for every caller.
    pub fn start(resources: &'a Resources<'a>, options: &Options) -> Result<Self, Diagnostics> {
        Self::begin(resources, options, None)
    }

    /// Like [`Self::start`] for [`Mode::Apply`], with a lock that was taken for the same root.
    pub fn start_locked(
        resources: &'a Resources<'a>,
        options: &Options,
        lock: RunLock,
    ) -> Result<Self, Diagnostics> {
        Self::begin(resources, options, Some(lock))
    }

    fn begin(
        resources: &'a Resources<'a>,
        options: &Options,
        lock: Option<RunLock>,
    ) -> Result<Self, Diagnostics> {
        let list = &resources.list;
        let selected = select::select(list, &options.only)?;
        let root = options.root.as_deref().map(resolve_root).transpose()?;
        let mut host = Host::new(Options { root, ..options.clone() });
        host.secrets = resources.secrets.clone();
        if options.mode == Mode::Plan {
            host.files.remember_directories();
        }
        prepare(
            &mut host,
            list.iter().zip(&selected).filter_map(|(resource, is)| is.then_some(resource)),
        )?;
        set_umask();
        let mut owed = match options.mode {
            Mode::Monitor => Owed::default(),
            Mode::Plan | Mode::Apply => open_state(&mut host, list, lock)?,
        };
        if options.mode != Mode::Monitor && resources.is_whole_host {
            conflicts::require_compatible_claims(&mut host, list)?;
        }
        conflicts::require_compatible_packages(&mut host, list, &selected)?;
        let subscriptions = Subscriptions::new(resources);
        subscriptions.pass_on_debts(&mut owed);
        if resources.is_whole_host {
            for warning in subscriptions.give_up_debts(&mut owed) {
                host.warn(warning);
            }
        }
        let pieces = (0..list.len()).filter(|at| selected[*at] && list[*at].is_piece);
        let mut run = Self {
            last_pieces: pieces.map(|at| (&*list[at].id, at)).collect(),
            unfinished: BTreeMap::new(),
            to_recheck: 0..0,
            is_whole_host: resources.is_whole_host,
            list,
            selected,
            subscriptions,
            host,
            owed,
            rehearsal: None,
            records: vec![None; list.len()],
            next: 0,
            queued: VecDeque::new(),
            memory: None,
            early_undos: Vec::new(),
            pending_prune: None,
            waiting: VecDeque::new(),
            prune_hold: None,
            leftovers: None,
            record_warning: None,
            unused_forget: None,
        };
        if let Some(owner) = resources.owner.as_ref().filter(|_| options.mode != Mode::Monitor) {
            run.remember(owner)?;
        }
        Ok(run)
    }

    /// Returns the ids of the selected resources that have had no turn.
    pub fn not_reached(&self) -> Vec<&str> {
        self.ids(|index| self.selected[index] && self.records[index].is_none())
    }

    /// Says what the next call of `next` works on: the id of a resource, or another part of the run.
    pub fn upcoming(&self) -> &str {
        let waits = |index: usize| self.pending_prune.as_ref().is_some_and(|it| it.waits[index]);
        let next =
            (self.next..self.list.len()).find(|&index| self.selected[index] && !waits(index));
        match (next, self.waiting.front()) {
            (None, _) if self.pending_prune.is_some() => "the prune",
            (Some(index), _) | (None, Some(&index)) => &self.list[index].id,
            (None, None) => "the last checks",
        }
    }

    /// Returns the ids of the subscribers whose refresh is left for a later run.
    pub fn owed(&self) -> Vec<&str> {
        let is_unknown = |index: usize| {
            self.records[index].as_ref().is_some_and(|record| record.outcome == Outcome::Unknown)
        };
        self.ids(|index| {
            !is_unknown(index) && !self.subscriptions.debts(index, &self.owed).is_empty()
        })
    }

    fn ids(&self, is_wanted: impl Fn(usize) -> bool) -> Vec<&str> {
        let reports = |at: usize| !self.list[at].is_part && self.reporter(at) == at;
        let indices = (0..self.list.len()).filter(|&at| reports(at) && is_wanted(at));
        indices.map(|index| &*self.list[index].id).collect()
    }

    /// Returns the piece whose turn ends a resource.
    fn reporter(&self, index: usize) -> usize {
        let resource = &self.list[index];
        let last = resource.is_piece.then(|| self.last_pieces.get(&*resource.id));
        last.flatten().copied().unwrap_or(index)
    }

    /// Returns the resource whose turn it is. Those that wait for a prune come once that is over.
    fn next_index(&mut self) -> Option<usize> {
        while let Some(index) = (self.next..self.list.len()).find(|&index| self.selected[index]) {
            self.next = index + 1;
            if !self.pending_prune.as_ref().is_some_and(|prune| prune.waits[index]) {
                return Some(index);
            }
            self.waiting.push_back(index);
        }
        if self.pending_prune.is_some() { None } else { self.waiting.pop_front() }
    }

    /// Takes turns until a resource ends.
    fn next_turn(&mut self) -> Option<Event> {
        let mut parts = Vec::new();
        while !self.host.options.is_interrupted() || !parts.is_empty() {
            let index = self.next_index()?;
            let is_second_turn = self.records[index].is_some();
            let mut event = self.take_turn(index);
            event.is_recheck = is_second_turn;
            if self.list[index].is_part {
                parts.push(event);
                continue;
            }
            if matches!(self.list[index].body, Body::Group(_)) {
                parts.drain(..).for_each(|part| event.absorb(part));
            }
            let last = self.reporter(index);
            if let Some(mut earlier) = self.unfinished.remove(&last) {
                earlier.merge(event);
                event = earlier;
            }
            if index == last {
                return Some(event);
            }
            self.unfinished.insert(last, event);
        }
        None
    }

    fn take_turn(&mut self, index: usize) -> Event {
        self.gather_packages(index);
        let resource = &self.list[index];
        let generation = self.host.generation;
        let memory = self.memory.as_ref();
        let in_the_way = memory.map_or_default(|memory| memory.in_the_way_of(resource, &self.host));
        let is_new = memory.is_some_and(|memory| memory.is_new(resource, &self.host));
        let noop = resource.mode == Mode::Plan && self.host.options.mode != Mode::Monitor;
        let (host, owed) = if noop {
            let (host, owed) =
                self.rehearsal.get_or_insert_with(|| (self.host.clone(), self.owed.clone()));
            host.options.mode = Mode::Plan;
            (host, owed)
        } else {
            self.rehearsal = None;
            (&mut self.host, &mut self.owed)
        };
        let event = Event {
            resource: resource.id.to_string(),
            noop,
            registrations: resource.registrations.clone(),
            ..Event::default()
        };
        let (subscriptions, records) = (&self.subscriptions, &self.records);
        let (event, record) = Turn {
            index,
            resource,
            host,
            owed,
            subscriptions,
            records,
            in_the_way,
            is_new,
            release: self.memory.as_ref().and_then(|memory| memory.owner.release),
            event,
            record: Record::default(),
        }
        .take();
        self.records[index] = Some(record);
        if !noop && (event.changed || self.host.generation != generation) {
            // After waiting for a prune, it comes later than resources with a higher index.
            let has_waited = index + 1 < self.next;
            self.to_recheck.end =
                if has_waited { self.list.len() } else { self.to_recheck.end.max(index) };
        }
        if let Some(next) = resource.after_failure.filter(|_| event.outcome == Outcome::Failed) {
            self.next = self.next.max(next);
            self.waiting.retain(|waiting| *waiting >= next);
        }
        event
    }
}

impl Iterator for Run<'_> {
    type Item = Event;

    fn next(&mut self) -> Option<Event> {
        if let Some(memory) = &mut self.memory {
            memory.start_journal(&mut self.host);
        }
        self.undo_early();
        if let Some(event) = self.queued.pop_front().or_else(|| self.next_turn()) {
            return Some(event);
        }
        if let Some(pending) = self.pending_prune.take_if(|_| !self.host.options.is_interrupted()) {
            crate::types::service::reload::before_change(&mut self.host);
            self.queued = self.prune(&pending);
            return self.next();
        }
        // After an interruption, the changes of the first pieces must still be reported.
        if let Some((_, event)) = self.unfinished.pop_first() {
            return Some(event);
        }
        if let Some(failure) = self.reload_systemd() {
            return Some(failure);
        }
        while !self.host.options.is_interrupted() {
            let Some(index) = self.to_recheck.next() else {
                self.finish_record();
                break;
            };
            if let Some(event) = self.recheck(index).or_else(|| self.recheck_health(index)) {
                return Some(event);
            }
        }
        None
    }
}

impl Drop for Run<'_> {
    fn drop(&mut self) {
        // If this fails, the record names too many causes, which loses no refresh.
        let _ = self.owed.release(&self.host);
    }
}

fn set_umask() {
    rustix::process::umask(rustix::fs::Mode::WGRP | rustix::fs::Mode::WOTH);
}

fn resolve_root(root: &Path) -> Result<PathBuf, Diagnostics> {
    root.canonicalize().ok().filter(|root| root.is_dir()).ok_or_else(|| {
        Diagnostic::error("usage", format!("the root `{}` is not a directory", root.display()))
            .hint("create it, or check the path")
            .into()
    })
}

fn prepare<'a>(
    host: &mut Host,
    resources: impl Iterator<Item = &'a Resource<'a>>,
) -> Result<(), Diagnostics> {
    let mut errors = Diagnostics::new();
    for resource in resources {
        host.pending.current = resource.id.clone();
        if resource.has_guessed_content {
            host.guessed_resources.insert(resource.id.clone());
            // The resource's own check reports a path that cannot be read.
            let targets =
                resource.paths().into_iter().filter_map(|path| host.files.target(&path).ok());
            host.guessed_files.extend(targets.map(|target| target.path));
        }
        let desired = resource.desired().filter(|_| host.options.mode != Mode::Monitor);
        let prepared = (desired.map_or(Ok(()), |desired| desired.prepare(host)))
            .and_then(|()| desired.map_or(Ok(()), |desired| desired.admit(&mut host.caches)))
            .and_then(|()| resource.health_checks.iter().try_for_each(|check| check.prepare(host)));
        // A gate may yet leave the resource out. Otherwise its check reports the problem.
        if let (Err(problem), true) = (prepared, resource.gates.is_empty()) {
            errors.push(resource.refusal(problem));
        }
    }
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

fn open_state(
    host: &mut Host,
    list: &[Resource<'_>],
    lock: Option<RunLock>,
) -> Result<Owed, Diagnostics> {
    let failed = |problem: Problem| problem.diagnostic(STATE);
    let directory = state::directory(host).map_err(failed)?;
    if host.is_plan() {
        state::assume_directory(host, &directory);
    } else {
        // The run that held the lock may have changed anything.
        host.generation += 1;
        let RunLock(lock) = match lock {
            Some(lock) => lock,
            None => state::lock(host, &directory)?,
        };
        if let Some(pid) = &lock.orphan {
            host.warn(format!("a program of a killed run (process {pid}) is still running"));
        }
        host.lock = Some(lock.into());
    }
    host.state.clone_from(&directory);
    let unlisted = list.iter().find(|it| it.desired().is_some_and(|it| !it.knows_paths()));
    host.unlisted = unlisted.map(|resource| resource.id.clone());
    let record = directory.join(state::OWED);
    let own = [record.clone(), directory.join(state::LOCK), directory];
    let paths: Vec<_> = list.iter().flat_map(Resource::paths).chain(own.clone()).collect();
    state::remove_temporaries(host, &paths).map_err(failed)?;
    host.pending.current = Rc::default();
    for path in own {
        host.manage(path, true);
    }
    for resource in list {
        for path in resource.paths_on(host).map_err(failed)? {
            let is_owned = resource.desired().is_none_or(|desired| desired.owns(&path));
            host.manage(path, is_owned);
        }
    }
    Ok(Owed::load(host, record).map_err(failed)?)
}
