//! Finds the values of a Hiera tree that a diff of keys must hide, although nothing has marked them as secrets.
//!
//! A *moved* secret is plain on one side, and secret on the other side under another key or in another file.
//! A *used* secret is plain in the data, but Puppet code treats it as a secret, as `Sensitive($password)` does.

use hashbrown::HashSet;
use strata_files::{DiffSide, OldAndNew};
use strata_site::diff::Differences;
use strata_site::diff::hiding::{FilePairs, moved};
use strata_site::model::SecretInputs;
use strata_site::secrets::{add_used, scalar_text};
use strata_value::{Key, Value};

use crate::Fleet;

/// Finds the plain values that move while they become secret, or stop being secret, in a Hiera tree.
pub(super) fn moved_in_trees(fleets: OldAndNew<&Fleet>) -> SecretInputs {
    let mut files = FilePairs::new();
    for side in DiffSide::BOTH {
        for file in fleets[side].sites().flat_map(|site| &site.hierarchy.files) {
            files.entry(file.text.name()).or_default()[side] = file.map.clone();
        }
    }
    let is_secret =
        |side: DiffSide, key| fleets[side].sites().any(|site| site.secrets().of_key_or_member(key));
    moved(&files, Value::clone, is_secret)
}

/// Finds the used secrets of the keys that differ, whether or not their hosts compile.
pub(super) fn used_in_trees(fleets: OldAndNew<&Fleet>, found: &Differences) -> SecretInputs {
    let mut used = SecretInputs::default();
    for key in keys_with_texts(found) {
        let name = key.to_string();
        for site in fleets.into_iter().flat_map(Fleet::sites) {
            for part in site.code.used_as_secret(&name) {
                for written in site.definitions(&site.key(key)) {
                    add_used(&name, &written.entry.value, part, &mut used);
                }
            }
        }
    }
    used
}

/// Lists the changed keys whose edits show a string or an integer, since only those can be passwords.
///
/// Skipping the other keys saves a search of the code for each.
fn keys_with_texts(found: &Differences) -> HashSet<Key> {
    let mut keys = HashSet::new();
    for change in found.groups.iter().flat_map(|group| &group.changes) {
        let mut leaves = change.edit.values().flat_map(Value::leaves);
        if change.edit.is_excerpt || leaves.any(|(_, leaf)| scalar_text(leaf).is_some()) {
            keys.insert(Key::new(&change.edit.key));
        }
    }
    keys
}
