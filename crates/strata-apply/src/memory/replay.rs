//! How the notes of a [journal](crate::host::journal) change a record.

use std::path::{Path, PathBuf};

use super::item::{Item, ItemKey};
use super::one_off::OneOff;
use super::record::Record;
use super::trace::{Aspect, Trace};
use crate::host::journal::{Author, Note, PathAction, PathChange, Stamp};
use crate::original::{Original, PathOriginal, tree};

impl Record {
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
                Note::Beside { author, original, is_sequel } => {
                    self.replay_beside(&author, original, is_sequel);
                }
                Note::Removal { author, key, original } => {
                    self.add_removal(key.map(ItemKey::Thing).as_ref(), &author, original);
                }
                Note::Pruned { author, key } => {
                    let Some(item) = self.items.get(&key) else { continue };
                    let prune =
                        OneOff::Prune { since: item.since, subject: item.subject(&key), key };
                    let original = Original::Lasting(
                        "a prune or an earlier rollback has undone it".to_owned(),
                    );
                    self.add_one_off(prune, &author, original);
                }
                Note::Undone { key, snapshots } => self.replay_undone(&key, snapshots),
                Note::Void => {}
            }
        }
    }

    fn replay_beside(&mut self, author: &Author, original: Original, is_sequel: bool) {
        let Some(path) = original.path() else { return };
        let key = ItemKey::Path(path.to_owned());
        let known = self.items.get(&key);
        let is_file = matches!(original, Original::Path(_));
        let is_needless = is_sequel && !known.is_some_and(Item::has_originals)
            || is_file && known.is_some_and(|item| item.is_created);
        if !is_needless {
            self.note_properties(&key, author, &original);
            let item = self.adopt(key, author, is_file);
            item.snapshots.add(original, item.is_repaired_by(author));
        }
    }

    fn replay_undone(&mut self, key: &ItemKey, snapshots: usize) {
        let Some(item) = self.items.get_mut(key) else { return };
        if snapshots > 0 || !item.snapshots.are_complete() {
            item.snapshots.truncate(snapshots);
        } else if let Some(property) = self.items.remove(key).and_then(|item| item.property) {
            self.drop_property(&property);
        }
    }

    fn add_originals(&mut self, key: &ItemKey, author: &Author, originals: Vec<Original>) {
        let Some(item) = self.items.get(key) else { return };
        let is_repair = item.is_repaired_by(author);
        let is_new = item.declaration.is_none() && !item.has_originals();
        for original in originals {
            self.note_properties(key, author, &original);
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
            item.one_off.is_none()
                && matches!(latest, Some(Original::Lines(it)) if it.is_replaced_by(later))
        };
        let (other, _) =
            self.items.iter().find(|(other, item)| *other != key && is_replaced(item))?;
        self.items.remove(&other.clone())
    }

    fn add_path_original(&mut self, key: &ItemKey, author: &Author, original: PathOriginal) {
        let Some(item) = self.items.get(key) else { return };
        let written = item.written.as_ref().map(|stamp| &stamp.filling);
        let is_by_hand =
            item.is_dropped && original.filling().is_some_and(|it| Some(&it) != written);
        let is_implied = item.is_implied;
        let original = Original::Path(original);
        self.note_properties(key, author, &original);
        let item = self.adopt(key.clone(), author, is_implied);
        if item.is_created && is_by_hand {
            item.is_created = false;
            item.snapshots.keep_only_latest();
        }
        if !(item.is_created && item.snapshots.is_first_time()) {
            item.snapshots.add(original, item.is_repaired_by(author));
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
        let PathChange { author, path, is_implied, action, original, has_secret, .. } = change;
        let key = ItemKey::Path(path.clone());
        match (original, &action) {
            (Some(original), PathAction::Remove) => {
                self.add_removal(Some(&key), &author, Original::Path(original));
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
        for aspect in self.replay_action(&path, &author, is_implied, action) {
            self.traces.add(Trace::new(&path, aspect, &author, created_in));
        }
        if let Some(item) = self.items.get_mut(&key) {
            item.has_held_secret |= has_secret;
        }
    }

    /// Notes what is now at a path. Returns the aspects that have changed.
    fn replay_action(
        &mut self,
        path: &Path,
        author: &Author,
        is_implied: bool,
        action: PathAction,
    ) -> Vec<Aspect> {
        let key = ItemKey::Path(path.to_owned());
        let mut aspects = Vec::new();
        match action {
            PathAction::Create(stamp) => {
                // Somebody has removed that leftover, and its original with it.
                if self.items.get(&key).is_some_and(|item| item.is_dropped) {
                    self.items.remove(&key);
                }
                let item = self.adopt(key, author, is_implied);
                item.is_created |= !item.has_originals() && !item.is_repaired_by(author);
                item.serves_forgotten = false;
                item.tree = None;
                item.written = Some(stamp);
            }
            PathAction::Replace { old, new, edited } => {
                aspects = Aspect::changed(old, new.attributes);
                match &edited {
                    None => aspects.push(Aspect::Content(new.filling.clone())),
                    Some(edited) => self.traces.follow_edit(path, edited, &new.filling),
                }
                let item = self.adopt(key, author, is_implied);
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
                    self.adopt(key.clone(), author, false);
                }
                if let Some(written) =
                    self.items.get_mut(&key).and_then(|item| item.written.as_mut())
                {
                    written.attributes = written.attributes.with_changes(old, new);
                }
            }
            PathAction::Remove => {
                let is_below =
                    |key: &&ItemKey| key.path().is_some_and(|other| other.starts_with(path));
                let keys = self.items.range(key..).map(|(key, _)| key);
                for gone in keys.take_while(is_below).cloned().collect::<Vec<_>>() {
                    self.bury(&gone);
                }
                aspects.push(Aspect::Removed);
            }
        }
        aspects
    }
}
