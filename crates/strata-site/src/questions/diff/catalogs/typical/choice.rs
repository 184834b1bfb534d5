//! Picks the samples to evaluate in a large site.
//!
//! A sample is *near* if the names in its code or data lead to the change. The near ones come first, and among them
//! one of each node definition. The others are evaluated only if all of them fit in the budget. That is counted in
//! resources, so the result does not depend on the machine.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;

use hashbrown::HashMap;
use strata_value::Value;

use super::Examples;
use crate::kinds::puppet::Site;
use crate::kinds::puppet::catalog::Catalog;
use crate::model::HostId;
use crate::model::marks::has_leaf;
use crate::questions::diff::remainder;

/// So many samples are always evaluated.
pub(in crate::questions::diff::catalogs) const FEW_SAMPLES: usize = 200;

/// The budget for the catalogs of one side.
const MAX_RESOURCES: usize = 60_000;

const FIRST_HOSTS: usize = 2;

/// Estimates the work for a catalog, in resources. A lookup that runs Ruby takes as long as many.
pub(super) fn work_of(site: &Site, catalog: &Catalog) -> usize {
    const OF_A_LOOKUP_IN_RUBY: usize = 40;
    let in_ruby =
        if site.interpreted_levels().next().is_some() { catalog.lookups.len() } else { 0 };
    catalog.resources.len() + OF_A_LOOKUP_IN_RUBY * in_ruby
}

impl Examples<'_> {
    /// Passes hosts to `evaluate`, a few at a time. Returns the near ones that are left out.
    pub(super) fn evaluate_some(
        &self,
        hosts: &[HostId],
        mut evaluate: impl FnMut(&[HostId]),
    ) -> Vec<HostId> {
        if self.fleet().hosts().len() <= FEW_SAMPLES || hosts.len() <= FIRST_HOSTS {
            evaluate(hosts);
            return Vec::new();
        }
        let distances = self.distances();
        let (mut near, mut far): (Vec<_>, Vec<_>) =
            hosts.iter().partition(|it| distances.contains_key(*it));
        let mut counts: HashMap<_, usize> = HashMap::new();
        let mut ranks = HashMap::new();
        for &host in &near {
            let count = counts.entry(&self.fleet().typical_hosts[host as usize].node).or_default();
            *count += 1;
            ranks.insert(host, (*count, distances[&host]));
        }
        near.sort_by_key(|host| ranks[host]);

        while !near.is_empty() && self.has_room_for(0) {
            evaluate(near.drain(..near.len().min(self.next_count())).as_slice());
        }
        while !far.is_empty() && self.has_room_for(far.len()) {
            evaluate(far.drain(..far.len().min(self.next_count())).as_slice());
        }
        near.sort_unstable();
        near
    }

    /// Returns how many hosts to evaluate next: twice as many in all, if that fits.
    fn next_count(&self) -> usize {
        let so_far = self.work[1].load(Relaxed);
        let mut counts = (FIRST_HOSTS..=so_far).rev();
        counts.find(|it| self.has_room_for(*it)).unwrap_or(FIRST_HOSTS)
    }

    /// Whether the budget allows so many more hosts like those so far.
    pub(in crate::questions::diff::catalogs) fn has_room_for(&self, more: usize) -> bool {
        let [resources, hosts] = self.work.each_ref().map(|it| it.load(Relaxed));
        self.fleet().hosts().len() <= FEW_SAMPLES
            || resources + more * (resources / hosts.max(1)) < MAX_RESOURCES
    }

    /// Returns the near hosts, each with the number of steps from its classes to the change.
    fn distances(&self) -> BTreeMap<HostId, usize> {
        let mut all = BTreeMap::new();
        for (at, part) in self.fleet().parts.iter().enumerate() {
            let code = self.code.iter().filter(|it| it.part == at);
            let owners: BTreeSet<_> =
                code.flat_map(|it| it.lines.iter().map(|line| it.owner_of(line))).collect();
            all.extend(self.leading_to(at, owners));

            for (path, name) in &self.files.data {
                let keys = remainder::changed_keys(self.files, path, name).into_iter();
                let users =
                    self.leading_to(at, keys.filter_map(strata_value::Key::as_str).collect());
                // A custom function may find a file that no path names.
                let mut readers = self.readers_of(at, name);
                if readers.is_empty() {
                    readers =
                        part.ids.iter().copied().filter(|it| users.contains_key(it)).collect();
                }
                if readers.iter().any(|it| users.contains_key(it)) {
                    readers.retain(|it| users.contains_key(it));
                }
                all.extend(readers.into_iter().map(|host| (host, 0)));
            }
        }
        all
    }

    pub(super) fn readers_of(&self, part: usize, name: &str) -> Vec<HostId> {
        let mut hosts = Vec::new();
        for part in self.files.fleets.map(|it| &it.parts[part]) {
            let hierarchy = &part.site.hierarchy;
            for source in hierarchy.sources.iter().filter(|it| it.slot.is_certain) {
                if source.file.is_some_and(|it| hierarchy.files[it].text.name() == name) {
                    hosts.extend(part.in_fleet(&source.hosts));
                }
            }
        }
        hosts
    }

    /// Returns the hosts whose node definitions, classes or data lead to some names.
    fn leading_to(&self, at: usize, names: BTreeSet<&str>) -> BTreeMap<HostId, usize> {
        let part = &self.fleet().parts[at];
        let distances = self.uses(at).leading_to(names.into_iter());
        let mut hosts = BTreeMap::new();
        let hierarchy = &part.site.hierarchy;
        let is_class = |it: &Value| {
            it.as_str()
                .is_some_and(|it| distances.contains_key(it) && part.site.code.class(it).is_some())
        };
        for source in hierarchy.sources.iter().filter(|it| it.slot.is_certain) {
            if source.file.is_some_and(|it| {
                hierarchy.files[it].map.iter().any(|it| has_leaf(&it.value, &is_class))
            }) {
                // A host with a node definition of its own has its classes there.
                let readers = part.in_fleet(&source.hosts).into_iter();
                let readers =
                    readers.filter(|it| self.fleet().typical_hosts[*it as usize].node.is_none());
                hosts.extend(readers.map(|it| (it, usize::MAX)));
            }
        }
        for &id in part.ids.iter() {
            let host = &self.fleet().typical_hosts[id as usize];
            let node = format!("node {}", host.node.as_deref().unwrap_or("default"));
            let roots = host.classes.iter().map(String::as_str).chain([node.as_str(), ""]);
            hosts.extend(roots.filter_map(|it| distances.get(it)).min().map(|it| (id, *it)));
        }
        hosts
    }
}
