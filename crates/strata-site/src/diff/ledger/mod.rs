//! [`Ledger`]: tracks which changed files and which hosts a comparison has covered. That decides its verdict.
//!
//! A ledger starts with each changed path and each host *open*. The code that compares a kind of site closes
//! an entry only with evidence. [`Ledger::settle`] is the only way to a [`Diff`](super::Diff), and it turns each entry that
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
//! assert!(diff.gaps[&Gap::OTHER_FILE].contains("pools.csv"));
//! ```

mod certainty;
mod differences;
mod listed;
mod settle;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::Changes;
use strata_files::path::PathExt as _;

use super::{DiffPaths, Gap, Gaps, Progress};
use crate::model::{Assumption, HostId};
pub use certainty::Certainty;
pub use differences::Differences;
pub(crate) use listed::FACTS;
pub use listed::ListedHosts;

/// The changed paths and the hosts of one comparison, and how far it has accounted for them.
#[derive(Clone, Default)]
pub struct Ledger<'l> {
    /// The files that differ. `None` unless two revisions are compared.
    changes: Option<&'l Changes>,
    /// The changed paths, keyed exactly as `changes` spells them.
    paths: BTreeMap<&'l str, PathEntry>,
    /// The hosts, by id.
    hosts: Vec<HostEntry<'l>>,
    /// The gaps that are neither a changed path nor a host.
    gaps: Gaps,
    /// Whether the site has more hosts than the compared ones.
    has_further_hosts: bool,
    /// The parts of values that the comparison is about.
    pub value_paths: DiffPaths<'l>,
    pub listed: ListedHosts,
    /// Whether the diff is a check for new errors. See [`Self::for_gate`].
    pub is_gate: bool,
    pub progress: Option<&'l Progress>,
}

/// Why a changed path needs no further look. If a path has several reasons, the last variant wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Evidence {
    /// No host can notice the change: nothing can name the file, or only the comments of code differ.
    NoInput,
    /// It is data or code that no host reads on either side. It gets a note, because its name may be wrong.
    Unread,
    /// It was read on both sides, and all that follows from it was compared.
    Compared,
}

/// The state of one changed path. It is open until it has evidence.
#[derive(Clone, Default)]
struct PathEntry {
    /// The path as the user knows it.
    name: String,
    evidence: Option<Evidence>,
    /// Whether the site has read the file, although its change is [no input](Evidence::NoInput).
    is_read: bool,
    /// Whether the file is [unread](Evidence::Unread) data of another tree, so that it also counts as not read.
    is_foreign: bool,
    /// The reasons why the path was not compared. Any of them keeps it open, whatever the evidence.
    gaps: Vec<Gap>,
}

/// The state of one host. It is open until it has evidence.
#[derive(Clone, Default)]
struct HostEntry<'l> {
    name: &'l str,
    evidence: Option<HostEvidence>,
    /// Why the host was not compared in full. This keeps it open, whatever the evidence.
    gap: Option<Gap>,
    /// For a sample that the change may reach, the assumptions that its changed keys rest on.
    key_assumptions: BTreeSet<Assumption>,
    /// For such a sample, the assumptions that its catalogs rest on.
    catalog_assumptions: BTreeSet<Assumption>,
}

/// Why a host needs no further look.
#[derive(Clone)]
pub enum HostEvidence {
    /// It reads nothing that has changed.
    Unreached,
    /// Its values were compared, and it has no catalog to compare.
    Values,
    /// Its values were compared, and only a run can tell whether their changes have an effect.
    UnknownEffect,
    /// Both of its catalogs were compared.
    Catalogs {
        /// The *idle* keys: changed root keys that the catalogs show to have no effect.
        idle_keys: Arc<HashSet<String>>,
    },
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
        let entries = hosts.iter().map(|name| HostEntry { name, ..HostEntry::default() });
        Self { hosts: entries.collect(), ..Self::default() }
    }

    /// Limits a comparison of keys to some paths into their values.
    #[must_use]
    pub const fn only_at(mut self, paths: DiffPaths<'l>) -> Self {
        self.value_paths = paths;
        self
    }

    /// With `is_gate`, the comparison compiles every sample that the change reaches, however many there are.
    #[must_use]
    pub const fn for_gate(mut self, is_gate: bool) -> Self {
        self.is_gate = is_gate;
        self
    }

    /// Lets the comparison of catalogs count its hosts.
    #[must_use]
    pub const fn with_progress(mut self, progress: Option<&'l Progress>) -> Self {
        self.progress = progress;
        self
    }

    /// Says that the site has further hosts, whose exported resources the change may reach.
    pub const fn leave_out_hosts(&mut self) {
        self.has_further_hosts = true;
    }

    /// Whether hosts that are not compared may change.
    pub fn others_may_change(&self) -> bool {
        self.has_further_hosts && !self.has_same_inputs()
    }

    /// Lists the changed paths about which nothing has been said yet.
    pub fn open_paths(&self) -> Vec<&'l str> {
        let is_open = |entry: &PathEntry| entry.evidence.is_none() && entry.gaps.is_empty();
        self.paths.iter().filter(|(_, entry)| is_open(entry)).map(|(path, _)| *path).collect()
    }

    /// Closes a changed path, unless it is also [left open](Self::leave_open).
    pub fn close(&mut self, path: &str, evidence: Evidence) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.add_evidence(evidence);
        }
    }

    /// Says that the site reads a changed path, so that it is not among those [not read](super::UnreadFiles::by_strata).
    pub fn mark_read(&mut self, path: &str) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.is_read = true;
        }
    }

    /// Says that an unread data file is not of this site.
    pub fn mark_foreign(&mut self, path: &str) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.is_foreign = true;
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

    /// The files that differ, if two revisions are compared.
    pub const fn changes(&self) -> Option<&'l Changes> {
        self.changes
    }

    pub fn host_ids(&self) -> std::ops::Range<HostId> {
        0..self.hosts.len() as HostId
    }

    /// Withdraws one reason for leaving paths open. The paths that had no other reason count as compared.
    pub fn close_gap(&mut self, gap: Gap) {
        for entry in self.paths.values_mut() {
            if entry.gaps.contains(&gap) {
                entry.gaps.retain(|reason| *reason != gap);
                entry.add_evidence(Evidence::Compared);
            }
        }
    }

    /// Closes a path as compared, unless it is open for another reason than these.
    pub fn close_despite(&mut self, path: &str, gaps: &[Gap]) {
        if let Some(entry) = self.paths.get_mut(path) {
            entry.gaps.retain(|gap| !gaps.contains(gap));
            entry.evidence = Some(Evidence::Compared);
        }
    }

    /// Shows a changed path by another name than its path from the top of the repository.
    pub fn rename(&mut self, path: &str, name: &str) {
        if let Some(entry) = self.paths.get_mut(path) {
            name.clone_into(&mut entry.name);
        }
    }

    /// Closes a host, unless it is also [left open](Self::leave_host_open).
    pub fn close_host_with(&mut self, host: HostId, evidence: HostEvidence) {
        self.hosts[host as usize].evidence = Some(evidence);
    }

    /// Says why a host was not compared in full. None of its keys is then without effect.
    pub fn leave_host_open(&mut self, host: HostId, gap: Gap) {
        self.hosts[host as usize].gap = Some(gap);
    }

    /// Records the assumptions that the changed keys of a sample rest on.
    pub fn assume_for_keys(&mut self, host: HostId, assumptions: BTreeSet<Assumption>) {
        self.hosts[host as usize].key_assumptions = assumptions;
    }

    /// Records the assumptions that the catalogs of a sample rest on.
    pub fn assume_for_catalogs(&mut self, host: HostId, assumptions: BTreeSet<Assumption>) {
        self.hosts[host as usize].catalog_assumptions = assumptions;
    }

    /// Whether a changed path was left open for one of these reasons.
    pub fn has_gap(&self, path: &str, gaps: &[Gap]) -> bool {
        let Some(entry) = self.paths.get(path) else { return false };
        entry.gaps.iter().any(|gap| gaps.contains(gap))
    }

    /// Whether two revisions differ only in what no host can notice.
    fn has_same_inputs(&self) -> bool {
        self.changes.is_some()
            && self.gaps.is_empty()
            && self.listed.differing().next().is_none()
            && self.paths.values().all(PathEntry::is_unnoticeable)
    }

    /// Whether both catalogs of a host were compared in full, and show that a changed key has no effect.
    pub fn is_idle(&self, host: HostId, key: &str) -> bool {
        let host = &self.hosts[host as usize];
        let Some(HostEvidence::Catalogs { idle_keys }) = &host.evidence else { return false };
        host.gap.is_none() && idle_keys.contains(key)
    }
}

impl PathEntry {
    /// Whether no host can notice the change of the path.
    fn is_unnoticeable(&self) -> bool {
        self.evidence == Some(Evidence::NoInput) && self.gaps.is_empty()
    }

    /// Records evidence, unless the path already has stronger evidence.
    fn add_evidence(&mut self, evidence: Evidence) {
        self.evidence = self.evidence.max(Some(evidence));
    }
}

/// Returns a path from the top of the repository, if it is inside.
pub fn from_root<'p>(path: &'p str, changes: &Changes) -> &'p Path {
    let path = Path::new(path);
    path.strip_prefix(&changes.root).unwrap_or(path)
}

/// Whether a file is one of a repository's usual documents, such as `README.md` or `LICENSE`.
///
/// Such a file is [no input](Evidence::NoInput), unless something ships its whole directory.
pub fn is_document(path: &Path) -> bool {
    const NAMES: [&str; 7] =
        ["CHANGELOG", "CODEOWNERS", "CONTRIBUTING", "COPYING", "LICENSE", "NOTICE", "README"];
    const EXTENSIONS: [&str; 6] = ["", "adoc", "markdown", "md", "rst", "txt"];
    let stem = path.file_stem().unwrap_or_default();
    let extension = path.extension().unwrap_or_default();
    NAMES.iter().any(|name| stem.eq_ignore_ascii_case(name))
        && EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known))
}
