//! The attributes of a new resource.

use std::hash::{Hash, Hasher};

use strata_value::{Key, Map, Value};

use super::subject::is_absent;

/// Hosts share a new resource whatever its attributes are, unless it removes something from only some of them.
/// So only `is_absent` counts for `==`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Declared {
    pub is_absent: bool,
    /// A map of those on which all its hosts agree, without secrets.
    pub attributes: Option<Value>,
}

impl Declared {
    pub(crate) fn new(attributes: Map) -> Self {
        Self {
            is_absent: is_absent(attributes.get(Key::new("ensure"))),
            attributes: Some(Value::map(attributes)),
        }
    }

    pub(crate) fn map(&self) -> Option<&Map> {
        self.attributes.as_ref()?.as_map()
    }

    pub(super) fn intersect(&mut self, other: &Self) {
        if let Some((own, other)) = self.map().zip(other.map())
            && own != other
        {
            let shared = own.iter().filter(|it| other.get(it.key) == Some(&it.value));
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
