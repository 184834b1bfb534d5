//! Decides what is a secret, and marks and removes secrets.

use std::convert::Infallible;

use hashbrown::{HashMap, HashSet};
use strata_hiera::{DECRYPTED, Decrypt, DecryptError, Layer};
use strata_value::{Key, Map, Marks, Origin, Value};

use super::Part;
use crate::data_file::DataFile;
use crate::keys::{IndexedKey, Link};

/// The start of an eyaml block.
pub(crate) const ENCRYPTED: &str = "ENC[";

/// Stands in for a private key: an encrypted string stays as it is, and is marked as a secret.
#[derive(Clone, Copy, Debug)]
pub struct Ciphertext;

impl Decrypt for Ciphertext {
    fn decrypt(
        &self,
        text: &str,
        _: &Map,
        _: &str,
        _: bool,
    ) -> Result<Option<Vec<u8>>, DecryptError> {
        Ok(Some(text.into()))
    }
}

impl Part {
    /// Whether a key is `Sensitive` for any host, by its options, its parameter's type or its file.
    pub(super) fn is_sensitive(&self, key: &IndexedKey) -> bool {
        self.is_converted(key)
            || self.is_sensitive_parameter(key.name.as_str())
            || self.is_decrypted(key)
    }

    /// Whether `lookup_options` convert a key for any host, or might if their files were not broken.
    pub(super) fn is_converted(&self, key: &IndexedKey) -> bool {
        let is_searched = |layer: &Layer| match layer {
            Layer::Module(name) => key.name.module() == Some(name),
            _ => true,
        };
        key.options.iter().any(|link| self.may_convert(*link))
            || self.site.hierarchy.invalid_layers.iter().any(is_searched)
    }

    /// Whether a token that looks up a key can put a secret into a string without marking it.
    pub(super) fn leaks_into_tokens(&self, key: &IndexedKey) -> bool {
        let readers = |link: &Link| self.site.hierarchy.source(link.source).hosts.len();
        let is_always_converted = key.options.iter().all(|link| self.may_convert(*link))
            && key.options.iter().any(|link| readers(link) == self.ids.len());
        let values = key.values.iter().filter_map(|link| self.site.definition(*link));
        let mut leaves = values.flat_map(|written| written.entry.value.leaves());
        self.is_sensitive_parameter(key.name.as_str())
            || self.is_decrypted(key)
            || !is_always_converted
                && (self.is_converted(key) || leaves.any(|(_, leaf)| self.is_copy(leaf)))
    }

    /// Marks the leaves that a YAML anchor shares with a `Sensitive` key.
    pub(super) fn with_copies_marked(&self, value: &Value) -> Value {
        if self.copies().is_empty() {
            return value.clone();
        }
        replace_leaves(value, |leaf| self.is_copy(leaf).then(|| hidden_if(true, leaf)))
    }

    fn is_decrypted(&self, key: &IndexedKey) -> bool {
        key.values.iter().filter_map(|link| self.site.definition(*link)).any(|it| it.file.is_secret)
    }

    fn is_copy(&self, leaf: &Value) -> bool {
        self.copies().contains(&leaf.origin())
    }

    fn copies(&self) -> &HashSet<Origin> {
        self.copies.get_or_init(|| {
            let files = self.site.hierarchy.files.iter();
            let shared =
                files.filter(|file| file.text.text().contains('&')).flat_map(shared_leaves);
            let mut known = HashMap::new();
            let mut is_sensitive =
                |key| *known.entry(key).or_insert_with(|| self.is_sensitive(&self.site.key(key)));
            shared.filter(|(_, key)| is_sensitive(*key)).map(|(origin, _)| origin).collect()
        })
    }

    fn may_convert(&self, link: Link) -> bool {
        if let Some(entry) = self.site.options_entry(link) {
            return entry.is_secret();
        }
        let hierarchy = &self.site.hierarchy;
        let text = hierarchy.source(link.source).file.map(|file| hierarchy.files[file].text.text());
        // A file that cannot be read has no text.
        text.is_some_and(|text| text.is_empty() || text.to_ascii_lowercase().contains("sensitive"))
    }

    fn is_sensitive_parameter(&self, key: &str) -> bool {
        key.contains("::") && self.parameters().is_sensitive(key, &self.site.tree)
    }
}

/// Lists the leaves that are in several root keys, once with each key. An alias keeps the anchor's origin.
fn shared_leaves(file: &DataFile) -> Vec<(Origin, Key)> {
    let (mut owners, mut shared) = (HashMap::new(), Vec::new());
    for (_, _, entry) in file.entries() {
        for (_, leaf) in entry.value.leaves().filter(|(_, leaf)| leaf.origin() != Origin::NONE) {
            let first = *owners.entry(leaf.origin()).or_insert(entry.key);
            if first != entry.key {
                shared.extend([(leaf.origin(), first), (leaf.origin(), entry.key)]);
            }
        }
    }
    shared
}

/// Marks the value if its key is secret, and any ciphertext from a level that does not decrypt.
pub(crate) fn with_secrets_marked(value: &Value, is_secret: bool) -> Value {
    let is_encrypted = |leaf: &Value| {
        leaf.reveal(Marks::SENSITIVE).as_str().is_some_and(|text| text.contains(ENCRYPTED))
    };
    let marked =
        replace_leaves(value, |leaf| is_encrypted(leaf).then(|| leaf.clone().marked(DECRYPTED)));
    hidden_if(is_secret, &marked)
}

pub(crate) fn hidden_if(is_secret: bool, value: &Value) -> Value {
    value.clone().marked(if is_secret { Marks::SENSITIVE } else { Marks::NONE })
}

/// Replaces each secret with a null that keeps its marks and its origin.
pub(crate) fn redacted(value: &Value) -> Value {
    if !value.contains_marks() {
        return value.clone();
    }
    replace_leaves(value, |leaf| {
        leaf.contains_marks().then(|| Value::NULL.marked(leaf.all_marks()).at(leaf.origin()))
    })
}

pub(crate) fn replace_leaves(value: &Value, change: impl Fn(&Value) -> Option<Value>) -> Value {
    let Ok(changed) = value.replace_leaves::<Infallible>(&mut |_, leaf| Ok(change(leaf)));
    changed
}
