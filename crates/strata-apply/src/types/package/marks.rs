//! The steps that follow a transaction, or need none: holding, purging and marking as manual.

use super::manager::{Effect, Installed, Manager, Mark, Verb, hide_credentials};
use super::state::{self, Declaration, Packages};
use crate::Outcome;
use crate::change::{Change, Step};
use crate::host::Host;
use crate::problem::Result;
use crate::schema::package::{Ensure, Package};

struct Marking {
    manager: &'static dyn Manager,
    name: String,
    mark: Mark,
}

/// Adds the marks that a resource's own package lacks. `installed` is its state before any step.
pub(super) fn add_own(
    mut change: Change,
    manager: &'static dyn Manager,
    package: &Package,
    installed: &Installed,
    has_transaction: bool,
) -> Change {
    let step = |mark| Marking { manager, name: package.name.clone(), mark };
    if installed.is_automatic && !package.ensure.is_absent() {
        change = change.action("mark as manually installed").step(step(Mark::Manual));
    }
    match (package.hold, installed.is_held) {
        (Some(true), false) => change = change.action("hold").step(step(Mark::Hold)),
        // dpkg drops the hold of a package that it installs.
        (Some(true), true) if has_transaction => change = change.step(step(Mark::Hold)),
        (Some(false), true) => change = change.action("release the hold").step(step(Mark::Release)),
        _ => {}
    }
    if package.ensure == Ensure::Purged && installed.can_be_purged {
        change.outcome = Outcome::Removed;
        change = change.action("purge its configuration").step(step(Mark::Purge));
    }
    change
}

/// Adds the marks for the other declared packages that a transaction changes.
///
/// Their turn may be over. If not, they would count as changed and refresh their subscribers again.
pub(super) fn add_others(
    mut change: Change,
    manager: &'static dyn Manager,
    declared: &[Declaration],
    effects: &[Effect],
) -> Change {
    for Declaration { package, .. } in declared {
        let step = |mark| Marking { manager, name: package.name.clone(), mark };
        // Removals come first, so the last effect says whether the package stays.
        let Some(effect) = effects.iter().rfind(|effect| effect.concerns(&package.name)) else {
            continue;
        };
        if effect.verb == Verb::Remove {
            if package.ensure == Ensure::Purged {
                change = change.step(step(Mark::Purge));
            }
        } else if !package.ensure.is_absent() {
            change = change.step(step(Mark::Manual));
            if package.hold == Some(true) {
                change = change.step(step(Mark::Hold));
            }
        }
    }
    change
}

impl Step for Marking {
    fn perform(&self, host: &mut Host) -> Result<()> {
        // The transaction before this step may have done its work.
        let installed = state::installed(host, self.manager, &self.name)?;
        let is_needed = match self.mark {
            Mark::Manual => installed.is_automatic,
            Mark::Hold => !installed.is_held,
            Mark::Release => installed.is_held,
            Mark::Purge => installed.can_be_purged,
        };
        if !is_needed {
            return Ok(());
        }
        self.manager.mark(host, &self.name, self.mark).map_err(hide_credentials)
    }

    fn assume(&self, host: &mut Host) {
        let packages = host.caches.get::<Packages>();
        packages.of(self.manager).marks.entry(self.name.clone()).or_default().push(self.mark);
        if self.mark == Mark::Purge {
            packages.simulated = Some(host.pending.current.clone());
            host.pending.may_change_anything();
        }
    }
}
