//! Removes leftovers in the middle of a run.
//!
//! A prune must come after the files, because it takes nothing if one fails. It must come before the
//! services, because a leftover may be what breaks them. So the services *wait*: the run passes them over, prunes, and
//! then gives them their turns.
//!
//! ```text
//! usual order:   file.a, service.web, file.b, file.ready (depends on the service)
//! with a prune:  file.a, file.b, the prune, service.web, file.ready
//! ```

use std::collections::{HashSet, VecDeque};

use super::owed::Debt;
use super::{Event, Outcome, Run};
use crate::Mode;
use crate::change::Step as _;
use crate::memory::Doomed;
use crate::problem::Result;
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

    /// Removes the doomed leftovers, unless an earlier resource has failed. Returns an event for each.
    pub(super) fn prune(&mut self, pending: &PendingPrune) -> VecDeque<Event> {
        self.prune_hold = self.failure_before(pending);
        let Some(memory) = self.memory.as_mut().filter(|_| self.prune_hold.is_none()) else {
            return VecDeque::new();
        };
        // The end of the run reports a record that cannot be read.
        let doomed = memory.doomed(&self.host).unwrap_or_default();
        let mut events = VecDeque::new();
        for doomed in &doomed {
            if self.host.options.is_interrupted() {
                break;
            }
            events.push_back(self.prune_one(doomed));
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

    fn prune_one(&mut self, doomed: &Doomed) -> Event {
        let mut event = Event {
            resource: doomed.leftover.resource.clone(),
            subject: doomed.leftover.subject.clone(),
            ..Event::default()
        };
        match self.remove(doomed) {
            Ok(()) => {
                event.outcome = Outcome::Removed;
                event.changed = true;
                event.actions.push("no longer managed".to_owned());
                self.to_recheck.end = self.list.len();
            }
            Err(_) if doomed.author.is_secret => event.end(Outcome::Failed, "cannot prune it"),
            Err(problem) => event.end(Outcome::Failed, problem.message),
        }
        event
    }

    /// As for any change, the refreshes are on disk first.
    fn remove(&mut self, doomed: &Doomed) -> Result<()> {
        let cause = &doomed.author.resource;
        for name in doomed.author.subscribers.iter().filter(|name| self.subscriptions.has(name)) {
            self.owed.set(name, cause, Some(Debt { is_of_prune: true, ..Debt::default() }));
        }
        self.owed.save(&self.host)?;
        let step = PathStep::Remove { path: doomed.path.clone(), with_contents: false };
        if self.host.is_plan() {
            step.assume(&mut self.host);
            self.host.pending.change = Some(cause.as_str().into());
            return Ok(());
        }
        if let Some(journal) = &self.host.journal {
            journal.set_author(doomed.author.clone(), Some(doomed.path.clone()));
        }
        self.host.generation += 1;
        step.perform(&mut self.host)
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
