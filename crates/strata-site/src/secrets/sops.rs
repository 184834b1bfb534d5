//! The rule for `sops`: a key that it encrypts is a secret for all hosts, and on both sides of a diff.
//!
//! It holds for plain settings, Terraform and Terragrunt. `sops` leaves the keys of a file readable, so this
//! needs no private key. If one environment has
//!
//! ```yaml
//! db:
//!   host: db.internal
//!   login: ENC[AES256_GCM,…]
//! ```
//!
//! then `db.login` is a secret wherever it is written in plain text too, and `db.host` stays visible.
//! Positions in lists do not count, because they differ between hosts: `users.0.login` stands for the login of each user.

use std::collections::BTreeMap;

use strata_diagnostics::SourceFile;
use strata_lookup::Segment;
use strata_settings::shared;
use strata_value::{Key, Map, Marks, Step, Value};

use crate::model::marks::map_members;

/// The keys that `sops` encrypts in a site, as a tree of their names.
#[derive(Clone, Debug, Default)]
pub struct EncryptedKeys {
    /// Whether the key that leads here is encrypted, with all that is below it.
    is_encrypted: bool,
    members: BTreeMap<String, Self>,
}

impl EncryptedKeys {
    /// Marks the encrypted keys in the value of a root key or a variable.
    pub fn mark(&self, root: &str, value: &Value) -> Value {
        self.mark_part(root, &[], value)
    }

    /// Lists the values of root keys that have something at an encrypted key, with that marked.
    pub fn among(&self, values: &Map) -> Vec<Value> {
        let mut found = Vec::new();
        for entry in values.iter().filter(|entry| self.reaches_into(entry.key)) {
            found.push(self.mark(&entry.key.to_string(), &entry.value));
        }
        found.retain(Value::contains_marks);
        found
    }

    /// Adds the encrypted keys of a file of YAML or JSON. Any file that `sops` has not written has none.
    pub fn add_file(&mut self, name: &str, text: &str) {
        if !shared::sops::may_be_encrypted(text) {
            return;
        }
        let Ok((map, _)) = shared::read(&SourceFile::without_place(name, text.into())) else {
            return;
        };
        if !shared::sops::has_metadata(&map) {
            return;
        }
        for (path, leaf) in Value::map(shared::sops::without_ciphertext(&map)).leaves() {
            if leaf.contains_marks() {
                self.add(path.steps());
            }
        }
    }

    /// Adds a path that starts with a root key.
    pub fn add(&mut self, path: &[Step]) {
        let mut node = self;
        for step in path {
            if let Step::Key(name) = step {
                node = node.members.entry(name.to_string()).or_default();
            }
        }
        node.is_encrypted = true;
    }

    pub fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    /// Whether a root key is encrypted, or any key in it.
    pub(crate) fn reaches_into(&self, root: Key) -> bool {
        !self.is_empty() && self.members.contains_key(&root.to_string())
    }

    /// Like [`Self::mark`], for the part of the value that `segments` lead to.
    pub(crate) fn mark_part(&self, root: &str, segments: &[Segment], value: &Value) -> Value {
        let Some(mut node) = self.members.get(root) else { return value.clone() };
        for segment in segments {
            if node.is_encrypted {
                break;
            }
            node = match segment {
                Segment::Name(name) => match node.members.get(&name.to_string()) {
                    Some(member) => member,
                    None => return value.clone(),
                },
                // A number that is not a key of a map is a position in a list.
                Segment::Number(number) => node.members.get(&number.to_string()).unwrap_or(node),
            };
        }
        node.mark_here(value)
    }

    /// Marks only leaves, so that maps still merge and compare by their members. The depth of the value bounds the recursion.
    fn mark_here(&self, value: &Value) -> Value {
        if self.is_encrypted {
            return value.map_leaves(mark_leaf);
        }
        if value.as_str().is_some() {
            // A string in place of the map may contain the encrypted members, for example as JSON. So hide all of it.
            return value.clone().marked(Marks::SENSITIVE);
        }
        let Some(map) = value.as_map() else {
            return map_members(value, |member| self.mark_here(member));
        };
        let marked = map.map_values(|_, entry| match self.members.get(&entry.key.to_string()) {
            Some(member) => member.mark_here(&entry.value),
            None => entry.value.clone(),
        });
        Value::map(marked).at(value.origin())
    }
}

/// Like `sops`, this leaves null and empty values as they are.
fn mark_leaf(leaf: &Value) -> Option<Value> {
    let is_empty = leaf.is_null()
        || leaf.as_str() == Some("")
        || leaf.as_map().is_some()
        || leaf.as_seq().is_some();
    (!is_empty).then(|| leaf.clone().marked(Marks::SENSITIVE))
}
