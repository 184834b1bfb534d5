//! Accounts for the hosts of `strata-hosts.yaml`, which each revision may list differently.

use std::collections::BTreeMap;

use strata_files::{DiffSide, OldAndNew};
use strata_value::{Map, Value};

use super::Ledger;
use crate::diff::compare::compare;
use crate::diff::edit::{Edit, Kind, WHOLE_HOST};
use crate::diff::group::{Group, GroupCollector};
use crate::diff::tally::Tally;
use crate::model::{HostId, State};

/// The key under which a diff shows the changed facts of a listed host.
pub(crate) const FACTS: &str = "facts";

/// The facts of each listed host. A side has `None` if its list lacks the host.
#[derive(Clone, Default)]
pub struct ListedHosts(BTreeMap<HostId, OldAndNew<Option<Map>>>);

impl Ledger<'_> {
    /// Says that a host is from a list, and which facts each side lists for it.
    ///
    /// If a side has `None`, the host is new or retired. A listed host never becomes so in any other way.
    pub fn set_listed_facts(&mut self, host: HostId, facts: OldAndNew<Option<Map>>) {
        self.listed.0.insert(host, facts);
    }
}

impl ListedHosts {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn has(&self, host: HostId) -> bool {
        self.0.contains_key(&host)
    }

    /// Whether the two lists say different things about a host.
    pub fn differs(&self, host: HostId) -> bool {
        self.0.get(&host).is_some_and(|facts| facts.old != facts.new)
    }

    /// Lists the hosts that are new or retired, or have other facts.
    pub(crate) fn differing(&self) -> impl Iterator<Item = HostId> {
        self.0.keys().copied().filter(|host| self.differs(*host))
    }

    /// Returns the side that lists a host, if the other does not.
    pub fn only_side(&self, host: HostId) -> Option<DiffSide> {
        match self.0.get(&host)? {
            OldAndNew { old: None, .. } => Some(DiffSide::New),
            OldAndNew { new: None, .. } => Some(DiffSide::Old),
            _ => None,
        }
    }

    /// Adds the changed facts to the changes of keys. So a changed list is never an empty diff.
    ///
    /// It also adds each new or retired host for which the comparison of `resources` has not said so.
    pub(super) fn add_changes(&self, keys: &mut Vec<Group>, resources: &[Group]) {
        let mut tally = Tally::default();
        for host in self.differing() {
            let edits = match &self.0[&host] {
                OldAndNew { old: Some(old), new: Some(new) } => {
                    let old = State::Value(Value::map(old.clone()));
                    let new = State::Value(Value::map(new.clone()));
                    compare(FACTS, OldAndNew { old: &old, new: &new })
                }
                _ if shows_presence(resources, host) => continue,
                OldAndNew { old, .. } => {
                    let kind = if old.is_none() { Kind::Added } else { Kind::Removed };
                    vec![Edit::whole(WHOLE_HOST, kind, State::Missing, State::Missing)]
                }
            };
            tally.add(&[host], edits, None);
        }
        if tally.len() == 0 {
            return;
        }
        let groups = GroupCollector::default();
        groups.add(tally);
        for Group { hosts, changes } in keys.drain(..) {
            for change in changes {
                groups.add_change(hosts.clone(), change);
            }
        }
        *keys = groups.into_sorted();
    }
}

fn shows_presence(resources: &[Group], host: HostId) -> bool {
    for group in resources {
        if group.hosts.binary_search(&host).is_ok()
            && group.changes.iter().any(|change| change.edit.is_of_presence())
        {
            return true;
        }
    }
    false
}
