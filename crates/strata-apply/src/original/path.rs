//! The original of a file, a link or a directory that Strata has changed or removed.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{Writing, changed, packaged, store};
use crate::Outcome;
use crate::change::{Change, Step};
use crate::host::journal::{Filling, PathAction};
use crate::host::{Attributes, Entry, FileKind, Host};
use crate::memory::CONTENT;
use crate::problem::{Problem, Result};
use crate::schema::path::{Access, Content, File, Symlink};
use crate::types::Desired;
use crate::types::file::check_after;
use crate::types::path::{self, PathStep};

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct PathOriginal {
    pub(crate) path: PathBuf,
    /// `None` if Strata has changed only attributes.
    content: Option<OldContent>,
    attributes: Attributes,
    written_content: Option<Filling>,
    /// `None` if Strata has removed the path.
    written_attributes: Option<Attributes>,
    is_secret: bool,
    /// The package that the content came with, and its version. `None` until the end of the run has looked it up.
    package: Option<String>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OldContent {
    /// With its name in the [store].
    File(String),
    /// A file that was too large, or could not be copied.
    Lost,
    Link(PathBuf),
    Directory,
}

impl PathOriginal {
    /// Keeps what an action is about to replace at a resolved path.
    pub(crate) fn keep(host: &Host, path: &Path, action: &PathAction) -> Option<Self> {
        let mut original = Self::without_content(host, path, action)?;
        if !matches!(action, PathAction::SetAttributes { .. }) {
            original.content = OldContent::keep(host, &host.files.entry(path).ok()?);
        }
        let is_whole = original.content.is_some() || !matches!(action, PathAction::Remove);
        is_whole.then_some(original)
    }

    /// Like [`Self::keep`], for content that Strata has written.
    pub(crate) fn without_content(host: &Host, path: &Path, action: &PathAction) -> Option<Self> {
        let entry = host.files.entry(path).ok()?;
        let (written_content, written_attributes) = match action {
            PathAction::Create(_) => return None,
            PathAction::SetAttributes { new, .. } => (None, Some(*new)),
            PathAction::Replace { new, .. } => (Some(new.filling.clone()), Some(new.attributes)),
            PathAction::Remove => (None, None),
        };
        Some(Self {
            path: path.to_owned(),
            content: None,
            attributes: entry.attributes()?,
            written_content,
            written_attributes,
            is_secret: host.has_secret(path),
            package: None,
        })
    }

    pub(crate) fn forget_content(&mut self) {
        self.content = None;
        self.written_content = None;
    }

    /// Returns an original for each property that has changed. That of the content has its attributes too.
    pub(super) fn by_property(&self) -> Vec<(&'static str, Self)> {
        let mut shares = Vec::new();
        if self.content.is_some() {
            shares.push((CONTENT, self.clone()));
        }
        let keeps_kind = matches!(
            (&self.content, &self.written_content),
            (None, None) | (Some(OldContent::File(_) | OldContent::Lost), Some(Filling::File(_)))
        );
        let Some(new) = self.written_attributes.filter(|_| keeps_kind) else { return shares };
        let old = self.attributes;
        for (name, written) in [
            ("mode", Attributes { mode: new.mode, ..old }),
            ("owner", Attributes { uid: new.uid, ..old }),
            ("group", Attributes { gid: new.gid, ..old }),
        ] {
            if written != old {
                let mut share = Self { written_attributes: Some(written), ..self.clone() };
                share.forget_content();
                shares.push((name, share));
            }
        }
        shares
    }

    /// Its name in the [store].
    pub(crate) fn stored_name(&self) -> Option<&str> {
        if let Some(OldContent::File(name)) = &self.content { Some(name) } else { None }
    }

    /// Tells the content that it had.
    pub(crate) fn filling(&self) -> Option<Filling> {
        match self.content.as_ref()? {
            OldContent::File(digest) => Some(Filling::File(digest.clone())),
            OldContent::Link(target) => Some(Filling::of_link(target)),
            OldContent::Directory => Some(Filling::Directory),
            OldContent::Lost => None,
        }
    }

    /// Looks up the package of a replaced file, once.
    pub(crate) fn note_package(&mut self, host: &mut Host) {
        if self.package.is_none() && self.stored_name().is_some() {
            // The next run tries again.
            self.package = packaged::package_of(host, &self.path).ok();
        }
    }

    pub(super) fn follow(&mut self, later: &Self, is_repair: bool) -> bool {
        self.is_secret |= later.is_secret;
        if self.content.is_none() && !is_repair {
            self.content.clone_from(&later.content);
        }
        if self.content.is_some() && later.written_content.is_some() {
            self.written_content.clone_from(&later.written_content);
        }
        if !is_repair {
            self.written_attributes = match (self.written_attributes, later.written_attributes) {
                (Some(written), Some(new)) => Some(written.with_changes(later.attributes, new)),
                (_, new) => new,
            };
        }
        true
    }

    pub(super) fn is_changed_before(&self, later: &Self) -> bool {
        self.written_content.is_some()
            && later.content.is_some()
            && self.written_content != later.filling()
    }

    pub(super) fn check(&self, host: &mut Host, writing: &Writing) -> Result<Change> {
        let entry = host.files.entry(&self.path)?;
        if entry.path != self.path {
            return Err(changed());
        }
        let (written, found) = match (self.written_attributes, entry.attributes()) {
            (Some(written), Some(found)) => (written, found),
            (None, None) => return self.restore(host, &entry, self.attributes, writing),
            // Somebody has removed it, or has put it back.
            _ => return Ok(Change::none()),
        };
        // Only the attributes that Strata has changed count.
        let mut attributes = found.with_changes(written, self.attributes);
        // Another user may have replaced a program meanwhile, and it must not run as its old owner.
        let was_given_away = written.uid != self.attributes.uid || written.mode & 0o022 != 0;
        if was_given_away && self.content.is_none() && !entry.is_directory() {
            attributes.mode &= found.mode | 0o1777;
        }
        let filling = if self.content.is_some() { Filling::of_entry(host, &entry)? } else { None };
        let has_old_content = self.content.is_none() || filling == self.filling();
        if has_old_content && attributes == found {
            return Ok(Change::none());
        }
        if has_third_value(found, self.attributes, written) {
            return Err(changed());
        }
        if has_old_content {
            return path::check_attributes(host, &entry, &entry, attributes);
        }
        if filling != self.written_content {
            return Err(changed());
        }
        if let Some(package) = self.package.as_ref().filter(|package| !package.is_empty()) {
            let present = packaged::package_of(host, &self.path)?;
            if !present.is_empty() && present != *package {
                return Err(Problem::certain("its package was upgraded, so its original is stale"));
            }
        }
        self.restore(
            host,
            &entry,
            if entry.is_link() { self.attributes } else { attributes },
            writing,
        )
    }

    fn restore(
        &self,
        host: &mut Host,
        entry: &Entry,
        attributes: Attributes,
        writing: &Writing,
    ) -> Result<Change> {
        let path = self.path.clone();
        match &self.content {
            Some(OldContent::File(digest)) => {
                if self.is_secret {
                    host.guessed_files.insert(path.clone());
                }
                let content =
                    Content { bytes: store::read(host, digest)?.into(), is_secret: false };
                let mut file = File::with_content(path.clone(), content, Access::of(attributes));
                file.validate = writing.validate();
                file.in_place = writing.in_place;
                // A `file` would leave a link that leads to the same content.
                let mut steps: Vec<Box<dyn Step>> = Vec::new();
                if entry.is_link() {
                    steps.push(Box::new(PathStep::Remove { path, with_contents: false }));
                }
                let mut change = check_after(host, &steps, &file)?;
                change.steps.splice(..0, steps);
                Ok(change)
            }
            Some(OldContent::Link(target)) => {
                let target = Some(target.to_string_lossy().into_owned());
                Symlink { path, target, replaces_file: true }.check(host, None)
            }
            Some(OldContent::Directory) => {
                path::require_parent(host, entry)?;
                Ok(Change::new(Outcome::Created).step(PathStep::CreateDirectory(path, attributes)))
            }
            Some(OldContent::Lost) | None => {
                Err(Problem::certain("Strata could not keep its original"))
            }
        }
    }
}

/// Whether an attribute that Strata has changed is now neither the old nor the written one.
fn has_third_value(found: Attributes, old: Attributes, written: Attributes) -> bool {
    let is_third =
        |found: u32, old: u32, written: u32| old != written && ![old, written].contains(&found);
    is_third(found.mode, old.mode, written.mode)
        || is_third(found.uid, old.uid, written.uid)
        || is_third(found.gid, old.gid, written.gid)
}

impl OldContent {
    /// Returns `None` for a device, and for a directory with contents.
    fn keep(host: &Host, entry: &Entry) -> Option<Self> {
        match entry.kind()? {
            FileKind::File if store::is_too_large(host, entry) => Some(Self::Lost),
            // A full disk must not stop the run that would free it.
            FileKind::File => Some(store::keep(host, entry).map_or(Self::Lost, Self::File)),
            FileKind::Link(target) => Some(Self::Link(target.clone())),
            FileKind::Directory => {
                host.files.list(&entry.path).ok()?.is_empty().then_some(Self::Directory)
            }
            FileKind::Special => None,
        }
    }
}
