//! What a comparison of typical hosts does besides comparing them.
//!
//! 1. `choice` picks the samples to evaluate, if there are too many.
//! 2. `lines` keeps track of the changed lines that their catalogs reach.
//! 3. `trials` tries further hosts for the other lines, and lists those that are left.
//! 4. `keys` keeps a key from counting as one without effect only because the hosts are typical.

mod choice;
mod keys;
mod lines;
mod trials;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock, PoisonError};

use hashbrown::HashSet;
use strata_value::Key;

use super::host::{HostOutcome, doubt_of_host, errors};
use super::{ChangedKeys, Sides, Tallied, Tally};
use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::HostCatalog;
use crate::kinds::puppet::code::Uses;
use crate::model::HostId;
use crate::model::diff::ledger::HostEvidence;
use crate::model::diff::{Differences, Gap, Ledger};
use crate::questions::diff::remainder;
use crate::questions::diff::tree_changes::TreeChanges;
pub(super) use choice::FEW_SAMPLES;
use choice::LeftOut;
use lines::ChangedCode;

/// What the typical hosts of one comparison share.
pub(super) struct Examples<'t> {
    files: &'t TreeChanges<'t>,
    code: Vec<ChangedCode<'t>>,
    /// For each tree, on the new side.
    uses: Vec<OnceLock<Uses>>,
    /// For each class and defined type, the first host that has it.
    first_hosts: Mutex<BTreeMap<String, HostId>>,
    /// The root keys that differ in any data file, if nothing but those and `code` has changed.
    written_keys: Option<HashSet<Key>>,
    /// The errors of the old side, each as the doubt that it would be if it were new.
    old_errors: Mutex<HashSet<String>>,
    /// Whether a sample is left out although it probably reaches the change.
    has_skipped: AtomicBool,
    /// The work so far, and the number of its hosts.
    work: [AtomicUsize; 2],
}

impl<'t> Examples<'t> {
    pub(super) fn new(files: &'t TreeChanges<'t>) -> Self {
        let code = lines::changed_code(files);
        Self {
            files,
            written_keys: written_keys(files, &code),
            code,
            old_errors: Mutex::default(),
            has_skipped: AtomicBool::default(),
            uses: files.fleets[1].parts.iter().map(|_| OnceLock::new()).collect(),
            first_hosts: Mutex::default(),
            work: Default::default(),
        }
    }

    const fn fleet(&self) -> &'t Fleet {
        self.files.fleets[1]
    }

    fn uses(&self, part: usize) -> &Uses {
        self.uses[part].get_or_init(|| Uses::new(&self.fleet().parts[part].site.code))
    }

    /// Compares as many of the hosts as the budget allows.
    pub(super) fn compare(
        &self,
        sides: &Sides<'_>,
        pairs: &[(HostId, [HostId; 2])],
        changed_keys: &ChangedKeys<'_>,
        tally: &mut Tally,
        ledger: &mut Ledger<'_>,
    ) -> BTreeMap<HostId, HostOutcome> {
        let hosts: Vec<_> = pairs.iter().map(|(id, _)| *id).collect();
        let mut outcomes = BTreeMap::new();
        let has_changed_key = |host| !changed_keys.of(host).is_empty();
        let LeftOut { near, unreached } = self.evaluate_some(&hosts, has_changed_key, |some| {
            let pairs: Vec<_> = some.iter().map(|id| (*id, [*id; 2])).collect();
            outcomes.extend(sides.compare_all(&pairs, changed_keys, tally));
        });
        for host in hosts.into_iter().filter(|it| !outcomes.contains_key(it)) {
            if unreached.contains(&host) {
                ledger.close_host_with(host, HostEvidence::Unreached);
            } else {
                ledger.leave_host_open(host, Gap::Skipped);
            }
        }
        if !near.is_empty() {
            self.has_skipped.store(true, Relaxed);
            let doubt = "they use what has changed, but are too many to evaluate; try `--node`";
            tally.merge(Tallied::new(near, doubt_of_host(doubt.to_owned(), None), usize::MAX));
        }
        self.doubt_idle_keys(sides, changed_keys, &mut outcomes, tally);
        self.doubt_unknown_roles(sides, &mut outcomes, tally);
        outcomes
    }

    /// Whether a new catalog has read nothing that has changed, so that the old one is the same.
    pub(super) fn leaves_alone(&self, new: &HostCatalog, changed_keys: &HashSet<&str>) -> bool {
        let Some(written) = &self.written_keys else { return false };
        !new.has_failed_lookup
            && self.code.iter().all(|it| !it.is_read_by(&new.catalog))
            && new
                .root_keys()
                .all(|key| !changed_keys.contains(key) && !written.contains(&Key::new(key)))
    }

    /// An error that other samples already had comes from the assumptions, and not from the change.
    fn excuse_old_errors(&self, found: &mut Differences) {
        let old = self.old_errors.lock().unwrap_or_else(PoisonError::into_inner);
        for change in found.resources.iter_mut().flatten().flat_map(|it| &mut it.changes) {
            change.may_break &= change.edit.doubt.as_ref().is_none_or(|it| !old.contains(it));
        }
    }

    /// Takes note of what a host has run. It may be that of a trial, which has another `fleet`.
    pub(super) fn note(&self, fleet: &Fleet, host: HostId, catalogs: [&HostCatalog; 2]) {
        let [old, new] = catalogs.map(|it| &it.catalog);
        for code in &self.code {
            code.note([old, new]);
        }
        self.old_errors
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .extend(old.tolerated_errors.iter().map(|it| errors::Trend::Starts.doubt(it)));
        self.work[0].fetch_add(choice::work_of(&fleet.place(host).0.site, new), Relaxed);
        self.work[1].fetch_add(1, Relaxed);
        if !std::ptr::eq(fleet, self.fleet()) {
            return;
        }
        for code in &self.code {
            code.note_reader(host, [old, new]);
        }
        if !fleet.typical_hosts[host as usize].has_free_system() {
            return;
        }
        let mut first_hosts = self.first_hosts.lock().unwrap_or_else(PoisonError::into_inner);
        let node = new.node_block.iter().map(|it| format!("node {it}"));
        let types: BTreeSet<_> = new.resources.iter().map(|it| it.ty).collect();
        let classes = new.classes.iter().map(|it| it.name.clone());
        for name in classes
            .chain(types.into_iter().map(str::to_lowercase))
            .chain(node)
            .chain([String::new()])
        {
            let first = first_hosts.entry(name).or_insert(host);
            *first = host.min(*first);
        }
    }

    /// Takes note that a host has a change with values.
    pub(super) fn note_effect(&self, catalogs: [&HostCatalog; 2]) {
        for code in &self.code {
            code.has_effect
                .fetch_or(catalogs.iter().any(|it| code.is_read_by(&it.catalog)), Relaxed);
        }
    }

    /// Lists the samples that read a changed data file, or run a changed line of a file.
    pub(super) fn readers_of_file(&self, path: &str) -> Vec<HostId> {
        let mut hosts = Vec::new();
        if let Some(name) = self.files.data.get(path) {
            hosts
                .extend((0..self.fleet().parts.len()).flat_map(|part| self.readers_of(part, name)));
        }
        for code in self.code.iter().filter(|it| it.identity == path) {
            hosts.extend(&*code.readers.lock().unwrap_or_else(PoisonError::into_inner));
        }
        hosts
    }

    /// Lists the changed files whose readers have no such change.
    pub(super) fn idle_code(&self) -> Vec<&'t str> {
        self.code.iter().filter(|it| !it.has_effect.load(Relaxed)).map(|it| it.identity).collect()
    }
}

/// See [`Examples::written_keys`]. A file that is gone, or a level in Ruby, can act in ways that a new catalog does not list.
fn written_keys(files: &TreeChanges<'_>, code: &[ChangedCode<'_>]) -> Option<HashSet<Key>> {
    let new = files.fleets[1];
    let mut keys = HashSet::new();
    for path in files.changes.changed.iter().map(String::as_str) {
        if files.is_linked(path) {
            return None;
        }
        if let Some(name) = files.data.get(path).filter(|_| !files.pending.contains_key(path)) {
            keys.extend(
                Some(remainder::changed_keys(files, path, name)).filter(|it| !it.is_empty())?,
            );
        } else if code.iter().all(|it| it.identity != path)
            || !new.trees().all(|it| it.files().exists(path))
        {
            return None;
        }
    }
    let is_all = files.readers.is_some()
        && files.loaded.is_empty()
        && !keys.contains(&Key::new("lookup_options"));
    is_all.then_some(keys)
}
