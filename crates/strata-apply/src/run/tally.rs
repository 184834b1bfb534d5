//! Counts the outcomes of a run.

use super::{Event, Outcome};

/// The outcome of each resource so far.
#[derive(Clone, Debug, Default)]
pub struct Tally {
    outcomes: Vec<(String, Outcome)>,
    changes: usize,
}

impl Tally {
    /// A [second event](Event::is_recheck) replaces the first. A change that is only reported counts as skipped.
    pub fn add(&mut self, event: &Event) {
        self.changes += usize::from(event.changed && !event.noop);
        if event.is_recheck
            && let Some(at) = self.outcomes.iter().rposition(|(id, _)| *id == event.resource)
        {
            self.outcomes.remove(at);
        }
        let outcome = if event.noop && event.changed { Outcome::Skipped } else { event.outcome };
        self.outcomes.push((event.resource.clone(), outcome));
    }

    /// Counts the resources with an outcome.
    pub fn count(&self, outcome: Outcome) -> usize {
        self.outcomes.iter().filter(|(_, own)| *own == outcome).count()
    }

    /// Counts changes of any kind, including those of resources that then fail.
    pub const fn changes(&self) -> usize {
        self.changes
    }
}
