//! A *one-off* is an item for one change of one release, which only a rollback undoes.
//!
//! A rollback takes them latest first. Suppose that release 2 adds a key, and `exclusive` removes it in release 3:
//!
//! ```text
//! since 3: the removal of the key      a rollback to 2 ends here
//! since 2: the addition of the key     a rollback to 1 takes it out again
//! ```

use serde::{Deserialize, Serialize};

use super::declared::Declared;
use super::item::{Item, ItemKey};
use super::record::Record;
use super::snapshot::Snapshots;
use crate::host::journal::Author;
use crate::original::Original;
use crate::source::Owner;

/// A one-off can be rolled back for so many releases. Its original may be a secret, and must not stay for ever.
const MAX_RELEASES: u64 = 10;

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum OneOff {
    Removal {
        /// The release that had brought the thing, if all of it came with that one.
        brought_in: Option<u64>,
    },
    /// It has written lines or a file that are gone now. The undo of a removal may bring them back.
    Addition,
    /// It has undone a leftover, which a later rollback can only name.
    Prune { key: ItemKey, since: Option<u64>, subject: Option<String> },
}

impl OneOff {
    /// Whether a rollback can still reach the one-off of a release.
    pub(super) fn is_recent(release: Option<u64>, owner: &Owner) -> bool {
        release.is_some_and(|release| Some(release + MAX_RELEASES) >= owner.release)
    }

    /// Whether the restored release brings the thing back by itself, or has never had it.
    pub(super) fn is_moot(&self, owner: &Owner, declared: &Declared) -> bool {
        match self {
            Self::Removal { brought_in } => owner.has_undone(*brought_in),
            Self::Addition => false,
            Self::Prune { key, since, .. } => declared.has(key) || owner.has_undone(*since),
        }
    }
}

impl Record {
    /// `key` is that of the removed thing, if it has one.
    pub(super) fn add_removal(
        &mut self,
        key: Option<&ItemKey>,
        author: &Author,
        original: Original,
    ) {
        let is_brought = |item: &&Item| {
            let is_unburied = !item.snapshots.originals().any(|original| original.path().is_some());
            item.is_created || item.has_originals() && is_unburied
        };
        let brought = key.and_then(|key| self.items.get(key)).filter(is_brought);
        let brought_in = brought.and_then(|item| item.since);
        self.add_one_off(OneOff::Removal { brought_in }, author, original);
    }

    /// Takes out the item of something that is gone, and keeps what it has replaced in files for a rollback.
    pub(super) fn bury(&mut self, key: &ItemKey) {
        let Some(item) = self.items.remove(key) else { return };
        if item.is_change() || item.is_created && key.path().is_some() {
            return;
        }
        let author = item.author_in(item.since);
        for original in item.snapshots.back_to(0) {
            if original.path().is_some() {
                self.add_one_off(OneOff::Addition, &author, original);
            }
        }
    }

    pub(super) fn add_one_off(&mut self, kind: OneOff, author: &Author, original: Original) {
        let Some(release) = author.release else { return };
        // Another try of the same release must not add it again.
        let text = serde_json::to_vec(&original).unwrap_or_default();
        let digest = crate::diff::sha256_of(&text);
        let key = ItemKey::Thing(format!("change {release} {} {digest}", author.resource));
        let mut snapshots = Snapshots::first(author.release);
        snapshots.add(original, false);
        let item = Item {
            resource: author.resource.clone(),
            is_implied: true,
            is_secret: author.is_secret,
            since: author.release,
            subscribers: author.subscribers.clone(),
            is_dropped: true,
            snapshots,
            one_off: Some(kind),
            position: self.one_offs,
            writing: author.writing.clone(),
            ..Item::default()
        };
        self.one_offs += 1;
        self.items.insert(key, item);
    }
}
