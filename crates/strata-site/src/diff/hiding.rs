//! Finds the plain values that a diff must hide because the same change turns them into secrets.
//!
//! A commit may rename a key and encrypt its value at once. The removed line would then give the secret away:
//!
//! ```diff
//! -licence: orchid-one
//! -ntp: pool.example.com
//! +agent::licence: ENC[PKCS7,MIIB…]
//! +ntp::server: pool.example.com
//! ```
//!
//! Nothing ties `licence` to `agent::licence`, and a diff cannot decrypt. But a ciphertext has arrived in a new
//! *place*, which is a key with the path into its value. So each string that has vanished may be its plain text, and
//! is hidden. The value of `ntp` has only moved, so it stays visible.
//!
//! This reads the data files rather than the hosts' values, because the ciphertext may go to other hosts, or to none.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use hashbrown::HashSet;
use strata_files::{DiffSide, OldAndNew};
use strata_value::{Key, Map, Origin, Value};

use crate::layers::LayeredFleet;
use crate::model::SecretInputs;
use crate::secrets::content::ENCRYPTED;
use crate::secrets::{place_of, scalar_text};

/// Collects, from all threads, the values that the code of the catalogs uses as secrets.
#[derive(Default)]
pub struct SharedInputs(Mutex<SecretInputs>);

impl SharedInputs {
    pub fn add(&self, more: &SecretInputs) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).extend(more);
    }

    pub fn take(&self) -> SecretInputs {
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
pub type FilePairs<'f> = BTreeMap<&'f str, OldAndNew<Map>>;

/// Finds the plain values that move while they become secret, or stop being secret, in a table of layers.
pub fn moved_in_layers(fleets: OldAndNew<&LayeredFleet>) -> SecretInputs {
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

/// Finds such values in some files. `is_secret` says whether a root key is declared as a secret on one side.
pub fn moved(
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

    let mut encrypted = LeafIndex::default();
    let mut plain = LeafIndex::default();
    // The texts that have moved, unencrypted or not, to a key that is declared as a secret.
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
        let is_encrypted_in_place = encrypted.has_place(leaf);
        let has_vanished = !plain.has_place(leaf) && !plain.has_text(leaf);
        let may_be_port = leaf.text.parse::<u16>().is_ok();
        let may_have_moved = declared.has_text(leaf) || (has_new_ciphertext && has_vanished);
        if !leaf.is_encrypted() && (is_encrypted_in_place || (may_have_moved && !may_be_port)) {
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

/// Lists the strings and numbers in the value of a root key.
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
