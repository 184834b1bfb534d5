//! [`Asked`]: one key of a fleet, ready for lookups.

use strata_diagnostics::Diagnostics;
use strata_value::Value;

use crate::model::hosts::Column;
use crate::model::{Doubt, HostAnswer, HostId, State};

/// Who decides how a key is merged.
#[derive(Clone, Copy)]
pub enum Merging<'v> {
    /// The data decides, in `lookup_options`, the manifest or the document.
    OfData,
    /// The Puppet code that reads the key, and else the data.
    OfCode,
    /// The caller gives the merge, as with `--merge`.
    Given(&'v Value),
}

impl<'v> From<Option<&'v Value>> for Merging<'v> {
    fn from(merge: Option<&'v Value>) -> Self {
        merge.map_or(Self::OfData, Self::Given)
    }
}

/// One key of a fleet.
pub trait Asked {
    /// Divides all hosts into groups that get the same state for the same reasons.
    fn groups(&self) -> Vec<Vec<HostId>>;

    /// Looks up the key, and marks its secrets.
    fn state(&self, host: HostId) -> State;

    /// Whether the key's whole value is a secret.
    fn is_secret(&self) -> bool;

    /// Says why a host may get another result.
    fn doubts(&self, host: HostId) -> Vec<Doubt>;

    /// Returns an error for each doubt that [makes the value unknown](Doubt::makes_unknown). It may evaluate the host again.
    fn reasons(&self, _host: HostId) -> Diagnostics {
        Diagnostics::new()
    }
}

impl dyn Asked + '_ {
    pub fn answer(&self, host: HostId) -> HostAnswer {
        HostAnswer { state: self.state(host), doubts: self.doubts(host) }
    }

    /// Gives each host the number of its group.
    pub fn column(&self) -> Column {
        let groups = self.groups();
        let mut column = vec![0; groups.iter().map(Vec::len).sum()];
        for (number, group) in (0..).zip(groups) {
            for host in group {
                column[host as usize] = number;
            }
        }
        column.into()
    }
}
