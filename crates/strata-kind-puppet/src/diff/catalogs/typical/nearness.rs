//! Estimates how near each sample is to the change, without evaluating its catalog.
//!
//! The *distance* counts the uses between a host's code and a changed definition. Suppose that
//! `profile::web` changes, and that `role::shop` includes it. A sample with the class `role::shop` is
//! then one step further away than a sample with `profile::web`. A sample that reads a changed data
//! file has the distance 0. A sample without any distance is *far*.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_site::model::HostId;
use strata_site::model::marks::has_leaf;
use strata_value::{Key, Value};

use super::{ChangedCode, MAIN_MANIFEST, TypicalComparison};
use crate::data_file::DataFile;
use crate::fleet::Part;

impl TypicalComparison<'_> {
    /// Returns the near hosts, each with the number of steps from its classes to the change.
    pub(super) fn distances(&self) -> BTreeMap<HostId, usize> {
        let mut distances = BTreeMap::new();
        for part in 0..self.fleets.new.parts.len() {
            distances.extend(self.hosts_leading_to(part, self.changed_definitions(part)));
            for (path, name) in &self.files.data {
                for host in self.hosts_near_data(part, path, name) {
                    distances.insert(host, 0);
                }
            }
        }
        distances
    }

    /// Names the definitions that have changed lines.
    pub(super) fn changed_definitions(&self, part: usize) -> BTreeSet<&str> {
        let in_part = self.changed_code.iter().filter(|code| code.part == part);
        in_part.flat_map(ChangedCode::owners).collect()
    }

    /// Lists the readers of a changed data file. If some of them have code that uses the changed keys, only they count.
    fn hosts_near_data(&self, part: usize, path: &str, name: &str) -> Vec<HostId> {
        let keys = self.files.changed_keys(path);
        let users = self.hosts_leading_to(part, keys.into_iter().filter_map(Key::as_str).collect());
        let uses_keys = |host: &HostId| users.contains_key(host);
        let mut readers = self.readers_of_data(part, name);
        if readers.is_empty() {
            // The file has no certain reader, but a custom function may find it. So each host whose code uses the keys is near.
            return self.fleets.new.parts[part].ids.iter().copied().filter(uses_keys).collect();
        }
        if readers.iter().any(uses_keys) {
            readers.retain(uses_keys);
        }
        readers
    }

    /// Lists the hosts that read a data file for certain, on either side. A host may be listed twice.
    pub(super) fn readers_of_data(&self, part: usize, name: &str) -> Vec<HostId> {
        let has_name = |file: &DataFile| file.text.name() == name;
        self.fleets.iter().flat_map(|fleet| certain_readers(&fleet.parts[part], has_name)).collect()
    }

    /// Returns the hosts whose node definitions, classes or data lead to some names, each with its distance.
    pub(super) fn hosts_leading_to(
        &self,
        part: usize,
        names: BTreeSet<&str>,
    ) -> BTreeMap<HostId, usize> {
        let fleet = self.fleets.new;
        let distances = self.uses(part).leading_to(names.into_iter());
        let mut hosts = BTreeMap::new();
        for id in self.hosts_with_class_in_data(part, &distances) {
            // A host with a node definition of its own has its classes there, so a name in its data says nothing about them.
            if fleet.typical_hosts[id as usize].node.is_none() {
                // A name in the data is a weak hint, so these hosts come last.
                hosts.insert(id, usize::MAX);
            }
        }
        for &id in fleet.parts[part].ids.iter() {
            let host = &fleet.typical_hosts[id as usize];
            let node = format!("node {}", host.node.as_deref().unwrap_or("default"));
            let entry_points =
                host.classes.iter().map(String::as_str).chain([node.as_str(), MAIN_MANIFEST]);
            if let Some(shortest) = entry_points.filter_map(|name| distances.get(name)).min() {
                hosts.insert(id, *shortest);
            }
        }
        hosts
    }

    /// Lists the hosts that read a data file in which some value is the name of one of the `classes`.
    pub(super) fn hosts_with_class_in_data(
        &self,
        part: usize,
        classes: &HashMap<&str, usize>,
    ) -> Vec<HostId> {
        let names_class = |value: &Value| {
            let Some(name) = value.as_str() else { return false };
            classes.contains_key(name) && self.site(part).code.class(name).is_some()
        };
        let has_class =
            |file: &DataFile| file.map.iter().any(|entry| has_leaf(&entry.value, &names_class));
        certain_readers(&self.fleets.new.parts[part], has_class)
    }
}

/// Lists the hosts of a tree that read one of the wanted data files for certain.
fn certain_readers(part: &Part, is_wanted: impl Fn(&DataFile) -> bool) -> Vec<HostId> {
    let hierarchy = &part.site.hierarchy;
    let mut hosts = Vec::new();
    for source in hierarchy.sources.iter() {
        if source.slot.is_certain && source.file.is_some_and(|id| is_wanted(&hierarchy.files[id])) {
            hosts.extend(part.in_fleet(&source.hosts));
        }
    }
    hosts
}
