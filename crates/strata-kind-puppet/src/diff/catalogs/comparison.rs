//! Compares the catalogs of many hosts, and holds the state that they share.
//!
//! The hosts of a fleet are of one of three kinds:
//!
//! * A real host has facts.
//! * A *sample* stands for all hosts that fit it. Its other facts are opaque.
//! * A *typical host* is a sample with assumed facts. It is one example of those hosts.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use hashbrown::HashSet;
use strata_files::OldAndNew;
use strata_site::diff::hiding::SharedInputs;
use strata_site::diff::ledger::{HostEvidence, ListedHosts};
use strata_site::diff::tally::Tally;
use strata_site::diff::{Differences, Gap, Ledger, Progress, groups_of_resources};
use strata_site::model::{HostId, Location, parallel};

use super::causes::{CauseSearch, UnexplainedEdits};
use super::changed_keys::ChangedKeys;
use super::footprint::Footprint;
use super::host::{HostDiff, HostOutcome, HostPair, has_reordered_nodes};
use super::missing::MissingModules;
use super::reach::ReachedHosts;
use super::reads::{CatalogReads, has_all_variables};
use super::served::ServedFiles;
use super::typical::TypicalComparison;
use super::{coverage, lock, templates};
use crate::Fleet;
use crate::catalog::HostCatalog;
use crate::diff::gaps;
use crate::diff::tree_changes::TreeChanges;

/// The state that all hosts of one comparison share.
pub(super) struct CatalogComparison<'f> {
    pub fleets: OldAndNew<&'f Fleet>,
    pub served: ServedFiles<'f>,
    /// Whether any manifest, function or template may differ.
    pub code_may_differ: bool,
    /// Whether any file other than a manifest may differ, such as a template.
    pub non_manifests_may_differ: bool,
    /// The changed files, if revisions are compared.
    pub files: Option<&'f TreeChanges<'f>>,
    /// The root keys whose maps only have another order. Code can notice that.
    pub reordered_keys: &'f [&'static str],
    pub missing: MissingModules,
    /// Whether the patterns of node definitions are in another order, so that a host may run another one.
    pub has_reordered_nodes: bool,
    pub reads: Mutex<CatalogReads>,
    pub secret_inputs: SharedInputs,
    /// The further state for typical hosts. It is set only if revisions are compared.
    pub typical: Option<&'f TypicalComparison<'f>>,
    /// What has changed, if the hosts are plain samples. It lets them skip their old catalogs.
    pub footprint_of_plain_samples: Option<Footprint>,
    /// The fleets that typical hosts stand for.
    pub samples: Option<OldAndNew<&'f Fleet>>,
    /// The labels of the samples that each side alone would have. Found on first use.
    pub own_samples: OldAndNew<OnceLock<HashSet<String>>>,
    /// The hosts that each revision describes itself, as in `strata-hosts.yaml`.
    pub listed: ListedHosts,
    pub progress: Option<&'f Progress>,
}

/// One host of the diff, and the two hosts whose catalogs it compares.
#[derive(Clone, Copy)]
pub(super) struct HostToCompare {
    /// The id in the diff.
    pub id: HostId,
    /// The id in each fleet. They differ only in a diff between two hosts.
    pub ids: OldAndNew<HostId>,
}

impl HostToCompare {
    pub(super) const fn on_both_sides(id: HostId) -> Self {
        Self { id, ids: OldAndNew { old: id, new: id } }
    }
}

/// Says which of the evaluated hosts have had their catalogs compared. The best case comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CatalogExtent {
    AllHosts,
    /// Some hosts fail on both sides, and stay open.
    CompilingHosts,
    /// Some hosts are closed by their keys alone, so the changed code stays open.
    KeysOnly,
}

impl<'f> CatalogComparison<'f> {
    /// `files` is `None` unless revisions are compared. Any file may then differ.
    pub(super) fn new(
        fleets: OldAndNew<&'f Fleet>,
        files: Option<&'f TreeChanges<'f>>,
        typical: Option<&'f TypicalComparison<'f>>,
    ) -> Self {
        Self {
            fleets,
            served: ServedFiles::new(fleets, files.map(|files| files.changes)),
            code_may_differ: files.is_none_or(|files| files.code_may_differ),
            non_manifests_may_differ: files.is_none_or(|files| files.non_manifests_may_differ),
            files,
            reordered_keys: files.map_or(&[], |files| &files.reordered_keys),
            missing: MissingModules::of(fleets),
            has_reordered_nodes: fleets.new.has_samples() && has_reordered_nodes(fleets),
            reads: Mutex::default(),
            secret_inputs: SharedInputs::default(),
            typical,
            footprint_of_plain_samples: None,
            samples: None,
            own_samples: OldAndNew::default(),
            listed: ListedHosts::default(),
            progress: None,
        }
    }

    pub(super) fn is_in_changed_code(&self, location: &Location) -> bool {
        let mut changed = self.files.iter().flat_map(|files| files.pending.values());
        changed.any(|file| file.name == location.file)
    }

    pub(super) fn has_typical_hosts(&self) -> bool {
        self.fleets.new.is_typical()
    }

    /// Whether the hosts are samples without assumed facts, so that each stands for all that fit it.
    pub(super) fn has_plain_samples(&self) -> bool {
        self.fleets.new.has_samples() && !self.has_typical_hosts()
    }

    /// Whether the two catalogs of a host can differ only through its keys.
    pub(super) fn only_keys_changed(&self, hosts: OldAndNew<HostId>) -> bool {
        !self.code_may_differ && hosts.old == hosts.new && !self.listed.differs(hosts.new)
    }

    /// Whether the new catalog of a host has read nothing that has changed, so that the old one is the same.
    pub(super) fn reads_no_change(
        &self,
        hosts: OldAndNew<HostId>,
        new: &HostCatalog,
        changed_keys: &HashSet<&str>,
    ) -> bool {
        let misses_change = match (self.typical, &self.footprint_of_plain_samples) {
            (Some(typical), _) => typical.reads_no_change(self.fleets, hosts.new, new),
            (None, Some(footprint)) => !footprint.may_be_read_by(self.fleets, hosts.new, new),
            (None, None) => false,
        };
        // A typical host gets its role class only on a side that has the class.
        let classes =
            OldAndNew::from_fn(|side| self.fleets[side].facts[hosts[side] as usize].classes());
        misses_change
            && classes.old == classes.new
            && !self.listed.differs(hosts.new)
            && !new.root_keys().any(|key| changed_keys.contains(key))
    }

    pub(super) fn reads(&self) -> MutexGuard<'_, CatalogReads> {
        lock(&self.reads)
    }

    /// Compares the catalogs of `hosts`, and adds their changes to `found`.
    ///
    /// `names` has the name of each host of the diff.
    pub(super) fn add_catalogs(
        &self,
        hosts: &[HostToCompare],
        names: &[&str],
        found: &mut Differences,
        ledger: &mut Ledger<'_>,
    ) -> CatalogExtent {
        if !hosts.is_empty() {
            for fleet in self.fleets {
                fleet.prepare_catalogs();
            }
        }
        let changed_keys = ChangedKeys::new(&found.groups, &found.possible, names.len());
        let mut tally = Tally::default();
        let outcomes = match self.typical {
            Some(typical) => typical.compare(self, hosts, &changed_keys, &mut tally, ledger),
            None => self.compare_all(hosts, &changed_keys, &mut tally),
        };
        found.secret_inputs = self.secret_inputs.take();
        let extent = close_hosts(&outcomes, ledger);
        for (id, outcome) in &outcomes {
            if ledger.is_gate && matches!(outcome, HostOutcome::StillFails { is_at_limit: true }) {
                ledger.add_gap(Gap::LIMIT, names[*id as usize]);
            }
        }

        // If no host has a catalog, Strata probably lacks a part of the site. It then knows only the data, so the keys close the hosts.
        if !hosts.is_empty() && outcomes.values().all(|outcome| outcome.compared().is_none()) {
            for id in outcomes.keys() {
                ledger.close_host(*id);
            }
            return CatalogExtent::KeysOnly;
        }
        if self.fleets.new.is_of_module() {
            // Another class of the module may read a key that has no effect on the samples, so such a key is a gap.
            for key in changed_keys.idle_everywhere(&outcomes) {
                ledger.add_gap(gaps::OTHER_USES, key);
            }
        }
        drop(changed_keys);
        self.close_gaps_of_lookups(extent, found, ledger);
        // In a diff between two hosts of one fleet, the exported resources are the same on both sides.
        if !std::ptr::eq(self.fleets.old, self.fleets.new) {
            self.add_collectors(&mut tally, &outcomes, ledger);
        }
        let mut resources = groups_of_resources(tally, Some(names));
        templates::add_templates(self.fleets.new, hosts, &mut resources);
        found.resources = Some(resources);
        extent
    }

    /// Removes the gaps that the comparison of keys has left, and that the catalogs have filled.
    fn close_gaps_of_lookups(
        &self,
        extent: CatalogExtent,
        found: &mut Differences,
        ledger: &mut Ledger<'_>,
    ) {
        if extent != CatalogExtent::KeysOnly {
            // The catalogs have followed each call with its own merge, and with the variables that code sets.
            found.gaps.remove(&gaps::MERGE);
            if self.fleets.into_iter().all(has_all_variables) {
                found.gaps.remove(&gaps::VARIABLE);
            }
        }
        if extent == CatalogExtent::AllHosts && self.reads().covers_levels(self.fleets) {
            found.unknown.clear();
            ledger.close_gap(gaps::LEVEL);
        }
    }

    /// Accounts for the changed files, after all hosts were compared.
    pub(super) fn close_files(
        &self,
        files: &TreeChanges<'_>,
        extent: CatalogExtent,
        reached: &ReachedHosts,
        ledger: &mut Ledger<'_>,
    ) {
        if extent == CatalogExtent::KeysOnly {
            return files.close_without_catalogs(ledger);
        }
        if !files.pending.is_empty() || !files.loaded.is_empty() {
            coverage::close_pending(files, &self.reads(), &self.missing, ledger);
        }
        if extent == CatalogExtent::AllHosts && !reached.has_unknown_reader {
            // Each host that may read a foreign file has a change or a doubt, so all those files can be closed.
            coverage::close_foreign(files, &self.reads(), ledger);
        } else {
            files.close_unnamed(ledger);
        }
    }

    /// Compares the hosts in parallel, and adds their changes to `tally`.
    pub(super) fn compare_all(
        &self,
        hosts: &[HostToCompare],
        changed_keys: &ChangedKeys<'_>,
        tally: &mut Tally,
    ) -> BTreeMap<HostId, HostOutcome> {
        // Putting off the causes pays only if many hosts share their edits. With a host or two, or with
        // samples, which all differ, each host would need a second comparison.
        let search = if hosts.len() <= 2 || self.fleets.new.has_samples() {
            CauseSearch::Full
        } else {
            CauseSearch::WithoutExplaining
        };
        let tallies = Mutex::new((tally, UnexplainedEdits::default()));
        let unseen = Progress::default();
        let progress = self.progress.unwrap_or(&unseen);
        progress.plan(hosts.len());
        let outcomes = parallel::map_deep(hosts, |host| {
            let HostDiff { outcome, changes } = self.compare_host(*host, changed_keys, search);
            progress.finish_one();
            let (tally, unexplained) = &mut *lock(&tallies);
            let tally = match outcome.compared() {
                Some(compared) if !compared.undecided_keys.is_empty() => {
                    unexplained.of_readers(compared.undecided_keys.clone())
                }
                _ => tally,
            };
            tally.add_changes(&[host.id], changes);
            (host.id, outcome)
        });

        let (tally, unexplained) = tallies.into_inner().unwrap_or_else(PoisonError::into_inner);
        let ids: BTreeMap<_, _> = hosts.iter().map(|host| (host.id, host.ids)).collect();
        let explain =
            |id| HostPair::compare(self, ids[&id], &changed_keys.of(id), CauseSearch::Full).changes;
        unexplained.resolve(explain, tally);
        outcomes.into_iter().collect()
    }

    fn compare_host(
        &self,
        host: HostToCompare,
        changed_keys: &ChangedKeys<'_>,
        search: CauseSearch,
    ) -> HostDiff {
        let mut diff = HostPair::compare(self, host.ids, &changed_keys.of(host.id), search);
        // If a sample only may read the changed data, its doubts add nothing. Another sample reads that
        // data for certain, and shows the effect.
        let only_may_read_change = !self.code_may_differ
            && !self.listed.differs(host.id)
            && self.reordered_keys.is_empty()
            && !changed_keys.has_certain_change(host.id)
            && diff.outcome.compared().is_some_and(|compared| compared.has_effective_key);
        if only_may_read_change {
            diff.changes.retain(|change| change.edit.doubt.is_none());
        }
        diff
    }
}

/// Enters the outcome of each host in the ledger.
fn close_hosts(outcomes: &BTreeMap<HostId, HostOutcome>, ledger: &mut Ledger<'_>) -> CatalogExtent {
    let mut extent = CatalogExtent::AllHosts;
    for (id, outcome) in outcomes {
        match outcome {
            HostOutcome::Compared(compared) => {
                let idle_keys = Arc::clone(&compared.idle_keys);
                ledger.close_host_with(*id, HostEvidence::Catalogs { idle_keys });
                ledger.assume_for_catalogs(*id, compared.assumptions.clone());
                for module in &compared.missing_readers {
                    ledger.add_gap(Gap::MODULE, module);
                }
            }
            HostOutcome::StillFails { .. } => {
                ledger.leave_host_open(*id, Gap::FAILING);
                extent = extent.max(CatalogExtent::CompilingHosts);
            }
            HostOutcome::NoCatalog => {
                ledger.close_host(*id);
                extent = CatalogExtent::KeysOnly;
            }
        }
    }
    extent
}
