//! Finds the keys that `sops` encrypts for any environment. Such a key is a secret in the other environments too.

use std::collections::BTreeSet;

use strata_site::layers::{LayeredFleet, name_of};
use strata_site::secrets::EncryptedKeys;
use strata_value::{Map, Value};

use crate::{files_of_environment, probe};

pub(crate) fn find(fleet: &LayeredFleet) -> EncryptedKeys {
    let mut keys = EncryptedKeys::default();
    for source in fleet.table.layers.iter().filter_map(|layer| layer.source.as_ref()) {
        keys.add_file(source.name(), source.text());
    }
    // The fleet has read only the files of the selected environments, so read those of the others here.
    let paths: BTreeSet<_> = fleet.site_hosts.iter().flat_map(files_of_environment).collect();
    for path in paths {
        if !fleet.by_file.contains_key(path)
            && let Some(contents) = probe::contents(&*fleet.files, path)
        {
            keys.add_file(path, &encoding_rs::UTF_8.decode(&contents).0);
        }
    }
    if !keys.is_empty() {
        for layer in &fleet.table.layers {
            add_aliases(&layer.values, &mut keys);
        }
    }
    keys
}

/// Adds the keys that share a YAML anchor with an encrypted key, as `b` does in `{a: &x 1, b: *x}`.
///
/// An alias has the origin of its anchor, so the origins show which leaves are copies.
fn add_aliases(values: &Map, keys: &mut EncryptedKeys) {
    let marked = Value::map(values.map_values(|_, entry| keys.mark(name_of(entry), &entry.value)));
    let mut addresses = BTreeSet::new();
    for (_, leaf) in marked.leaves() {
        if leaf.contains_marks() {
            addresses.extend(leaf.origin().address());
        }
    }
    for (path, leaf) in marked.leaves() {
        let is_copy = leaf.origin().address().is_some_and(|address| addresses.contains(&address));
        if is_copy && !leaf.contains_marks() {
            keys.add(path.steps());
        }
    }
}
