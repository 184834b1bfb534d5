//! [`Declared`]: the attributes that a new resource is declared with.

use std::hash::{Hash, Hasher};

use strata_value::{Key, Map, Value};

use super::subject::is_absent;

/// The attributes of a new resource, as far as all its hosts agree on them.
///
/// Only `is_absent` counts for `==`. So hosts share the edit of a new resource whatever its attributes
/// are, unless it removes something from only some of them.
#[derive(Clone, Debug, Default)]
pub struct Declared {
    /// Whether its `ensure` takes it off the host.
    pub is_absent: bool,
    /// A map of the attributes, without secrets.
    pub attributes: Option<Value>,
}

impl Declared {
    pub(crate) fn new(attributes: Map) -> Self {
        Self {
            is_absent: is_absent(attributes.get(Key::new("ensure"))),
            attributes: Some(Value::map(attributes)),
        }
    }

    /// Returns the attributes, unless they are hidden or the resource is not new.
    pub(crate) fn map(&self) -> Option<&Map> {
        self.attributes.as_ref()?.as_map()
    }

    /// Keeps only the attributes that have the same value in `other`.
    pub(super) fn intersect(&mut self, other: &Self) {
        if let Some((own, other)) = self.map().zip(other.map())
            && own != other
        {
            let shared = own.iter().filter(|entry| other.get(entry.key) == Some(&entry.value));
            self.attributes = Some(Value::map(Map::new(shared.cloned().collect())));
        }
    }
}

impl PartialEq for Declared {
    fn eq(&self, other: &Self) -> bool {
        self.is_absent == other.is_absent
    }
}

impl Eq for Declared {}

impl Hash for Declared {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.is_absent.hash(state);
    }
}
