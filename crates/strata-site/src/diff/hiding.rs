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
use strata_value::{Key, Map, Origin, Value};

use crate::layers::LayeredFleet;
use crate::model::SecretInputs;
use crate::secrets::content::ENCRYPTED;
use crate::secrets::{place_of, scalar_text};

/// Collects the secret inputs of the catalogs from all threads.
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
