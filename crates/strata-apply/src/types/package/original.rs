//! Whether a package was installed.

use serde::{Deserialize, Serialize};

use crate::Outcome;
use crate::change::Change;
use crate::host::Host;
use crate::original::Original;
use crate::problem::{Problem, Result};
use crate::schema::package::{Ensure, Origin, Package, Provider};
use crate::types::Desired as _;

/// Without these, nobody could reach the host to repair it.
const WAYS_IN: [&str; 7] =
    ["doas", "dropbear", "openssh", "openssh-server", "ssh", "strata", "sudo"];

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct PackageOriginal {
    name: String,
    provider: Option<Provider>,
    was_installed: bool,
}

impl Package {
    /// Returns the original for a transaction with this outcome.
    pub(crate) fn original(&self, outcome: Outcome) -> Original {
        if outcome == Outcome::Changed {
            return Original::Lasting("it keeps its new version".to_owned());
        }
        let was_installed = outcome == Outcome::Removed;
        Original::Package(PackageOriginal {
            name: self.name.clone(),
            provider: self.provider,
            was_installed,
        })
    }
}

impl PackageOriginal {
    /// It never purges, and never takes another package along.
    fn desired(&self) -> Package {
        Package {
            name: self.name.clone(),
            ensure: if self.was_installed { Ensure::Present } else { Ensure::Absent },
            provider: self.provider,
            allows_removal: false,
            hold: None,
            origin: Origin::default(),
            binds_earlier: false,
        }
    }

    /// Whether its undo has anything to do. Unlike [`Self::check`], this simulates no transaction.
    pub(crate) fn has_work(&self, host: &mut Host) -> Result<bool> {
        let is_installed = self.desired().has_work(host)?;
        if is_installed && !self.was_installed && WAYS_IN.contains(&&*self.name) {
            return Err(Problem::certain("it is a way into this host"));
        }
        Ok(is_installed != self.was_installed)
    }

    pub(crate) fn check(&self, host: &mut Host) -> Result<Change> {
        if self.has_work(host)? { self.desired().check(host, None) } else { Ok(Change::none()) }
    }
}
