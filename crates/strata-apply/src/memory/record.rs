//! The record of one owner on a host, and how the notes of a [journal](crate::host::journal) change it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::Leftover;
use super::trace::{Aspect, Trace, Traces};
use crate::host::Attributes;
use crate::host::journal::{Author, Note, PathAction, PathChange, Stamp};
use crate::schema::service::Name;
use crate::source::Removal;

#[derive(Clone, Default)]
pub(super) struct Record {
    /// The latest release that a run has taken to its end.
    pub(super) release: Option<u64>,
    /// The labels of the last run's resources that leave no item, such as its commands.
    pub(super) other_labels: BTreeSet<String>,
    pub(super) items: BTreeMap<ItemKey, Item>,
    pub(super) traces: Traces,
}

/// What an item is on the host, whichever label it has.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ItemKey {
    /// A resolved path.
    Path(PathBuf),
    /// The type and what names the thing, such as `package nginx`.
    Thing(String),
}

/// One thing that the owner manages, or has managed.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Item {
    /// The id that it had last.
    pub(super) resource: String,
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_created: bool,
    /// Whether its resource only needs the path, or edits a part of it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_implied: bool,
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_secret: bool,
    /// `None` if Strata has not written all of it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) written: Option<Stamp>,
    /// The release that began to manage it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) since: Option<u64>,
    #[serde(skip_serializing_if = "is_default")]
    pub(super) subscribers: Vec<String>,
    #[serde(skip_serializing_if = "is_default")]
    pub(super) removal: Option<Removal>,
    /// For a thing, the files that hold it, as far as Strata has created them. `None` if that is unknown.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) files: Option<Vec<PathBuf>>,
    /// Whether a forgotten thing is in this file, or needs it. The file then no longer counts as created.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) serves_forgotten: bool,
    /// Whether no resource of the last run has declared it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_dropped: bool,
    /// How the last run has reported it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) left: Option<Leftover>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl ItemKey {
    pub(super) fn path(&self) -> Option<&Path> {
        if let Self::Path(path) = self { Some(path) } else { None }
    }
}

impl Item {
    /// Returns its name, if it is a service.
    pub(super) fn service(&self) -> Option<Name> {
        let removal = self.removal.as_ref().filter(|removal| removal.ty == "service")?;
        removal.text("name").map(Name::new)
    }
}

impl Record {
    /// Returns the item of something that `author` manages, and adds it if it is new.
    pub(super) fn adopt(&mut self, key: ItemKey, author: &Author, is_implied: bool) -> &mut Item {
        let new = || Item { since: author.release, is_implied: true, ..Item::default() };
        let item = self.items.entry(key).or_insert_with(new);
        // The resource of a whole file says more about it than one that edits a line.
        if item.is_implied || !is_implied {
            item.resource.clone_from(&author.resource);
            item.subscribers.clone_from(&author.subscribers);
            item.is_implied = is_implied;
        }
        item.is_secret |= author.is_secret;
        item.is_dropped = false;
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
    pub(super) fn inherit(&mut self, key: ItemKey, item: Item) {
        // The other project's releases have their own numbers, and no rollback of this one undoes them.
        let own = self.items.entry(key).or_insert(Item { since: None, ..item.clone() });
        if item.is_created && !own.is_created && !own.serves_forgotten {
            own.is_created = true;
            own.since = None;
            own.written = own.written.take().or(item.written);
        }
    }

    pub(super) fn replay(&mut self, notes: Vec<Note>) {
        let mut notes = notes.into_iter().peekable();
        while let Some(note) = notes.next() {
            match note {
                _ if matches!(notes.peek(), Some(Note::Void)) => {}
                Note::Path(change) => self.replay_path(change),
                Note::Thing { author, key, removal, creates } => {
                    let item = self.adopt(ItemKey::Thing(key), &author, false);
                    item.is_created |= creates;
                    item.removal = removal;
                }
                Note::Void => {}
            }
        }
    }

    fn replay_path(&mut self, change: PathChange) {
        let PathChange { author, path, is_implied, action, .. } = change;
        let key = ItemKey::Path(path.clone());
        let created_in =
            self.items.get(&key).filter(|item| item.is_created).and_then(|item| item.since);
        let mut aspects = Vec::new();
        match action {
            PathAction::Create(stamp) => {
                let item = self.adopt(key, &author, is_implied);
                item.is_created = true;
                item.serves_forgotten = false;
                item.written = Some(stamp);
            }
            PathAction::Replace { old, new, edited } => {
                aspects = Aspect::changed(old, new.attributes);
                if edited.is_none() {
                    aspects.push(Aspect::Content(new.filling.clone()));
                }
                let item = self.adopt(key, &author, is_implied);
                item.written = match (item.written.take(), edited) {
                    // An edit keeps the lines that somebody else has added.
                    (written, Some(edited))
                        if written.as_ref().is_none_or(|it| it.filling != edited) =>
                    {
                        None
                    }
                    (Some(written), _) => {
                        let attributes = with_changes(written.attributes, old, new.attributes);
                        Some(Stamp { attributes, ..new })
                    }
                    (None, _) => Some(new),
                };
            }
            PathAction::SetAttributes { old, new } => {
                aspects = Aspect::changed(old, new);
                if !is_implied {
                    self.adopt(key.clone(), &author, false);
                }
                if let Some(written) =
                    self.items.get_mut(&key).and_then(|item| item.written.as_mut())
                {
                    written.attributes = with_changes(written.attributes, old, new);
                }
            }
            PathAction::Remove => {
                let is_below =
                    |key: &&ItemKey| key.path().is_some_and(|other| other.starts_with(&path));
                let keys = self.items.range(key..).map(|(key, _)| key);
                for gone in keys.take_while(is_below).cloned().collect::<Vec<_>>() {
                    self.items.remove(&gone);
                }
                aspects.push(Aspect::Removed);
            }
        }
        for aspect in aspects {
            self.traces.add(Trace::new(&path, aspect, &author, created_in));
        }
    }
}

/// Applies to `written` only what Strata changes, so that it still tells a change by hand to the rest.
fn with_changes(written: Attributes, old: Attributes, new: Attributes) -> Attributes {
    let pick = |written: u32, old: u32, new: u32| if old == new { written } else { new };
    Attributes {
        uid: pick(written.uid, old.uid, new.uid),
        gid: pick(written.gid, old.gid, new.gid),
        mode: pick(written.mode, old.mode, new.mode),
    }
}
