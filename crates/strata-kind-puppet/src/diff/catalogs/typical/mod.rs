//! Compares typical hosts, and reports the parts of a change that they do not show.
//!
//! A site without facts has *samples*, each of which stands for many hosts. A *typical host* is a
//! sample with assumed facts. It is only an example, so other hosts may change although it does not.
//!
//! 1. `choice` picks the samples to evaluate, if there are too many. `nearness` ranks them.
//!    For a gate, `gate` picks all that the change reaches instead.
//! 2. `lines` keeps track of the changed lines that their catalogs reach.
//! 3. `trials` tries further hosts for the other lines, and `unreached` lists the lines that are left.
//!    `name_branches` adds trials with other names.
//! 4. `keys` keeps a key from counting as one without effect only because the hosts are typical.
//! 5. `old_errors` keeps an error from counting as new if other samples had it before.
//!
//! A `part` is the position of a tree in the fleets.

mod choice;
mod gate;
mod keys;
mod line_diff;
mod lines;
mod name_branches;
mod nearness;
mod old_errors;
mod trials;
mod unreached;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Mutex, OnceLock};

use strata_files::OldAndNew;
use strata_puppet::Catalog;
use strata_site::diff::ledger::HostEvidence;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Differences, Gap, Ledger};
use strata_site::model::HostId;

use super::changed_keys::ChangedKeys;
use super::changes::{SideLocation, add_last, host_may_change};
use super::comparison::{CatalogComparison, HostToCompare};
use super::footprint::Footprint;
use super::host::HostOutcome;
use super::lock;
use crate::catalog::HostCatalog;
use crate::code::Uses;
use crate::diff::tree_changes::TreeChanges;
use crate::{Fleet, Site};
pub(super) use choice::FEW_SAMPLES;
use choice::WorkDone;
pub(super) use lines::ChangedCode;
use name_branches::NameBranches;
use old_errors::OldErrors;

/// The name of the main manifest among the names of definitions.
const MAIN_MANIFEST: &str = "";

/// The state that the typical hosts of one comparison share.
pub(super) struct TypicalComparison<'t> {
    pub files: &'t TreeChanges<'t>,
    fleets: OldAndNew<&'t Fleet>,
    changed_code: Vec<ChangedCode<'t>>,
    name_branches: NameBranches,
    /// For each tree of the new side, which code uses which name. Built on first use.
    uses: Vec<OnceLock<Uses>>,
    /// For each class, type and node definition, the first host that has it and can be tried on other systems.
    first_hosts: Mutex<BTreeMap<String, HostId>>,
    /// All that has changed besides `changed_code`. Found on first use.
    footprint: OnceLock<Option<Footprint>>,
    old_errors: Mutex<OldErrors>,
    /// Whether a sample is left out although it probably reaches the change.
    has_skipped: AtomicBool,
    work: WorkDone,
    /// Whether the diff must find each new error, so that no budget applies.
    is_gate: bool,
}

impl<'t> TypicalComparison<'t> {
    /// `found` has the changes of the keys.
    pub(super) fn new(files: &'t TreeChanges<'t>, found: &Differences, is_gate: bool) -> Self {
        let fleets = files.fleets;
        let changed_code = lines::changed_code(files);
        Self {
            files,
            fleets,
            footprint: OnceLock::new(),
            name_branches: NameBranches::find(fleets.new, &changed_code, found),
            changed_code,
            old_errors: Mutex::default(),
            has_skipped: AtomicBool::default(),
            uses: fleets.new.parts.iter().map(|_| OnceLock::new()).collect(),
            first_hosts: Mutex::default(),
            work: WorkDone::default(),
            is_gate,
        }
    }

    /// Returns the site of a tree on the new side.
    fn site(&self, part: usize) -> &'t Site {
        &self.fleets.new.parts[part].site
    }

    fn uses(&self, part: usize) -> &Uses {
        self.uses[part].get_or_init(|| {
            let mut uses = Uses::new(&self.site(part).code);
            uses.follows_computed_names = self.is_gate;
            uses
        })
    }

    /// Compares as many of the hosts as the budget allows.
    pub(super) fn compare(
        &self,
        comparison: &CatalogComparison<'_>,
        hosts: &[HostToCompare],
        changed_keys: &ChangedKeys<'_>,
        tally: &mut Tally,
        ledger: &mut Ledger<'_>,
    ) -> BTreeMap<HostId, HostOutcome> {
        // A host whose entry in `strata-hosts.yaml` changes is part of the change, so no budget applies to it.
        let (relisted, others): (Vec<HostToCompare>, Vec<_>) =
            hosts.iter().partition(|host| comparison.listed.differs(host.id));
        let ids: Vec<_> = others.iter().map(|host| host.id).collect();
        let mut outcomes = comparison.compare_all(&relisted, changed_keys, tally);
        let left_out = self.evaluate_some(&ids, changed_keys, |batch| {
            let batch: Vec<_> = batch.iter().copied().map(HostToCompare::on_both_sides).collect();
            outcomes.extend(comparison.compare_all(&batch, changed_keys, tally));
        });
        for id in ids {
            if outcomes.contains_key(&id) {
                continue;
            }
            if left_out.unreached.contains(&id) {
                ledger.close_host_with(id, HostEvidence::Unreached);
            } else {
                ledger.leave_host_open(id, Gap::SKIPPED);
            }
        }
        if !left_out.near.is_empty() {
            self.has_skipped.store(true, Relaxed);
            let doubt = "they use what has changed, but are too many to evaluate; try `--node`";
            let change = host_may_change(doubt.to_owned(), None, SideLocation::NONE);
            add_last(tally, left_out.near, change);
        }
        self.doubt_unsettled_definitions(&mut outcomes, tally);
        self.doubt_idle_keys(&comparison.missing, changed_keys, &mut outcomes, tally);
        self.doubt_unknown_roles(&comparison.missing, &mut outcomes, tally);
        outcomes
    }

    /// Whether a new catalog has read none of the changed keys and files.
    ///
    /// `fleets` are the fleets that have the host. For the host of a trial, they differ from [`Self::fleets`].
    pub(super) fn reads_no_change(
        &self,
        fleets: OldAndNew<&Fleet>,
        host: HostId,
        new: &HostCatalog,
    ) -> bool {
        let find = || Footprint::of(self.files, &self.changed_code);
        let Some(footprint) = self.footprint.get_or_init(find) else { return false };
        // A catalog with a failed lookup does not list all that it has read.
        let may_read_code = new.has_failed_lookup && !self.changed_code.is_empty()
            || self.changed_code.iter().any(|code| code.is_read_by(&new.catalog));
        !may_read_code && !footprint.may_be_read_by(fleets, host, new)
    }

    /// Records the lines, the errors and the work of a host's catalogs.
    ///
    /// `fleet` is the new fleet of the host. The hosts of trials have a fleet of their own.
    pub(super) fn note_catalogs(
        &self,
        fleet: &Fleet,
        host: HostId,
        catalogs: OldAndNew<&HostCatalog>,
    ) {
        let compiled = catalogs.new;
        let catalogs = catalogs.map(|host| &host.catalog);
        for code in &self.changed_code {
            code.mark_reached_lines(catalogs);
        }
        let is_trial = !std::ptr::eq(fleet, self.fleets.new);
        let is_named = !is_trial && fleet.typical_hosts[host as usize].is_named();
        lock(&self.old_errors).note(catalogs, is_named);
        self.work.add(fleet.site_of(host), catalogs.new);

        if is_trial {
            return;
        }
        for code in &self.changed_code {
            code.note_reader(host, catalogs);
        }
        let typical_host = &fleet.typical_hosts[host as usize];
        self.name_branches.note_catalog(host, typical_host.part, compiled);
        if typical_host.has_free_system() {
            self.note_definitions(host, catalogs.new);
        }
    }

    /// Enters a host in [`Self::first_hosts`].
    fn note_definitions(&self, host: HostId, catalog: &Catalog) {
        let mut names: Vec<_> = catalog.classes.iter().map(|class| class.name.clone()).collect();
        let types: BTreeSet<_> = catalog.resources.iter().map(|resource| resource.ty).collect();
        names.extend(types.into_iter().map(str::to_lowercase));
        if let Some(node) = &catalog.node_block {
            names.push(format!("node {node}"));
        }
        names.push(MAIN_MANIFEST.to_owned());

        let mut first_hosts = lock(&self.first_hosts);
        for name in names {
            // The lowest id wins, so the result does not depend on the order of the threads.
            let first = first_hosts.entry(name).or_insert(host);
            *first = host.min(*first);
        }
    }

    /// Returns the first host that has a definition. See [`Self::first_hosts`].
    fn first_host(&self, definition: &str) -> Option<HostId> {
        lock(&self.first_hosts).get(definition).copied()
    }

    /// Records that a host has a concrete change. That counts as an effect of each changed file that it reads.
    pub(super) fn note_effect(&self, catalogs: OldAndNew<&HostCatalog>) {
        for code in &self.changed_code {
            if code.is_read_by(&catalogs.old.catalog) || code.is_read_by(&catalogs.new.catalog) {
                code.has_effect.store(true, Relaxed);
            }
        }
    }

    /// Lists the samples that read a changed data file, or run a changed line of a file.
    pub(super) fn readers_of_file(&self, path: &str) -> Vec<HostId> {
        let mut hosts = Vec::new();
        if let Some(name) = self.files.data.get(path) {
            for part in 0..self.fleets.new.parts.len() {
                hosts.extend(self.readers_of_data(part, name));
            }
        }
        for code in &self.changed_code {
            if code.identity == path {
                hosts.extend(&*lock(&code.readers));
            }
        }
        hosts
    }

    /// Lists the changed files of code whose readers have no concrete change.
    pub(super) fn idle_code(&self) -> Vec<&'t str> {
        let idle = self.changed_code.iter().filter(|code| !code.has_effect.load(Relaxed));
        idle.map(|code| code.identity).collect()
    }
}

/// Names the owner of some code in a message.
fn quoted(owner: &str) -> String {
    if owner == MAIN_MANIFEST { "the main manifest".to_owned() } else { format!("`{owner}`") }
}
