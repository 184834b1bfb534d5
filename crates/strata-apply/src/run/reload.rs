//! Reports the [reload of systemd](reload) at the end of a run.

use super::{Event, Outcome, Run};
use crate::types::service::reload;

impl Run<'_> {
    /// Returns an event only for a failure, because a reload is part of the change that has caused it.
    pub(super) fn reload_systemd(&mut self) -> Option<Event> {
        let problem = reload::finish(&mut self.host).err()?;
        self.host.note_output(problem.output);
        self.host.note("help: unit files have changed, so the next run tries again");
        let mut event = Event {
            resource: "systemd".to_owned(),
            subject: Some("daemon-reload".to_owned()),
            messages: self.host.take_notes(),
            ..Event::default()
        };
        event.end(Outcome::Failed, problem.message);
        Some(event)
    }
}
