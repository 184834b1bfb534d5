//! The account that decides the verdict of every diff.
//!
//! A ledger starts with each changed path and each host *open*. The code that compares a kind of site closes
//! an entry only with evidence. [`Ledger::settle`] is the only way to a [`Diff`], and it turns each entry that
//! is still open into a [`Gap`]. So a case that nobody thought of reads "not compared", and never "no changes".
//!
//! ```
//! use strata_files::Changes;
//! use strata_site::diff::{Differences, Evidence, Gap, Ledger, Verdict};
//!
//! let mut changes = Changes::default();
//! changes.changed = vec!["README.md".into(), "pools.csv".into()];
//! let mut ledger = Ledger::of_changes(&changes, &["web1"]);
//! ledger.close("README.md", Evidence::NoInput);
//! ledger.close_host(0);
//!
//! let diff = ledger.settle(Differences::default());
//! assert_eq!(diff.verdict(), Verdict::Incomplete);
//! assert!(diff.gaps[&Gap::OtherFile].contains("pools.csv"));
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::Changes;
use strata_files::path::PathExt as _;

use super::{Change, Diff, Effect, FileClass, Gap, Gaps, Group, Groups, Kind, Remainder};
use crate::model::{About, Assumption, HostId, SecretInputs};

/// The changed paths and the hosts of one comparison, and how far it has accounted for them.
#[derive(Clone)]
pub struct Ledger<'l> {
    changes: Option<&'l Changes>,
    /// By identity.
    paths: BTreeMap<&'l str, PathEntry>,
    hosts: Vec<HostEntry<'l>>,
    /// The gaps that are neither a changed path nor a host.
    gaps: Gaps,
    is_selection: bool,
}

/// Why a changed path needs no further look. If a path has several reasons, the last one here wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Evidence {
    /// No host can notice the change: nothing can name the file, or only the comments of code differ.
    NoInput,
    /// It is data or code that no host reads on either side. It gets a note, because its name may be wrong.
    Unread,
    /// It was read on both sides, and all that follows from it was compared.
    Compared,
}

/// What a comparison has found. Only its [`Ledger`] can tell whether that is all.
#[derive(Debug, Default)]
pub struct Differences {
    /// The changes of keys.
    pub(crate) groups: Vec<Group>,
    /// `None` unless catalogs were compared.
    pub(crate) resources: Option<Vec<Group>>,
    pub(crate) remainders: Vec<Remainder>,
    pub(crate) has_samples: bool,
    pub(crate) is_of_module: bool,
    pub(crate) possible: BTreeMap<String, Vec<HostId>>,
    pub(crate) unknown: BTreeSet<String>,
    pub(crate) moved_keys: BTreeMap<String, [String; 2]>,
    /// What the lookups of the changed keys have left out.
    pub(crate) gaps: Gaps,
    /// The values that the code of either side makes secret. The changes may still show them.
    pub(crate) secret_inputs: SecretInputs,
    /// Likewise, the plain side of the values that [move while they are encrypted](super::hiding).
    pub(crate) moved_secrets: SecretInputs,
}

#[derive(Clone, Default)]
struct PathEntry {
    /// The path as the user knows it.
    name: String,
    evidence: Option<Evidence>,
    /// Whether the site has read the file, although its change is [no input](Evidence::NoInput).
    is_read: bool,
    /// Any of these keeps it open, whatever the evidence.
    gaps: Vec<Gap>,
}

#[derive(Clone, Default)]
struct HostEntry<'l> {
    name: &'l str,
    evidence: Option<HostEvidence>,
    gap: Option<Gap>,
    /// For a sample that the change may reach, what its changed keys rest on.
    of_keys: BTreeSet<Assumption>,
    /// Likewise for its catalogs.
    of_catalogs: BTreeSet<Assumption>,
}

/// Why a host needs no further look.
#[derive(Clone)]
pub(crate) enum HostEvidence {
    /// It reads nothing that has changed.
    Unreached,
    /// Its values were compared, and it has no catalog to compare.
    Values,
    /// Both of its catalogs were compared.
    Catalogs {
        /// The changed root keys that these show to have no effect.
        idle_keys: Arc<HashSet<String>>,
    },
}

impl Differences {
    /// Returns those of one pair, such as two states of a Terraform module. Its only host has the id 0.
    ///
    /// `unknown` are the keys that could not be compared.
    pub fn of_pair(changes: Vec<Change>, unknown: BTreeSet<String>) -> Self {
        let mut groups = Vec::new();
        if !changes.is_empty() {
            groups.push(Group { hosts: vec![0], changes });
        }
        Self { groups, unknown, ..Self::default() }
    }
}

impl<'l> Ledger<'l> {
    /// Opens the ledger of two revisions. The id of a host is its position in `hosts`.
    pub fn of_changes(changes: &'l Changes, hosts: &[&'l str]) -> Self {
        let mut ledger = Self { changes: Some(changes), ..Self::of_hosts(hosts) };
        for path in &changes.changed {
            let name = from_root(path, changes).slashed().into_owned();
            ledger.paths.insert(path, PathEntry { name, ..PathEntry::default() });
        }
        ledger
    }

    /// Opens the ledger of two states that are not revisions, such as two hosts or two bundles.
    pub fn of_hosts(hosts: &[&'l str]) -> Self {
        let hosts = hosts.iter().map(|name| HostEntry { name, ..HostEntry::default() });
        let (paths, gaps) = Default::default();
        Self { changes: None, paths, hosts: hosts.collect(), gaps, is_selection: false }
    }

    /// Says that the site has further hosts, whose exported resources the change may reach.
    pub const fn leave_out_hosts(&mut self) {
        self.is_selection = true;
    }

    /// Whether hosts that are not compared may change.
    pub(crate) fn others_may_change(&self) -> bool {
        self.is_selection && !self.has_same_inputs()
    }

    /// Lists the changed paths about which nothing has been said yet.
    pub fn open_paths(&self) -> Vec<&'l str> {
        let mut open = Vec::new();
        for (path, entry) in &self.paths {
            if entry.evidence.is_none() && entry.gaps.is_empty() {
                open.push(*path);
            }
        }
        open
    }

    /// Closes a changed path, unless it is also [left open](Self::leave_open).
    pub fn close(&mut self, path: &str, evidence: Evidence) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.evidence = entry.evidence.max(Some(evidence));
        }
    }

    /// Says that the site reads a changed path, so that it is not among those [not read](Diff::not_read).
    pub fn mark_read(&mut self, path: &str) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.is_read = true;
        }
    }

    /// Closes a file that the site reads, and whose change no host can notice.
    pub fn close_harmless(&mut self, path: &str) {
        self.mark_read(path);
        self.close(path, Evidence::NoInput);
    }

    /// Says why a changed path was not compared. No evidence closes it then.
    pub fn leave_open(&mut self, path: &str, gap: Gap) {
        match self.paths.get_mut(path) {
            Some(entry) => entry.gaps.push(gap),
            None => self.add_gap(gap, path),
        }
    }

    /// Closes a host whose values were all compared.
    pub fn close_host(&mut self, host: HostId) {
        self.close_host_with(host, HostEvidence::Values);
    }

    /// Adds something else that was not compared, such as a file that git does not track.
    pub fn add_gap(&mut self, gap: Gap, item: impl Into<String>) {
        self.gaps.entry(gap).or_default().insert(item.into());
    }

    /// Makes the diff. Each entry that is still open becomes a gap.
    pub fn settle(mut self, mut found: Differences) -> Diff {
        if self.has_same_inputs() {
            self.excuse_failures(&mut found);
        }
        if self.paths.values().any(|entry| entry.gaps.contains(&Gap::Facts)) {
            self.forget_idle_keys();
        }
        let has_catalogs = found.resources.is_some();
        let (groups, no_effect) = if has_catalogs {
            self.split_by_effect(found.groups)
        } else {
            (found.groups, Vec::new())
        };
        for (key, hosts) in &mut found.possible {
            hosts.retain(|host| !self.is_idle(*host, key));
        }
        found.possible.retain(|_, hosts| !hosts.is_empty());

        let mut diff = Diff {
            hosts: self.hosts.len(),
            changed: 0,
            may_change: 0,
            groups,
            has_catalogs,
            resources: found.resources.unwrap_or_default(),
            no_effect,
            has_samples: found.has_samples,
            is_of_module: found.is_of_module,
            has_stacks: false,
            about: &About::PLAIN,
            possible: found.possible,
            unknown: found.unknown,
            gaps: found.gaps,
            unread: BTreeSet::new(),
            not_read: BTreeSet::new(),
            doubts_not_read: false,
            changed_files: self.paths.values().map(|it| it.name.clone()).collect(),
            moved_keys: found.moved_keys,
            secret_inputs: SecretInputs::default(),
            certainty: Vec::new(),
            remainders: found.remainders,
            has_typical_hosts: false,
            assumptions: BTreeSet::new(),
        };
        found.moved_secrets.hide_in(&mut diff);
        found.secret_inputs.hide_in(&mut diff);
        diff.secret_inputs = found.secret_inputs;
        self.count_hosts(&mut diff);
        self.add_assumptions(&mut diff);
        self.add_open_entries(&mut diff);
        diff
    }

    /// The files that differ, if two revisions are compared.
    pub(crate) const fn changes(&self) -> Option<&'l Changes> {
        self.changes
    }

    pub(crate) fn host_ids(&self) -> std::ops::Range<HostId> {
        0..self.hosts.len() as HostId
    }

    /// Closes the paths that were left open only for one reason, which no longer holds.
    pub(crate) fn close_gap(&mut self, gap: Gap) {
        for entry in self.paths.values_mut().filter(|it| it.gaps.contains(&gap)) {
            entry.gaps.retain(|it| *it != gap);
            entry.evidence = entry.evidence.max(Some(Evidence::Compared));
        }
    }

    /// Closes a path as compared, unless it is open for another reason than these.
    pub(crate) fn close_despite(&mut self, path: &str, gaps: &[Gap]) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.gaps.retain(|it| !gaps.contains(it));
            entry.evidence = Some(Evidence::Compared);
        }
    }

    /// Shows a changed path by another name than its path from the top of the repository.
    pub(crate) fn rename(&mut self, path: &str, name: &str) {
        if let Some(entry) = self.paths.get_mut(path) {
            name.clone_into(&mut entry.name);
        }
    }

    pub(crate) fn close_host_with(&mut self, host: HostId, evidence: HostEvidence) {
        self.hosts[host as usize].evidence = Some(evidence);
    }

    /// Says why a host was not compared in full. None of its keys is then without effect.
    pub(crate) fn leave_host_open(&mut self, host: HostId, gap: Gap) {
        self.hosts[host as usize].gap = Some(gap);
    }

    pub(crate) fn assume_for_keys(&mut self, host: HostId, assumptions: BTreeSet<Assumption>) {
        self.hosts[host as usize].of_keys = assumptions;
    }

    pub(crate) fn assume_for_catalogs(&mut self, host: HostId, assumptions: BTreeSet<Assumption>) {
        self.hosts[host as usize].of_catalogs = assumptions;
    }

    /// Whether a changed path was left open for one of these reasons.
    pub(crate) fn has_gap(&self, path: &str, gaps: &[Gap]) -> bool {
        self.paths.get(path).is_some_and(|entry| entry.gaps.iter().any(|it| gaps.contains(it)))
    }

    fn add_assumptions(&self, diff: &mut Diff) {
        let of_catalogs =
            diff.resources.iter_mut().chain(&mut diff.no_effect).map(|it| (it, false));
        for (group, is_of_keys) in diff.groups.iter_mut().map(|it| (it, true)).chain(of_catalogs) {
            let mut all = BTreeSet::new();
            for host in group.hosts.iter().map(|it| &self.hosts[*it as usize]) {
                all.extend(
                    if is_of_keys { &host.of_keys } else { &host.of_catalogs }.iter().cloned(),
                );
            }
            for change in &mut group.changes {
                change.assumes.clone_from(&all);
            }
            diff.assumptions.extend(all);
        }
        if diff.assumptions.is_empty() {
            let all = self.hosts.iter().flat_map(|it| it.of_keys.union(&it.of_catalogs));
            diff.assumptions.extend(all.cloned());
        }
    }

    /// Whether two revisions differ only in what no host can notice.
    fn has_same_inputs(&self) -> bool {
        let is_no_input =
            |entry: &PathEntry| entry.evidence == Some(Evidence::NoInput) && entry.gaps.is_empty();
        self.changes.is_some() && self.gaps.is_empty() && self.paths.values().all(is_no_input)
    }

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

    /// Both sides have the same facts. If those differ, a catalog may not be the one that its host gets.
    fn forget_idle_keys(&mut self) {
        for host in &mut self.hosts {
            if let Some(HostEvidence::Catalogs { idle_keys }) = &mut host.evidence {
                *idle_keys = Arc::default();
            }
        }
    }

    pub(crate) fn is_idle(&self, host: HostId, key: &str) -> bool {
        match &self.hosts[host as usize] {
            HostEntry {
                evidence: Some(HostEvidence::Catalogs { idle_keys }), gap: None, ..
            } => idle_keys.contains(key),
            _ => false,
        }
    }

    /// Returns the changes of keys that take effect or may, and those that have none.
    fn split_by_effect(&self, groups: Vec<Group>) -> (Vec<Group>, Vec<Group>) {
        let with_effect = Groups::default();
        let without_effect = Groups::default();
        for Group { hosts, changes } in groups {
            for change in changes {
                // A broken file is worth showing even if the host does not need it.
                let is_idle = |host: &HostId| {
                    change.edit.kind != Kind::StillFails && self.is_idle(*host, &change.edit.key)
                };
                let (idle, others) = hosts.iter().copied().partition(is_idle);
                without_effect.add_change(idle, change.clone());
                with_effect.add_change(others, change);
            }
        }
        (with_effect.into_sorted(), without_effect.into_sorted())
    }

    /// Counts the hosts that change, and those that may.
    fn count_hosts(&self, diff: &mut Diff) {
        let mut certainty = self.certainty(diff, |_| Effect::Direct);
        for (certainty, host) in certainty.iter_mut().zip(&self.hosts) {
            let has_assumption = !host.of_keys.is_empty() || !host.of_catalogs.is_empty();
            if has_assumption || host.gap == Some(Gap::Skipped) {
                *certainty = Some(false);
            }
        }
        diff.changed = certainty.iter().filter(|it| **it == Some(true)).count();
        diff.may_change = certainty.iter().filter(|it| **it == Some(false)).count();
        diff.certainty = self.certainty(diff, |change| change.effect);
    }

    /// Says for each host whether its change is certain, if it has any.
    fn certainty(&self, diff: &Diff, effect_of: fn(&Change) -> Effect) -> Vec<Option<bool>> {
        let mut certainty = vec![None; self.hosts.len()];
        let mut add = |host: HostId, is_certain: bool| {
            let known = &mut certainty[host as usize];
            *known = Some(is_certain).max(*known);
        };
        for group in &diff.resources {
            let is_certain = match group.changes.iter().map(effect_of).max() {
                Some(Effect::Direct) => group.is_certain(),
                Some(Effect::Possible) => false,
                Some(Effect::Inert) | None => continue,
            };
            for host in &group.hosts {
                add(*host, is_certain);
            }
        }
        for group in &diff.groups {
            let changes = group.changes.iter().filter(|it| it.edit.kind != Kind::StillFails);
            let Some(is_certain) = changes.map(|it| it.edit.doubt.is_none()).max() else {
                continue;
            };
            for host in &group.hosts {
                match self.hosts[*host as usize].evidence {
                    // Only its resources count.
                    Some(HostEvidence::Catalogs { .. }) => {}
                    Some(HostEvidence::Values | HostEvidence::Unreached) => add(*host, is_certain),
                    // A key changes, and nothing shows what the host makes of it.
                    None => add(*host, false),
                }
            }
        }
        for host in diff.possible.values().flatten() {
            add(*host, false);
        }
        certainty
    }

    fn add_open_entries(self, diff: &mut Diff) {
        let mut add = |gap: Gap, item: &str| {
            diff.gaps.entry(gap).or_default().insert(item.to_owned());
        };
        for (gap, items) in &self.gaps {
            for item in items {
                add(*gap, item);
            }
        }
        for HostEntry { name, evidence, gap, .. } in self.hosts {
            match (gap, evidence) {
                (Some(gap), _) => add(gap, name),
                (None, None) => add(Gap::OtherHost, name),
                (None, Some(_)) => {}
            }
        }
        for (path, PathEntry { name, evidence, is_read, gaps }) in self.paths {
            match evidence {
                _ if !gaps.is_empty() => gaps.into_iter().for_each(|gap| add(gap, &name)),
                None => add(Gap::OtherFile, &name),
                Some(Evidence::Unread) => {
                    diff.unread.insert(name);
                }
                Some(Evidence::NoInput) if !is_read => {
                    let Some(changes) = self.changes else { continue };
                    let path = from_root(path, changes).slashed();
                    if FileClass::of(&path) != FileClass::Incidental {
                        diff.not_read.insert(path.into_owned());
                    }
                }
                Some(Evidence::NoInput | Evidence::Compared) => {}
            }
        }
    }
}

/// Returns a path from the top of the repository, if it is inside.
pub(crate) fn from_root<'p>(path: &'p str, changes: &Changes) -> &'p Path {
    let path = Path::new(path);
    path.strip_prefix(&changes.root).unwrap_or(path)
}

/// Whether a file has the name of a repository's own documents, such as `README.md` or `LICENSE`.
///
/// That shows it to be [no input](Evidence::NoInput) only where nothing ships a whole directory.
pub fn is_document(path: &Path) -> bool {
    const NAMES: [&str; 7] =
        ["CHANGELOG", "CODEOWNERS", "CONTRIBUTING", "COPYING", "LICENSE", "NOTICE", "README"];
    const EXTENSIONS: [&str; 6] = ["", "adoc", "markdown", "md", "rst", "txt"];
    let stem = path.file_stem().unwrap_or_default();
    let extension = path.extension().unwrap_or_default();
    NAMES.iter().any(|name| stem.eq_ignore_ascii_case(name))
        && EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known))
}
