//! Finds what a diff must hide beyond the secrets that are marked on its sides.
//!
//! That is the secret inputs of all catalogs, and the plain values that a change moves while it makes them secret:
//!
//! ```diff
//! -licence: orchid-one
//! -ntp: pool.example.com
//! +agent::licence: ENC[PKCS7,MIIB…]
//! +ntp::server: pool.example.com
//! ```
//!
//! Nothing ties `licence` to `agent::licence`, and a diff has no key to look inside. But a ciphertext has arrived in
//! a place where nothing was before. So each string that has vanished may be its plain text. That of `ntp` has not
//! vanished, and stays visible. If a secret arrives in plain text, only the equal values are hidden.
//!
//! This reads the files rather than the results, because the ciphertext may go to other hosts, or to none.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use hashbrown::HashSet;
use strata_value::{Key, Map, Origin, Value};

use crate::kinds::project::LayeredFleet;
use crate::kinds::puppet::Fleet;
use crate::model::SecretInputs;
use crate::secrets::content::ENCRYPTED;
use crate::secrets::{place_of, scalar_text};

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
type FilePairs<'f> = BTreeMap<&'f str, [Map; 2]>;

pub(super) fn moved_in_trees(fleets: [&Fleet; 2]) -> SecretInputs {
    let mut files = FilePairs::new();
    for (side, fleet) in fleets.into_iter().enumerate() {
        for file in fleet.parts.iter().flat_map(|part| &part.site.hierarchy.files) {
            files.entry(file.text.name()).or_default()[side] = file.map.clone();
        }
    }
    let is_secret = |side: usize, key| {
        fleets[side].parts.iter().any(|it| it.site.secrets().of_key_or_member(key))
    };
    moved(&files, Value::clone, is_secret)
}

pub(super) fn moved_in_layers(fleets: [&LayeredFleet; 2]) -> SecretInputs {
    let mut files = FilePairs::new();
    for (side, fleet) in fleets.into_iter().enumerate() {
        for layer in &fleet.table.layers {
            files.entry(&layer.name).or_default()[side] = layer.values.clone();
        }
        // The defaults of the variables count as one more layer.
        let defaults =
            fleet.keys.values().filter_map(|it| Some((it.name.root(), it.default.clone()?)));
        files.entry("").or_default()[side] = defaults.collect();
    }
    moved(&files, |value| fleets[1].as_data(value), |side, key| fleets[side].is_secret_key(key))
}

fn moved(
    files: &FilePairs<'_>,
    as_data: impl Fn(&Value) -> Value,
    is_secret: impl Fn(usize, Key) -> bool,
) -> SecretInputs {
    let mut only_old = Vec::new();
    let mut only_new = Vec::new();
    for [old, new] in files.values().filter(|[old, new]| old != new) {
        only_old.extend(leaves_only_in(old, new, &as_data));
        only_new.extend(leaves_only_in(new, old, &as_data));
    }
    let mut found = SecretInputs::default();
    let made_secret = plain_texts(&only_old, &only_new, |key| is_secret(1, key));
    let made_plain = plain_texts(&only_new, &only_old, |key| is_secret(0, key));
    for leaf in made_secret.into_iter().chain(made_plain) {
        found.add(Some(leaf.place.clone()), &leaf.text, leaf.origin);
    }
    found
}

/// Lists the leaves that are gone, and may be the plain text of a secret that has arrived.
fn plain_texts<'l>(
    gone: &'l [Leaf],
    arrived: &[Leaf],
    is_secret: impl Fn(Key) -> bool,
) -> Vec<&'l Leaf> {
    let before = Leaves::new(gone.iter());
    let encrypted = Leaves::new(arrived.iter().filter(|it| it.is_encrypted()));
    let plain = Leaves::new(arrived.iter().filter(|it| !it.is_encrypted()));
    let declared =
        Leaves::new(arrived.iter().filter(|it| before.has_text(it) && is_secret(it.key)));
    let has_new_ciphertext =
        arrived.iter().any(|it| it.is_encrypted() && !before.has_place(it) && !before.has_text(it));

    let mut found = Vec::new();
    for leaf in gone.iter().filter(|it| !it.is_encrypted()) {
        let has_vanished = !plain.has_place(leaf) && !plain.has_text(leaf);
        let may_be_port = leaf.text.parse::<u16>().is_ok();
        let is_suspect = declared.has_text(leaf) || has_new_ciphertext && has_vanished;
        if encrypted.has_place(leaf) || is_suspect && !may_be_port {
            found.push(leaf);
        }
    }
    found
}

/// Lists the leaves of a file that its other version does not have in the same place.
fn leaves_only_in(file: &Map, other: &Map, as_data: impl Fn(&Value) -> Value) -> Vec<Leaf> {
    let mut found = Vec::new();
    for entry in file.iter().filter(|it| other.get(it.key) != Some(&it.value)) {
        let others = leaves(entry.key, &as_data(other.get(entry.key).unwrap_or(&Value::NULL)));
        let kept: HashSet<_> =
            others.iter().map(|it| (it.place.as_str(), it.text.as_str())).collect();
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

/// An index of some leaves.
struct Leaves<'l> {
    places: HashSet<&'l str>,
    texts: HashSet<&'l str>,
}

impl<'l> Leaves<'l> {
    fn new(leaves: impl Iterator<Item = &'l Leaf>) -> Self {
        let (places, texts) = leaves.map(|it| (it.place.as_str(), it.text.as_str())).unzip();
        Self { places, texts }
    }

    fn has_place(&self, leaf: &Leaf) -> bool {
        self.places.contains(leaf.place.as_str())
    }

    fn has_text(&self, leaf: &Leaf) -> bool {
        self.texts.contains(leaf.text.as_str())
    }
}
