//! The health checks outside of a resource's turn.

use super::{Event, Outcome, Run};

impl Run<'_> {
    /// After a plan, runs the health checks of the resources that are as desired. Returns those with news.
    pub fn check_health(&mut self) -> Vec<Event> {
        let mut events = Vec::new();
        for index in 0..self.list.len() {
            let outcome = self.records[index].as_ref().map(|record| record.outcome);
            if outcome == Some(Outcome::AsDesired) && !self.host.options.is_interrupted() {
                events.extend(self.health_of(index));
            }
        }
        events
    }

    /// Returns an event if a later change of the run has broken a resource.
    ///
    /// A manifest is a sequence of steps, so its checks speak only for their own turn.
    pub(super) fn recheck_health(&mut self, index: usize) -> Option<Event> {
        let has_passed = self.records[index].as_ref()?.has_reached_its_state();
        if !has_passed || !self.is_whole_host || self.host.is_plan() {
            return None;
        }
        // The resource's turn has shown any warnings.
        self.health_of(index).filter(|event| event.outcome == Outcome::Failed)
    }

    /// Returns an event if a check fails or warns.
    fn health_of(&mut self, index: usize) -> Option<Event> {
        let resource = &self.list[index];
        if resource.health_checks.is_empty() {
            return None;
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
        event.messages = host.take_notes();
        event.hide(resource);
        (event.outcome == Outcome::Failed || !event.messages.is_empty()).then_some(event)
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
