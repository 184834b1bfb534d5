//! Undoes leftovers in the middle of a run.
//!
//! A prune must come after the files, because it takes nothing if one fails. It must come before the
//! services, because a leftover may be what breaks them. So the services *wait*: the run passes them over, prunes, and
//! then gives them their turns.
//!
//! ```text
//! usual order:   file.a, service.web, file.b, file.ready (depends on the service)
//! with a prune:  file.a, file.b, the prune, service.web, file.ready
//! ```

use std::collections::{HashMap, HashSet, VecDeque};

use super::owed::Debt;
use super::{Event, Outcome, Run};
use crate::Mode;
use crate::change::Change;
use crate::host::journal::Note;
use crate::memory::{Doomed, Undo};
use crate::original::Original;
use crate::problem::{ProblemKind, Result};
use crate::source::Resource;
use crate::types::path::PathStep;
use crate::types::{Desired, Subscriber};

/// A prune that is still to come.
pub(super) struct PendingPrune {
    /// For each resource, whether it has its turn after the prune.
    pub(super) waits: Vec<bool>,
    is_rollback: bool,
}

impl Run<'_> {
    /// Decides at the start of a run whether it prunes, and which resources wait for that.
    pub(super) fn prepare_prune(&mut self) -> Result<()> {
        let Some(memory) = &mut self.memory else { return Ok(()) };
        let doomed = memory.doomed(&self.host)?;
        // What a replaced link has led to is a leftover only afterwards.
        let replaces = |resource| !memory.in_the_way_of(resource, &self.host).is_empty();
        let may_prune = memory.owner.prunes || !memory.owner.undone.is_empty();
        if doomed.is_empty() && !(may_prune && self.list.iter().any(replaces)) {
            return Ok(());
        }
        self.prune_hold = self.gap_in_source();
        if self.prune_hold.is_none() {
            let is_rollback = doomed.iter().any(|doomed| doomed.leftover.undone);
            self.pending_prune = Some(PendingPrune {
                waits: self.waiting_resources(&doomed, is_rollback),
                is_rollback,
            });
            self.early_undos = doomed.into_iter().filter(|doomed| doomed.is_early).collect();
        }
        Ok(())
    }

    /// Says why the run does not know or apply all resources of its owner.
    fn gap_in_source(&self) -> Option<String> {
        if !self.host.options.only.is_empty() {
            return Some("a run with `--only` prunes nothing".to_owned());
        }
        if let Some(skipped) = self.list.iter().find(|resource| resource.is_of_unknown_type) {
            return Some(format!(
                "nothing is pruned, because {} is of an unknown type",
                skipped.id
            ));
        }
        let id = self.host.unlisted.as_ref()?;
        Some(format!("nothing is pruned, because the resources of {id} are unknown"))
    }

    fn waiting_resources(&self, doomed: &[Doomed], is_rollback: bool) -> Vec<bool> {
        let subscriber = |resource: &Resource<'_>| resource.desired()?.subscriber();
        if !self.is_whole_host {
            // A manifest keeps its order, so only the services and commands at its end can wait.
            let last_other = self.list.iter().rposition(|resource| subscriber(resource).is_none());
            return (0..self.list.len())
                .map(|index| last_other.is_none_or(|last| index > last))
                .collect();
        }
        let to_refresh: HashSet<_> = doomed
            .iter()
            .flat_map(|doomed| &doomed.author.subscribers)
            .map(String::as_str)
            .collect();
        let mut waits: Vec<bool> = Vec::with_capacity(self.list.len());
        for (index, resource) in self.list.iter().enumerate() {
            let uses_service = match subscriber(resource) {
                Some(Subscriber::Unit(_)) => true,
                // A command or a validator may read the files of a bad release, and fail for them.
                Some(Subscriber::Command) => {
                    is_rollback
                        || !resource.subscribes.is_empty()
                        || self
                            .subscriptions
                            .name(index)
                            .is_some_and(|name| to_refresh.contains(name))
                }
                None => {
                    is_rollback
                        && resource
                            .desired()
                            .and_then(Desired::whole_path)
                            .is_some_and(|it| it.is_validated)
                }
            };
            let follows_one = resource.dependencies().any(|earlier| waits[earlier]);
            waits.push(uses_service || !resource.health_checks.is_empty() || follows_one);
        }
        waits
    }

    /// Gives back the content of the files that the resources are about to edit.
    pub(super) fn undo_early(&mut self) {
        for doomed in std::mem::take(&mut self.early_undos) {
            crate::types::service::reload::before_change(&mut self.host);
            let (event, reason) = self.prune_one(&doomed);
            self.queued.extend(event);
            if let Some((memory, reason)) = self.memory.as_mut().zip(reason) {
                memory.kept.insert(doomed.key, reason);
            }
        }
    }

    /// Undoes the doomed leftovers, unless an earlier resource has failed. Returns an event for each.
    pub(super) fn prune(&mut self, pending: &PendingPrune) -> VecDeque<Event> {
        self.prune_hold = self.failure_before(pending);
        let Some(memory) = self.memory.as_mut().filter(|_| self.prune_hold.is_none()) else {
            return VecDeque::new();
        };
        // The end of the run reports a record that cannot be read.
        let doomed = memory.doomed(&self.host).unwrap_or_default();
        let mut events = VecDeque::new();
        let mut kept = HashMap::new();
        for doomed in doomed.iter().filter(|doomed| !doomed.is_early) {
            if self.host.options.is_interrupted() {
                break;
            }
            if !kept.contains_key(&doomed.key) {
                let (event, reason) = self.prune_one(doomed);
                events.extend(event);
                kept.extend(reason.map(|reason| (doomed.key.clone(), reason)));
            }
            if kept.contains_key(&doomed.key) {
                for needed in &doomed.needs {
                    kept.entry(needed.clone()).or_insert_with(|| doomed.leftover.reason_to_keep());
                }
            }
        }
        if let Some(memory) = &mut self.memory {
            memory.kept.extend(kept);
        }
        self.rehearsal = None;
        self.queue_second_turns();
        events
    }

    fn failure_before(&self, pending: &PendingPrune) -> Option<String> {
        for (resource, record) in self.list.iter().zip(&self.records) {
            // A rollback may be the cure for a package or a user that fails.
            let matters = !pending.is_rollback || !resource.paths().is_empty();
            if matters && record.as_ref().is_some_and(super::Record::is_unfinished) {
                return Some(format!(
                    "nothing is pruned, because {} is not as desired",
                    resource.id
                ));
            }
        }
        None
    }

    /// Returns the event if there is anything to report, and the reason if the leftover stays.
    fn prune_one(&mut self, doomed: &Doomed) -> (Option<Event>, Option<String>) {
        let mut event = Event {
            resource: doomed.leftover.resource.clone(),
            subject: doomed.leftover.subject.clone(),
            actions: vec!["no longer managed".to_owned()],
            ..Event::default()
        };
        self.host.pending.current = doomed.author.resource.as_str().into();
        let result = self.undo(doomed, &mut event);
        event.messages = self.host.take_notes();
        if doomed.author.is_secret {
            event.actions.truncate(1);
            event.messages.clear();
        }
        let mut reason = None;
        match result {
            Ok(()) if !event.changed => return (None, None),
            Ok(()) => self.to_recheck.end = self.list.len(),
            Err(problem) if problem.kind == ProblemKind::Unknown && self.host.is_plan() => {
                event.end(Outcome::Unknown, problem.message);
            }
            Err(problem) => {
                let is_secret = doomed.author.is_secret;
                let message =
                    if is_secret { "cannot prune it".to_owned() } else { problem.message };
                // Only a check or a script has objected, as for a package that would take another along.
                if event.outcome == Outcome::AsDesired || problem.kind == ProblemKind::Declined {
                    return (None, Some(message));
                }
                self.host.note_output(problem.output);
                event.messages.extend(self.host.take_notes().into_iter().filter(|_| !is_secret));
                event.end(Outcome::Failed, &message);
                reason = Some(message);
            }
        }
        (Some(event), reason)
    }

    fn undo(&mut self, doomed: &Doomed, event: &mut Event) -> Result<()> {
        match &doomed.undo {
            Undo::Remove { path, is_tree } => {
                let step = PathStep::Remove { path: path.clone(), with_contents: *is_tree };
                self.make_undo(doomed, Change::new(Outcome::Removed).step(step), event)
            }
            Undo::Restore { originals, refresh, snapshots } => {
                for original in originals {
                    let change =
                        original.check(&mut self.host, &doomed.author.writing, *refresh)?;
                    if change.steps.is_empty() {
                        continue;
                    }
                    // After a kill, no declaration would lead the next run to the temporary file.
                    if let Some((lock, path)) = self.host.lock.as_ref().zip(original.path()) {
                        lock.note_paths(&[path.to_owned()]);
                    }
                    self.make_undo(doomed, change, event)?;
                }
                // A retired user is still there.
                let is_over = !originals.iter().any(|it| matches!(it, Original::Account(_)));
                if let Some(journal) =
                    self.host.journal.as_ref().filter(|_| is_over || *snapshots > 0)
                {
                    journal.add(Note::Undone { key: doomed.key.clone(), snapshots: *snapshots });
                }
                Ok(())
            }
        }
    }

    /// As for any change, the refreshes are on disk first.
    fn make_undo(&mut self, doomed: &Doomed, change: Change, event: &mut Event) -> Result<()> {
        let is_whole = matches!(change.outcome, Outcome::Removed | Outcome::Created);
        event.outcome = if is_whole { change.outcome } else { Outcome::Changed };
        event.actions.extend(change.actions);
        if let Some(diff) = change.diff {
            event.diff.get_or_insert_default().push_str(&diff);
        }
        let cause = &doomed.author.resource;
        let mut earlier_debts = Vec::new();
        for name in doomed.author.subscribers.iter().filter(|name| self.subscriptions.has(name)) {
            let debt = Debt { is_of_prune: true, ..Debt::default() };
            earlier_debts.push((name, self.owed.set(name, cause, Some(debt))));
        }
        self.owed.save(&self.host)?;
        if let Some(journal) = &self.host.journal {
            // A removed path leaves a trace, which names it after a rollback.
            if matches!(doomed.undo, Undo::Restore { .. }) {
                journal
                    .add(Note::Pruned { author: doomed.author.clone(), key: doomed.key.clone() });
            }
            journal.set_author(doomed.author.clone(), doomed.key.path().map(Into::into));
        }
        for step in &change.steps {
            if self.host.is_plan() {
                step.assume(&mut self.host);
                self.host.pending.change = Some(cause.as_str().into());
            } else {
                let result = step.perform(&mut self.host);
                self.host.generation += 1;
                if result.as_ref().is_err_and(|problem| problem.kind == ProblemKind::Declined) {
                    for &(name, debt) in &earlier_debts {
                        self.owed.set(name, cause, debt);
                    }
                }
                result?;
            }
        }
        event.changed = true;
        Ok(())
    }

    /// In a manifest, a subscriber may have had its turn before the prune.
    fn queue_second_turns(&mut self) {
        for index in (0..self.list.len()).rev() {
            let is_over =
                self.records[index].as_ref().is_some_and(super::Record::has_reached_its_state);
            let debts = self.subscriptions.debts(index, &self.owed);
            if is_over
                && self.list[index].mode == Mode::Apply
                && debts.iter().any(|(_, debt)| debt.is_of_prune)
            {
                self.waiting.push_front(index);
            }
        }
    }
}
