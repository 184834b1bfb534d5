//! The record of one owner on a host, and how the notes of a [journal](crate::host::journal) change it.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use strata_manifest::FactDigests;

use super::Leftover;
use super::snapshot::Snapshots;
use super::trace::{Aspect, Trace, Traces};
use crate::host::Host;
use crate::host::journal::{Author, Note, PathAction, PathChange, Stamp};
use crate::original::{Original, PathOriginal, Writing, tree};
use crate::schema::service::Name;
use crate::source::{Owner, Removal};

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
    /// Counts the removals that were added since it was read, to keep their order.
    removals: usize,
}

/// What an item is on the host, whichever label it has.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ItemKey {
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
    /// For a [tree], the digest of what Strata has left there.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) tree: Option<String>,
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
    /// Whether the facts were the same when it was dropped, so that a person has taken it out.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_dropped_by_edit: bool,
    /// Whether a `file` has since replaced all of the file with its lines. The original of that `file` has them too.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_overwritten: bool,
    #[serde(skip_serializing_if = "Snapshots::is_empty")]
    pub(super) snapshots: Snapshots,
    /// Whether it stands for one change that only a rollback undoes, such as a removal.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) is_removal: bool,
    /// Its place in the last run that has declared it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) position: usize,
    /// The items that it depended on in that run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) needs: Vec<ItemKey>,
    /// The [digest](Author::declaration) of the last declaration whose state it has reached.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) declaration: Option<String>,
    #[serde(skip_serializing_if = "is_default")]
    pub(super) writing: Writing,
    /// How the last run has reported it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) left: Option<Leftover>,
}

pub(super) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl ItemKey {
    pub(crate) fn path(&self) -> Option<&Path> {
        if let Self::Path(path) = self { Some(path) } else { None }
    }
}

impl Item {
    /// Whether a change only restores the state that it has reached before.
    fn is_repaired_by(&self, author: &Author) -> bool {
        !self.snapshots.is_empty() && self.declaration.as_ref() == Some(&author.declaration)
    }

    pub(super) fn has_originals(&self) -> bool {
        self.snapshots.originals().next().is_some()
    }

    /// Returns the position of its first snapshot that a rollback has undone.
    ///
    /// A release that has only declared a leftover again does not count.
    pub(super) fn first_undone(&self, owner: &Owner) -> Option<usize> {
        let is_new = owner.has_undone(self.since) && (self.is_created || self.snapshots.is_empty());
        let position = if is_new { 0 } else { self.snapshots.first_undone(owner)? };
        (position == 0 || !self.snapshots.back_to(position).is_empty()).then_some(position)
    }

    /// Whether the items of its paths stand for it, so that it needs no undo of its own.
    pub(super) fn is_in_its_paths(&self) -> bool {
        let has_created_paths = self.files.as_ref().is_some_and(|files| !files.is_empty());
        let is_whole = match self.removal.as_ref().map(|removal| &*removal.ty) {
            Some("repository") => true,
            // The removal of a checkout is that of a directory.
            Some("archive" | "directory") => has_created_paths,
            _ => false,
        };
        is_whole && self.snapshots.are_complete()
    }

    /// Returns its name, if it is a service.
    pub(super) fn service(&self) -> Option<Name> {
        let removal = self.removal.as_ref().filter(|removal| removal.ty == "service")?;
        removal.text("name").map(Name::new)
    }
}

impl Record {
    /// Returns the item of something that `author` manages, and adds it if it is new.
    pub(super) fn adopt(&mut self, key: ItemKey, author: &Author, is_implied: bool) -> &mut Item {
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
        let items = self.items.values_mut().filter(|item| !item.is_removal);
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

    pub(super) fn replay(&mut self, notes: Vec<Note>) {
        let mut notes = notes.into_iter().peekable();
        while let Some(note) = notes.next() {
            match note {
                _ if matches!(notes.peek(), Some(Note::Void)) => {}
                Note::Path(change) => self.replay_path(change),
                Note::Thing { author, key, removal, creates, originals } => {
                    let key = ItemKey::Thing(key);
                    let item = self.adopt(key.clone(), &author, false);
                    item.is_created |= creates;
                    item.removal = removal;
                    self.add_originals(&key, &author, originals);
                }
                Note::Tree { author, path, old, new } => self.replay_tree(path, &author, old, new),
                Note::Removal { author, original } => self.add_removal(&author, original),
                Note::Undone { key, snapshots } => {
                    let Some(item) = self.items.get_mut(&key) else { continue };
                    if snapshots == 0 && item.snapshots.are_complete() {
                        self.items.remove(&key);
                    } else {
                        item.snapshots.truncate(snapshots);
                    }
                }
                Note::Void => {}
            }
        }
    }

    fn add_originals(&mut self, key: &ItemKey, author: &Author, originals: Vec<Original>) {
        let Some(item) = self.items.get(key) else { return };
        let is_repair = item.is_repaired_by(author);
        let is_new = item.declaration.is_none() && !item.has_originals();
        let is_update = item.declaration.is_some() && !is_repair;
        for original in originals {
            // The earlier declaration may not manage this aspect, and would then leave it after a rollback.
            // A service that ran before needs nothing: the restored release refreshes it.
            let is_aspect = matches!(original, Original::Account(_) | Original::Service(_));
            if is_update && is_aspect && !original.starts_service() {
                self.add_removal(author, original.clone());
            }
            let replaced = if is_new { self.take_replaced(key, &original) } else { None };
            let Some(item) = self.items.get_mut(key) else { return };
            item.snapshots.add(original, is_repair);
            if let Some(replaced) = replaced {
                item.snapshots.continue_from(replaced.snapshots);
            }
        }
    }

    /// Takes out the item whose lines an edit replaces. A `line` with a new text is a new thing, but has the old original.
    fn take_replaced(&mut self, key: &ItemKey, later: &Original) -> Option<Item> {
        let Original::Lines(later) = later else { return None };
        if !later.has_replaced_lines() {
            return None;
        }
        let is_replaced = |item: &Item| {
            let latest = item.snapshots.originals().next_back();
            !item.is_removal
                && matches!(latest, Some(Original::Lines(it)) if it.is_replaced_by(later))
        };
        let (other, _) =
            self.items.iter().find(|(other, item)| *other != key && is_replaced(item))?;
        self.items.remove(&other.clone())
    }

    fn add_removal(&mut self, author: &Author, original: Original) {
        let Some(release) = author.release else { return };
        // Another try of the same release must not add it again.
        let text = serde_json::to_vec(&original).unwrap_or_default();
        let digest = crate::diff::sha256_of(&text);
        let key = ItemKey::Thing(format!("removal {release} {} {digest}", author.resource));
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
            is_removal: true,
            position: self.removals,
            writing: author.writing.clone(),
            ..Item::default()
        };
        self.removals += 1;
        self.items.insert(key, item);
    }

    fn add_path_original(&mut self, key: &ItemKey, author: &Author, original: PathOriginal) {
        let Some(item) = self.items.get(key) else { return };
        let written = item.written.as_ref().map(|stamp| &stamp.filling);
        let is_by_hand =
            item.is_dropped && original.filling().is_some_and(|it| Some(&it) != written);
        let item = self.adopt(key.clone(), author, item.is_implied);
        if item.is_created && is_by_hand {
            item.is_created = false;
            item.snapshots.keep_only_latest();
        }
        if !(item.is_created && item.snapshots.is_first_time()) {
            item.snapshots.add(Original::Path(original), item.is_repaired_by(author));
        }
    }

    /// A tree is Strata's own for as long as each change starts from what the last one has left.
    fn replay_tree(&mut self, path: PathBuf, author: &Author, old: Option<String>, new: String) {
        let item = self.adopt(ItemKey::Path(path), author, true);
        item.is_created |= old.is_none();
        if item.is_created {
            let is_written = |old: &str| old != tree::FOREIGN && item.tree.as_deref() == Some(old);
            let is_own = old.is_none_or(|old| tree::is_empty(&old) || is_written(&old));
            item.tree = Some(if is_own { new } else { tree::FOREIGN.to_owned() });
        }
    }

    /// An undo manages nothing. But a file that Strata has created is still its own after an undo in it.
    fn replay_undo(&mut self, key: &ItemKey, action: &PathAction) {
        let written = self.items.get_mut(key).and_then(|item| item.written.as_mut());
        match (written, action) {
            (Some(written), PathAction::Replace { old, new, edited }) => {
                if edited.as_ref().is_none_or(|edited| *edited == written.filling) {
                    written.filling = new.filling.clone();
                    written.attributes = written.attributes.with_changes(*old, new.attributes);
                }
            }
            (Some(written), PathAction::SetAttributes { old, new }) => {
                written.attributes = written.attributes.with_changes(*old, *new);
            }
            _ => {}
        }
    }

    fn replay_path(&mut self, change: PathChange) {
        let PathChange { author, path, is_implied, action, original, .. } = change;
        let key = ItemKey::Path(path.clone());
        match (original, &action) {
            (Some(original), PathAction::Remove) => {
                self.add_removal(&author, Original::Path(original));
            }
            (Some(original), _) => {
                if !self.items.contains_key(&key) {
                    self.adopt(key.clone(), &author, is_implied);
                }
                self.add_path_original(&key, &author, original);
            }
            (None, PathAction::Remove) => {}
            (None, _) if author.is_undo => return self.replay_undo(&key, &action),
            (None, _) => {}
        }
        let created_in =
            self.items.get(&key).filter(|item| item.is_created).and_then(|item| item.since);
        let mut aspects = Vec::new();
        match action {
            PathAction::Create(stamp) => {
                // Somebody has removed that leftover, and its original with it.
                if self.items.get(&key).is_some_and(|item| item.is_dropped) {
                    self.items.remove(&key);
                }
                let item = self.adopt(key, &author, is_implied);
                item.is_created |= !item.has_originals() && !item.is_repaired_by(&author);
                item.serves_forgotten = false;
                item.tree = None;
                item.written = Some(stamp);
            }
            PathAction::Replace { old, new, edited } => {
                aspects = Aspect::changed(old, new.attributes);
                match &edited {
                    None => aspects.push(Aspect::Content(new.filling.clone())),
                    Some(edited) => self.traces.follow_edit(&path, edited, &new.filling),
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
                        let attributes = written.attributes.with_changes(old, new.attributes);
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
                    written.attributes = written.attributes.with_changes(old, new);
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
