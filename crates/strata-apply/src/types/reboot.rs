//! The `reboot` type.
//!
//! The request is nothing but the refresh that the resource is owed. The record of that has the id of its boot,
//! so any reboot pays it, whoever makes it, and no run can ask twice for one change.

use super::{Desired, Refresh, Subscriber};
use crate::change::{Change, Step};
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::{Outcome, Reboot};

impl Desired for Reboot {
    fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change> {
        let Some(Refresh { changed_at }) = refresh else { return Ok(Change::none()) };
        let has_rebooted = changed_at.is_some_and(|time| time.is_zero());
        // An image is yet to boot.
        if has_rebooted || host.is_image() {
            return Ok(Change::none());
        }
        if crate::run::boot_id().is_none() {
            let problem = Problem::certain("cannot tell one boot of this host from the next");
            return Err(problem.help("mount `/proc`"));
        }
        let change = Change::new(Outcome::Refreshed).action("asks for a reboot").step(Ask);
        Ok(Change { reboot: Some(self.clone()), ..change })
    }

    fn subject(&self) -> Option<String> {
        None
    }

    fn subscriber(&self) -> Option<Subscriber> {
        Some(Subscriber::Command)
    }

    fn converges(&self) -> bool {
        false
    }
}

/// The owed refresh is on the disk already.
struct Ask;

impl Step for Ask {
    fn perform(&self, _: &mut Host) -> Result<()> {
        Ok(())
    }

    fn assume(&self, _: &mut Host) {}
}
