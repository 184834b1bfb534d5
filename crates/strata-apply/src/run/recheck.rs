//! The last look of a run that changed something.
//!
//! A package, a command or another resource can undo a resource whose turn is over. So the run checks each of those once
//! more, and reports it as failed if it differs now. It does not change it again, because the two
//! could go on undoing each other.

use super::{Event, Outcome, Run};
use crate::Mode;
use crate::problem::ProblemKind;
use crate::schema::claims::Thing;
use crate::types::Desired;

impl Run<'_> {
    /// Returns an event if a resource is no longer as desired.
    pub(super) fn recheck(&mut self, index: usize) -> Option<Event> {
        let resource = &self.list[index];
        let desired = resource.desired().filter(|desired| desired.converges())?;
        // After a command or a package, a plan knows too little to contradict itself.
        let is_due = resource.mode == Mode::Apply
            && self.records[index].as_ref()?.has_reached_its_state()
            && self.host.pending.opaque.is_none();
        if !is_due {
            return None;
        }
        self.host.pending.current = resource.id.clone();
        self.host.secret_names = resource.secrets.clone();
        let result = desired.check(&mut self.host, None);
        self.host.take_notes();
        let mut messages = match result {
            Ok(change) if change.steps.is_empty() || change.is_upkeep => return None,
            Ok(change) => change.actions.iter().map(|it| format!("still to do: {it}")).collect(),
            Err(problem) if problem.kind == ProblemKind::Unknown => return None,
            Err(problem) => vec![problem.message],
        };
        if self.is_superseded(index) {
            return None;
        }
        messages.push(
            "help: make it depend on the resource that changes it, or make the two agree"
                .to_owned(),
        );
        let mut event = Event { messages, ..Event::second(resource) };
        event.end(Outcome::Failed, "a later change of this run undoes it");
        event.hide(resource);
        Some(event)
    }

    /// In a manifest, the last resource that names a thing describes it.
    fn is_superseded(&self, index: usize) -> bool {
        let subject = self.list[index].desired().and_then(Desired::subject);
        let paths = self.list[index].paths();
        let takes_over = |later: usize| {
            let Some(desired) = self.list[later].desired() else { return false };
            let claims = desired.claims();
            let mut removed = claims.removes.iter().filter_map(Thing::path);
            let mut provided = claims.provides.iter().filter_map(Thing::path);
            desired.subject() == subject
                || removed.any(|gone| paths.iter().any(|path| path.starts_with(gone)))
                || provided.any(|made| paths.iter().any(|path| made.starts_with(path)))
        };
        !self.is_whole_host && (index + 1..self.list.len()).any(takes_over)
    }
}
