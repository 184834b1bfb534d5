//! Object types.

use std::fmt;

use super::Type;
use crate::Key;

/// The attributes of an object type, ordered by name.
#[derive(Clone, PartialEq, Eq, Hash, Default)]
pub struct ObjectType {
    attributes: Vec<(Key, Attribute)>,
    has_dynamic: bool,
    has_optional: bool,
    depth: u32,
}

/// One attribute of an object type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Attribute {
    /// The type of the attribute.
    pub ty: Type,
    /// Whether the attribute may be omitted, which makes it null.
    pub optional: bool,
}

impl ObjectType {
    /// Creates an object type. If a name is duplicated, the last attribute wins.
    pub fn new(attributes: impl IntoIterator<Item = (Key, Attribute)>) -> Self {
        let mut sorted: Vec<(Key, Attribute)> = attributes.into_iter().collect();
        // The sort is stable, so the last duplicate stays last.
        sorted.sort_by(|(a, _), (b, _)| a.cmp_text(*b));
        sorted.dedup_by(|later, earlier| {
            let same = later.0 == earlier.0;
            if same {
                std::mem::swap(later, earlier);
            }
            same
        });
        Self {
            has_dynamic: sorted.iter().any(|(_, a)| a.ty.has_dynamic()),
            has_optional: sorted.iter().any(|(_, a)| a.optional || a.ty.has_optional()),
            depth: sorted.iter().map(|(_, a)| a.ty.depth()).max().unwrap_or(0),
            attributes: sorted,
        }
    }

    /// Returns the number of attributes.
    pub fn len(&self) -> usize {
        self.attributes.len()
    }

    /// Whether the type has no attributes.
    pub fn is_empty(&self) -> bool {
        self.attributes.is_empty()
    }

    /// Looks up an attribute by name.
    pub fn get(&self, key: Key) -> Option<&Attribute> {
        let at = self.attributes.binary_search_by(|(k, _)| k.cmp_text(key)).ok()?;
        Some(&self.attributes[at].1)
    }

    /// Iterates over the attributes, sorted by name.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (Key, &Attribute)> {
        self.attributes.iter().map(|(k, a)| (*k, a))
    }

    pub(super) const fn has_dynamic(&self) -> bool {
        self.has_dynamic
    }

    pub(super) const fn has_optional(&self) -> bool {
        self.has_optional
    }

    /// Returns the depth of the deepest attribute type.
    pub(super) const fn depth(&self) -> u32 {
        self.depth
    }
}

impl fmt::Debug for ObjectType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}
