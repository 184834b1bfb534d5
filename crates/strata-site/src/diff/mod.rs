//! [`Diff`]: the result of comparing two states of a site, such as two revisions.
//!
//! A diff is built from these parts:
//!
//! * An [`Edit`] is one difference between two values, such as `port` going from 80 to 443.
//! * A [`Change`] is an edit with its context, such as the locations of both values.
//! * A [`Group`] holds the changes that reach exactly the same hosts.
//! * A [`Gap`] is something that may change hosts, but was not compared.
//! * A *doubt* is the reason why a change is not certain, such as a module that is not installed.
//!
//! A site without facts is compared for *samples*, which are made-up hosts. A *typical host* is a
//! sample whose unknown facts and classes are filled in with [assumptions](Assumption).
//!
//! Only a [`Ledger`] creates a diff. [`outline`] arranges one for reading.

pub mod attributes;
pub mod change;
pub mod compare;
pub(crate) mod declared;
mod doubt;
mod edit;
pub mod excerpt;
mod fate;
pub mod fold;
pub mod gaps;
mod group;
pub mod hiding;
pub mod layout;
pub mod ledger;
mod maps;
pub mod members;
mod not_read;
pub mod outline;
mod paths;
pub(crate) mod printed_path;
mod progress;
pub mod purge;
pub mod refreshes;
mod remainder;
mod site_kind;
pub mod subject;
pub mod tally;
pub mod uncommented;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) use group::count_hosts;
pub use group::{Group, GroupCollector, groups_of_resources};
use strata_diagnostics::{Diagnostic, count};
use strata_files::OldAndNew;

use crate::model::{About, Assumption, HostId, SecretInputs};
pub use change::{Change, Effect};
pub use doubt::{DoubtDetails, DoubtSource, MissingInput, Risk};
pub use edit::{Edit, Kind, Role, WHOLE_HOST};
pub use excerpt::{Excerpt, Hunk};
pub use fate::ResourceFate;
pub use gaps::{Gap, Gaps, listed};
pub use ledger::{Certainty, Differences, Evidence, Ledger, is_document};
pub use not_read::FileClass;
pub use paths::DiffPaths;
pub use progress::Progress;
pub use refreshes::Refreshes;
pub use remainder::{Remainder, RemainderKind};

/// The differences between two states. It shows no secret: each is replaced with a marked null.
#[derive(Debug)]
pub struct Diff {
    /// The number of hosts that were compared.
    pub hosts: usize,
    pub host_kind: HostKind,
    /// The number of hosts with a change other than [`Kind::StillFails`]. With catalogs, a resource must change.
    pub changed: usize,
    /// The number of further hosts that may change.
    pub may_change: usize,
    /// The changes of keys by the hosts they reach, most hosts first. A host may be in several groups.
    ///
    /// With catalogs, these are only the changes that take effect, or may.
    pub groups: Vec<Group>,
    /// Whether catalogs were compared. Otherwise `resources` and `no_effect` are empty.
    pub has_catalogs: bool,
    /// The changes of resources. In each group, they are either all certain or all in doubt.
    pub resources: Vec<Group>,
    /// The changes of keys that change no resource of their hosts.
    pub no_effect: Vec<Group>,
    /// For each key, the samples for which it changes only if their unknown variables choose other files or strings.
    pub possible: BTreeMap<String, Vec<HostId>>,
    /// The keys that may have changed, but whose value is [unknown](super::State::Unknown) for some host.
    pub unknown: BTreeSet<String>,
    /// The other things that may change hosts, but were not compared.
    pub gaps: Gaps,
    pub unread: UnreadFiles,
    /// The parts of the change that no host shows.
    pub remainders: Vec<Remainder>,
    /// The kind of site.
    pub about: &'static About,
    /// The files that differ between two revisions, from the top of the repository.
    pub changed_files: BTreeSet<String>,
    /// Whether the guessed secrets are hidden too, as a publication needs.
    pub is_filtered: bool,
    /// The root keys that move between two changed files and keep their value, with the old and the new file.
    pub moved_keys: BTreeMap<String, OldAndNew<String>>,
    /// The assumptions of the typical hosts that have a change. If those have none, the
    /// assumptions of all hosts that the change may reach.
    pub assumptions: BTreeSet<Assumption>,
    /// Whether each sample is shown by a typical host.
    pub has_typical_hosts: bool,
    /// The values that code makes secret. A publication searches for their texts more strictly.
    pub secret_inputs: SecretInputs,
    /// The hosts without catalogs to compare, because they were skipped or fail on both sides. In ascending order.
    pub not_compiled: Vec<HostId>,
    /// The modules of Puppet that the repository lists, and that are not installed.
    pub missing_modules: BTreeSet<String>,
    /// For each host, how sure it is to change. `None` if it has no changes, or only [inert](Effect::Inert) ones.
    pub certainty: Vec<Option<Certainty>>,
}

/// What the hosts of a [`Diff`] are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum HostKind {
    /// Machines or environments that exist.
    #[default]
    Real,
    Samples,
    /// The samples of a module in its own repository, which has no real hosts to fetch.
    SamplesOfModule,
    /// The stacks of a Terraform repository.
    Stacks,
}

/// The changed files that no host reads, or that Strata has not read. Unlike a [`Gap`], they are not known to matter.
#[derive(Debug, Default)]
pub struct UnreadFiles {
    /// The data or code of this site that no host reads, by the names that the user knows.
    pub by_hosts: BTreeSet<String>,
    /// The files that Strata has not read, by their paths from the top of the repository.
    ///
    /// It leaves out the [incidental](FileClass::Incidental) ones.
    pub by_strata: BTreeSet<String>,
    /// The files in both sets whose names fit no level, and which may so belong to another site. It maps paths to names.
    pub strays: BTreeMap<String, String>,
    /// The files in `by_strata` that look like data of a host. With any of them, the verdict is not [`Verdict::Clear`].
    pub likely_data: BTreeSet<String>,
}

/// The answer of a [`Diff`] to the question whether anything changes. For several diffs, the greatest one counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Everything was compared, and nothing changes.
    Clear,
    /// No difference was found, but something was not compared.
    Incomplete,
    /// Something changes, may change or fails.
    Differs,
}

impl Diff {
    /// Returns the diff of one pair whose values were all compared. Its only host has the id 0.
    pub fn of_changes(changes: Vec<Change>) -> Self {
        let mut ledger = Ledger::of_hosts(&[""]);
        ledger.close_host(0);
        ledger.settle(Differences::of_pair(changes, BTreeSet::new()))
    }

    /// Returns the word for its hosts, such as "host" or "stack".
    pub const fn noun(&self) -> &'static str {
        self.about.noun
    }

    pub const fn has_samples(&self) -> bool {
        matches!(self.host_kind, HostKind::Samples | HostKind::SamplesOfModule)
    }

    pub const fn has_stacks(&self) -> bool {
        matches!(self.host_kind, HostKind::Stacks)
    }

    /// Says whether anything changes.
    pub fn verdict(&self) -> Verdict {
        if !self.is_empty() {
            Verdict::Differs
        } else if self.is_complete() && self.unread.likely_data.is_empty() {
            Verdict::Clear
        } else {
            Verdict::Incomplete
        }
    }

    /// Orders the diffs of several sites, the worst news first.
    pub fn rank(&self) -> u8 {
        match self.verdict() {
            _ if self.has_new_errors() => 0,
            _ if self.effective_changes().any(Change::is_possible_failure) => 1,
            Verdict::Differs => 2,
            Verdict::Incomplete => 3,
            Verdict::Clear => 4,
        }
    }

    /// Lists the groups of resources, and then those of keys. It leaves out [`Self::no_effect`].
    pub(crate) fn effective_groups(&self) -> impl Iterator<Item = &Group> {
        self.resources.iter().chain(&self.groups)
    }

    /// Lists the changes of [those groups](Self::effective_groups).
    pub(crate) fn effective_changes(&self) -> impl Iterator<Item = &Change> {
        self.effective_groups().flat_map(|group| &group.changes)
    }

    /// Counts the hosts that have a wanted one among [those changes](Self::effective_changes).
    pub(crate) fn count_hosts_with(&self, is_wanted: impl Fn(&Change) -> bool) -> usize {
        let groups = self.effective_groups().filter(|group| group.changes.iter().any(&is_wanted));
        count_hosts(self.hosts, groups)
    }

    /// Whether a host, a lookup, the typical host of a sample or a changed file has an error that it did not have.
    pub fn has_new_errors(&self) -> bool {
        self.effective_changes().any(|change| change.may_break() || change.fails())
            || self.remainders.iter().any(Remainder::is_error)
    }

    /// Whether no key and no resource differs.
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
            && self.resources.is_empty()
            && self.no_effect.is_empty()
            && !self.remainders.iter().any(Remainder::shows_difference)
            && self.possible.is_empty()
    }

    /// Whether everything that could change a host was compared. Only then does an empty diff mean that nothing changes.
    pub fn is_complete(&self) -> bool {
        self.unknown.is_empty() && self.gaps.is_empty()
    }

    /// Whether all hosts without a listed change stay as they are. A broken file leaves that open, as a gap does.
    pub(crate) fn is_conclusive(&self) -> bool {
        let mut changes = self.groups.iter().flat_map(|group| &group.changes);
        self.is_complete()
            && self.possible.is_empty()
            && !self.remainders.iter().any(Remainder::shows_difference)
            && changes.all(|change| change.edit.kind != Kind::StillFails)
    }

    /// Explains [`Self::gaps`] and [`Self::unread`]. Unreached lines have their [remainders](Self::remainders) instead.
    pub fn notes(&self) -> Vec<Diagnostic> {
        let mut notes = Vec::new();
        for (gap, items) in &self.gaps {
            match *gap {
                Gap::UNREACHED => {}
                // The usual help is to fetch hosts, but a module has none.
                Gap::UNTYPICAL if self.host_kind == HostKind::SamplesOfModule => {
                    notes.push(gap.note(items).hint(gaps::IN_A_SITE));
                }
                _ => notes.push(gap.note(items)),
            }
        }
        let unread = &self.unread.by_hosts;
        if !unread.is_empty() {
            let files = count(unread.len(), "changed file");
            let message = format!("no {} reads {files}: {}", self.noun(), listed(unread));
            notes.push(Diagnostic::info("diff-unread", message).hint(self.help_for_unread()));
        }
        if !self.unread.likely_data.is_empty() {
            let message = "the data that was not read may change something";
            let hint = "if it is a layer, list it in `strata.toml`; if no host gets it, add it to `diff.ignore` there";
            notes.push(Diagnostic::info("diff-not-compared", message).hint(hint));
        }
        notes
    }

    /// Hides the changes of more root keys, such as those that became secret after both revisions.
    pub fn hide(&mut self, is_secret: impl Fn(&str) -> bool) {
        let mut has_hidden = false;
        for group in self.groups.iter_mut().chain(&mut self.no_effect) {
            has_hidden |= hide_secret_keys(&mut group.changes, &is_secret);
        }
        for remainder in &mut self.remainders {
            has_hidden |= hide_secret_keys(&mut remainder.changes, &is_secret);
        }
        // Any attribute of a resource may be computed from a hidden key.
        for change in self.changes_mut() {
            if !change.edit.is_of_resource {
                continue;
            }
            change.refreshes.hide(|_| has_hidden);
            if has_hidden && change.edit.shows_data() {
                change.edit.hide_values();
            }
        }
    }

    /// Lists all changes, including the ones in remainders.
    pub(crate) fn changes_mut(&mut self) -> impl Iterator<Item = &mut Change> {
        let groups = self.groups.iter_mut().chain(&mut self.resources).chain(&mut self.no_effect);
        let in_groups = groups.flat_map(|group| &mut group.changes);
        let in_remainders = self.remainders.iter_mut().flat_map(|remainder| &mut remainder.changes);
        in_groups.chain(in_remainders)
    }

    /// Lists the edits of [all changes](Self::changes_mut).
    pub(crate) fn edits_mut(&mut self) -> impl Iterator<Item = &mut Edit> {
        self.changes_mut().map(|change| &mut change.edit)
    }

    /// Counts the hosts that each root key changes for, by the kind of change. Edits inside a value
    /// count as [`Kind::Changed`].
    pub fn by_key(&self) -> Vec<(&str, Kind, usize)> {
        self.counted_by(&self.groups, key_and_kind)
    }

    /// Like [`Self::by_key`], for the resources that change or may.
    pub fn by_resource(&self) -> Vec<(&str, Kind, usize)> {
        self.counted_by(&self.resources, key_and_kind)
    }

    /// Counts the hosts in `groups` for each name and kind of change, most hosts first.
    ///
    /// `row_of` returns the name and the kind under which an edit counts, if it does.
    pub(crate) fn counted_by<'d, Name: Ord>(
        &self,
        groups: &'d [Group],
        row_of: impl Fn(&'d Edit) -> Option<(Name, Kind)>,
    ) -> Vec<(Name, Kind, usize)> {
        // For each name and kind, the positions of the groups that have such a change.
        let mut positions: BTreeMap<_, BTreeSet<usize>> = BTreeMap::new();
        for (position, group) in groups.iter().enumerate() {
            for row in group.changes.iter().filter_map(|change| row_of(&change.edit)) {
                positions.entry(row).or_default().insert(position);
            }
        }
        let mut rows = Vec::new();
        for ((name, kind), positions) in positions {
            let groups_with_name = positions.into_iter().map(|position| &groups[position]);
            rows.push((name, kind, count_hosts(self.hosts, groups_with_name)));
        }
        rows.sort_by_key(|(.., hosts)| Reverse(*hosts));
        rows
    }
}

fn key_and_kind(edit: &Edit) -> Option<(&str, Kind)> {
    Some((&edit.key, kind_in_summary(edit)?))
}

/// Returns the kind under which a summary by key counts an edit, or `None` if it leaves the edit out.
pub(crate) fn kind_in_summary(edit: &Edit) -> Option<Kind> {
    // The fragments are counted, and the file that they make is not a further change.
    if edit.role == Role::Assembled {
        return None;
    }
    Some(match edit.kind {
        Kind::Added | Kind::Removed if edit.path != edit.key => Kind::Changed,
        Kind::MemberAdded | Kind::MemberRemoved | Kind::Reordered => Kind::Changed,
        kind => kind,
    })
}

/// Hides the changes of the root keys that `is_secret` selects. Returns whether there were any.
fn hide_secret_keys(changes: &mut Vec<Change>, is_secret: impl Fn(&str) -> bool) -> bool {
    let mut hidden_keys = BTreeSet::new();
    changes.retain_mut(|change| {
        let edit = &mut change.edit;
        if !edit.shows_data() || !is_secret(&edit.key) {
            return true;
        }
        *edit = edit.as_secret();
        // The number of edits would show the shape of the secret, so only the first one stays.
        hidden_keys.insert(edit.key.clone())
    });
    !hidden_keys.is_empty()
}
