//! Indexes the changed keys by host, so that the comparison of a host's catalogs knows which keys differ for it.
//!
//! A *root key* is a key without its subkeys: `users` for `users.root.shell`.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashSet;
use strata_site::diff::Group;
use strata_site::model::HostId;

use super::host::HostOutcome;

/// The root keys that change, by host.
pub(super) struct ChangedKeys<'d> {
    keys_by_group: Vec<HashSet<&'d str>>,
    /// For each host, the positions of its groups.
    groups_by_host: Vec<Vec<usize>>,
    /// The keys that only may change, each with its hosts in ascending order.
    possible: &'d BTreeMap<String, Vec<HostId>>,
}

impl<'d> ChangedKeys<'d> {
    pub(super) fn new(
        groups: &'d [Group],
        possible: &'d BTreeMap<String, Vec<HostId>>,
        host_count: usize,
    ) -> Self {
        let mut keys_by_group = Vec::new();
        let mut groups_by_host = vec![Vec::new(); host_count];
        for (position, group) in groups.iter().enumerate() {
            let keys = group.changes.iter().map(|change| change.edit.key.as_str());
            keys_by_group.push(keys.collect());
            for host in &group.hosts {
                groups_by_host[*host as usize].push(position);
            }
        }
        Self { keys_by_group, groups_by_host, possible }
    }

    /// Lists the keys that change for a host, or may change.
    pub(super) fn of(&self, host: HostId) -> HashSet<&'d str> {
        let mut keys = HashSet::new();
        for group in &self.groups_by_host[host as usize] {
            keys.extend(self.keys_by_group[*group].iter().copied());
        }
        for (key, hosts) in self.possible {
            if hosts.binary_search(&host).is_ok() {
                keys.insert(key.as_str());
            }
        }
        keys
    }

    /// Whether some key changes for a host for certain.
    pub(super) fn has_certain_change(&self, host: HostId) -> bool {
        !self.groups_by_host[host as usize].is_empty()
    }

    /// Lists the keys that take effect on none of their hosts.
    pub(super) fn idle_everywhere(
        &self,
        outcomes: &BTreeMap<HostId, HostOutcome>,
    ) -> BTreeSet<&'d str> {
        let mut idle_somewhere = BTreeSet::new();
        let mut effective_somewhere = BTreeSet::new();
        for (id, outcome) in outcomes {
            for key in self.of(*id) {
                if outcome.is_idle(key) {
                    idle_somewhere.insert(key);
                } else {
                    effective_somewhere.insert(key);
                }
            }
        }
        idle_somewhere.difference(&effective_somewhere).copied().collect()
    }
}
