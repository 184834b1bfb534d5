//! Finds what a diff must hide beyond the secrets that are marked on its sides.
//!
//! That is the values that code uses as secrets. Catalogs show those most exactly. But a host may not compile, or be
//! left out, so the code is also searched without a host. And it is the plain values that a change moves while it makes them secret:
//!
//! ```diff
//! -licence: orchid-one
//! -ntp: pool.example.com
//! +agent::licence: ENC[PKCS7,MIIB…]
//! +ntp::server: pool.example.com
//! ```
//!
//! Nothing ties `licence` to `agent::licence`, and a diff has no key to look inside. But a ciphertext has arrived in
//! a place where nothing was before. So each string that has vanished may be its plain text. The value of `ntp` has not
//! vanished, so it stays visible. If a secret arrives in plain text, only the equal values are hidden.
//!
//! This reads the files rather than the results, because the ciphertext may go to other hosts, or to none.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use hashbrown::HashSet;
use strata_files::{DiffSide, OldAndNew};
use strata_hiera::Segment;
use strata_manifest::{Configuration, SecretUse};
use strata_puppet::Tie;
use strata_value::{Key, Map, Origin, Value};

use crate::kinds::project::LayeredFleet;
use crate::kinds::puppet::Fleet;
use crate::model::SecretInputs;
use crate::model::diff::Differences;
use crate::secrets::content::ENCRYPTED;
use crate::secrets::{add_used, place_of, scalar_text};

/// Collects the secret inputs of the catalogs from all threads.
#[derive(Default)]
pub(super) struct SharedInputs(Mutex<SecretInputs>);

impl SharedInputs {
    pub(super) fn add(&self, more: &SecretInputs) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend(more);
    }

    pub(super) fn take(&self) -> SecretInputs {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// A string or a number in a data file.
struct Leaf {
    key: Key,
    place: String,
    text: String,
    origin: Origin,
}

/// The content of each data file on both sides, by its name.
type FilePairs<'f> = BTreeMap<&'f str, OldAndNew<Map>>;

/// Finds the plain values that move while they become secret, or stop being secret, in a Hiera tree.
pub(super) fn moved_in_trees(fleets: [&Fleet; 2]) -> SecretInputs {
    let fleets = OldAndNew::from(fleets);
    let mut files = FilePairs::new();
    for side in DiffSide::BOTH {
        for part in &fleets[side].parts {
            for file in &part.site.hierarchy.files {
                files.entry(file.text.name()).or_default()[side] = file.map.clone();
            }
        }
    }
    let is_secret = |side: DiffSide, key| {
        fleets[side].parts.iter().any(|part| part.site.secrets().of_key_or_member(key))
    };
    moved(&files, Value::clone, is_secret)
}

/// Finds the used secrets of the keys that differ, whether or not their hosts compile.
pub(super) fn used_in_trees(fleets: [&Fleet; 2], found: &Differences) -> SecretInputs {
    let mut used = SecretInputs::default();
    for key in keys_with_texts(found) {
        let name = key.to_string();
        for site in fleets.iter().flat_map(|fleet| &fleet.parts).map(|part| &part.site) {
            for part in site.code.used_as_secret(&name) {
                for written in site.definitions(&site.key(key)) {
                    add_used(&name, &written.entry.value, part, &mut used);
                }
            }
        }
    }
    used
}

/// Like [`used_in_trees`], for a layered project.
pub(super) fn used_in_layers(fleets: [&LayeredFleet; 2]) -> SecretInputs {
    let mut used = SecretInputs::default();
    let configurations = fleets.iter().filter_map(|fleet| fleet.configuration());
    for SecretUse { variable, members, is_whole } in
        configurations.flat_map(Configuration::secret_uses)
    {
        let name = variable.to_string();
        let segments: Vec<_> = members.into_iter().map(Segment::Name).collect();
        let tie = if is_whole { Tie::Whole } else { Tie::Part };
        for fleet in fleets {
            let layers = fleet.table.layers.iter().filter_map(|layer| layer.values.get(variable));
            let default = fleet.keys.get(name.as_str()).and_then(|key| key.default.as_ref());
            for value in layers.chain(default) {
                add_used(&name, &fleet.as_data(value), (&segments, tie), &mut used);
            }
        }
    }
    used
}

/// Lists the changed keys that show anything but switches. Searching the code takes time.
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

/// Like [`moved_in_trees`], for any other kind of site.
pub(super) fn moved_in_layers(fleets: [&LayeredFleet; 2]) -> SecretInputs {
    let fleets = OldAndNew::from(fleets);
    let mut files = FilePairs::new();
    for side in DiffSide::BOTH {
        for layer in &fleets[side].table.layers {
            files.entry(&layer.name).or_default()[side] = layer.values.clone();
        }
        // The defaults of the variables count as one more layer.
        let keys = fleets[side].keys.values();
        let defaults = keys.filter_map(|key| Some((key.name.root(), key.default.clone()?)));
        files.entry("").or_default()[side] = defaults.collect();
    }
    moved(&files, |value| fleets.new.as_data(value), |side, key| fleets[side].is_secret_key(key))
}

fn moved(
    files: &FilePairs<'_>,
    as_data: impl Fn(&Value) -> Value,
    is_secret: impl Fn(DiffSide, Key) -> bool,
) -> SecretInputs {
    let mut only_in = OldAndNew::<Vec<Leaf>>::default();
    for OldAndNew { old, new } in files.values() {
        if old != new {
            only_in.old.extend(leaves_only_in(old, new, &as_data));
            only_in.new.extend(leaves_only_in(new, old, &as_data));
        }
    }
    // Either side may have the plain text, because a change can also decrypt a value.
    let mut found = SecretInputs::default();
    for plain in DiffSide::BOTH {
        let secret = plain.other();
        for leaf in plain_texts(&only_in[plain], &only_in[secret], |key| is_secret(secret, key)) {
            found.add(Some(leaf.place.clone()), &leaf.text, leaf.origin);
        }
    }
    found
}

/// Lists the leaves that are gone, and may be the plain text of a secret that has arrived.
fn plain_texts<'l>(
    gone: &'l [Leaf],
    arrived: &[Leaf],
    is_secret: impl Fn(Key) -> bool,
) -> Vec<&'l Leaf> {
    let mut before = LeafIndex::default();
    for leaf in gone {
        before.add(leaf);
    }

    // The leaves that have arrived, by their kinds.
    let mut encrypted = LeafIndex::default();
    let mut plain = LeafIndex::default();
    let mut declared = LeafIndex::default();
    let mut has_new_ciphertext = false;
    for leaf in arrived {
        if leaf.is_encrypted() {
            encrypted.add(leaf);
            has_new_ciphertext |= !before.has_place(leaf) && !before.has_text(leaf);
        } else {
            plain.add(leaf);
        }
        if before.has_text(leaf) && is_secret(leaf.key) {
            declared.add(leaf);
        }
    }

    let mut found = Vec::new();
    for leaf in gone {
        let has_vanished = !plain.has_place(leaf) && !plain.has_text(leaf);
        let may_be_port = leaf.text.parse::<u16>().is_ok();
        let is_suspect = declared.has_text(leaf) || has_new_ciphertext && has_vanished;
        if !leaf.is_encrypted() && (encrypted.has_place(leaf) || is_suspect && !may_be_port) {
            found.push(leaf);
        }
    }
    found
}

/// Lists the leaves of a file that its other version does not have in the same place.
fn leaves_only_in(file: &Map, other: &Map, as_data: impl Fn(&Value) -> Value) -> Vec<Leaf> {
    let mut found = Vec::new();
    for entry in file {
        if other.get(entry.key) == Some(&entry.value) {
            continue;
        }
        let others = leaves(entry.key, &as_data(other.get(entry.key).unwrap_or(&Value::NULL)));
        let kept: HashSet<_> =
            others.iter().map(|leaf| (leaf.place.as_str(), leaf.text.as_str())).collect();
        for leaf in leaves(entry.key, &as_data(&entry.value)) {
            if !kept.contains(&(leaf.place.as_str(), leaf.text.as_str())) {
                found.push(leaf);
            }
        }
    }
    found
}

fn leaves(key: Key, value: &Value) -> Vec<Leaf> {
    let name = key.to_string();
    let mut leaves = Vec::new();
    for (path, leaf) in value.unmark_deep().0.leaves() {
        let Some(text) = scalar_text(leaf).map(String::from) else { continue };
        leaves.push(Leaf { key, place: place_of(&name, &path), text, origin: leaf.origin() });
    }
    leaves
}

impl Leaf {
    fn is_encrypted(&self) -> bool {
        self.text.contains(ENCRYPTED)
    }
}

/// The places and the texts of some leaves.
#[derive(Default)]
struct LeafIndex<'l> {
    places: HashSet<&'l str>,
    texts: HashSet<&'l str>,
}

impl<'l> LeafIndex<'l> {
    fn add(&mut self, leaf: &'l Leaf) {
        self.places.insert(&leaf.place);
        self.texts.insert(&leaf.text);
    }

    fn has_place(&self, leaf: &Leaf) -> bool {
        self.places.contains(leaf.place.as_str())
    }

    fn has_text(&self, leaf: &Leaf) -> bool {
        self.texts.contains(leaf.text.as_str())
    }
}
