//! [`Asked`]: one key of a fleet, ready for lookups.

use std::borrow::Cow;
use std::collections::BTreeSet;

use strata_value::Value;

use crate::model::hosts::Column;
use crate::{HostId, State};

/// Who decides how a key is merged.
#[derive(Clone, Copy)]
pub enum Merging<'v> {
    /// `lookup_options`, the manifest or the document.
    OfData,
    /// The Puppet code that reads the key, and else the data.
    OfCode,
    /// The question.
    Given(&'v Value),
}

impl<'v> From<Option<&'v Value>> for Merging<'v> {
    fn from(merge: Option<&'v Value>) -> Self {
        merge.map_or(Self::OfData, Self::Given)
    }
}

/// One key of a fleet. The methods with a default are for samples.
pub trait Asked {
    /// Divides all hosts into groups that get the same state for the same reasons.
    fn groups(&self) -> Vec<Vec<HostId>>;

    /// Looks up the key, and marks its secrets.
    fn state(&self, host: HostId) -> State;

    /// Whether the key's whole value is a secret.
    fn is_secret(&self) -> bool;

    /// Gives each host the number of its group.
    fn column(&self) -> Column {
        let groups = self.groups();
        let mut column = vec![0; groups.iter().map(Vec::len).sum()];
        for (number, group) in (0..).zip(groups) {
            for host in group {
                column[host as usize] = number;
            }
        }
        column.into()
    }

    /// Lists the unknown variables that may give a host another result.
    fn doubts(&self, _: HostId) -> BTreeSet<Cow<'_, str>> {
        BTreeSet::new()
    }

    /// Whether a host that fits a sample may get another result.
    fn is_in_doubt(&self, _: HostId) -> bool {
        false
    }

    /// Like [`Self::state`], but unknown if it may be that no host that fits a sample gets this result.
    fn state_to_judge(&self, host: HostId) -> State {
        self.state(host)
    }
}
