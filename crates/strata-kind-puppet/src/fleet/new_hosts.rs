//! Updates a fleet after the facts of some hosts have changed.

use std::sync::Arc;

use hashbrown::HashMap;
use strata_files::Files;
use strata_hiera::{Facts, Store, Tree};

use super::Fleet;
use strata_site::model::{DEFAULT_ENVIRONMENT, HostId, host_name};

impl Fleet {
    /// Returns the fleet for other hosts, while all files are as before. It resolves the levels only for the
    /// hosts that are not [clones](Facts::is_clone_of) of its own.
    ///
    /// With `has_environments`, each host reads the tree of its environment, and otherwise the only one. The result
    /// is `None` if the fleet must be built again, for example because it needs another tree.
    pub fn with_hosts(
        &self,
        hosts: &Arc<[Facts]>,
        has_environments: bool,
        files: &Arc<dyn Files>,
        store: &Arc<Store>,
    ) -> Option<Self> {
        let mut members = vec![Vec::new(); self.parts.len()];
        for (id, host) in (0..).zip(hosts.iter()) {
            let environment = host.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT);
            let is_own = |tree: &Tree| !has_environments || tree.environment() == Some(environment);
            members[self.trees().position(is_own)?].push(id);
        }
        let mut sites = Vec::new();
        for (part, ids) in self.parts.iter().zip(members) {
            if ids.is_empty() {
                return None;
            }
            let old_hosts = part.ids.iter().map(|id| &self.facts[*id as usize]);
            let new_hosts: Vec<_> = ids.iter().map(|id: &HostId| &hosts[*id as usize]).collect();
            let old_ids = old_ids(old_hosts, &new_hosts);
            sites.push((part.site.with_hosts(&new_hosts, &old_ids, files, store)?, ids.into()));
        }
        Some(Self::of_sites(hosts, sites).with_systems(&self.systems))
    }
}

/// For each new host, finds the position of the old one that it is a clone of.
fn old_ids<'f>(old: impl Iterator<Item = &'f Facts>, new: &[&Facts]) -> Vec<Option<HostId>> {
    let mut by_name = HashMap::new();
    for (id, host) in (0..).zip(old) {
        by_name.insert(host_name(host), (id, host));
    }
    let old_id = |host: &&Facts| {
        // Removing the entry keeps two hosts of one name from sharing an id.
        let (id, old) = by_name.remove(host_name(host))?;
        host.is_clone_of(old).then_some(id)
    };
    new.iter().map(old_id).collect()
}
