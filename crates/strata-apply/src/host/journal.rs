//! Notes each change of a path before it happens, so that the [record](crate::memory) of a host survives a kill.
//!
//! The notes are lines at the end of the record's file. They are not synced: a kill loses none, and after a
//! power cut Strata at worst does not know that it created a file, and so leaves that alone.

use std::cell::{Cell, RefCell};
use std::fs::File;
use std::io::{self, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::disk::Temporary;
use super::{Attributes, Entry, FileKind, Host};
use crate::diff;
use crate::memory::ItemKey;
use crate::original::{Original, PathOriginal, Writing};
use crate::problem::{Context as _, Result};
use crate::source::Removal;

#[derive(Default)]
pub(crate) struct Journal {
    /// `None` once a write has failed. A full disk must not stop the run that would free it.
    file: RefCell<Option<File>>,
    notes: RefCell<Vec<Note>>,
    has_notes: Cell<bool>,
    author: RefCell<Author>,
    /// The resolved path that the author manages as a whole.
    whole_path: RefCell<Option<PathBuf>>,
}

/// The resource that makes a change.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Author {
    pub(crate) resource: String,
    pub(crate) release: Option<u64>,
    /// As the record of owed refreshes names them.
    pub(crate) subscribers: Vec<String>,
    /// Whether its paths are secrets.
    pub(crate) is_secret: bool,
    /// Its place in the order of the run.
    #[serde(default)]
    pub(crate) position: usize,
    /// A digest of its properties, which tells a new desired state from the repair of drift.
    #[serde(default)]
    pub(crate) declaration: String,
    /// See [`Desired::properties`](crate::types::Desired::properties).
    #[serde(default)]
    pub(crate) properties: Vec<String>,
    #[serde(default)]
    pub(crate) writing: Writing,
    /// Whether it writes all of the files that it needs, as a repository does.
    #[serde(default)]
    pub(crate) replaces_files: bool,
    /// Whether it has left the configuration, and is being undone.
    #[serde(default)]
    pub(crate) is_undo: bool,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Note {
    Path(PathChange),
    /// The author is about to change something that is not a path.
    Thing {
        author: Author,
        key: String,
        removal: Option<Removal>,
        creates: bool,
        #[serde(default)]
        originals: Vec<Original>,
    },
    /// The author has written a [tree](crate::original::tree). These are its digests.
    Tree {
        author: Author,
        path: PathBuf,
        old: Option<String>,
        new: String,
    },
    /// The author is about to change something beside its own path, as `recurse` and an archive do.
    Beside {
        author: Author,
        original: Original,
        /// Whether it replaces its own earlier work, so that this can only continue an original.
        is_sequel: bool,
    },
    /// The author is about to make a change that only a rollback undoes.
    Removal {
        author: Author,
        /// The key of the thing that it removes, if it declares that one.
        key: Option<String>,
        original: Original,
    },
    /// A release is about to undo an item.
    Pruned {
        author: Author,
        key: ItemKey,
    },
    /// An item has been undone, but for so many of its snapshots.
    Undone {
        key: ItemKey,
        snapshots: usize,
    },
    /// The change of the previous note has failed.
    Void,
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct PathChange {
    pub(crate) author: Author,
    pub(crate) path: PathBuf,
    /// Whether the author only needs the path, or edits a part of it.
    pub(crate) is_implied: bool,
    pub(crate) action: PathAction,
    #[serde(default)]
    pub(crate) original: Option<PathOriginal>,
    /// Whether the file has a secret of this run.
    #[serde(default)]
    pub(crate) has_secret: bool,
    /// The inode that is about to get the path.
    inode: Option<u64>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PathAction {
    Create(Stamp),
    Replace {
        old: Attributes,
        new: Stamp,
        /// For an edit, the content that it starts from.
        edited: Option<Filling>,
    },
    SetAttributes {
        old: Attributes,
        new: Attributes,
    },
    Remove,
}

/// Tells whether a path is still as Strata has left it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Stamp {
    pub(crate) filling: Filling,
    pub(crate) attributes: Attributes,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Filling {
    /// With the SHA-256 of its content.
    File(String),
    /// With the SHA-256 of its target, which may be a secret.
    Link(String),
    Directory,
}

impl Filling {
    pub(crate) fn of_bytes(content: &[u8]) -> Self {
        Self::File(diff::sha256_of(content))
    }

    pub(crate) fn of_link(target: &Path) -> Self {
        Self::Link(diff::sha256_of(target.as_os_str().as_encoded_bytes()))
    }

    /// Returns `None` if there is no file, link or directory.
    pub(crate) fn of_entry(host: &Host, entry: &Entry) -> Result<Option<Self>> {
        Ok(match entry.kind() {
            Some(FileKind::File) => {
                let (digest, _) =
                    diff::sha256(host.files.open(entry)?).or_cannot("read", &entry.path)?;
                Some(Self::File(digest))
            }
            Some(FileKind::Link(target)) => Some(Self::of_link(target)),
            Some(FileKind::Directory) => Some(Self::Directory),
            Some(FileKind::Special) | None => None,
        })
    }
}

impl PathChange {
    /// For the last note of a killed run: whether the change was made.
    ///
    /// A change in place counts as made. If it was not, the path only seems to have been changed by hand.
    pub(crate) fn has_happened(&self, host: &Host) -> bool {
        let found = host.files.on_disk(&self.path).symlink_metadata();
        match (&self.action, self.inode) {
            (PathAction::Remove, _) => found.is_err(),
            (_, Some(inode)) => found.is_ok_and(|found| found.ino() == inode),
            (_, None) => true,
        }
    }
}

impl Journal {
    /// `file` is open for appending.
    pub(crate) fn new(file: Option<File>) -> Self {
        Self { file: file.into(), ..Self::default() }
    }

    /// Says who makes the next changes.
    pub(crate) fn set_author(&self, author: Author, whole_path: Option<PathBuf>) {
        self.author.replace(author);
        self.whole_path.replace(whole_path);
    }

    pub(crate) fn author(&self) -> Author {
        self.author.borrow().clone()
    }

    pub(crate) fn add(&self, note: Note) {
        // A path that is not UTF-8 has no JSON, and is never pruned.
        let Ok(json) = serde_json::to_string(&note) else { return };
        let line = format!("{{\"note\":{json}}}\n");
        self.file.borrow_mut().take_if(|file| file.write_all(line.as_bytes()).is_err());
        self.notes.borrow_mut().push(note);
        self.has_notes.set(true);
    }

    /// Whether the run has noted any change.
    pub(crate) const fn has_notes(&self) -> bool {
        self.has_notes.get()
    }

    /// Returns the notes since the last call.
    pub(crate) fn take_notes(&self) -> Vec<Note> {
        self.notes.take()
    }
}

impl Host {
    /// Gives something new its resolved `path`. `filling` is called only if the host keeps a record.
    pub(crate) fn commit(
        &self,
        new: Temporary,
        path: &Path,
        filling: impl FnOnce() -> Filling,
    ) -> io::Result<()> {
        if self.journal.is_none() {
            return new.commit();
        }
        let attributes = Attributes::of(&self.files.on_disk(&new.path()).symlink_metadata()?);
        let action = self.action_of_write(path, Stamp { filling: filling(), attributes });
        self.noting(path, action, Some(new.inode()?), || new.commit())
    }

    /// Describes new content for a resolved path.
    pub(crate) fn action_of_write(&self, path: &Path, new: Stamp) -> PathAction {
        let entry = self.files.entry(path).ok();
        let Some(old) = entry.as_ref().and_then(Entry::attributes) else {
            return PathAction::Create(new);
        };
        let edited = entry.filter(|_| self.is_implied(path)).map(|entry| {
            // No stamp of a file equals this, so an unreadable one counts as changed by hand.
            Filling::of_entry(self, &entry).ok().flatten().unwrap_or(Filling::Directory)
        });
        PathAction::Replace { old, new, edited }
    }

    /// Notes a change of a resolved path, and then makes it.
    pub(crate) fn noting(
        &self,
        path: &Path,
        action: PathAction,
        inode: Option<u64>,
        make: impl FnOnce() -> io::Result<()>,
    ) -> io::Result<()> {
        let Some(journal) = self.journal.as_ref().filter(|_| !path.starts_with(&self.state)) else {
            return make();
        };
        let author = journal.author();
        let is_implied = self.is_implied(path);
        let has_original = match action {
            _ if author.is_undo => false,
            PathAction::Remove => author.release.is_some(),
            _ => !is_implied || author.replaces_files,
        };
        let original = if has_original { PathOriginal::keep(self, path, &action) } else { None };
        journal.add(Note::Path(PathChange {
            original,
            author,
            path: path.to_owned(),
            is_implied,
            action,
            has_secret: self.has_secret(path),
            inode,
        }));
        make().inspect_err(|_| journal.add(Note::Void))
    }

    fn is_implied(&self, path: &Path) -> bool {
        self.journal
            .as_ref()
            .is_some_and(|journal| journal.whole_path.borrow().as_deref() != Some(path))
    }
}
