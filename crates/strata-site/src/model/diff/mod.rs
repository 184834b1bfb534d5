//! The result of a comparison: edits, the hosts that they reach, and the [`Ledger`] of what was compared.

pub(crate) mod compare;
pub(crate) mod declared;
pub(crate) mod excerpt;
mod fate;
pub(crate) mod fold;
pub(crate) mod gaps;
pub(crate) mod ledger;
mod members;
mod not_read;
pub mod outline;
pub(crate) mod refreshes;
mod remainder;
pub(crate) mod subject;
pub(crate) mod tally;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, SourceMap};
use strata_value::Value;

use super::marks::{hidden_if, redacted};
use super::{About, Assumption, HostId, Location, SecretInputs, State};
pub use excerpt::{Excerpt, Hunk};
pub use fate::ResourceFate;
pub(crate) use gaps::listed;
pub use gaps::{Gap, Gaps};
pub use ledger::{Differences, Evidence, Ledger, is_document};
pub use not_read::FileClass;
pub use refreshes::Refreshes;
pub use remainder::{Remainder, RemainderKind};
use tally::{Tallied, Tally};

/// The differences between two states. It shows no secret: each is replaced with a marked null.
#[derive(Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "most are released fields")]
pub struct Diff {
    /// The number of hosts that were compared.
    pub hosts: usize,
    /// The number of hosts with a change other than [`Kind::StillFails`]. With catalogs, it is one of a resource.
    pub changed: usize,
    /// The number of further hosts that may change.
    pub may_change: usize,
    /// The changes of keys by the hosts they reach, most hosts first. A host may be in several groups.
    ///
    /// With catalogs, these are only the changes that take effect, or may.
    pub groups: Vec<Group>,
    /// Whether catalogs were compared. Otherwise the next two are empty.
    pub has_catalogs: bool,
    /// The changes of resources. In each group, they are either all certain or all in doubt.
    pub resources: Vec<Group>,
    /// The changes of keys that change no resource of their hosts.
    pub no_effect: Vec<Group>,
    /// Whether the hosts are [samples](crate::samples).
    pub has_samples: bool,
    /// Whether they are those of a module in its own repository, which has no hosts to fetch.
    pub(crate) is_of_module: bool,
    /// Whether they are the stacks of a Terraform repository.
    pub has_stacks: bool,
    /// For each key, the samples for which it changes only if their unknown variables choose other files or strings.
    pub possible: BTreeMap<String, Vec<HostId>>,
    /// The keys that may have changed, but whose value is [unknown](State::Unknown) for some host.
    pub unknown: BTreeSet<String>,
    /// The other things that may change hosts, but were not compared.
    pub gaps: Gaps,
    /// The files that differ between two revisions, but that no host reads.
    pub unread: BTreeSet<String>,
    /// The changed files that nothing has read or named as a gap, by their paths from the top of the repository.
    ///
    /// It leaves out the [incidental](FileClass::Incidental) ones.
    pub not_read: BTreeSet<String>,
    /// Whether one of them may reach a host.
    pub(crate) doubts_not_read: bool,
    /// What no host shows of the change.
    pub remainders: Vec<Remainder>,
    pub(crate) about: &'static About,
    /// The files that differ between two revisions, from the top of the repository.
    pub(crate) changed_files: BTreeSet<String>,
    /// The root keys that leave one changed file and arrive in another with the same value, with the names of both.
    pub(crate) moved_keys: BTreeMap<String, [String; 2]>,
    /// What its typical hosts assume: those with a change, or else all that the change may reach.
    pub(crate) assumptions: BTreeSet<Assumption>,
    /// Whether each sample is shown by a typical host.
    pub(crate) has_typical_hosts: bool,
    /// For a publication, which searches for their texts more strictly.
    pub(crate) secret_inputs: SecretInputs,
    /// For each host that has a change which is not [inert](Effect::Inert), whether one is certain.
    pub(crate) certainty: Vec<Option<bool>>,
}

/// The answer of a [`Diff`] to the question whether anything changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Verdict {
    /// Everything was compared, and nothing changes.
    Clear,
    /// No difference was found, but something was not compared.
    Incomplete,
    /// Something changes, may change or fails.
    Differs,
}

/// The changes that reach exactly the same hosts.
#[derive(Debug)]
#[non_exhaustive]
pub struct Group {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    /// The changes, sorted by key.
    pub changes: Vec<Change>,
}

/// One difference, and where both values are written.
#[derive(Clone, Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Change {
    /// The difference.
    pub edit: Edit,
    /// Where the old value is written, for any of the hosts.
    pub old_locations: BTreeSet<Location>,
    /// Where the new value is written, for any of the hosts.
    pub new_locations: BTreeSet<Location>,
    /// Whether tokens such as `%{trusted.certname}` in the edit stand for each host's own value.
    pub is_per_host: bool,
    /// For a resource, the services and commands that the change refreshes.
    pub refreshes: Refreshes,
    /// For a text in a Puppet catalog, the templates that write the changed lines on the first host.
    pub templates: BTreeSet<String>,
    /// The cause of the edit's doubt, if a fetch would remove it.
    pub(crate) missing_input: Option<MissingInput>,
    pub(crate) effect: Effect,
    /// For samples, what the change rests on. Other hosts that fit them may not have it.
    pub assumes: BTreeSet<Assumption>,
    /// Whether it is the doubt of a place that may read or run anything.
    pub(crate) is_of_blind_spot: bool,
    /// Whether it is a doubt that only follows from another doubt.
    pub is_indirect: bool,
    /// Whether it is a new error of a typical host.
    pub(crate) may_break: bool,
    /// Whether its resource is of a defined type whose own resources are known, and say more.
    pub(crate) is_of_container: bool,
    /// Whether its resource leaves the catalog, and only removed something.
    pub(crate) was_absent: bool,
}

/// What the change of a resource does to a host by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect {
    /// It leaves the host as it is. For a class or its parameter, all that follows is a change of its own.
    Inert,
    /// It is a class parameter, which code that Strata has not seen may read.
    Possible,
    Direct,
}

/// Something that `strata fetch` can bring, by its name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MissingInput {
    Module(String),
    Fact(String),
}

impl MissingInput {
    pub(crate) const fn command(&self) -> &'static str {
        match self {
            Self::Module(_) => "strata fetch modules",
            Self::Fact(_) => "strata fetch hosts",
        }
    }
}

/// One difference between two values.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Edit {
    /// The root key. It is `MODULE::*` for all keys of a module, and `*` for the whole host.
    ///
    /// In [`Diff::resources`], it is a reference such as `File[/etc/motd]`, and the path goes on to an attribute.
    pub key: String,
    /// The root key and the steps into its value, such as `users.alice.shell`.
    pub path: String,
    /// The kind of difference.
    pub kind: Kind,
    /// The old value at the path, or the member that a list loses.
    pub old: State,
    /// The new value at the path, or the member that a list gains.
    pub new: State,
    /// Tells apart equal members that a list gains or loses.
    pub(crate) repeat: usize,
    /// For a resource, the changed root key that makes it change.
    pub cause: Option<String>,
    /// For a resource or a sample, why the change is not certain.
    pub doubt: Option<String>,
    /// Whether the values are only those lines of two texts that differ.
    pub is_excerpt: bool,
    /// For a text in a catalog, those lines with their context. If the values are left out because they
    /// differ by host, these are the lines of the first host.
    pub excerpt: Excerpt,
    /// How it relates to the other edits of its hosts.
    pub role: Role,
    /// For Terraform, what happens to the object.
    pub fate: Option<ResourceFate>,
    pub(crate) is_of_resource: bool,
    pub(crate) declared: declared::Declared,
    pub(crate) member_names: Vec<members::MemberName>,
}

/// Tells apart the edits that say the same about a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Role {
    /// No other edit says it.
    Own,
    /// Another edit says it better, as that of a file does for a fragment, or for a defined type that passes a text on.
    Repeated,
    /// It is that of the file which the agent makes of fragments. No resource of the catalog has that content.
    Assembled,
}

/// The kinds of [`Edit`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Kind {
    /// A key, an entry of a map, or a host is new.
    Added,
    /// A key, an entry of a map, or a host is gone.
    Removed,
    /// A value is replaced.
    Changed,
    /// A list gains a member.
    MemberAdded,
    /// A list loses a member.
    MemberRemoved,
    /// The members that a list keeps are in another order. The edit has no values.
    Reordered,
    /// The lookup fails now, or fails in another way.
    Fails,
    /// The lookup failed, and succeeds now.
    Recovers,
    /// A broken file prevents the comparison on both sides.
    StillFails,
}

/// The key of an edit that concerns a whole host.
pub const WHOLE_HOST: &str = "*";

impl Diff {
    /// Returns the diff of one pair whose values were all compared. Its only host has the id 0.
    pub fn of_changes(changes: Vec<Change>) -> Self {
        let mut ledger = Ledger::of_hosts(&[""]);
        ledger.close_host(0);
        ledger.settle(Differences::of_pair(changes, BTreeSet::new()))
    }

    /// What people call its hosts.
    pub const fn noun(&self) -> &'static str {
        self.about.noun
    }

    /// Says whether anything changes.
    pub fn verdict(&self) -> Verdict {
        match (self.is_empty(), self.is_complete() && !self.doubts_not_read) {
            (true, true) => Verdict::Clear,
            (true, false) => Verdict::Incomplete,
            (false, _) => Verdict::Differs,
        }
    }

    /// Whether a host, a lookup or the typical host of a sample has an error that it did not have.
    pub fn has_new_errors(&self) -> bool {
        let mut changes = self.groups.iter().chain(&self.resources).flat_map(|it| &it.changes);
        changes.any(|it| it.may_break || it.edit.kind == Kind::Fails && it.edit.doubt.is_none())
    }

    /// Whether no key and no resource differs.
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
            && self.resources.is_empty()
            && self.no_effect.is_empty()
            && !self.remainders.iter().any(Remainder::is_trial)
            && self.possible.is_empty()
    }

    /// Whether everything that could change a host was compared. Only then does an empty diff mean that nothing changes.
    pub fn is_complete(&self) -> bool {
        self.unknown.is_empty() && self.gaps.is_empty()
    }

    /// Whether all hosts without a listed change stay as they are. A broken file leaves that open, as a gap does.
    pub fn is_conclusive(&self) -> bool {
        let mut changes = self.groups.iter().flat_map(|group| &group.changes);
        self.is_complete()
            && self.possible.is_empty()
            && !self.remainders.iter().any(Remainder::is_trial)
            && changes.all(|it| it.edit.kind != Kind::StillFails)
    }

    /// Explains [`Self::gaps`] and [`Self::unread`]. Unreached lines have their [remainders](Self::remainders) instead.
    pub fn notes(&self) -> Vec<Diagnostic> {
        let mut notes: Vec<_> = self
            .gaps
            .iter()
            .filter(|it| *it.0 != Gap::Unreached)
            .map(|(gap, items)| match gap {
                Gap::Untypical if self.is_of_module => gap.note(items).hint(gaps::IN_A_SITE),
                _ => gap.note(items),
            })
            .collect();
        if !self.unread.is_empty() {
            let count = self.unread.len();
            let files = if count == 1 { "file" } else { "files" };
            let noun = self.noun();
            let message =
                format!("no {noun} reads {count} changed {files}: {}", listed(&self.unread));
            let hint = "check the file names against the hierarchy or the code, and that the facts cover all hosts";
            notes.push(Diagnostic::info("diff-unread", message).hint(hint));
        }
        if self.doubts_not_read {
            let message = "the data that was not read may change something";
            let hint = "review it, or run `strata init` to say what the inputs are";
            notes.push(Diagnostic::info("diff-not-compared", message).hint(hint));
        }
        notes
    }

    /// Hides the changes of more root keys, such as those that became secret after both revisions.
    pub fn hide(&mut self, is_secret: impl Fn(&str) -> bool) {
        let mut has_hidden = false;
        let of_groups = self.groups.iter_mut().chain(&mut self.no_effect).map(|it| &mut it.changes);
        for changes in of_groups.chain(self.remainders.iter_mut().map(|it| &mut it.changes)) {
            let mut hidden_keys = BTreeSet::new();
            changes.retain_mut(|change| {
                let edit = &mut change.edit;
                if !edit.shows_data() || !is_secret(&edit.key) {
                    return true;
                }
                *edit = edit.as_secret();
                has_hidden = true;
                // The number of edits would show the shape of the secret, so only the first one stays.
                hidden_keys.insert(edit.key.clone())
            });
        }
        // Any attribute may be computed from such a key.
        for change in self.changes_mut().filter(|it| it.edit.is_of_resource) {
            change.refreshes.hide(|_| has_hidden);
            if has_hidden && change.edit.shows_data() {
                change.edit.hide_values();
            }
        }
    }

    pub(crate) fn changes_mut(&mut self) -> impl Iterator<Item = &mut Change> {
        let groups = self.groups.iter_mut().chain(&mut self.resources).chain(&mut self.no_effect);
        let of_remainders = self.remainders.iter_mut().flat_map(|it| &mut it.changes);
        groups.flat_map(|group| &mut group.changes).chain(of_remainders)
    }

    pub(crate) fn edits_mut(&mut self) -> impl Iterator<Item = &mut Edit> {
        self.changes_mut().map(|change| &mut change.edit)
    }

    /// Counts the hosts that each root key changes for, by the kind of change. Edits inside a value
    /// count as [`Kind::Changed`].
    pub fn by_key(&self) -> Vec<(&str, Kind, usize)> {
        self.counted(&self.groups)
    }

    /// Like [`Self::by_key`], for the resources that change or may.
    pub fn by_resource(&self) -> Vec<(&str, Kind, usize)> {
        self.counted(&self.resources)
    }

    pub(crate) fn counted<'d>(&self, groups: &'d [Group]) -> Vec<(&'d str, Kind, usize)> {
        // For each key and kind, the positions of the groups that have such a change.
        let mut positions: BTreeMap<_, BTreeSet<usize>> = BTreeMap::new();
        for (at, group) in groups.iter().enumerate() {
            for Change { edit, .. } in &group.changes {
                let kind = match edit.kind {
                    _ if edit.role == Role::Assembled => continue,
                    Kind::Added | Kind::Removed if edit.path != edit.key => Kind::Changed,
                    Kind::MemberAdded | Kind::MemberRemoved | Kind::Reordered => Kind::Changed,
                    kind => kind,
                };
                positions.entry((edit.key.as_str(), kind)).or_default().insert(at);
            }
        }
        let mut rows = Vec::new();
        for ((key, kind), positions) in positions {
            let groups = positions.into_iter().map(|at| &groups[at]);
            rows.push((key, kind, count_hosts(self.hosts, groups)));
        }
        rows.sort_by_key(|(.., hosts)| Reverse(*hosts));
        rows
    }
}

impl Group {
    /// Whether its changes happen whatever the opaque values are, and without any assumption.
    pub fn is_certain(&self) -> bool {
        self.changes.iter().all(|it| it.edit.doubt.is_none() && it.assumes.is_empty())
    }

    /// Whether its hosts start or stop failing.
    pub fn has_failure(&self) -> bool {
        self.changes.iter().any(|it| matches!(it.edit.kind, Kind::Fails | Kind::Recovers))
    }
}

impl Change {
    pub(crate) fn new(edit: Edit) -> Self {
        Self {
            edit,
            old_locations: BTreeSet::new(),
            new_locations: BTreeSet::new(),
            is_per_host: false,
            refreshes: Refreshes::default(),
            templates: BTreeSet::new(),
            missing_input: None,
            assumes: BTreeSet::new(),
            is_of_blind_spot: false,
            is_indirect: false,
            may_break: false,
            is_of_container: false,
            was_absent: false,
            effect: Effect::Direct,
        }
    }

    /// Returns a change without values that may happen at `path`, which starts with the root key.
    pub fn doubtful(key: &str, path: &str, reason: &str, location: Option<Location>) -> Self {
        let whole = Edit::whole(key, Kind::Changed, State::Missing, State::Missing);
        let edit = Edit { path: path.to_owned(), doubt: Some(reason.to_owned()), ..whole };
        Self { new_locations: BTreeSet::from_iter(location), ..Self::new(edit) }
    }

    pub(crate) fn located(edits: Vec<Edit>, sources: [&SourceMap; 2]) -> Vec<Self> {
        let mut tally = Tally::default();
        tally.add(&[0], edits, Some(sources));
        tally.into_sorted().into_iter().map(|it| it.change).collect()
    }
}

impl Edit {
    pub(crate) fn whole(key: &str, kind: Kind, old: State, new: State) -> Self {
        Self {
            key: key.to_owned(),
            path: key.to_owned(),
            kind,
            old,
            new,
            repeat: 0,
            cause: None,
            doubt: None,
            is_excerpt: false,
            excerpt: Excerpt::default(),
            role: Role::Own,
            fate: None,
            is_of_resource: false,
            declared: declared::Declared::default(),
            member_names: Vec::new(),
        }
    }

    /// Returns the edit for all of a host or a module, whose lookups fail on some side.
    pub(crate) fn of_failure(key: &str, old: State, new: State) -> Self {
        let kind = match (old.error(), new.error()) {
            (Some(old), Some(new)) if old.is_like(new) => Kind::StillFails,
            (_, Some(_)) => Kind::Fails,
            (_, None) => Kind::Recovers,
        };
        Self::whole(key, kind, old, new)
    }

    /// Whether the edit has a value, or a path into one.
    pub(crate) fn shows_data(&self) -> bool {
        self.values().next().is_some() || self.path != self.key
    }

    /// Lists its old and new value, and the attributes of a new resource.
    pub(crate) fn values(&self) -> impl Iterator<Item = &Value> {
        self.old.value().into_iter().chain(self.new.value()).chain(&self.declared.attributes)
    }

    /// Whether the key is a resource rather than a root key.
    pub const fn is_of_resource(&self) -> bool {
        self.is_of_resource
    }

    /// Whether a whole resource is gone from a catalog or a bundle, as opposed to an attribute, an
    /// output or a host. That by itself removes nothing from a host. The key must not be one of data.
    pub fn drops_resource(&self) -> bool {
        self.kind == Kind::Removed
            && self.path == self.key
            && self.key != WHOLE_HOST
            && !self.key.starts_with("output.")
    }

    /// Sets the values to the changed lines of the excerpt.
    pub(crate) fn take_lines(&mut self) {
        if self.is_excerpt {
            [self.old, self.new] = self.excerpt.texts().map(|it| State::Value(Value::string(it)));
        }
    }

    pub(crate) fn hide_values(&mut self) {
        self.excerpt = Excerpt::default();
        self.declared.attributes = None;
        self.member_names.clear();
        let secret = redacted(&hidden_if(true, &Value::NULL));
        self.old = self.old.map(|_| secret.clone());
        self.new = self.new.map(|_| secret.clone());
    }

    /// Returns the edit as it would be if its whole key were a secret.
    pub(crate) fn as_secret(&self) -> Self {
        let secret = redacted(&hidden_if(true, &Value::NULL));
        let doubt = self.doubt.clone();
        let is_inside_value =
            self.path != self.key || matches!(self.kind, Kind::MemberAdded | Kind::MemberRemoved);
        if is_inside_value {
            let state = State::Value(secret);
            return Self { doubt, ..Self::whole(&self.key, Kind::Changed, state.clone(), state) };
        }
        let old = self.old.map(|_| secret.clone());
        let new = self.new.map(|_| secret.clone());
        Self { doubt, ..Self::whole(&self.key, self.kind, old, new) }
    }
}

/// Collects changes from all threads. It stores each set of hosts once, which bounds the memory.
#[derive(Default)]
pub(crate) struct Groups(Mutex<HashMap<Vec<HostId>, Vec<Change>>>);

impl Groups {
    pub(crate) fn add(&self, tally: Tally) {
        let all = tally.into_sorted();
        let mut groups = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for Tallied { hosts, change, .. } in all {
            groups.entry(hosts).or_default().push(change);
        }
    }

    pub(crate) fn add_change(&self, hosts: Vec<HostId>, change: Change) {
        if !hosts.is_empty() {
            self.0
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .entry(hosts)
                .or_default()
                .push(change);
        }
    }

    pub(crate) fn into_sorted(self) -> Vec<Group> {
        let groups = self.0.into_inner().unwrap_or_else(PoisonError::into_inner).into_iter();
        let mut groups: Vec<_> = groups.map(|(hosts, changes)| Group { hosts, changes }).collect();
        // Most hosts first. The hosts break a tie, so that the order of the hash map does not show.
        groups.sort_unstable_by(|a, b| (b.hosts.len(), &a.hosts).cmp(&(a.hosts.len(), &b.hosts)));
        for group in &mut groups {
            group.changes.sort_by(|a, b| a.edit.key.cmp(&b.edit.key));
        }
        groups
    }

    pub(crate) fn finish(self) -> Differences {
        Differences { groups: self.into_sorted(), ..Differences::default() }
    }
}

/// Splits each group of resources into its certain changes and the others. Hosts that start or stop failing come first.
///
/// With the `names` of the hosts, it joins the edits that differ only by host.
pub(crate) fn groups_of_resources(tally: Tally, names: Option<&[&str]>) -> Vec<Group> {
    let groups = Groups::default();
    groups.add(match names {
        Some(names) => fold::without_values(fold::by_name(tally, names)),
        None => tally,
    });
    let mut all = Vec::new();
    for Group { hosts, changes } in groups.into_sorted() {
        let (certain, doubtful): (Vec<_>, Vec<_>) =
            changes.into_iter().partition(|it| it.edit.doubt.is_none());
        for changes in [certain, doubtful] {
            if !changes.is_empty() {
                all.push(Group { hosts: hosts.clone(), changes });
            }
        }
    }
    all.sort_by_key(|group| !group.has_failure());
    all
}

/// Counts the distinct hosts in some groups. `hosts` is the number of all hosts.
pub(crate) fn count_hosts<'g>(hosts: usize, groups: impl Iterator<Item = &'g Group>) -> usize {
    let mut is_reached = vec![false; hosts];
    for host in groups.flat_map(|group| &group.hosts) {
        is_reached[*host as usize] = true;
    }
    is_reached.into_iter().filter(|is_reached| *is_reached).count()
}
