//! A property that was added to a resource can leave again while the resource stays. So it has an item of its own.
//!
//! ```text
//! release 1   file.conf with `content`
//! release 2   adds `mode = "0600"`        the item `file.conf.mode` keeps 0644
//! release 3   is release 1 again          that item is a leftover, and the file is not
//! ```
//!
//! The resource's own item has the same originals, and stands for both once the resource has left.
//! A property that came with its resource has no item: the rest of the resource may rely on it.

use serde::{Deserialize, Serialize};

use super::item::{Item, ItemKey};
use super::record::Record;
use crate::host::journal::Author;
use crate::original::Original;

/// The property of a `file` that replaces all of it.
pub(crate) const CONTENT: &str = "content";

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Property {
    /// The item of its resource.
    pub(super) of: ItemKey,
    pub(super) name: String,
}

impl Property {
    fn key(&self) -> ItemKey {
        ItemKey::Thing(match &self.of {
            ItemKey::Path(path) => format!("{} of {}", self.name, path.display()),
            ItemKey::Thing(thing) => format!("{} of {thing}", self.name),
        })
    }
}

impl Item {
    /// Whether it is the content of a file that other resources may edit. Its undo must come before their turns.
    pub(super) fn is_content(&self) -> bool {
        self.property.as_ref().is_some_and(|property| property.name == CONTENT)
    }

    /// Whether its last run has managed it without a property. The record of an earlier Strata does not say.
    fn has_lacked(&self, name: &String) -> bool {
        let is_unlisted = self.properties.as_ref().is_some_and(|known| !known.contains(name));
        !self.is_dropped && (self.is_implied || is_unlisted)
    }
}

impl Record {
    /// Adds the shares of an original to the items of added properties. Call it before the resource's own item changes.
    pub(super) fn note_properties(&mut self, key: &ItemKey, author: &Author, original: &Original) {
        let Some(item) = self.items.get(key) else { return };
        let is_repair = item.is_repaired_by(author);
        let mut shares = Vec::new();
        for (name, share) in original.by_property() {
            // Nothing relies on the membership in a group, and it must not outlast its declaration.
            let is_added = share.is_membership() || !is_repair && item.has_lacked(&name);
            let property = Property { of: key.clone(), name };
            if author.properties.contains(&property.name)
                && (is_added || self.items.contains_key(&property.key()))
            {
                shares.push((property, share));
            }
        }
        for (property, share) in shares {
            let resource = format!("{}.{}", author.resource, property.name);
            let author = Author { resource, properties: Vec::new(), ..author.clone() };
            let item = self.adopt(property.key(), &author, false);
            item.property = Some(property);
            item.snapshots.add(share, is_repair && item.has_originals());
        }
    }

    /// Tells the item of a resource that a property is undone.
    pub(super) fn drop_property(&mut self, property: &Property) {
        let Some(item) = self.items.get_mut(&property.of) else { return };
        if let Some(known) = &mut item.properties {
            known.retain(|name| *name != property.name);
        }
        if property.name == CONTENT {
            item.snapshots.forget_content();
            // A resource that still declares all of the path says so again.
            item.is_implied = true;
        }
    }
}
