//! Picks the samples to evaluate in a large site.
//!
//! A sample is *near* if the names in its code or data lead to the change. Near samples are evaluated first, starting
//! with one for each node definition, until the *budget* is spent. The other samples are evaluated only if all of them
//! fit in the budget. It is counted in resources, so that the result does not depend on the machine.
//!
//! A role is chosen by the main manifest or the data, or else declared by its name. So if only the classes of roles
//! change, the names tell which samples that reaches. Up to [`FEW_SAMPLES`] of those are evaluated without a budget.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

use hashbrown::HashMap;
use strata_puppet::Catalog;
use strata_site::model::{HostId, parallel};
use strata_value::Value;

use super::TypicalComparison;
use crate::Site;
use crate::diff::catalogs::changed_keys::ChangedKeys;
use crate::samples::is_role;

/// Up to this many samples are always evaluated. With more, [`MAX_RESOURCES`] applies.
pub(crate) const FEW_SAMPLES: usize = 200;

/// The budget for the catalogs of one side, in resources. The samples that do not fit are reported
/// as not compared.
const MAX_RESOURCES: usize = 60_000;

/// The size of the first batch of hosts, which shows how large the catalogs are.
const FIRST_HOSTS: usize = 2;

/// The part of the budget that is spent.
#[derive(Default)]
pub(super) struct WorkDone {
    resources: AtomicUsize,
    hosts: AtomicUsize,
}

impl WorkDone {
    /// Counts the work for a catalog. A lookup that runs Ruby takes as long as many resources.
    pub(super) fn add(&self, site: &Site, catalog: &Catalog) {
        /// The resources that one lookup counts as, toward [`MAX_RESOURCES`].
        const OF_A_LOOKUP_IN_RUBY: usize = 40;
        let mut resources = catalog.resources.len();
        if site.has_level_in_ruby() {
            resources += OF_A_LOOKUP_IN_RUBY * catalog.lookups.len();
        }
        self.resources.fetch_add(resources, Relaxed);
        self.hosts.fetch_add(1, Relaxed);
    }
}

/// The samples that were not evaluated, except for those that are merely far from the change.
#[derive(Default)]
pub(super) struct LeftOut {
    /// The near samples that do not fit in the budget.
    pub near: Vec<HostId>,
    /// The samples that the change cannot reach.
    pub unreached: BTreeSet<HostId>,
}

/// The order in which near samples are evaluated, lowest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct NearRank {
    /// The position among the near samples with the same node definition.
    position_in_node: usize,
    distance: usize,
}

impl TypicalComparison<'_> {
    /// Passes the chosen hosts to `evaluate`, in one or more batches.
    pub(super) fn evaluate_some(
        &self,
        hosts: &[HostId],
        changed_keys: &ChangedKeys<'_>,
        mut evaluate: impl FnMut(&[HostId]),
    ) -> LeftOut {
        if self.has_few_samples() || hosts.len() <= FIRST_HOSTS {
            evaluate(hosts);
            return LeftOut::default();
        }
        if self.changes_only_roles() {
            let reached = self.reached_by_roles(hosts, changed_keys);
            if reached.len() <= FEW_SAMPLES || self.is_gate {
                evaluate(&reached);
                let unreached = hosts.iter().copied().filter(|id| !reached.contains(id)).collect();
                return LeftOut { unreached, near: Vec::new() };
            }
        } else if hosts.len() <= FEW_SAMPLES
            && !self.files.code_may_differ
            && self.have_one_role(hosts)
        {
            // The data of a single role has changed, so all of its samples are evaluated without a budget.
            evaluate(hosts);
            return LeftOut::default();
        }
        if self.is_gate {
            evaluate(&self.reached_for_gate(hosts, changed_keys));
            return LeftOut::default();
        }
        LeftOut { near: self.evaluate_nearest(hosts, evaluate), ..LeftOut::default() }
    }

    /// Evaluates hosts until the budget is spent. Returns the near hosts that do not fit.
    fn evaluate_nearest(
        &self,
        hosts: &[HostId],
        mut evaluate: impl FnMut(&[HostId]),
    ) -> Vec<HostId> {
        let distances = self.distances();
        let (mut near, mut far): (Vec<_>, Vec<_>) =
            hosts.iter().partition(|host| distances.contains_key(*host));
        let mut counts_by_node: HashMap<_, usize> = HashMap::new();
        let mut ranks = HashMap::new();
        for &host in &near {
            let node = &self.fleets.new.typical_hosts[host as usize].node;
            let count = counts_by_node.entry(node).or_default();
            *count += 1;
            ranks.insert(host, NearRank { position_in_node: *count, distance: distances[&host] });
        }
        near.sort_by_key(|host| ranks[host]);

        while !near.is_empty() && self.has_budget_left() {
            let batch_size = near.len().min(self.next_batch_size());
            evaluate(near.drain(..batch_size).as_slice());
        }
        while !far.is_empty() && self.has_room_for(far.len()) {
            let batch_size = far.len().min(self.next_batch_size());
            evaluate(far.drain(..batch_size).as_slice());
        }
        near.sort_unstable();
        near
    }

    /// Whether code has changed, and all of that is in the classes of roles.
    fn changes_only_roles(&self) -> bool {
        let files = self.files;
        !files.pending.is_empty()
            && files.pending.keys().all(|identity| self.is_change_of_roles(identity))
            && files.readers.is_some()
            && files.hierarchies.is_empty()
            && files.loaded.is_empty()
            && files.foreign.is_empty()
            && !files.non_manifests_may_differ
    }

    /// Whether a file is the site's own code, and all its changed lines are in roles.
    fn is_change_of_roles(&self, identity: &str) -> bool {
        let code = self.changed_code.iter().find(|code| code.identity == identity);
        code.is_some_and(|code| code.owners().all(is_role))
    }

    /// Lists the hosts that read changed data, or whose data or first classes may lead to the changed roles.
    fn reached_by_roles(&self, hosts: &[HostId], changed_keys: &ChangedKeys<'_>) -> Vec<HostId> {
        let mut reached: BTreeSet<_> = self.distances().into_keys().collect();
        reached.extend(self.files.readers.iter().flatten());
        for part in 0..self.fleets.new.parts.len() {
            let roles = self.changed_definitions(part);
            reached.extend(self.hosts_with_classes_leading_to(part, roles));
        }
        let is_reached = |id: &HostId| reached.contains(id) || !changed_keys.of(*id).is_empty();
        hosts.iter().copied().filter(is_reached).collect()
    }

    /// Lists the hosts whose data or [first classes](Self::first_classes) may lead to some names.
    pub(super) fn hosts_with_classes_leading_to(
        &self,
        part: usize,
        names: BTreeSet<&str>,
    ) -> Vec<HostId> {
        let distances = self.uses(part).leading_to(names.into_iter());
        let mut hosts = self.hosts_with_class_in_data(part, &distances);
        let ids = &self.fleets.new.parts[part].ids;
        let leads_to_names = parallel::map_deep(ids, |id| {
            self.first_classes(*id).iter().any(|class| may_be_among(class, &distances))
        });
        for (id, leads_to_names) in ids.iter().zip(leads_to_names) {
            if leads_to_names {
                hosts.push(*id);
            }
        }
        hosts
    }

    /// Whether the hosts have the same roles. Up to [`FIRST_HOSTS`] of them may have none.
    fn have_one_role(&self, hosts: &[HostId]) -> bool {
        let mut roles_by_host = parallel::map_deep(hosts, |id| self.roles_of(*id));
        roles_by_host.retain(|roles| !roles.is_empty());
        let Some(first) = roles_by_host.first() else { return false };
        roles_by_host.iter().all(|roles| roles == first)
            && roles_by_host.len() + FIRST_HOSTS >= hosts.len()
    }

    fn roles_of(&self, host: HostId) -> BTreeSet<String> {
        let classes = self.first_classes(host);
        let names = classes.iter().filter_map(Value::as_str);
        names.filter(|name| is_role(name)).map(str::to_owned).collect()
    }

    /// Lists the classes that the main manifest or a classifier declares for a host. They may be opaque.
    fn first_classes(&self, host: HostId) -> Vec<Value> {
        let facts = &self.fleets.new.facts[host as usize];
        let (mut classes, _) = self.fleets.new.site_of(host).first_classes(facts);
        classes.extend(facts.classes().iter().map(|class| class.key.to_value()));
        classes
    }

    /// Returns how many hosts to evaluate next: as many as so far, or as many as still fit.
    fn next_batch_size(&self) -> usize {
        let hosts_so_far = self.work.hosts.load(Relaxed);
        (FIRST_HOSTS..=hosts_so_far).rfind(|size| self.has_room_for(*size)).unwrap_or(FIRST_HOSTS)
    }

    fn has_few_samples(&self) -> bool {
        self.fleets.new.hosts().len() <= FEW_SAMPLES
    }

    pub(super) fn has_budget_left(&self) -> bool {
        self.is_gate || self.has_room_for(0)
    }

    /// Whether the budget allows this many more hosts of the average size so far.
    pub(crate) fn has_room_for(&self, more_hosts: usize) -> bool {
        let resources = self.work.resources.load(Relaxed);
        let per_host = resources / self.work.hosts.load(Relaxed).max(1);
        self.has_few_samples() || resources + more_hosts * per_host < MAX_RESOURCES
    }
}

/// Whether a class has one of some names. An opaque class may have any.
fn may_be_among(class: &Value, names: &HashMap<&str, usize>) -> bool {
    let Some(name) = class.as_str() else { return true };
    names.contains_key(&*name.trim_start_matches("::").to_lowercase())
}
