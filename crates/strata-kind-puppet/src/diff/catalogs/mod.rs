//! Compares the Puppet catalogs of hosts before and after a change. Start with [`Fleet::compare_catalogs`].
//!
//! Suppose that `profile::web::port` changes in `common.yaml`, which 400 hosts read:
//!
//! 1. The keys are compared as for any diff. That gives one edit, for all hosts.
//! 2. `reach` finds the hosts to evaluate: those that read a changed data file, or all if code has changed.
//! 3. `host` compares the two catalogs of each. Three web servers get an edit of `File[/etc/nginx/site.conf]`.
//! 4. `causes` finds that this edit comes from the port.
//! 5. The edit of the key is split. It takes effect on the three, and has no effect on the other 397.
//!
//! A *doubt* is the reason why an edit is only possible, such as a value that Strata cannot compute.
//! The [`Ledger`] tracks each host and each changed file. One is *closed* once the diff shows all
//! that happens to it. Otherwise it stays *open*, with a [`Gap`] that says why.
//!
//! A key has no effect only if the host's catalog is complete on both sides. So it stays listed under a
//! host that fails on both sides, a sample whose role is unknown, or a host with a missing module
//! that may read it. It stays under all its hosts if the change also touches facts or
//! classifications.
//!
//! If calls disagree on the merge of a key, its edit follows the first call that merges. Each
//! resource follows its own call.

mod beside;
mod causes;
mod changed_keys;
pub(super) mod changes;
mod comparison;
mod contents;
mod coverage;
mod exports;
mod footprint;
mod host;
mod missing;
mod order;
mod private;
mod purge;
mod reach;
mod reads;
mod ruby_helpers;
mod served;
mod subscriptions;
mod templates;
mod typical;

use std::sync::{Mutex, MutexGuard, PoisonError};

use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::ledger::HostEvidence;
use strata_site::diff::{DiffPaths, Differences, Ledger};
use strata_site::model::HostId;
use strata_value::Value;

use super::sites::MergeSource;
use super::tree_changes::TreeChanges;
use super::{broken_files, gaps, remainder};
use crate::Fleet;
use comparison::{CatalogComparison, HostToCompare};
use footprint::Footprint;
use reach::ReachedHosts;
use typical::TypicalComparison;

impl Fleet {
    /// Compares the keys and the catalogs of two fleets, and accounts for them in the ledger.
    ///
    /// If the fleets have typical hosts, `samples` are the fleets that those hosts stand for.
    pub(super) fn compare_catalogs(
        &self,
        new: &Self,
        samples: Option<OldAndNew<&Self>>,
        ledger: &mut Ledger<'_>,
    ) -> Differences {
        let fleets = OldAndNew { old: self, new };
        let mut found = self.diff_keys(new, &|_| true, DiffPaths::default(), MergeSource::OfCode);
        let files = TreeChanges::sort(fleets, ledger);
        let files = files.as_ref();
        let typical = match files {
            Some(files) if new.is_typical() => {
                Some(TypicalComparison::new(files, &found, ledger.is_gate))
            }
            _ => None,
        };
        let mut comparison = CatalogComparison {
            samples,
            listed: ledger.listed.clone(),
            progress: ledger.progress,
            ..CatalogComparison::new(fleets, files, typical.as_ref())
        };

        let reached = ReachedHosts::find(fleets, &found, files, ledger.is_gate);
        let mut hosts = Vec::new();
        for id in ledger.host_ids() {
            if reached.hosts.contains(&id) || ledger.listed.differs(id) {
                hosts.push(HostToCompare::on_both_sides(id));
            } else {
                ledger.close_host_with(id, HostEvidence::Unreached);
            }
        }
        if comparison.has_plain_samples() && !hosts.is_empty() {
            comparison.footprint_of_plain_samples = files.and_then(Footprint::of_plain_samples);
        }
        let extent = comparison.add_catalogs(&hosts, &new.certnames(), &mut found, ledger);
        if let Some(files) = files {
            comparison.close_files(files, extent, &reached, ledger);
            add_remainders(&comparison, files, &mut found, ledger);
            broken_files::add_errors(files, &mut found, ledger);
        }
        if new.is_of_module() && has_other_options(fleets) {
            ledger.add_gap(gaps::OTHER_USES, "lookup_options");
        }
        beside::add_gaps(fleets, ledger);
        found
    }

    /// Compares the keys and the catalogs of two hosts. The ledger and `names` have one host, which stands for both.
    pub(super) fn compare_catalogs_of_hosts(
        &self,
        hosts: OldAndNew<HostId>,
        names: &[&str],
        ledger: &mut Ledger<'_>,
    ) -> Differences {
        let mut found =
            self.diff_keys_of_hosts(hosts, &|_| true, DiffPaths::default(), MergeSource::OfCode);
        let are_in_different_trees = part_of(self, hosts.old) != part_of(self, hosts.new);
        let comparison = CatalogComparison {
            code_may_differ: are_in_different_trees,
            non_manifests_may_differ: are_in_different_trees,
            ..CatalogComparison::new(OldAndNew::same(self), None, None)
        };
        comparison.add_catalogs(&[HostToCompare { id: 0, ids: hosts }], names, &mut found, ledger);
        found
    }

    /// Whether there is a main manifest, or a host with classes from a node classifier.
    pub fn has_catalogs(&self) -> bool {
        self.sites().any(|site| site.code.environment().has_main_manifest())
            || self.facts.iter().any(|host| !host.classes().is_empty())
    }
}

/// Adds the parts of the changed files that the catalogs have not shown.
fn add_remainders(
    comparison: &CatalogComparison<'_>,
    files: &TreeChanges<'_>,
    found: &mut Differences,
    ledger: &mut Ledger<'_>,
) {
    // A host that starts failing explains why the changed lines are not reached.
    let has_failure = comparison.reads().has_failure;
    let typical_without_failure = if has_failure { None } else { comparison.typical };
    if let Some(typical) = typical_without_failure {
        typical.add_remainders(found, ledger);
    }
    private::add_gaps(files, found, ledger);
    // If a key moves between two files, a sample may read only one of them, although a real host reads both.
    if comparison.has_typical_hosts() && files.data.len() > 1 {
        found.moved_keys = files.moved_keys();
    }
    let idle_code = typical_without_failure.map_or_default(TypicalComparison::idle_code);
    let readers_of =
        |path: &str| comparison.typical.map_or_default(|typical| typical.readers_of_file(path));
    remainder::add_texts(files, &idle_code, &readers_of, ledger, found);
}

/// Whether the `lookup_options` of any data file differ.
pub(super) fn has_other_options(OldAndNew { old, new }: OldAndNew<&Fleet>) -> bool {
    !lookup_options(old).eq(lookup_options(new))
}

/// Lists the `lookup_options` of a fleet, each with the name of its file.
fn lookup_options(fleet: &Fleet) -> impl Iterator<Item = (&str, &Value)> {
    let files = fleet.sites().flat_map(|site| &site.hierarchy.files);
    files.filter_map(|file| Some((file.text.name(), file.map.get("lookup_options".into())?)))
}

/// Returns the position of a host's tree among the parts of its fleet.
fn part_of(fleet: &Fleet, host: HostId) -> usize {
    let (part, _) = fleet.places[host as usize];
    part
}

/// Returns the new item and its side, or the old one if the new side has none.
fn newest<T>(items: OldAndNew<Option<T>>) -> Option<(DiffSide, T)> {
    match items.new {
        Some(new) => Some((DiffSide::New, new)),
        None => Some((DiffSide::Old, items.old?)),
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
