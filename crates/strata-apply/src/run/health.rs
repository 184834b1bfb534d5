//! The health checks that a finished run has no current answer from.

use std::mem;

use super::{Event, Outcome, Run};

impl Run<'_> {
    /// Runs health checks after the last event, and returns an event for each resource that has news.
    ///
    /// After a plan, it checks the resources that are as desired. After applying, it checks those whose
    /// turn came before the last change, which may have broken them.
    pub fn check_health(&mut self) -> Vec<Event> {
        let is_plan = self.host.is_plan();
        let mut events = Vec::new();
        for (index, resource) in self.list.iter().enumerate() {
            let Some(record) = &self.records[index] else { continue };
            let is_due = if is_plan {
                record.outcome == Outcome::AsDesired
            } else {
                record.has_reached_its_state() && index < self.to_recheck.end
            };
            if !is_due || resource.health_checks.is_empty() || self.host.options.is_interrupted() {
                continue;
            }
            let host = &mut self.host;
            host.pending.current = resource.id.clone();
            host.secret_names = resource.secrets.clone();
            let mut event = Event::second(resource);
            let mut checks = resource.health_checks.iter();
            if let Err(problem) = checks.try_for_each(|check| check.run(host, &mut event.health)) {
                host.note_output(problem.output);
                event.end(Outcome::Failed, problem.message);
            }
            event.messages = mem::take(&mut host.notes);
            event.hide(&resource.secrets);
            // A run has shown the warnings in the resource's turn.
            if event.outcome == Outcome::Failed || is_plan && !event.messages.is_empty() {
                events.push(event);
            }
        }
        events
    }

    /// After a plan, tries each health check once, also for the resources that will change.
    ///
    /// A failure is only a hint, because the check may need those changes.
    pub fn seems_healthy(&mut self) -> bool {
        for (resource, record) in self.list.iter().zip(&self.records) {
            let outcome = record.as_ref().map(|record| record.outcome);
            if matches!(outcome, None | Some(Outcome::Created | Outcome::Removed)) {
                continue;
            }
            for check in &resource.health_checks {
                if !self.host.run(&check.command).is_ok_and(|output| output.status == 0) {
                    return false;
                }
            }
        }
        true
    }
}
