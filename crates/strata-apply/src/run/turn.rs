//! One resource's turn: dependencies, gates, check, change, refreshes and health.

use std::collections::BTreeSet;
use std::mem;
use std::ops::Range;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::Instant;

use super::owed::{Debt, Owed};
use super::remember::author_of;
use super::subscriptions::Subscriptions;
use super::{Event, Outcome};
use crate::Mode;
use crate::change::{Change, Step as _};
use crate::host::Host;
use crate::host::journal::Note;
use crate::original::{Original, store};
use crate::problem::{Problem, ProblemKind, Result};
use crate::source::{Body, Resource};
use crate::types::path::PathStep;
use crate::types::service::{self, reload};
use crate::types::{Desired, Refresh};

/// What later resources need to know about a turn.
#[derive(Clone, Default)]
pub(super) struct Record {
    id: Rc<str>,
    pub(super) outcome: Outcome,
    changed: bool,
    /// The failed resource that makes dependents skip: this one, or one that it depends on.
    failure: Option<Rc<str>>,
    /// Whether its change failed halfway. Subscribers must not pick up that state.
    is_broken: bool,
    /// The packages to be installed that it is or depends on.
    packages: BTreeSet<Rc<str>>,
    /// The resource that has asked for a reboot: this one, or one that it depends on.
    reboot: Option<Rc<str>>,
    /// Whether it only pretended to change.
    is_noop: bool,
}

impl Record {
    /// Whether it has failed, or was skipped for a failure or a reboot.
    pub(super) fn is_unfinished(&self) -> bool {
        self.failure.is_some() || self.outcome == Outcome::Skipped && self.reboot.is_some()
    }

    /// Whether the resources that depend on it can have their turns.
    pub(super) const fn is_met(&self) -> bool {
        self.failure.is_none() && self.reboot.is_none()
    }

    pub(super) const fn has_reached_its_state(&self) -> bool {
        !matches!(self.outcome, Outcome::Failed | Outcome::Skipped | Outcome::Unknown)
    }
}

pub(super) struct Turn<'r> {
    pub(super) index: usize,
    pub(super) resource: &'r Resource<'r>,
    pub(super) host: &'r mut Host,
    pub(super) owed: &'r mut Owed,
    pub(super) subscriptions: &'r Subscriptions<'r>,
    pub(super) records: &'r [Option<Record>],
    /// What Strata has put at the resource's path while that was another kind of file.
    pub(super) in_the_way: Vec<PathBuf>,
    /// Whether the host's record lacks the resource's path, so that a change replaces an original.
    pub(super) is_new: bool,
    /// The release that the resource is from.
    pub(super) release: Option<u64>,
    pub(super) event: Event,
    pub(super) record: Record,
}

impl<'r> Turn<'r> {
    pub(super) fn take(mut self) -> (Event, Record) {
        let (start, resource) = (Instant::now(), self.resource);
        self.host.pending.current = resource.id.clone();
        self.host.secret_names = resource.secrets.clone();
        let dependencies = self.earlier(resource.dependencies());
        self.record.packages = dependencies.flat_map(|it| &it.packages).cloned().collect();
        self.host.pending.package = any_of(&self.record.packages);
        self.event.subject = resource.desired().and_then(Desired::subject);
        let result = self.run().and_then(|()| self.host.deny_warning());
        if let Err(problem) = result.and(self.owed.save(self.host)) {
            self.report(problem);
        }
        let Self { host, mut event, mut record, .. } = self;
        event.messages = host.take_notes();
        event.hide(resource);
        event.duration = start.elapsed();
        if host.pending.package.take().is_some_and(|id| id == resource.id) {
            record.packages.insert(resource.id.clone());
        }
        let record = Record {
            id: resource.id.clone(),
            outcome: event.outcome,
            changed: event.changed,
            is_noop: event.noop,
            ..record
        };
        (event, record)
    }

    fn run(&mut self) -> Result<()> {
        let resource = self.resource;
        if !self.is_managed()? {
            return Ok(());
        }
        match &resource.body {
            Body::Group(members) => self.sum_up(members.clone())?,
            _ if [resource.mode, self.host.options.mode].contains(&Mode::Monitor) => {}
            _ => {
                self.make_way()?;
                resource.desired().map_or(Ok(()), |desired| self.converge(desired))?;
            }
        }
        if self.host.is_plan() {
            if let Some(id) = self.record.reboot.as_ref().filter(|id| **id != resource.id)
                && self.event.changed
            {
                self.host.note(format!("after the reboot for {id}"));
            }
            return Ok(());
        }
        if self.record.reboot.is_some() {
            return Ok(());
        }
        if !resource.health_checks.is_empty() {
            reload::before_command(self.host);
        }
        resource
            .health_checks
            .iter()
            .try_for_each(|check| check.run(self.host, &mut self.event.health))
    }

    fn make_way(&mut self) -> Result<()> {
        for path in mem::take(&mut self.in_the_way) {
            if let Some(journal) = &self.host.journal {
                let author = author_of(self.resource, self.index, Vec::new(), self.release);
                journal.set_author(author, Some(path.clone()));
            }
            let step = PathStep::Remove { path, with_contents: false };
            if self.host.is_plan() {
                step.assume(self.host);
            } else {
                reload::before_change(self.host);
                self.host.generation += 1;
                step.perform(self.host)?;
            }
        }
        Ok(())
    }

    fn is_managed(&mut self) -> Result<bool> {
        let mut required = self.earlier(self.resource.requires.iter().copied());
        self.record.failure = required.find_map(|record| record.failure.clone());
        if let Some(failed) = &self.record.failure {
            self.event.because.push(failed.to_string());
            let verb = if self.host.is_plan() { "will fail" } else { "failed" };
            self.event.end(Outcome::Skipped, format!("{failed} {verb}"));
            return Ok(false);
        }
        let mut dependencies = self.earlier(self.resource.dependencies());
        self.record.reboot = dependencies.find_map(|record| record.reboot.clone());
        if let Some(id) = self.record.reboot.as_ref().filter(|_| !self.host.is_plan()) {
            self.event.because.push(id.to_string());
            self.event.end(Outcome::Skipped, format!("it waits for the reboot for {id}"));
            return Ok(false);
        }
        if let Body::LeftOut(reason, _) = &self.resource.body {
            self.event.end(Outcome::Skipped, reason);
            return Ok(false);
        }
        for gate in &self.resource.gates {
            if !gate(self.host)? {
                self.event.end(Outcome::Skipped, "left out by `control`");
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Brings one resource to its state, and pays the refreshes that it owes.
    ///
    /// A *debt* is a refresh that this resource owes because another one changed, in this run or an
    /// earlier one. The type's `check` gets the debts as a request to refresh, and answers with the steps
    /// that are needed. Applying performs them and checks again, so that success is never taken on
    /// trust. A plan only assumes them. The debts are cleared last, so any failure leaves them for the
    /// next run.
    ///
    /// For example, `file.conf` changes, and `service.web` subscribes to it:
    ///
    /// 1. In the file's turn, [`Self::make`] first records that the service owes a refresh, then writes.
    /// 2. In the service's turn, that debt makes `check` return a restart, which is performed.
    /// 3. The second `check`, without the debt, finds the service running. Only now is the debt cleared.
    fn converge(&mut self, desired: &dyn Desired) -> Result<()> {
        let causes: Vec<_> = self.earlier(self.resource.subscribes.iter().copied()).collect();
        let mut debts = self.subscriptions.debts(self.index, self.owed);
        // A restart must not pick up a change that failed halfway. That debt stays.
        for broken in causes.iter().filter(|cause| cause.is_broken) {
            debts.retain(|(cause, _)| **cause != *broken.id);
        }
        let mut change = desired.check(self.host, refresh(&debts))?;
        self.host.deny_warning()?;
        if change.steps.is_empty() && !change.is_done {
            // A package may have done the work of a service.
            if !change.originals.is_empty() && !self.host.is_plan() {
                self.note_author(&change);
            }
            // There is nothing to do, unless a cause that the plan could not decide does change.
            if let Some(cause) = causes.iter().find(|cause| cause.outcome == Outcome::Unknown)
                && self.would_change(desired, Some(Refresh { changed_at: None }))?.is_some()
                && self.host.is_plan()
            {
                self.event.because.push(cause.id.to_string());
                return Err(Problem::unknown(format!("will be refreshed if {} changes", cause.id)));
            }
        } else {
            if change.outcome == Outcome::Refreshed {
                self.event.because = debts.iter().map(|(cause, _)| cause.clone()).collect();
                self.event.owed = debts.iter().all(|(_, debt)| debt.is_old);
            }
            self.event.actions = mem::take(&mut change.actions);
            self.event.diff = change.diff.take();
            self.event.writes_secret = change.writes_secret;
            self.warn_of_lost_original(desired);
            self.make(&change)?;
            if !change.is_upkeep {
                self.event.outcome = change.outcome;
                self.event.changed = true;
            }
            if !self.host.is_plan()
                && desired.converges()
                && let Some(rest) = self.would_change(desired, None)?
            {
                self.host.notes.extend(rest.iter().map(|action| format!("still to do: {action}")));
                return Err(Problem::new("it still differs after the change"));
            }
        }
        if change.reboot.is_some() {
            self.event.reboot = change.reboot;
            self.record.reboot = Some(self.resource.id.clone());
            // Only the reboot pays this debt.
            return Ok(());
        }
        // The refresh of a unit counts for its aliases too.
        for name in
            change.also.iter().map(String::as_str).chain(self.subscriptions.name(self.index))
        {
            for (cause, _) in &debts {
                self.owed.set(name, cause, None);
            }
        }
        self.owed.save(self.host)
    }

    fn warn_of_lost_original(&mut self, desired: &dyn Desired) {
        if let Some(whole) = desired.whole_path().filter(|whole| self.is_new && whole.sets_content)
            && let Ok(entry) = self.host.files.entry(whole.path)
            && store::is_too_large(self.host, &entry)
        {
            self.host.note("the old content is larger than 16 MiB, so no undo can bring it back");
        }
    }

    /// Checks again without repeating notes. Returns the actions if there is a difference.
    fn would_change(
        &mut self,
        desired: &dyn Desired,
        refresh: Option<Refresh>,
    ) -> Result<Option<Vec<String>>> {
        let notes = self.host.notes.len();
        let had_warning = self.host.has_warning;
        let change = desired.check(self.host, refresh);
        self.host.notes.truncate(notes);
        self.host.has_warning = had_warning;
        change.map(|change| (!change.steps.is_empty()).then_some(change.actions))
    }

    /// Records the refreshes that a change causes, then performs or assumes its steps.
    fn make(&mut self, change: &Change) -> Result<()> {
        let steps = &change.steps;
        let refreshes = if change.is_bookkeeping || change.is_upkeep {
            BTreeSet::new()
        } else {
            self.subscriptions.consequences(self.index, &change.also)
        };
        let owe = |&(name, cause): &(&str, &str)| self.owed.set(name, cause, Some(Debt::default()));
        let previous: Vec<_> = refreshes.iter().map(owe).collect();
        if self.host.is_plan() {
            for step in steps {
                step.assume(self.host);
            }
            if !change.is_upkeep {
                self.host.pending.change = Some(self.resource.id.clone());
            }
            return Ok(());
        }
        for (name, _) in &refreshes {
            self.owed.reserve(name, self.subscriptions.causes(name));
        }
        let paths = self.resource.paths();
        if let Some(lock) = &self.host.lock {
            lock.note_paths(&paths);
        }
        self.note_author(change);
        if self.host.journal.is_some()
            && change
                .originals
                .iter()
                .any(|it| matches!(it, Original::Package(_) | Original::Service(_)))
        {
            service::before_side_effects(self.host);
        }
        reload::before_change(self.host);
        let result = self.owed.save(self.host).map_err(Problem::harmless).and_then(|()| {
            steps.iter().enumerate().try_for_each(|(done, step)| {
                let result = step.perform(self.host);
                self.host.generation += 1;
                result.map_err(|problem| Problem {
                    is_harmless: problem.is_harmless && done == 0,
                    ..problem
                })
            })
        });
        let is_untouched = result.as_ref().is_err_and(|problem| problem.is_harmless);
        self.record.is_broken = result.is_err() && !is_untouched;
        // A later start proves nothing about a unit file: systemd may have used its old copy.
        let is_unit_file = paths.iter().flatten().any(|name| name == "systemd");
        let debt = if is_unit_file { Debt::default() } else { Debt::now() };
        for ((name, cause), previous) in refreshes.into_iter().zip(previous) {
            self.owed.set(name, cause, if is_untouched { previous } else { Some(debt) });
        }
        result
    }

    /// Tells the journal whose steps follow, and notes the things among them that are not paths.
    fn note_author(&self, change: &Change) {
        let Some(journal) = &self.host.journal else { return };
        let subscribers = self.subscriptions.subscribers_of(self.index);
        let author = author_of(self.resource, self.index, subscribers, self.release);
        let things = &self.resource.things;
        let mut removals: Vec<_> = change.removals.iter().map(|it| (None, it.clone())).collect();
        for thing in things {
            let is_own = |original: &&Original| match original {
                Original::Lines(lines) if things.len() > 1 => thing.key.ends_with(&lines.label),
                _ => true,
            };
            let originals: Vec<_> = change.originals.iter().filter(is_own).cloned().collect();
            if thing.is_present {
                journal.add(Note::Thing {
                    author: author.clone(),
                    key: thing.key.clone(),
                    removal: thing.removal.clone(),
                    creates: change.outcome == Outcome::Created,
                    originals,
                });
            } else {
                removals.extend(originals.into_iter().map(|it| (Some(thing.key.clone()), it)));
            }
        }
        for original in &change.originals {
            if matches!(original, Original::Owners(_)) {
                let original = original.clone();
                journal.add(Note::Beside { author: author.clone(), original, is_sequel: false });
            }
        }
        for (key, original) in removals.into_iter().filter(|_| self.release.is_some()) {
            journal.add(Note::Removal { author: author.clone(), key, original });
        }
        let whole = self.resource.desired().and_then(Desired::whole_path);
        let entry = whole.and_then(|whole| self.host.files.entry(whole.path).ok());
        journal.set_author(author, entry.map(|entry| entry.path));
    }

    fn sum_up(&mut self, members: Range<usize>) -> Result<()> {
        let members: Vec<_> = self.earlier(members).collect();
        self.event.changed = members.iter().any(|it| it.changed && it.is_noop == self.event.noop);
        if let Some(id) = members.iter().find_map(|member| member.failure.as_ref()) {
            let name = if *id == self.resource.id { "a part of it" } else { id };
            return Err(Problem::certain(format!("{name} cannot reach its state")));
        }
        if self.event.changed {
            self.event.outcome = Outcome::Changed;
        } else if members.iter().any(|member| member.outcome == Outcome::Unknown) {
            self.event.end(Outcome::Unknown, "a part of it may change");
        }
        Ok(())
    }

    fn report(&mut self, problem: Problem) {
        let pending = &self.host.pending;
        let may_be_fixed = pending.package.is_some() || pending.opaque.is_some();
        let reason = match problem.kind {
            ProblemKind::Unknown if self.host.is_plan() => problem.message,
            ProblemKind::Host if may_be_fixed => problem.for_now().message,
            _ => {
                self.record.failure = Some(self.resource.id.clone());
                self.host.note_output(problem.output);
                self.host.notes.extend(problem.help.map(|help| format!("help: {help}")));
                return self.event.end(Outcome::Failed, problem.message);
            }
        };
        self.event.end(Outcome::Unknown, reason);
        self.host.pending.change = Some(self.resource.id.clone());
        if let Some(desired) = self.resource.desired() {
            desired.assume_unknown(self.host);
        }
    }

    fn earlier<I: Iterator<Item = usize>>(
        &self,
        indices: I,
    ) -> impl Iterator<Item = &'r Record> + use<'r, I> {
        let records = self.records;
        indices.filter_map(|index| records[index].as_ref())
    }
}

/// Names the packages, any of which may bring what a resource lacks.
fn any_of(packages: &BTreeSet<Rc<str>>) -> Option<Rc<str>> {
    const MAX_NAMED: usize = 4;
    let mut names: Vec<&str> = packages.iter().map(|id| &**id).collect();
    if names.len() > MAX_NAMED {
        return Some("a package that it depends on".into());
    }
    let last = names.pop()?;
    Some(if names.is_empty() {
        last.into()
    } else {
        format!("{} or {last}", names.join(", ")).into()
    })
}

fn refresh(debts: &[(String, Debt)]) -> Option<Refresh> {
    let times = debts.iter().map(|(_, debt)| debt.changed_at.filter(|_| debt.is_old));
    let changed_at = times.reduce(|a, b| Some(a?.max(b?)))?;
    Some(Refresh { changed_at })
}
