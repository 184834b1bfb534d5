//! Turns a ledger and the differences that were found into a [`Diff`].
//!
//! This step sets apart the keys without effect, hides secrets, counts the hosts, and reports each
//! entry of the ledger that is still open as a gap.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::path::PathExt as _;

use super::{Differences, Evidence, HostEvidence, Ledger, from_root};
use crate::diff::{Diff, FileClass, Gap, Gaps, Group, GroupCollector, Kind, UnreadFiles};
use crate::model::{About, Assumption, HostId, SecretInputs};

impl Ledger<'_> {
    /// Makes the diff. Each entry that is still open becomes a gap.
    pub fn settle(mut self, mut found: Differences) -> Diff {
        if self.has_same_inputs() {
            self.excuse_failures(&mut found);
        }
        let have_facts_changed = self.paths.values().any(|entry| entry.gaps.contains(&Gap::FACTS));
        if have_facts_changed {
            // Both sides were compiled with the same facts, so a catalog may not be the real one, and cannot prove a key idle.
            self.forget_idle_keys();
        }
        for (key, hosts) in &mut found.possible {
            hosts.retain(|host| !self.is_idle(*host, key));
        }
        found.possible.retain(|_, hosts| !hosts.is_empty());

        let mut diff = Diff {
            hosts: self.hosts.len(),
            host_kind: found.host_kind,
            changed: 0,
            may_change: 0,
            groups: found.groups,
            has_catalogs: found.resources.is_some(),
            resources: found.resources.unwrap_or_default(),
            no_effect: Vec::new(),
            about: &About::PLAIN,
            possible: found.possible,
            unknown: found.unknown,
            gaps: found.gaps,
            unread: UnreadFiles::default(),
            is_filtered: false,
            changed_files: self.paths.values().map(|entry| entry.name.clone()).collect(),
            moved_keys: found.moved_keys,
            secret_inputs: SecretInputs::default(),
            certainty: Vec::new(),
            not_compiled: self.not_compiled(),
            missing_modules: BTreeSet::new(),
            remainders: found.remainders,
            has_typical_hosts: false,
            assumptions: BTreeSet::new(),
        };
        if diff.has_catalogs {
            self.set_apart_idle_keys(&mut diff);
        }
        self.listed.add_changes(&mut diff.groups, &diff.resources);
        found.written_secrets.hide_in(&mut diff);
        found.secret_inputs.hide_in(&mut diff);
        diff.secret_inputs = found.secret_inputs;
        self.count_hosts(&mut diff);
        self.add_assumptions(&mut diff);
        self.report_gaps_and_hosts(&mut diff.gaps);
        self.report_paths(&mut diff);
        diff
    }

    /// Lists the hosts for [`Diff::not_compiled`].
    fn not_compiled(&self) -> Vec<HostId> {
        let mut hosts = Vec::new();
        for (id, host) in (0..).zip(&self.hosts) {
            if host.evidence.is_none()
                && matches!(host.gap, Some(Gap::SKIPPED | Gap::FAILING | Gap::ENCRYPTED))
            {
                hosts.push(id);
            }
        }
        hosts
    }

    /// Closes all hosts, and drops the lookups that still fail or are unknown.
    ///
    /// With the same inputs, a host stays as it is, even if Strata cannot compute what it gets.
    fn excuse_failures(&mut self, found: &mut Differences) {
        for host in &mut self.hosts {
            host.gap = None;
            host.evidence.get_or_insert(HostEvidence::Unreached);
        }
        for group in &mut found.groups {
            group.changes.retain(|change| change.edit.kind != Kind::StillFails);
        }
        found.groups.retain(|group| !group.changes.is_empty());
        found.unknown.clear();
    }

    /// Treats every changed key as one that may take effect.
    fn forget_idle_keys(&mut self) {
        for host in &mut self.hosts {
            if let Some(HostEvidence::Catalogs { idle_keys }) = &mut host.evidence {
                *idle_keys = Arc::default();
            }
        }
    }

    /// Moves each changed key to [`Diff::no_effect`] for the hosts on which it changes no resource.
    fn set_apart_idle_keys(&self, diff: &mut Diff) {
        let with_effect = GroupCollector::default();
        let without_effect = GroupCollector::default();
        for Group { hosts, changes } in diff.groups.drain(..) {
            for change in changes {
                // A broken file is worth showing even if the host does not need it.
                let may_be_idle = change.edit.kind != Kind::StillFails;
                let is_idle = |host: &HostId| may_be_idle && self.is_idle(*host, &change.edit.key);
                let (idle_hosts, other_hosts) = hosts.iter().copied().partition(is_idle);
                without_effect.add_change(idle_hosts, change.clone());
                with_effect.add_change(other_hosts, change);
            }
        }
        diff.groups = with_effect.into_sorted();
        diff.no_effect = without_effect.into_sorted();
    }

    /// Copies the assumptions of the hosts to their changes, and to the diff as a whole.
    fn add_assumptions(&self, diff: &mut Diff) {
        for group in &mut diff.groups {
            let assumptions = assume(group, |host| &self.hosts[host as usize].key_assumptions);
            diff.assumptions.extend(assumptions);
        }
        // Only the catalogs show that a key has no effect, so that result rests on their assumptions.
        for group in diff.resources.iter_mut().chain(&mut diff.no_effect) {
            let assumptions = assume(group, |host| &self.hosts[host as usize].catalog_assumptions);
            diff.assumptions.extend(assumptions);
        }
        // If no change has assumptions, report those of all hosts: the absence of changes rests on them too.
        if diff.assumptions.is_empty() {
            for host in &self.hosts {
                let assumptions = host.key_assumptions.union(&host.catalog_assumptions);
                diff.assumptions.extend(assumptions.cloned());
            }
        }
    }

    /// Adds the ledger's own gaps to `gaps`, and a gap for each host that is still open.
    fn report_gaps_and_hosts(&self, gaps: &mut Gaps) {
        for (gap, items) in &self.gaps {
            gaps.entry(*gap).or_default().extend(items.iter().cloned());
        }
        for host in &self.hosts {
            if let Some(gap) = host.gap {
                add_item(gaps, gap, host.name);
            } else if host.evidence.is_none() {
                add_item(gaps, Gap::OTHER_HOST, host.name);
            }
        }
    }

    /// Adds a gap for each changed path that is still open, and lists the paths that were not read.
    fn report_paths(self, diff: &mut Diff) {
        for (path, entry) in self.paths {
            if !entry.gaps.is_empty() {
                for gap in entry.gaps {
                    add_item(&mut diff.gaps, gap, &entry.name);
                }
                continue;
            }
            let is_not_read = match entry.evidence {
                None => {
                    add_item(&mut diff.gaps, Gap::OTHER_FILE, &entry.name);
                    false
                }
                Some(Evidence::Unread) => {
                    diff.unread.by_hosts.insert(entry.name.clone());
                    entry.is_foreign
                }
                Some(Evidence::NoInput) => !entry.is_read,
                Some(Evidence::Compared) => false,
            };
            if is_not_read && let Some(changes) = self.changes {
                let path = from_root(path, changes).slashed();
                if entry.is_foreign && matches!(entry.evidence, Some(Evidence::Unread)) {
                    diff.unread.strays.insert(path.to_string(), entry.name);
                }
                if FileClass::of(&path) != FileClass::Incidental {
                    diff.unread.by_strata.insert(path.into_owned());
                }
            }
        }
    }
}

/// Makes each change of a group rest on the assumptions of all its hosts, and returns them.
fn assume<'a>(
    group: &mut Group,
    assumptions_of: impl Fn(HostId) -> &'a BTreeSet<Assumption>,
) -> BTreeSet<Assumption> {
    let mut assumptions = BTreeSet::new();
    for &host in &group.hosts {
        assumptions.extend(assumptions_of(host).iter().cloned());
    }
    for change in &mut group.changes {
        change.assumes.clone_from(&assumptions);
    }
    assumptions
}

fn add_item(gaps: &mut Gaps, gap: Gap, item: &str) {
    gaps.entry(gap).or_default().insert(item.to_owned());
}
