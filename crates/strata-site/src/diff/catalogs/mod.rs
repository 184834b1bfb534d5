//! Compares what the Puppet code makes of a change. Start with [`Fleet::diff_catalogs`].
//!
//! Suppose that `profile::web::port` changes in `common.yaml`, which 400 hosts read:
//!
//! 1. The keys are compared as for any diff. That gives one edit, for all hosts.
//! 2. `reach` finds the hosts to evaluate: those that read a changed data file, or all if code has changed.
//! 3. `host` compares the two catalogs of each. Three web servers get an edit of `File[/etc/nginx/site.conf]`.
//! 4. `causes` finds that this edit comes from the port.
//! 5. The edit of the key is split. It takes effect on the three, and has no effect on the other 397.

pub(super) mod attributes;
mod beside;
mod causes;
mod host;
mod order;
mod reach;
mod served;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use hashbrown::{HashMap, HashSet};
use strata_files::Changes;

use super::ledger::Ledger;
use super::sites::Merges;
use super::tally::{Tallied, Tally};
use super::{Diff, Gap};
use crate::{Fleet, HostId, parallel};
use host::{HostPair, Verdict};
use reach::Reads;
use served::ServedFiles;

/// What the hosts of one comparison share.
struct Sides<'f> {
    fleets: [&'f Fleet; 2],
    served: ServedFiles<'f>,
    /// Whether any manifest, function or template may differ.
    has_other_code: bool,
    /// Whether anything but manifests may.
    has_other_files: bool,
    changed_names: BTreeSet<String>,
    /// Whether the patterns of node definitions are in another order, so that a host may run another one.
    has_reordered_nodes: bool,
    reads: Mutex<Reads>,
}

impl Fleet {
    /// Like [`Self::diff`], and also compares the catalogs, if the site has a main manifest or classified hosts.
    ///
    /// For two revisions, `changes` lets it skip the hosts that the change cannot reach.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts, or in which hosts share a tree.
    pub fn diff_catalogs(&self, new: &Self, changes: Option<&Changes>) -> Diff {
        let has_catalogs = self.has_catalogs() || new.has_catalogs();
        let merges = if has_catalogs { Merges::OfCode } else { Merges::OfOptions };
        let mut diff = self.diff_keys(new, &|_| true, merges);
        let ledger = changes.map(|changes| Ledger::of([self, new], changes));
        if let Some(ledger) = &ledger {
            ledger.add_to(&mut diff);
        }
        if has_catalogs {
            let has_other_code = changes.is_none_or(|it| reach::has_other_code(&diff.gaps, it));
            let has_other_files = changes.is_none() || reach::has_other_files(&diff.gaps);
            let changed_names = changes.map(reach::changed_names).unwrap_or_default();
            let mut hosts = reach::hosts([self, new], &diff, ledger.as_ref(), has_other_code);
            if !has_other_code && ledger.as_ref().is_some_and(Ledger::has_unknown_files) {
                hosts = reach::with_unseen_readers(new, &hosts, &changed_names);
            }
            let served = ServedFiles::new([self, new], changes);
            let sides = Sides {
                fleets: [self, new],
                served,
                has_other_code,
                has_other_files,
                changed_names,
                has_reordered_nodes: new.has_samples() && reach::has_reordered_nodes([self, new]),
                reads: Mutex::default(),
            };
            let pairs: Vec<_> = hosts.into_iter().map(|id| (id, [id, id])).collect();
            sides.add_catalogs(&mut diff, &pairs, &new.names());
            if reach::is_own_module(new) && reach::has_other_options([self, new]) {
                diff.gaps.entry(Gap::OtherUses).or_default().insert("lookup_options".to_owned());
            }
            diff.add_gaps(beside::gaps([self, new], changes));
        }
        diff
    }

    /// Like [`Self::diff_hosts`], and also compares their catalogs, if they have any.
    pub fn diff_catalogs_of_hosts(&self, hosts: [HostId; 2]) -> Diff {
        if !self.has_catalogs() {
            return self.diff_hosts(hosts, |_| true);
        }
        let mut diff = self.diff_keys_of_hosts(hosts, &|_| true, Merges::OfCode);
        let fleets = [self, self];
        let has_other_code = self.places[hosts[0] as usize].0 != self.places[hosts[1] as usize].0;
        let sides = Sides {
            fleets,
            served: ServedFiles::new(fleets, None),
            has_other_code,
            has_other_files: has_other_code,
            changed_names: BTreeSet::new(),
            has_reordered_nodes: false,
            reads: Mutex::default(),
        };
        sides.add_catalogs(&mut diff, &[(0, hosts)], &[self.names()[hosts[1] as usize]]);
        diff
    }

    /// Whether there is a main manifest, or a host with classes from a node classifier.
    pub fn has_catalogs(&self) -> bool {
        self.parts.iter().any(|part| part.site.code.environment().has_main_manifest())
            || self.facts.iter().any(|host| !host.classes().is_empty())
    }
}

impl Sides<'_> {
    fn reads(&self) -> MutexGuard<'_, Reads> {
        self.reads.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Each pair has its id in the diff, and its host on each side.
    fn add_catalogs(&self, diff: &mut Diff, pairs: &[(HostId, [HostId; 2])], names: &[&str]) {
        if !pairs.is_empty() {
            for fleet in self.fleets {
                fleet.prepare_catalogs();
            }
        }
        let (verdicts, mut tally) = self.compare_all(pairs, &ChangedKeys::new(diff));

        let failing = pairs.iter().filter(|(id, _)| matches!(verdicts[id], Verdict::StillFails));
        let failing: BTreeSet<_> = failing.map(|(id, _)| names[*id as usize].to_owned()).collect();
        // If no host has a catalog, Strata probably lacks a part of the site. The data is then all that it knows.
        let has_catalog = |it: &Verdict| matches!(it, Verdict::Compared(_));
        if !pairs.is_empty() && !verdicts.values().any(has_catalog) {
            diff.gaps.extend((!failing.is_empty()).then_some((Gap::Failing, failing)));
            return;
        }
        if !verdicts.values().any(|it| matches!(it, Verdict::NoCatalog)) {
            reach::remove_compared(diff, self.fleets, &self.reads());
        }
        diff.gaps.extend((!failing.is_empty()).then_some((Gap::Failing, failing)));

        // Two hosts of one site collect from the same others.
        if !std::ptr::eq(self.fleets[0], self.fleets[1]) {
            self.add_collectors(&mut tally, &verdicts);
        }
        diff.set_resources(tally, names);
        let changed_keys = keys_of(diff);
        split_by_effect(diff, &verdicts);
        if reach::is_own_module(self.fleets[1]) {
            // Another class of the module may read a key that has no effect on the samples.
            for key in changed_keys.difference(&keys_of(diff)) {
                diff.gaps.entry(Gap::OtherUses).or_default().insert(key.clone());
            }
        }
        diff.count(|host| !matches!(verdicts.get(&host), Some(Verdict::NoCatalog)));
    }

    fn compare_all(
        &self,
        pairs: &[(HostId, [HostId; 2])],
        changed_keys: &ChangedKeys<'_>,
    ) -> (HashMap<HostId, Verdict>, Tally) {
        let tally = Mutex::new(Tally::default());
        let verdicts = parallel::map_deep(pairs, |(id, hosts)| {
            let (verdict, mut changes) = HostPair::compare(self, *hosts, &changed_keys.of(*id));
            // The sample that reads the changed file for certain shows what it does.
            let is_only_possible = !self.has_other_code
                && changed_keys.groups[*id as usize].is_empty()
                && verdict.compared().is_some_and(|it| !it.keys.is_empty());
            if is_only_possible {
                changes.retain(|it| it.edit.doubt.is_none());
            }
            let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
            for (at, change) in changes.into_iter().enumerate() {
                tally.merge(Tallied::new(vec![*id], change, at));
            }
            (*id, verdict)
        });
        (verdicts.into_iter().collect(), tally.into_inner().unwrap_or_else(PoisonError::into_inner))
    }

    /// If an exported resource changes, so may each host that collects its type.
    fn add_collectors(&self, tally: &mut Tally, verdicts: &HashMap<HostId, Verdict>) {
        let compared = || verdicts.values().filter_map(Verdict::compared);
        let exported: HashSet<_> = compared().flat_map(|it| &it.changed_exports).copied().collect();
        if exported.is_empty() {
            return;
        }
        let fleet = self.fleets[1];
        let hosts: Vec<_> = (0..fleet.hosts().len() as HostId).collect();
        let collectors = parallel::map_deep(&hosts, |id| match verdicts.get(id) {
            Some(verdict) => verdict.compared().map(|it| it.collectors.clone()),
            None => fleet.catalog(*id).ok().map(|it| host::collectors(&it)),
        });
        for (id, collectors) in hosts.into_iter().zip(collectors) {
            for collector in collectors.into_iter().flatten() {
                if exported.contains(collector.ty) {
                    tally.merge(Tallied::new(vec![id], collector.into_change(), usize::MAX));
                }
            }
        }
    }
}

/// The root keys that change, by host.
struct ChangedKeys<'d> {
    of_groups: Vec<HashSet<&'d str>>,
    /// For each host, the positions of its groups.
    groups: Vec<Vec<usize>>,
    possible: &'d BTreeMap<String, Vec<HostId>>,
}

impl<'d> ChangedKeys<'d> {
    fn new(diff: &'d Diff) -> Self {
        let mut all = Self {
            of_groups: Vec::new(),
            groups: vec![Vec::new(); diff.hosts],
            possible: &diff.possible,
        };
        for (at, group) in diff.groups.iter().enumerate() {
            all.of_groups.push(group.changes.iter().map(|it| it.edit.key.as_str()).collect());
            for host in &group.hosts {
                all.groups[*host as usize].push(at);
            }
        }
        all
    }

    fn of(&self, host: HostId) -> HashSet<&'d str> {
        let changed = self.groups[host as usize].iter().flat_map(|at| &self.of_groups[*at]);
        let possible = self.possible.iter().filter(|(_, hosts)| hosts.binary_search(&host).is_ok());
        changed.copied().chain(possible.map(|(key, _)| key.as_str())).collect()
    }
}

/// Lists the root keys that change for some host, or may.
fn keys_of(diff: &Diff) -> BTreeSet<String> {
    let changes = diff.groups.iter().flat_map(|group| &group.changes);
    changes.map(|change| &change.edit.key).chain(diff.possible.keys()).cloned().collect()
}

fn split_by_effect(diff: &mut Diff, verdicts: &HashMap<HostId, Verdict>) {
    diff.split_by_effect(|host, key| match &verdicts[&host] {
        Verdict::StillFails => false,
        Verdict::Compared(compared) => compared.keys.contains(key),
        Verdict::NoCatalog => true,
    });
    diff.possible.retain(|key, hosts| {
        hosts.retain(|host| verdicts[host].compared().is_none_or(|it| it.keys.contains(key)));
        !hosts.is_empty()
    });
}
