//! Compares what the Puppet code makes of a change. Start with [`Fleet::diff_catalogs`].
//!
//! Suppose that `profile::web::port` changes in `common.yaml`, which 400 hosts read:
//!
//! 1. The keys are compared as for any diff. That gives one edit, for all hosts.
//! 2. `reach` finds the hosts to evaluate: those that read a changed data file, or all if code has changed.
//! 3. `host` compares the two catalogs of each. Three web servers get an edit of `File[/etc/nginx/site.conf]`.
//! 4. `causes` finds that this edit comes from the port.
//! 5. The edit of the key is split. It takes effect on the three, and has no effect on the other 397.
//!
//! A key has no effect only if the host's catalog is complete on both sides. So it stays under a
//! host that fails on both sides, a sample whose role is unknown, or a host with a missing module
//! that may read it. It stays under all its hosts if the change also touches facts or
//! classifications.
//!
//! If calls disagree on the merge of a key, its edit follows the first call that merges. Each
//! resource follows its own call.

pub(super) mod attributes;
mod beside;
mod causes;
mod coverage;
mod exports;
mod host;
mod missing;
mod order;
mod private;
mod reach;
mod served;
mod subscriptions;
mod templates;
mod typical;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hashbrown::HashSet;
use strata_files::Changes;

use super::hiding::SharedInputs;
use super::names::Names;
use super::remainder;
use super::sites::Merges;
use super::tree_changes::TreeChanges;
use crate::kinds::puppet::Fleet;
use crate::model::diff::ledger::HostEvidence;
use crate::model::diff::tally::{Tallied, Tally};
use crate::model::diff::{Diff, Differences, Gap, Group, Ledger, groups_of_resources};
use crate::model::{HostId, parallel};
use causes::Unexplained;
use coverage::Reads;
pub(super) use coverage::has_other_options;
use host::{HostOutcome, HostPair};
use missing::MissingModules;
use reach::Reach;
use served::ServedFiles;
use typical::Examples;

/// What the hosts of one comparison share.
struct Sides<'f> {
    fleets: [&'f Fleet; 2],
    served: ServedFiles<'f>,
    /// Whether any manifest, function or template may differ.
    has_other_code: bool,
    /// Whether anything but manifests may.
    has_other_files: bool,
    /// Those of the changed files, if revisions are compared.
    changed_names: Option<&'f Names>,
    /// The changed files of code, as locations name them.
    changed_code: Vec<&'f str>,
    reordered_keys: &'f [&'static str],
    missing: MissingModules,
    /// Whether the patterns of node definitions are in another order, so that a host may run another one.
    has_reordered_nodes: bool,
    reads: Mutex<Reads>,
    secret_inputs: SharedInputs,
    /// Is set if the hosts are typical ones, and revisions are compared.
    examples: Option<&'f Examples<'f>>,
    /// The fleets that typical hosts stand for.
    samples: Option<[&'f Fleet; 2]>,
    own_samples: [host::presence::OwnSamples; 2],
}

/// Says for which of the evaluated hosts the catalogs speak.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Extent {
    AllHosts,
    /// The others fail on both sides, and stay open.
    CompilingHosts,
    /// Some hosts are closed by their keys alone, so the changed code stays open.
    KeysOnly,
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
        let ledger = match changes {
            Some(changes) => Ledger::of_changes(changes, &new.names()),
            None => Ledger::of_hosts(&new.names()),
        };
        self.diff_in(new, ledger, None)
    }

    pub(super) fn compare_catalogs(
        &self,
        new: &Self,
        samples: Option<[&Self; 2]>,
        ledger: &mut Ledger<'_>,
    ) -> Differences {
        let fleets = [self, new];
        let mut found = self.diff_keys(new, &|_| true, Merges::OfCode);
        let files = TreeChanges::sort(fleets, ledger);
        let files = files.as_ref();
        let examples = if new.is_typical() { files.map(Examples::new) } else { None };
        let sides = Sides { samples, ..Sides::new(fleets, files, examples.as_ref()) };

        let reach = Reach::of(fleets, &found, files);
        let mut pairs = Vec::new();
        for id in ledger.host_ids() {
            if reach.hosts.contains(&id) {
                pairs.push((id, [id, id]));
            } else {
                ledger.close_host_with(id, HostEvidence::Unreached);
            }
        }
        let extent = sides.add_catalogs(&pairs, &new.certnames(), &mut found, ledger);
        if let Some(files) = files {
            sides.close_files(files, extent, &reach, ledger);
            let has_failure = sides.reads().has_failure;
            if let Some(examples) = &examples
                && !has_failure
            {
                examples.add_remainders(&mut found, ledger);
            }
            private::add_gaps(files, &found, ledger);
            // A sample may read only one of the two files, where a real host reads both.
            if new.is_typical() && files.data.len() > 1 {
                found.moved_keys = remainder::moved_keys(files);
            }
            let idle = examples
                .as_ref()
                .filter(|_| !has_failure)
                .map(Examples::idle_code)
                .unwrap_or_default();
            let readers_of = |path: &str| {
                examples.as_ref().map(|it| it.readers_of_file(path)).unwrap_or_default()
            };
            remainder::add_texts(files, &idle, &readers_of, ledger, &mut found);
        }
        if new.is_of_module() && has_other_options(fleets) {
            ledger.add_gap(Gap::OtherUses, "lookup_options");
        }
        beside::add_gaps(fleets, ledger);
        found
    }

    /// Like [`Self::diff_hosts`], and also compares their catalogs, if they have any.
    pub fn diff_catalogs_of_hosts(&self, hosts: [HostId; 2]) -> Diff {
        if !self.has_catalogs() {
            return self.diff_hosts(hosts, |_| true);
        }
        let mut found = self.diff_keys_of_hosts(hosts, &|_| true, Merges::OfCode);
        let fleets = [self, self];
        let has_other_code = self.places[hosts[0] as usize].0 != self.places[hosts[1] as usize].0;
        let sides = Sides {
            has_other_code,
            has_other_files: has_other_code,
            ..Sides::new(fleets, None, None)
        };
        let names = [self.names()[hosts[1] as usize]];
        let mut ledger = Ledger::of_hosts(&names);
        sides.add_catalogs(&[(0, hosts)], &names, &mut found, &mut ledger);
        ledger.settle(found)
    }

    /// Whether there is a main manifest, or a host with classes from a node classifier.
    pub fn has_catalogs(&self) -> bool {
        self.parts.iter().any(|part| part.site.code.environment().has_main_manifest())
            || self.facts.iter().any(|host| !host.classes().is_empty())
    }
}

impl<'f> Sides<'f> {
    /// `files` is `None` unless revisions are compared.
    fn new(
        fleets: [&'f Fleet; 2],
        files: Option<&'f TreeChanges<'f>>,
        examples: Option<&'f Examples<'f>>,
    ) -> Self {
        Self {
            fleets,
            served: ServedFiles::new(fleets, files.map(|it| it.changes)),
            has_other_code: files.is_none_or(|it| it.has_other_code),
            has_other_files: files.is_none_or(|it| it.has_other_files),
            changed_names: files.map(|it| &it.names),
            changed_code: files
                .iter()
                .flat_map(|it| it.pending.values())
                .map(|it| &*it.name)
                .collect(),
            reordered_keys: files.map_or(&[], |it| &it.reordered_keys),
            missing: MissingModules::of(fleets),
            has_reordered_nodes: fleets[1].has_samples() && reach::has_reordered_nodes(fleets),
            reads: Mutex::default(),
            secret_inputs: SharedInputs::default(),
            examples,
            samples: None,
            own_samples: Default::default(),
        }
    }

    fn are_typical(&self) -> bool {
        self.fleets[1].is_typical()
    }

    /// Whether each host stands for all that fit it.
    fn are_samples(&self) -> bool {
        self.fleets[1].has_samples() && !self.are_typical()
    }

    fn reads(&self) -> MutexGuard<'_, Reads> {
        self.reads.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Each pair has its id in the diff, and its host on each side.
    fn add_catalogs(
        &self,
        pairs: &[(HostId, [HostId; 2])],
        names: &[&str],
        found: &mut Differences,
        ledger: &mut Ledger<'_>,
    ) -> Extent {
        if !pairs.is_empty() {
            for fleet in self.fleets {
                fleet.prepare_catalogs();
            }
        }
        let changed_keys = ChangedKeys::new(&found.groups, &found.possible, names.len());
        let mut tally = Tally::default();
        let outcomes = match self.examples {
            Some(examples) => examples.compare(self, pairs, &changed_keys, &mut tally, ledger),
            None => self.compare_all(pairs, &changed_keys, &mut tally),
        };
        found.secret_inputs = self.secret_inputs.take();
        let extent = close_hosts(&outcomes, ledger);

        // If no host has a catalog, Strata probably lacks a part of the site. The data is then all that it knows.
        if !pairs.is_empty() && outcomes.values().all(|it| it.compared().is_none()) {
            for id in outcomes.keys() {
                ledger.close_host(*id);
            }
            return Extent::KeysOnly;
        }
        if self.fleets[1].is_of_module() {
            // Another class of the module may read a key that has no effect on the samples.
            for key in changed_keys.idle_everywhere(&outcomes) {
                ledger.add_gap(Gap::OtherUses, key);
            }
        }
        if extent != Extent::KeysOnly {
            // The catalogs have followed each call with its own merge, and with the variables that code sets.
            found.gaps.remove(&Gap::Merge);
            if self.fleets.into_iter().all(coverage::has_all_variables) {
                found.gaps.remove(&Gap::Variable);
            }
        }
        if extent == Extent::AllHosts && self.reads().covers_levels(self.fleets) {
            found.unknown.clear();
            ledger.close_gap(Gap::Level);
        }
        // Two hosts of one site collect from the same others.
        if !std::ptr::eq(self.fleets[0], self.fleets[1]) {
            self.add_collectors(&mut tally, &outcomes, ledger);
        }
        let mut resources = groups_of_resources(tally, Some(names));
        templates::add_templates(self.fleets[1], pairs, &mut resources);
        found.resources = Some(resources);
        extent
    }

    fn close_files(
        &self,
        files: &TreeChanges<'_>,
        extent: Extent,
        reach: &Reach,
        ledger: &mut Ledger<'_>,
    ) {
        if extent == Extent::KeysOnly {
            return files.close_without_catalogs(ledger);
        }
        if !files.pending.is_empty() || !files.loaded.is_empty() {
            coverage::close_pending(files, self.fleets, &self.reads(), &self.missing, ledger);
        }
        if extent == Extent::AllHosts && !reach.has_unknown_reader {
            // Each host that may read one has a change or a doubt.
            coverage::close_foreign(files, self.fleets, &self.reads(), ledger);
        } else {
            files.close_unnamed(ledger);
        }
    }

    fn compare_all(
        &self,
        pairs: &[(HostId, [HostId; 2])],
        changed_keys: &ChangedKeys<'_>,
        tally: &mut Tally,
    ) -> BTreeMap<HostId, HostOutcome> {
        // With a host or two, or with samples, which all differ, the first comparison would be in vain.
        let finds_causes = pairs.len() <= 2 || self.fleets[1].has_samples();
        let tallies = Mutex::new((tally, Unexplained::default()));
        let outcomes = parallel::map_deep(pairs, |(id, hosts)| {
            let (outcome, mut changes) =
                HostPair::compare(self, *hosts, &changed_keys.of(*id), finds_causes);
            // The sample that reads the changed file for certain shows what it does.
            let is_only_possible = !self.has_other_code
                && self.reordered_keys.is_empty()
                && changed_keys.groups[*id as usize].is_empty()
                && outcome.compared().is_some_and(|it| it.has_effective_key);
            if is_only_possible {
                changes.retain(|it| it.edit.doubt.is_none());
            }
            let (tally, unexplained) = &mut *tallies.lock().unwrap_or_else(PoisonError::into_inner);
            let tally = match outcome.compared().map(|it| &it.undecided_keys) {
                Some(keys) if !keys.is_empty() => unexplained.of_readers(keys.clone()),
                _ => tally,
            };
            for (at, change) in changes.into_iter().enumerate() {
                tally.merge(Tallied::new(vec![*id], change, at));
            }
            (*id, outcome)
        });
        let (tally, unexplained) = tallies.into_inner().unwrap_or_else(PoisonError::into_inner);
        let hosts: BTreeMap<_, _> = pairs.iter().copied().collect();
        unexplained
            .resolve(|id| HostPair::compare(self, hosts[&id], &changed_keys.of(id), true).1, tally);
        outcomes.into_iter().collect()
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
    fn new(groups: &'d [Group], possible: &'d BTreeMap<String, Vec<HostId>>, hosts: usize) -> Self {
        let mut all = Self { of_groups: Vec::new(), groups: vec![Vec::new(); hosts], possible };
        for (at, group) in groups.iter().enumerate() {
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

    /// Lists the keys that take effect on none of their hosts.
    fn idle_everywhere(&self, outcomes: &BTreeMap<HostId, HostOutcome>) -> BTreeSet<&'d str> {
        let mut idle: BTreeSet<_> = outcomes.keys().flat_map(|id| self.of(*id)).collect();
        for (id, outcome) in outcomes {
            let changed = self.of(*id);
            let is_idle =
                |key: &str| outcome.compared().is_some_and(|it| it.idle_keys.contains(key));
            idle.retain(|key| !changed.contains(key) || is_idle(key));
        }
        idle
    }
}

fn close_hosts(outcomes: &BTreeMap<HostId, HostOutcome>, ledger: &mut Ledger<'_>) -> Extent {
    let mut extent = Extent::AllHosts;
    for (id, outcome) in outcomes {
        match outcome {
            HostOutcome::Compared(compared) => {
                let idle_keys = Arc::clone(&compared.idle_keys);
                ledger.close_host_with(*id, HostEvidence::Catalogs { idle_keys });
                ledger.assume_for_catalogs(*id, compared.assumptions.clone());
                for module in &compared.missing_readers {
                    ledger.add_gap(Gap::Module, module);
                }
            }
            HostOutcome::StillFails => {
                ledger.leave_host_open(*id, Gap::Failing);
                extent = extent.max(Extent::CompilingHosts);
            }
            HostOutcome::NoCatalog => {
                ledger.close_host(*id);
                extent = Extent::KeysOnly;
            }
        }
    }
    extent
}
