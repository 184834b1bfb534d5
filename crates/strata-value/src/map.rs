//! Shared maps in source order.
//!
//! Hiera shows source order everywhere, so maps are iterated far more often than they are searched.
//! The entries therefore stay in source order. From nine entries on, a map also has an index sorted
//! by key id, which derived maps with the same keys share.

mod build;

use std::fmt;
use std::hash::{Hash, Hasher};

use triomphe::{Arc, ThinArc};

use crate::map_index::Index;
use crate::summary::{Summary, drop_deep, is_deep};
use crate::text_len::TextLen;
use crate::types::Type;
use crate::value::Value;
use crate::{Key, Origin};

/// The entries of a map or object, in source order. Immutable, shared and eight bytes wide.
///
/// Lookup compares key ids, by linear search in a small map and by binary search in a large one.
#[derive(Clone)]
pub struct Map(ThinArc<Header, Entry>);

/// One entry of a [`Map`], 32 bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The key.
    pub key: Key,
    /// Where the key was written.
    pub key_origin: Origin,
    /// The value.
    pub value: Value,
}

/// A key that occurs twice in the entries passed to a constructor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Duplicate {
    /// The position of the earlier entry in the input.
    pub earlier: usize,
    /// The position of the later entry, whose value wins.
    pub later: usize,
}

struct Header {
    summary: Summary,
    text_len: TextLen,
    element: Option<std::sync::Arc<Type>>,
    index: Index,
}

impl Map {
    /// Returns the declared value type, if any.
    pub fn element_type(&self) -> Option<&Type> {
        self.0.header.header.element.as_deref()
    }

    pub(crate) fn shared_element_type(&self) -> Option<&std::sync::Arc<Type>> {
        self.0.header.header.element.as_ref()
    }

    /// Returns the number of entries.
    pub fn len(&self) -> usize {
        self.0.slice.len()
    }

    /// Whether the map has no entries.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the entries in source order.
    pub fn entries(&self) -> &[Entry] {
        &self.0.slice
    }

    /// Iterates over the entries in source order.
    pub fn iter(&self) -> std::slice::Iter<'_, Entry> {
        self.entries().iter()
    }

    /// Returns the entries sorted by [`Key::cmp_text`], which is HCL's order.
    pub fn sorted(&self) -> Vec<&Entry> {
        let mut entries: Vec<&Entry> = self.iter().collect();
        entries.sort_by(|a, b| a.key.cmp_text(b.key));
        entries
    }

    /// Looks up the value for a key.
    #[inline]
    pub fn get(&self, key: Key) -> Option<&Value> {
        self.position(key).map(|at| &self.entries()[at].value)
    }

    /// Looks up the entry for a key.
    pub fn entry(&self, key: Key) -> Option<&Entry> {
        self.position(key).map(|at| &self.entries()[at])
    }

    /// Returns the index of a key in [`Map::entries`].
    #[inline]
    pub fn position(&self, key: Key) -> Option<usize> {
        let Some(index) = &self.0.header.header.index else {
            return self.iter().position(|e| e.key == key);
        };
        let at = index.slice.binary_search_by_key(&key.id(), |(id, _)| *id).ok()?;
        Some(index.slice[at].1 as usize)
    }

    /// Whether both maps share one allocation.
    pub fn ptr_eq(&self, other: &Self) -> bool {
        self.0.ptr() == other.0.ptr()
    }

    pub(crate) fn text_len(&self) -> &TextLen {
        &self.0.header.header.text_len
    }

    pub(crate) fn summary(&self) -> Summary {
        self.0.header.header.summary
    }

    /// Moves deeply nested values out, unless the map is shared.
    pub(crate) fn take_deep(&mut self, into: &mut Vec<Value>) {
        if !is_deep(self.summary()) {
            return;
        }
        self.0.with_arc_mut(|arc| {
            let Some(shared) = Arc::get_mut(arc) else { return };
            let values = shared.slice_mut().iter_mut().map(|e| &mut e.value);
            let deep = values.filter(|v| is_deep(v.summary()));
            into.extend(deep.map(|v| std::mem::replace(v, Value::NULL)));
        });
    }

    pub(crate) fn owners(&self) -> usize {
        ThinArc::strong_count(&self.0)
    }
}

impl Drop for Map {
    fn drop(&mut self) {
        if is_deep(self.summary()) {
            let mut pending = Vec::new();
            self.take_deep(&mut pending);
            drop_deep(pending);
        }
    }
}

impl PartialEq for Map {
    /// Two maps are equal if they have the same keys with equal values, in any order.
    fn eq(&self, other: &Self) -> bool {
        crate::equality::same_map(self, other)
    }
}

impl Eq for Map {}

impl Hash for Map {
    fn hash<H: Hasher>(&self, state: &mut H) {
        crate::equality::hash_map(self, state);
    }
}

impl fmt::Debug for Map {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        crate::debug::map(self, f)
    }
}

impl<'a> IntoIterator for &'a Map {
    type Item = &'a Entry;
    type IntoIter = std::slice::Iter<'a, Entry>;
    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}
