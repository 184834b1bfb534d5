//! The result of checking a resource: the steps that remove the difference.

use crate::host::Host;
use crate::original::Original;
use crate::problem::Result;
use crate::{Outcome, Reboot};

/// The difference between a resource and the host. It has no steps if there is none.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
#[derive(Default)]
pub(crate) struct Change {
    pub(crate) outcome: Outcome,
    /// Short phrases for the resource's line, such as `mode 0644 -> 0600`.
    pub(crate) actions: Vec<String>,
    pub(crate) diff: Option<String>,
    /// Whether it writes a secret into a file.
    pub(crate) writes_secret: bool,
    /// The [keys](crate::types::Desired::key) of other things that the steps change on the side.
    pub(crate) also: Vec<String>,
    /// Whether it changes only bookkeeping, so that subscribers need no refresh.
    pub(crate) is_bookkeeping: bool,
    /// Whether it only renews a cache. The resource then counts as desired, and no later one depends on the steps.
    pub(crate) is_upkeep: bool,
    /// Whether an earlier turn of this run has made it, so that it may have no steps.
    pub(crate) is_done: bool,
    /// Set if the change is complete only after a reboot.
    pub(crate) reboot: Option<Reboot>,
    pub(crate) steps: Vec<Box<dyn Step>>,
    /// What the steps replace, other than whole paths. The journal notes those by itself.
    pub(crate) originals: Vec<Original>,
    /// What the steps remove on the side, as `exclusive` does. Only a rollback brings that back.
    pub(crate) removals: Vec<Original>,
}

impl Change {
    pub(crate) fn none() -> Self {
        Self::new(Outcome::AsDesired)
    }

    pub(crate) fn new(outcome: Outcome) -> Self {
        Self { outcome, ..Self::default() }
    }

    pub(crate) fn action(mut self, action: impl Into<String>) -> Self {
        self.actions.push(action.into());
        self
    }

    pub(crate) fn replacing(mut self, originals: impl IntoIterator<Item = Original>) -> Self {
        self.originals.extend(originals);
        self
    }

    pub(crate) fn step(mut self, step: impl Step + 'static) -> Self {
        self.steps.push(Box::new(step));
        self
    }
}

/// One modification of the host.
pub(crate) trait Step {
    /// Makes the modification. A plan never calls this.
    fn perform(&self, host: &mut Host) -> Result<()>;

    /// Records the effects in memory, for the rest of a plan.
    fn assume(&self, host: &mut Host);
}
