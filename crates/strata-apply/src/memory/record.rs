//! The record of one owner on a host.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::PathBuf;

use strata_manifest::FactDigests;

use super::item::{Item, ItemKey};
use super::snapshot::Snapshots;
use super::trace::Traces;
use crate::host::Host;
use crate::host::journal::Author;
use crate::original::Original;

#[derive(Clone, Default)]
pub(super) struct Record {
    /// The latest release that a run has taken to its end.
    pub(super) release: Option<u64>,
    /// The facts for which a run has declared the items that are not dropped.
    pub(super) facts: Option<FactDigests>,
    /// The labels of the last run's resources that leave no item, such as its commands.
    pub(super) other_labels: BTreeSet<String>,
    pub(super) items: BTreeMap<ItemKey, Item>,
    pub(super) traces: Traces,
    /// Counts the [one-offs](super::one_off) that were added since it was read, to keep their order.
    pub(super) one_offs: usize,
}

impl Record {
    /// Returns the item of something that `author` manages, and adds it if it is new.
    pub(super) fn adopt(&mut self, key: ItemKey, author: &Author, is_implied: bool) -> &mut Item {
        let is_new = self.items.get(&key).is_none_or(|item| item.is_dropped);
        let item = self.items.entry(key).or_insert_with(|| Item {
            since: author.release,
            is_implied: true,
            snapshots: Snapshots::first(author.release),
            ..Item::default()
        });
        if item.is_dropped {
            item.snapshots.begin(author.release);
            item.declaration = None;
        }
        if item.is_implied && !is_new && !is_implied {
            // So far it was only edited or needed, and all properties are added ones.
            item.properties = Some(Vec::new());
        } else if is_new && !is_implied {
            item.properties = Some(author.properties.clone());
        }
        // The resource of a whole file says more about it than one that edits a line.
        if item.is_implied || !is_implied {
            item.resource.clone_from(&author.resource);
            item.subscribers.clone_from(&author.subscribers);
            item.is_implied = is_implied;
            item.position = author.position;
            item.writing.clone_from(&author.writing);
        }
        item.is_secret |= author.is_secret;
        item.is_dropped = false;
        item.is_overwritten = false;
        item.left = None;
        item
    }

    /// Gives an item another path. If a run has written there since, that item is the newer one.
    pub(super) fn move_item(&mut self, old: PathBuf, new: PathBuf) {
        if let Some(item) = self.items.remove(&ItemKey::Path(old)) {
            let is_created = item.is_created;
            self.items.entry(ItemKey::Path(new)).or_insert(item).is_created |= is_created;
        }
    }

    /// Adds an item from the record of a project that this owner replaces.
    pub(super) fn inherit(&mut self, key: ItemKey, mut item: Item) {
        // The other project's releases have their own numbers, and no rollback of this one undoes them.
        item.snapshots.renumber(None, |_| true);
        let own = self.items.entry(key).or_insert(Item { since: None, ..item.clone() });
        if item.is_created && !own.is_created && !own.serves_forgotten {
            own.is_created = true;
            own.since = None;
            own.written = own.written.take().or(item.written);
        }
    }

    /// Looks up the packages of the files that this run has replaced.
    pub(super) fn note_packages(&mut self, host: &mut Host) {
        let items = self.items.values_mut().filter(|item| item.one_off.is_none());
        for original in items.flat_map(|item| item.snapshots.originals_mut()) {
            if let Original::Path(original) = original {
                original.note_package(host);
            }
        }
    }

    /// Lists its files in the [store](crate::original::store).
    pub(super) fn stored_names(&self) -> HashSet<String> {
        let mut names = HashSet::new();
        for original in self.items.values().flat_map(|item| item.snapshots.originals()) {
            if let Original::Path(original) = original {
                names.extend(original.stored_name().map(str::to_owned));
            }
        }
        names
    }
}
