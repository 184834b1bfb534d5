//! Compares two states of a layered manifest or a document, or two of its hosts.
//!
//! Every host has its values already. So this finds the keys that differ for some host, and then compares each
//! once for all hosts that agree on it on both sides. `resources` goes on to the catalogs.

mod files;
mod resources;
mod subscriptions;

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_value::{Key, Map, Origin};

use super::hiding::{self, SharedInputs};
use crate::kinds::AnyFleet;
use crate::kinds::project::{DocumentForm, LayeredFleet};
use crate::model::diff::compare::keys_of_both;
use crate::model::diff::tally::Tally;
use crate::model::diff::{Diff, Edit, Gap, Groups, Kind, Ledger, WHOLE_HOST, fold};
use crate::model::hosts::{Column, by_columns};
use crate::model::marks::hidden_if;
use crate::model::{HostId, State, parallel};

/// Says which root keys to compare. With `None`, it is all of them, and the catalogs too.
type Wanted<'w> = Option<&'w dyn Fn(&str) -> bool>;

/// Says what kinds of file differ between two states of a layered project.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct ChangedFiles {
    /// Whether some is not a layer.
    pub has_other_than_layers: bool,
    /// Whether some is neither a layer nor HCL, so that an expression may read it.
    pub has_other_than_code: bool,
    /// Whether some is HCL or the manifest.
    pub has_code: bool,
}

struct Sides<'f> {
    fleets: [&'f LayeredFleet; 2],
    /// The old and the new host, if two hosts are compared. Then the diff has one host.
    pair: Option<[HostId; 2]>,
    names: Vec<&'f str>,
    files: ChangedFiles,
    /// Whether `hosts` may give other results on the two sides.
    has_other_hosts: bool,
    /// The environments that are [new](Kind::Added) or [retired](Kind::Removed).
    one_sided: &'f [(HostId, Kind)],
    secret_inputs: SharedInputs,
}

impl LayeredFleet {
    /// Compares each host with the host at the same position in `new`.
    ///
    /// Without `is_wanted`, it compares all root keys and the catalogs.
    ///
    /// # Panics
    ///
    /// If the fleets differ in their number of hosts.
    pub fn diff(
        &self,
        new: &Self,
        files: ChangedFiles,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        self.diff_files(new, files, Ledger::of_hosts(&(new as &dyn AnyFleet).names()), is_wanted)
    }

    /// Like [`Self::diff`], with a ledger in which the caller has accounted for what is not part of the project.
    pub fn diff_in(
        &self,
        new: &Self,
        mut ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        let files = files::account([self, new], is_wanted.is_none(), &mut ledger);
        self.diff_files(new, files, ledger, is_wanted)
    }

    /// Like [`Self::diff_in`], for plain settings. The caller has accounted for all files.
    ///
    /// `one_sided` lists the environments that are [new](Kind::Added) or [retired](Kind::Removed).
    pub fn diff_environments(
        &self,
        new: &Self,
        one_sided: &[(HostId, Kind)],
        mut ledger: Ledger<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Diff {
        let earlier: hashbrown::HashMap<_, _> =
            self.table.layers.iter().map(|it| (&it.file, it)).collect();
        for layer in &new.table.layers {
            let Some(old) = earlier.get(&layer.file) else { continue };
            for value in crate::kinds::settings::spelling::respelled([old, layer]) {
                let place = value
                    .origin()
                    .address()
                    .and_then(|it| crate::model::Location::at(it, new.source_map()));
                ledger
                    .add_gap(Gap::Spelling, place.map_or(layer.name.clone(), |it| it.to_string()));
            }
        }
        Sides { one_sided, ..Sides::new([self, new], None) }.diff(ledger, is_wanted)
    }

    fn diff_files(
        &self,
        new: &Self,
        mut files: ChangedFiles,
        mut ledger: Ledger<'_>,
        is_wanted: Wanted<'_>,
    ) -> Diff {
        let resources = [self, new].map(|fleet| {
            let document: &DocumentForm = fleet.form()?;
            Some((document.file.name(), document.resources.as_ref()?))
        });
        if resources[0] != resources[1] {
            for (name, _) in resources.into_iter().flatten() {
                ledger.add_gap(Gap::CcmResources, name);
            }
        }
        let has_other_hosts = match (self.inventory(), new.inventory()) {
            (Some(old), Some(new)) => !Arc::ptr_eq(old, new) && old.hosts() != new.hosts(),
            _ => false,
        };
        files.has_other_than_layers |= has_other_hosts;
        Sides { files, has_other_hosts, ..Sides::new([self, new], None) }.diff(ledger, is_wanted)
    }

    /// Like [`Self::diff`], for two hosts. The result has one host, whose id is 0.
    pub fn diff_hosts(&self, hosts: [HostId; 2], is_wanted: Option<&dyn Fn(&str) -> bool>) -> Diff {
        // The facts differ too, so a changed key is not the only possible cause.
        let files = ChangedFiles { has_other_than_layers: true, ..ChangedFiles::default() };
        let sides = Sides { files, ..Sides::new([self, self], Some(hosts)) };
        sides.diff(Ledger::of_hosts(&sides.names), is_wanted)
    }
}

impl<'f> Sides<'f> {
    fn new(fleets: [&'f LayeredFleet; 2], pair: Option<[HostId; 2]>) -> Self {
        assert_eq!(fleets[0].hosts.len(), fleets[1].hosts.len());
        let names = match pair {
            Some([_, new]) => vec![crate::model::host_name(&fleets[1].hosts[new as usize])],
            None => (fleets[1] as &dyn AnyFleet).names(),
        };
        Self {
            fleets,
            pair,
            names,
            files: ChangedFiles::default(),
            has_other_hosts: false,
            one_sided: &[],
            secret_inputs: SharedInputs::default(),
        }
    }

    fn diff(&self, mut ledger: Ledger<'_>, is_wanted: Wanted<'_>) -> Diff {
        let sharing = self.groups(|fleet| fleet.table.result_of.clone());
        let groups = Groups::default();
        let mut of_whole_hosts = Tally::default();
        for hosts in sharing.iter().filter(|hosts| self.values(hosts[0]).is_none()) {
            let [old, new] = self.each(hosts[0], |fleet, host| {
                fleet.failure(host).map_or(State::Missing, State::Failed)
            });
            of_whole_hosts.add(hosts, vec![Edit::of_failure(WHOLE_HOST, old, new)], None);
        }
        for (host, kind) in self.one_sided {
            let edit = Edit::whole(WHOLE_HOST, *kind, State::Missing, State::Missing);
            of_whole_hosts.add(&[*host], vec![edit], None);
        }
        groups.add(of_whole_hosts);

        let differing = parallel::map(&sharing, |hosts| self.differing_keys(hosts[0]));
        let keys: BTreeSet<_> = differing.iter().flatten().filter_map(|key| key.as_str()).collect();
        let keys: Vec<_> =
            keys.into_iter().filter(|key| is_wanted.is_none_or(|it| it(key))).collect();
        parallel::map(&keys, |key| groups.add(self.compare_key(key)));

        let mut found = groups.finish();
        if is_wanted.is_none() && self.fleets.iter().any(|fleet| fleet.has_catalogs()) {
            let mut of_hosts = vec![&[][..]; self.names.len()];
            for (hosts, keys) in sharing.iter().zip(&differing) {
                for host in hosts {
                    of_hosts[*host as usize] = keys;
                }
            }
            found.resources = Some(self.compare_catalogs(&of_hosts, &mut ledger));
        } else {
            for host in ledger.host_ids() {
                ledger.close_host(host);
            }
        }
        if let Some(changes) = ledger.changes() {
            files::add_untracked(self.fleets[1], changes, &mut ledger);
        }
        found.secret_inputs = self.secret_inputs.take();
        found.moved_secrets = hiding::moved_in_layers(self.fleets);
        Diff { about: self.fleets[1].about, ..ledger.settle(found) }
    }

    fn compare_key(&self, name: &str) -> Tally {
        let key = strata_hiera::LookupKey::root_only(name);
        // If it is a secret on one side, it is on both: the value may be the same.
        let is_secret = self.fleets.iter().any(|fleet| fleet.is_secret(&key));
        let sources = self.fleets.map(|fleet| &*fleet.sources);
        let mut tally = Tally::default();
        for hosts in self.groups(|fleet| (fleet as &dyn AnyFleet).ask_as_code_does(&key).column()) {
            let Some([old, new]) = self.values(hosts[0]) else { continue };
            if old.get(key.root()) != new.get(key.root()) {
                let [mut old, mut new] = self.each(hosts[0], |fleet, host| {
                    fleet.state(host, &key).map(|value| hidden_if(is_secret, value))
                });
                if is_secret && let Some([was, is]) = self.changed_entries(hosts[0], key.root()) {
                    old = old.map(|value| value.clone().at(was));
                    new = new.map(|value| value.clone().at(is));
                }
                tally.add(&hosts, Edit::between(name, &old, &new), Some(sources));
            }
        }
        let new = self.fleets[1];
        if new.about.is_plain() {
            // No value is computed, so one that has the name of its environment only says so.
            return tally;
        }
        let strings = |host| {
            let string =
                |name| Some((name, new.variable(self.hosts(host)[1], name)?.as_str()?.to_owned()));
            new.variables().into_iter().filter_map(string).collect()
        };
        tally = fold::by_name(tally, &self.names);
        // Only a document has facts in its values.
        if new.has_catalogs() { tally } else { fold::by_variables(tally, &self.names, strings) }
    }

    /// Locates the highest entries of a key that differ.
    ///
    /// A merged secret is compared whole, so its own origin would name the highest layer, changed or not.
    fn changed_entries(&self, host: HostId, key: Key) -> Option<[Origin; 2]> {
        let [old, new] = self.each(host, |fleet, host| {
            let links = fleet.chain(host, key).into_iter().rev();
            links.filter_map(move |link| Some(&fleet.entry(link, key)?.value))
        });
        let (old, new) = old.zip(new).find(|(old, new)| old != new)?;
        Some([old.origin(), new.origin()])
    }

    fn differing_keys(&self, host: HostId) -> Vec<Key> {
        let Some([old, new]) = self.values(host) else { return Vec::new() };
        keys_of_both(old, new).filter(|key| old.get(*key) != new.get(*key)).collect()
    }

    /// Returns `None` if the host fails on some side.
    fn values(&self, host: HostId) -> Option<[&Map; 2]> {
        let [old, new] = self.each(host, |fleet, host| fleet.result(host).as_ref().ok());
        Some([old?, new?])
    }

    /// Divides the hosts of the diff by a column of each side.
    fn groups(&self, column: impl Fn(&LayeredFleet) -> Column) -> Vec<Vec<HostId>> {
        match self.pair {
            Some(_) => vec![vec![0]],
            None => by_columns(&self.fleets[1].all_hosts(), self.fleets.map(column)),
        }
    }

    /// Translates a host of the diff to one of each side.
    fn hosts(&self, host: HostId) -> [HostId; 2] {
        self.pair.unwrap_or([host, host])
    }

    fn each<'s, T>(&'s self, host: HostId, ask: impl Fn(&'s LayeredFleet, HostId) -> T) -> [T; 2] {
        let [old, new] = self.hosts(host);
        [ask(self.fleets[0], old), ask(self.fleets[1], new)]
    }
}
