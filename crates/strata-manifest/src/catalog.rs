//! The desired state of a host.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_value::{Key, Map, Value};

/// The desired state of a host, as stored in a bundle.
#[derive(Clone, Debug, Default)]
pub struct Catalog {
    /// The root module's outputs, sorted by name.
    pub outputs: Vec<Output>,
    /// The resources in dependency order. Ties go to the smallest id.
    pub resources: Vec<Resource>,
    /// The files added by `asset(…)`, keyed by SHA-256.
    pub assets: BTreeMap<[u8; 32], Asset>,
}

impl Catalog {
    /// Finds an asset by the `sha256` that `asset(…)` returns.
    pub fn asset(&self, sha256: &str) -> Option<&Asset> {
        self.assets.get(&crate::bundle::from_hex(sha256)?)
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
