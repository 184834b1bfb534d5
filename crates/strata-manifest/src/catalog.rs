//! The desired state of a host.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_guess::has_credential;
use strata_value::{Key, Map, Marks, Value, secret_content};

/// The desired state of a host, as stored in a bundle.
#[derive(Clone, Debug, Default)]
pub struct Catalog {
    /// The root module's outputs, sorted by name.
    pub outputs: Vec<Output>,
    /// The resources in dependency order. Ties go to the smallest id.
    pub resources: Vec<Resource>,
    /// The files added by `asset(…)`, keyed by SHA-256.
    pub assets: BTreeMap<[u8; 32], Asset>,
    /// The attributes that are computed from a likely secret, although nothing declares one, such as `file.env.content`.
    ///
    /// An output is `output.NAME`. A guess changes nothing on a host, so the digest does not cover these.
    pub guessed: BTreeSet<String>,
    /// The facts that it was compiled for, if those are known. A bundle does not have them.
    pub facts: Option<crate::FactDigests>,
}

impl Catalog {
    /// Finds an asset by the `sha256` that `asset(…)` returns.
    pub fn asset(&self, sha256: &str) -> Option<&Asset> {
        self.assets.get(&crate::bundle::from_hex(sha256)?)
    }

    /// Also marks the strings and the assets that are secrets by their [content](secret_content).
    ///
    /// A bundle lacks that mark for literals and assets, and an older one for all of them.
    #[must_use]
    pub fn with_secrets_marked(&self) -> Self {
        let mut marked = self.clone();
        for resource in &mut marked.resources {
            resource.attributes = resource.attributes.map_values(|_, entry| {
                match entry.key.as_str() {
                    // A run shows the address without its credentials.
                    Some("url") => entry.value.clone(),
                    _ => secret_content::marked(
                        &self.with_assets_marked(&entry.value),
                        Marks::SENSITIVE,
                    ),
                }
            });
        }
        for output in &mut marked.outputs {
            output.value = secret_content::marked(&output.value, Marks::SENSITIVE);
        }
        marked
    }

    /// Whether an attribute is among those that are [guessed](Self::guessed).
    pub fn is_guessed(&self, resource: &Resource, attribute: Key) -> bool {
        !self.guessed.is_empty() && self.guessed.contains(&format!("{}.{attribute}", resource.id))
    }

    /// Whether any output, attribute or asset has a declared or a likely secret.
    pub fn has_secrets(&self) -> bool {
        let is_secret = |value: &Value| {
            let mut texts = value.leaves().filter_map(|(_, leaf)| leaf.as_str());
            value.contains_marks() || secret_content::is_in(value) || texts.any(has_credential)
        };
        !self.guessed.is_empty()
            || self.outputs.iter().any(|output| is_secret(&output.value))
            || self.resources.iter().any(|it| is_secret(&Value::map(it.attributes_to_show())))
            || self.assets.values().any(|asset| asset.is_secret() || asset.has_credential())
    }

    /// Marks the result of `asset(…)`, or the members of that of `assets(…)`.
    fn with_assets_marked(&self, value: &Value) -> Value {
        let Some(members) = value.as_map() else { return value.clone() };
        let digest = members.get(Key::new("sha256")).and_then(Value::as_str);
        match digest.and_then(|digest| self.asset(digest)) {
            Some(asset) if asset.is_secret() => value.clone().marked(Marks::SENSITIVE),
            Some(_) => value.clone(),
            None => Value::object(members.map_values(|_, it| self.with_assets_marked(&it.value))),
        }
    }
}

/// An output of the root module.
#[derive(Clone, Debug)]
pub struct Output {
    /// The label of the `output` block.
    pub name: Key,
    /// The value, which may contain marks at any depth.
    pub value: Value,
}

/// An evaluated resource instance.
#[derive(Clone, Debug)]
pub struct Resource {
    /// The unique address: `[module.M["k"].…]TYPE.NAME["k"]`.
    pub id: Arc<str>,
    /// The block's first label.
    pub ty: Key,
    /// The block's second label.
    pub name: Key,
    /// The instance key, if the block has `for_each` or `count`.
    pub key: Option<InstanceKey>,
    /// The module calls that lead to the resource, such as `m["k"]`. Empty in the root module.
    pub module: Arc<[Arc<str>]>,
    /// The attributes, excluding meta-arguments. Values may contain marks at any depth.
    pub attributes: Map,
    /// The sorted ids of the direct dependencies.
    pub depends_on: Vec<Arc<str>>,
}

impl Resource {
    /// Returns the attributes with their [credentials](crate::credentials) marked as sensitive.
    ///
    /// A bundle does not store that mark, because it would change the digest.
    pub fn attributes_to_show(&self) -> Map {
        let resource_type = self.ty.as_str().unwrap_or_default();
        crate::credentials::marked(resource_type, &self.attributes)
    }
}

/// Identifies one instance of a block with `count` or `for_each`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum InstanceKey {
    /// The value of `count.index`.
    Index(u64),
    /// The value of `each.key`.
    Name(Key),
}

/// A file shipped with the catalog.
#[derive(Clone, Debug)]
pub struct Asset {
    /// The file's bytes, shared between hosts.
    pub content: Arc<[u8]>,
}

impl Asset {
    fn is_secret(&self) -> bool {
        secret_content::is_in_file(&self.content)
    }

    pub(crate) fn has_credential(&self) -> bool {
        has_credential(&secret_content::searched_text(&self.content))
    }
}
