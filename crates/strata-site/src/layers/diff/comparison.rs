//! Compares the keys of a table of layers, and makes the diff.
//!
//! The values of all hosts are already merged. This finds the keys that differ for some host. It then compares each
//! key once for each group of hosts that share its old and its new value. The first host stands for its group.
//!
//! The groups come from *columns*. A column has a number for each host, and equal numbers mean equal values.

use std::collections::BTreeSet;

use strata_files::{DiffSide, OldAndNew};
use strata_lookup::LookupKey;
use strata_value::{Key, Map, Origin, Value};

use super::{ChangedFiles, WantedKeys, files};
use crate::AnyFleet;
use crate::diff::change::edit_without_values;
use crate::diff::compare::keys_of_both;
use crate::diff::hiding::{SharedInputs, moved_in_layers};
use crate::diff::ledger::ListedHosts;
use crate::diff::tally::Tally;
use crate::diff::{
    Diff, DiffPaths, Differences, Edit, GroupCollector, Kind, Ledger, WHOLE_HOST, fold,
};
use crate::layers::LayeredFleet;
use crate::model::hosts::{Column, by_columns, numbered};
use crate::model::marks::hidden_if;
use crate::model::{HostId, SecretInputs, State, host_name, parallel};

/// The comparison of two states of a project, or of two of its hosts.
pub struct LayerComparison<'f> {
    pub fleets: OldAndNew<&'f LayeredFleet>,
    /// The old and the new host, if two hosts are compared. Then the diff has one host, whose id is 0.
    pub two_hosts: Option<OldAndNew<HostId>>,
    /// The name of each host of the diff.
    pub names: Vec<&'f str>,
    pub files: ChangedFiles,
    /// Whether the saved hosts differ, so that the function `hosts` may give other results on the two sides.
    pub has_other_inventory: bool,
    /// The environments that are [new](Kind::Added) or [retired](Kind::Removed).
    pub one_sided: &'f [(HostId, Kind)],
    /// The hosts whose saved facts differ, or are only on one side.
    pub listed: ListedHosts,
    /// Collects the secrets that the catalogs are computed from, so that the diff can hide them.
    pub secret_inputs: SharedInputs,
}

/// The result of [`LayerComparison::compare_keys`].
pub struct KeyChanges {
    groups: GroupCollector,
    written_secrets: SecretInputs,
    /// The hosts with the same values on both sides, each group with its changed root keys.
    pub by_hosts: Vec<(Vec<HostId>, Vec<Key>)>,
}

impl KeyChanges {
    /// Adds the edits that a kind has found besides those of the hosts' values.
    pub fn add(&self, edits: Tally) {
        self.groups.add(edits);
    }

    pub fn finish(self) -> Differences {
        Differences { written_secrets: self.written_secrets, ..self.groups.finish() }
    }
}

impl<'f> LayerComparison<'f> {
    pub fn new(fleets: OldAndNew<&'f LayeredFleet>, two_hosts: Option<OldAndNew<HostId>>) -> Self {
        assert_eq!(fleets.old.hosts.len(), fleets.new.hosts.len());
        let names = match two_hosts {
            Some(hosts) => vec![host_name(&fleets.new.hosts[hosts.new as usize])],
            None => (fleets.new as &dyn AnyFleet).names(),
        };
        Self {
            fleets,
            two_hosts,
            names,
            files: ChangedFiles::default(),
            has_other_inventory: false,
            one_sided: &[],
            listed: ListedHosts::default(),
            secret_inputs: SharedInputs::default(),
        }
    }

    /// Compares the two hosts of a fleet.
    pub fn of_pair(fleet: &'f LayeredFleet) -> Self {
        let mut comparison = Self::new(OldAndNew::same(fleet), Some(OldAndNew { old: 0, new: 1 }));
        // The facts differ too, so a changed key is not the only possible cause.
        comparison.files.has_other_than_layers = true;
        comparison
    }

    /// Makes the diff of a site that has nothing but keys.
    pub fn diff(&self, ledger: Ledger<'_>, is_wanted: WantedKeys<'_>) -> Diff {
        let keys = self.compare_keys(is_wanted, ledger.value_paths);
        self.settle(ledger, keys.finish())
    }

    /// Compares the wanted keys for all hosts. A kind can add its own changes before it [settles](Self::settle).
    pub fn compare_keys(&self, is_wanted: WantedKeys<'_>, paths: DiffPaths<'_>) -> KeyChanges {
        let same_values = self.group_hosts(|fleet| fleet.table.result_of.clone());
        let groups = GroupCollector::default();
        groups.add(self.edits_of_whole_hosts(&same_values));

        let changed_keys = parallel::map(&same_values, |hosts| self.changed_keys(hosts[0]));
        let keys = wanted_names(&changed_keys, is_wanted);
        parallel::map(&keys, |key| groups.add(self.compare_key(key, paths)));
        let by_hosts = same_values.into_iter().zip(changed_keys).collect();
        KeyChanges { groups, written_secrets: moved_in_layers(self.fleets), by_hosts }
    }

    /// Makes the diff. It closes all hosts, unless the caller has compared their resources and so done that.
    pub fn settle(&self, mut ledger: Ledger<'_>, mut found: Differences) -> Diff {
        if found.resources.is_none() {
            for host in ledger.host_ids() {
                ledger.close_host(host);
            }
        }
        if let Some(changes) = ledger.changes() {
            files::add_untracked(self.fleets.new, changes, &mut ledger);
        }
        found.secret_inputs = self.secret_inputs.take();
        Diff { about: self.fleets.new.about, ..ledger.settle(found) }
    }

    /// Makes one edit for each host that fails on some side, or exists on only one.
    fn edits_of_whole_hosts(&self, same_values: &[Vec<HostId>]) -> Tally {
        let mut tally = Tally::default();
        for hosts in same_values {
            let host = hosts[0];
            if self.resolves(host) {
                continue;
            }
            let OldAndNew { mut old, new } = self.ask_both(host, |fleet, host| {
                fleet.failure(host).map_or(State::Missing, State::Failed)
            });
            match self.listed.only_side(host) {
                Some(DiffSide::New) => old = State::Missing,
                Some(DiffSide::Old) => continue,
                None => {}
            }
            tally.add(hosts, vec![Edit::of_failure(WHOLE_HOST, old, new)], None);
        }
        for &(host, kind) in self.one_sided {
            tally.add(&[host], vec![edit_without_values(WHOLE_HOST, kind)], None);
        }
        tally
    }

    /// Compares one root key for all hosts.
    fn compare_key(&self, name: &str, paths: DiffPaths<'_>) -> Tally {
        let key = LookupKey::root_only(name);
        // A key that is a secret on one side is hidden on both, because the value may be the same.
        let is_secret = self.fleets.old.is_secret(&key) || self.fleets.new.is_secret(&key);
        let sources = self.fleets.map(|fleet| &*fleet.sources);
        let column =
            |fleet: &LayeredFleet| (fleet as &dyn AnyFleet).ask_as_code_does(&key).column();
        let mut tally = Tally::default();
        for hosts in self.group_hosts(column) {
            let host = hosts[0];
            let Some(values) = self.values(host) else { continue };
            let mut edits = Vec::new();
            if values.old.get(key.root()) != values.new.get(key.root()) {
                let OldAndNew { old, new } = self.states_to_show(host, &key, is_secret);
                edits = Edit::between_at(name, paths, &old, &new);
                // A framework may read different values alike. Drop such edits, because nothing changes for it.
                let rules = self.fleets.new.rules_of(self.hosts(host).new);
                if let Some(are_alike) = rules.reads_alike {
                    edits.retain(|edit| match (edit.old.value(), edit.new.value()) {
                        (Some(old), Some(new)) => !are_alike(old, new),
                        _ => true,
                    });
                }
            }
            let edits = self.with_alternatives(host, &key, is_secret, paths, edits);
            tally.add(&hosts, edits, Some(sources));
        }
        self.fold_similar_edits(tally)
    }

    /// Returns the old and the new state of a key. A secret is hidden, and located where it changes.
    fn states_to_show(&self, host: HostId, key: &LookupKey, is_secret: bool) -> OldAndNew<State> {
        let mut states = self.ask_both(host, |fleet, host| {
            let state = fleet.state(host, key);
            state.map(|value| hidden_if(is_secret, &self.with_encrypted_keys_marked(key, value)))
        });
        if is_secret && let Some(origins) = self.changed_entries(host, key.root()) {
            states.old = states.old.map(|value| value.clone().at(origins.old));
            states.new = states.new.map(|value| value.clone().at(origins.new));
        }
        states
    }

    /// Marks the keys that `sops` encrypts on either side, in the value of a root key.
    pub fn with_encrypted_keys_marked(&self, key: &LookupKey, value: &Value) -> Value {
        let marked = self.fleets.old.encrypted_keys().mark(key.as_str(), value);
        self.fleets.new.encrypted_keys().mark(key.as_str(), &marked)
    }

    /// Joins the edits that differ only by the name or the facts of their hosts.
    fn fold_similar_edits(&self, tally: Tally) -> Tally {
        if self.fleets.new.has_free_keys() {
            // Such a site computes no values, so a token for the host's name would mislead.
            return tally;
        }
        let tally = fold::by_name(tally, &self.names);
        if !self.fleets.new.table.rules.has_expressions {
            return tally;
        }
        fold::by_variables(tally, &self.names, |host| self.string_variables(host))
    }

    /// Lists the variables that are strings for a host on the new side.
    fn string_variables(&self, host: HostId) -> Vec<fold::Variable<'f>> {
        let fleet = self.fleets.new;
        let host = self.hosts(host).new;
        let mut strings = Vec::new();
        for name in fleet.variables() {
            if let Some(text) = fleet.variable(host, name).as_ref().and_then(Value::as_str) {
                strings.push((name, text.to_owned()));
            }
        }
        strings
    }

    /// Finds the highest layer in which a key differs, and returns the origins of both values there.
    ///
    /// A merged secret is compared whole, so its own origin would name the highest layer, changed or not.
    fn changed_entries(&self, host: HostId, key: Key) -> Option<OldAndNew<Origin>> {
        let entries = self.ask_both(host, |fleet, host| {
            let highest_first = fleet.chain(host, key).into_iter().rev();
            highest_first.filter_map(move |link| Some(&fleet.entry(link, key)?.value))
        });
        for (old, new) in entries.old.zip(entries.new) {
            if old != new {
                return Some(OldAndNew { old: old.origin(), new: new.origin() });
            }
        }
        None
    }

    /// Lists the root keys whose values differ for a host. A host that fails has none.
    fn changed_keys(&self, host: HostId) -> Vec<Key> {
        let Some(OldAndNew { old, new }) = self.values(host) else { return Vec::new() };
        let mut keys = Vec::new();
        let alternatives = self.alternatives(host).into_iter().map(|(_, values)| values);
        for OldAndNew { old, new } in [OldAndNew { old, new }].into_iter().chain(alternatives) {
            keys.extend(keys_of_both(old, new).filter(|key| old.get(*key) != new.get(*key)));
        }
        keys
    }

    /// Whether a host has values on each side that has the host.
    pub fn resolves(&self, host: HostId) -> bool {
        match self.listed.only_side(host) {
            Some(side) => self.fleets[side].result(host).is_ok(),
            None => self.values(host).is_some(),
        }
    }

    /// Returns all values of a host, or `None` if some side lacks the host or fails for it.
    pub fn values(&self, host: HostId) -> Option<OldAndNew<&Map>> {
        if self.listed.only_side(host).is_some() {
            return None;
        }
        let hosts = self.hosts(host);
        let old = self.fleets.old.result(hosts.old).as_ref().ok()?;
        let new = self.fleets.new.result(hosts.new).as_ref().ok()?;
        Some(OldAndNew { old, new })
    }

    /// Divides the hosts of the diff into groups that agree on a column of each side.
    pub fn group_hosts(&self, column: impl Fn(&LayeredFleet) -> Column) -> Vec<Vec<HostId>> {
        if self.two_hosts.is_some() {
            return vec![vec![0]];
        }
        let hosts = self.fleets.new.all_hosts();
        let presence =
            hosts.iter().map(|&host| (self.listed.differs(host), self.listed.only_side(host)));
        let presence = Column::from(numbered(presence));
        by_columns(&hosts, self.fleets.map(column).into_iter().chain([presence]))
    }

    /// Translates a host of the diff to its host on each side.
    pub fn hosts(&self, host: HostId) -> OldAndNew<HostId> {
        self.two_hosts.unwrap_or(OldAndNew { old: host, new: host })
    }

    /// Asks each fleet about its side of a host of the diff.
    pub(super) fn ask_both<T>(
        &self,
        host: HostId,
        ask: impl Fn(&'f LayeredFleet, HostId) -> T,
    ) -> OldAndNew<T> {
        let hosts = self.hosts(host);
        OldAndNew { old: ask(self.fleets.old, hosts.old), new: ask(self.fleets.new, hosts.new) }
    }
}

/// Lists the wanted keys that change for some group of hosts, sorted and each once.
fn wanted_names(changed_keys: &[Vec<Key>], is_wanted: WantedKeys<'_>) -> Vec<&'static str> {
    let names: BTreeSet<_> = changed_keys.iter().flatten().filter_map(|key| key.as_str()).collect();
    names.into_iter().filter(|name| is_wanted.is_none_or(|is_wanted| is_wanted(name))).collect()
}
