//! Keeps the host's [record](crate::memory) at the start and at the end of a run.

use strata_diagnostics::{Diagnostic, Diagnostics, one_line};

use super::{Event, Outcome, Record, Run, STATE};
use crate::host::journal::Author;
use crate::memory::{Handover, Memory, Reached};
use crate::problem::Problem;
use crate::source::{Owner, OwnerName, Resource};
use crate::types::Desired;
use crate::{Leftover, Mode};

impl<'a> Run<'a> {
    /// Opens the record, follows the user's decisions, checks the project's name, and prepares a prune.
    ///
    /// A record that cannot be read stops only a run that is asked to prune, or has decisions.
    pub(super) fn remember(&mut self, owner: &'a Owner) -> Result<(), Diagnostics> {
        match self.open_record(owner) {
            Ok(Some(refusal)) => return Err(refusal.into()),
            Ok(None) => {}
            Err(problem) if owner.prunes || !owner.decisions.is_empty() => {
                return Err(problem.diagnostic(STATE).into());
            }
            Err(problem) => self.note_record_problem("the leftovers are unknown", problem),
        }
        Ok(())
    }

    /// Returns an error about the project's name, if there is one.
    fn open_record(&mut self, owner: &'a Owner) -> Result<Option<Diagnostic>, Problem> {
        self.host.own_names.push(owner.name.clone());
        let memory = self.memory.insert(Memory::open(owner, self.list, &self.host)?);
        self.host
            .own_names
            .extend(memory.projects_to_take_over().into_iter().map(OwnerName::Project));
        let host = &self.host;
        if let Some(refusal) = memory.unnamed_prune(host) {
            return Ok(Some(refusal));
        }
        if let Some(refusal) = memory.rival_claim(host)? {
            return Ok(Some(refusal));
        }
        for Handover { project, things } in memory.take_over(host)? {
            let action = format!("taken over from `{}`", one_line(&project));
            self.queued.extend(events_of_record(things, &action));
        }

        let mut forgotten = memory.forget_as_missed(host)?;
        for pattern in &owner.decisions.forget {
            let matching = memory.forget(pattern, host)?;
            if matching.is_empty() {
                self.unused_forget.get_or_insert(pattern);
            }
            forgotten.extend(matching);
        }
        self.queued.extend(events_of_record(forgotten, "forgotten; it stays on the host"));

        if let Some(refusal) = memory.foreign_prune(host)? {
            return Ok(Some(refusal));
        }
        self.prepare_prune()?;
        Ok(None)
    }

    /// Finds the leftovers, and saves the record of an application. It does nothing the second time.
    pub(super) fn finish_record(&mut self) {
        let Some(memory) = self.memory.as_mut().filter(|_| self.leftovers.is_none()) else {
            return;
        };
        let release = memory.owner.release;
        let has_reached = |index: &usize| {
            self.list[*index].mode == Mode::Apply
                && self.records[*index].as_ref().is_some_and(Record::has_reached_its_state)
        };
        let is_whole = (0..self.list.len())
            .all(|index| has_reached(&index) || self.list[index].desired().is_none());
        let list = self.list;
        let reached = (0..list.len()).filter(has_reached).map(|index| Reached {
            resource: &list[index],
            author: author_of(
                &list[index],
                index,
                self.subscriptions.subscribers_of(index),
                release,
            ),
        });
        let found = memory.finish(&self.host, reached, is_whole, self.prune_hold.as_deref());
        self.leftovers = Some(Vec::new());
        match found {
            Ok(leftovers) => self.leftovers = Some(leftovers),
            Err(problem) => self.note_record_problem("the leftovers are unknown", problem),
        }
        if !self.host.is_plan() {
            self.save_record();
        }
    }

    fn note_record_problem(&mut self, what: &str, problem: Problem) {
        let warning = Diagnostic::warning(STATE, format!("{what}: {}", problem.message));
        self.record_warning.get_or_insert(Diagnostic { hint: problem.help, ..warning });
    }

    /// After the last event: what has left the configuration, and is still on the host.
    pub fn leftovers(&self) -> &[Leftover] {
        self.leftovers.as_deref().unwrap_or_default()
    }

    /// After the last event: why the host's record could not be read or saved.
    pub const fn record_warning(&self) -> Option<&Diagnostic> {
        self.record_warning.as_ref()
    }

    /// Returns a pattern of [`Decisions::forget`](crate::Decisions::forget) that matches no leftover.
    pub const fn unused_forget_pattern(&self) -> Option<&str> {
        self.unused_forget
    }

    /// After a plan: whether an application would change the host's record.
    pub fn has_outdated_record(&self) -> bool {
        self.memory.as_ref().is_some_and(Memory::is_unsaved)
    }

    /// Saves the record. After a plan, call it only with the lock, and only if nothing is to change.
    pub fn save_record(&mut self) {
        if let Some(Err(problem)) = self.memory.as_mut().map(|memory| memory.save(&self.host)) {
            self.note_record_problem("the host has no record of these resources", problem);
        }
    }
}

/// Reports a change of the record alone.
fn events_of_record(things: Vec<Leftover>, action: &str) -> impl Iterator<Item = Event> {
    things.into_iter().map(|Leftover { resource, subject, .. }| Event {
        resource,
        subject,
        outcome: Outcome::Changed,
        changed: true,
        actions: vec![action.to_owned()],
        ..Event::default()
    })
}

pub(super) fn author_of(
    resource: &Resource<'_>,
    position: usize,
    subscribers: Vec<String>,
    release: Option<u64>,
) -> Author {
    let is_secret =
        resource.paths().iter().any(|path| resource.secrets.occur_in(&path.to_string_lossy()));
    Author {
        resource: resource.id.to_string(),
        release,
        subscribers,
        is_secret,
        position,
        declaration: resource.declaration(),
        properties: resource.desired().map_or_default(Desired::properties),
        writing: resource.desired().map_or_default(Desired::writing),
        replaces_files: resource.desired().is_some_and(Desired::replaces_files),
        is_undo: false,
    }
}
