//! Picks the samples to evaluate in a large site.
//!
//! A sample is *near* if the names in its code or data lead to the change. The near ones come first, and among them
//! one of each node definition. The others are evaluated only if all of them fit in the budget. That is counted in
//! resources, so the result does not depend on the machine.
//!
//! A change of roles is different. A role is chosen by the main manifest or the data, and otherwise declared by its
//! name. So the near samples are all that it reaches, and the budget does not apply to them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;

use hashbrown::HashMap;
use strata_value::Value;

use super::Examples;
use crate::kinds::puppet::Site;
use crate::kinds::puppet::catalog::Catalog;
use crate::kinds::puppet::samples::is_role;
use crate::model::marks::has_leaf;
use crate::model::{HostId, parallel};
use crate::questions::diff::remainder;
use crate::questions::diff::tree_changes::TreeChanges;

/// So many samples are always evaluated. With more, [`MAX_RESOURCES`] applies.
pub(in crate::questions::diff::catalogs) const FEW_SAMPLES: usize = 200;

/// The budget for the catalogs of one side, in resources. The samples that do not fit are reported
/// as not compared.
const MAX_RESOURCES: usize = 60_000;

const FIRST_HOSTS: usize = 2;

/// Estimates the work for a catalog, in resources. A lookup that runs Ruby takes as long as many.
pub(super) fn work_of(site: &Site, catalog: &Catalog) -> usize {
    /// The resources that one lookup counts as, toward [`MAX_RESOURCES`].
    const OF_A_LOOKUP_IN_RUBY: usize = 40;
    let in_ruby =
        if site.interpreted_levels().next().is_some() { catalog.lookups.len() } else { 0 };
    catalog.resources.len() + OF_A_LOOKUP_IN_RUBY * in_ruby
}

/// The samples that were not evaluated.
#[derive(Default)]
pub(super) struct LeftOut {
    pub near: Vec<HostId>,
    /// Those that the change cannot reach.
    pub unreached: BTreeSet<HostId>,
}

impl Examples<'_> {
    /// Passes hosts to `evaluate`, a few at a time.
    pub(super) fn evaluate_some(
        &self,
        hosts: &[HostId],
        has_changed_key: impl Fn(HostId) -> bool,
        mut evaluate: impl FnMut(&[HostId]),
    ) -> LeftOut {
        if self.fleet().hosts().len() <= FEW_SAMPLES || hosts.len() <= FIRST_HOSTS {
            evaluate(hosts);
            return LeftOut::default();
        }
        let mut reached = hosts.to_vec();
        let changes_roles = self.changes_only_roles();
        if changes_roles {
            reached = self.reached_by_roles(hosts, has_changed_key);
        }
        let is_of_one_role = || !self.files.has_other_code && self.have_one_role(hosts);
        if reached.len() <= FEW_SAMPLES && (changes_roles || is_of_one_role()) {
            evaluate(&reached);
            let others = hosts.iter().copied().filter(|it| !reached.contains(it)).collect();
            return LeftOut { unreached: others, near: Vec::new() };
        }
        LeftOut { near: self.evaluate_nearest(hosts, evaluate), ..LeftOut::default() }
    }

    /// Returns the near hosts that do not fit in the budget.
    fn evaluate_nearest(
        &self,
        hosts: &[HostId],
        mut evaluate: impl FnMut(&[HostId]),
    ) -> Vec<HostId> {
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

    /// Whether code has changed, and all of that is in the classes of roles.
    fn changes_only_roles(&self) -> bool {
        let is_of_role = |identity: &&str| {
            let mut all = self.code.iter().filter(|it| it.identity == *identity).peekable();
            all.peek().is_some()
                && all.all(|it| it.lines.iter().all(|line| is_role(it.owner_of(line))))
        };
        let TreeChanges { pending, hierarchies, loaded, foreign, readers, .. } = self.files;
        !pending.is_empty()
            && pending.keys().all(is_of_role)
            && readers.is_some()
            && hierarchies.is_empty()
            && loaded.is_empty()
            && foreign.is_empty()
            && !self.files.has_other_files
    }

    /// Lists the hosts that read changed data, or whose data or first classes may lead to the changed roles.
    fn reached_by_roles(
        &self,
        hosts: &[HostId],
        has_changed_key: impl Fn(HostId) -> bool,
    ) -> Vec<HostId> {
        let mut reached: BTreeSet<_> = self.distances().into_keys().collect();
        reached.extend(self.files.readers.iter().flatten());
        for (at, part) in self.fleet().parts.iter().enumerate() {
            let distances = self.uses(at).leading_to(self.owners(at).into_iter());
            reached.extend(self.naming_in_data(at, &distances));
            let may_lead_there = |class: &Value| {
                let name = class.as_str().map(|it| it.trim_start_matches("::").to_lowercase());
                name.is_none_or(|it| distances.contains_key(&*it))
            };
            let answers = parallel::map_deep(&part.ids, |id| {
                self.first_classes(*id).iter().any(may_lead_there).then_some(*id)
            });
            reached.extend(answers.into_iter().flatten());
        }
        hosts.iter().copied().filter(|it| reached.contains(it) || has_changed_key(*it)).collect()
    }

    fn have_one_role(&self, hosts: &[HostId]) -> bool {
        let roles = parallel::map_deep(hosts, |id| {
            let classes = self.first_classes(*id);
            let names = classes.iter().filter_map(Value::as_str);
            names.filter(|it| is_role(it)).map(str::to_owned).collect::<BTreeSet<_>>()
        });
        let stated: Vec<_> = roles.iter().filter(|it| !it.is_empty()).collect();
        stated.first().is_some_and(|first| stated.iter().all(|it| it == first))
            && stated.len() + FIRST_HOSTS >= hosts.len()
    }

    /// Lists the classes that the main manifest or a classifier declares for a host. They may be opaque.
    fn first_classes(&self, host: HostId) -> Vec<Value> {
        let facts = &self.fleet().facts[host as usize];
        let mut classes = self.fleet().place(host).0.site.first_classes(facts).0;
        classes.extend(facts.classes().iter().map(|it| it.key.to_value()));
        classes
    }

    /// Names the definitions that have changed lines.
    fn owners(&self, part: usize) -> BTreeSet<&str> {
        let code = self.code.iter().filter(|it| it.part == part);
        code.flat_map(|it| it.lines.iter().map(|line| it.owner_of(line))).collect()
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
            all.extend(self.leading_to(at, self.owners(at)));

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
        // A host with a node definition of its own has its classes there.
        let readers = self.naming_in_data(at, &distances).into_iter();
        let readers = readers.filter(|it| self.fleet().typical_hosts[*it as usize].node.is_none());
        let mut hosts: BTreeMap<_, _> = readers.map(|it| (it, usize::MAX)).collect();
        for &id in part.ids.iter() {
            let host = &self.fleet().typical_hosts[id as usize];
            let node = format!("node {}", host.node.as_deref().unwrap_or("default"));
            let roots = host.classes.iter().map(String::as_str).chain([node.as_str(), ""]);
            hosts.extend(roots.filter_map(|it| distances.get(it)).min().map(|it| (id, *it)));
        }
        hosts
    }

    /// Lists the hosts that read a file with the name of one of some classes.
    fn naming_in_data(&self, at: usize, classes: &HashMap<&str, usize>) -> Vec<HostId> {
        let part = &self.fleet().parts[at];
        let hierarchy = &part.site.hierarchy;
        let is_class = |it: &Value| {
            it.as_str()
                .is_some_and(|it| classes.contains_key(it) && part.site.code.class(it).is_some())
        };
        let mut hosts = Vec::new();
        for source in hierarchy.sources.iter().filter(|it| it.slot.is_certain) {
            if source.file.is_some_and(|it| {
                hierarchy.files[it].map.iter().any(|it| has_leaf(&it.value, &is_class))
            }) {
                hosts.extend(part.in_fleet(&source.hosts));
            }
        }
        hosts
    }
}
