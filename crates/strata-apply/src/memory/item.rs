//! One thing in a [record](super::record).

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::Leftover;
use super::one_off::OneOff;
use super::property::Property;
use super::snapshot::Snapshots;
use crate::host::journal::{Author, Stamp};
use crate::original::Writing;
use crate::schema::service::Name;
use crate::source::{Owner, Removal};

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
    /// For a [tree](crate::original::tree), the digest of what Strata has left there.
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
    /// Whether a run has ever written a secret into the file. No undo of a property then changes who can read it.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) has_held_secret: bool,
    /// Set if it stands for a change, and not for a thing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) one_off: Option<OneOff>,
    /// Set if it stands for one property of another item.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) property: Option<Property>,
    /// The [properties](crate::types::Desired::properties) of its last declaration, if those are known.
    #[serde(skip_serializing_if = "is_default")]
    pub(super) properties: Option<Vec<String>>,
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
    pub(super) fn is_repaired_by(&self, author: &Author) -> bool {
        !self.snapshots.is_empty() && self.declaration.as_ref() == Some(&author.declaration)
    }

    /// Notes that it is as its declaration says.
    pub(super) fn reach(&mut self, author: &Author) {
        self.declaration = Some(author.declaration.clone());
        self.properties = Some(author.properties.clone());
    }

    /// Whether it is only a change of something, so that no declaration could remove it.
    pub(super) const fn is_change(&self) -> bool {
        self.one_off.is_some() || self.property.is_some()
    }

    /// Returns the key of the thing that it is or belongs to. `own` is its own key.
    pub(super) fn thing<'k>(&'k self, own: &'k ItemKey) -> &'k ItemKey {
        self.property.as_ref().map_or(own, |property| &property.of)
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

    /// Returns its resource as the author of a change in a release.
    pub(super) fn author_in(&self, release: Option<u64>) -> Author {
        Author {
            resource: self.resource.clone(),
            release,
            subscribers: self.subscribers.clone(),
            is_secret: self.is_secret,
            writing: self.writing.clone(),
            ..Author::default()
        }
    }

    /// Returns its name, if it is a service.
    pub(super) fn service(&self) -> Option<Name> {
        let removal = self.removal.as_ref().filter(|removal| removal.ty == "service")?;
        removal.text("name").map(Name::new)
    }
}
