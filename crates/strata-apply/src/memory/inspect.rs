//! Looks at an item on the host: whether it is still there, and whether a prune may take it.

use std::path::Path;

use strata_diagnostics::Span;
use strata_manifest::Catalog;
use strata_value::json;

use super::item::{Item, ItemKey};
use super::one_off::OneOff;
use crate::host::journal::Filling;
use crate::host::{Entry, FileKind, Host, disk};
use crate::original::Original;
use crate::problem::Result;
use crate::properties::{Dialect, Properties};
use crate::schema;
use crate::secret::HIDDEN;
use crate::source::{OwnerName, Removal};

impl Item {
    /// Whether the host has it. What Strata cannot check may be there.
    ///
    /// `host` must be a copy in the mode of a plan, because a check leaves notes and caches in it.
    pub(super) fn is_there(&self, key: &ItemKey, host: &mut Host) -> bool {
        // Neither has a declaration that would tell.
        let has_replaced_lines = |original: &Original| match original {
            Original::Lines(lines) => lines.has_replaced_lines(),
            _ => false,
        };
        if self.is_change() || self.snapshots.originals().any(has_replaced_lines) {
            let is_back = |original: &Original| {
                original.check(host, &self.writing, None).is_ok_and(|it| it.steps.is_empty())
            };
            return !self.snapshots.back_to(0).iter().all(is_back);
        }
        let exists = |path: &Path| host.files.entry(path).map_or(true, |entry| entry.exists());
        match (key, &self.removal) {
            (ItemKey::Path(path), _) => exists(path),
            // An archive may have deleted itself, and the check of a checkout would walk all of it.
            (_, Some(removal)) if matches!(&*removal.ty, "archive" | "directory") => {
                ["path", "creates"]
                    .into_iter()
                    .filter_map(|name| removal.text(name))
                    .any(|path| exists(Path::new(path)))
            }
            (_, Some(removal)) => has_work(removal, host).unwrap_or(true),
            (_, None) => true,
        }
    }

    /// Says why a prune must leave a path that Strata has created, if it must.
    ///
    /// `is_as_written` is from before the undo of the edits in it.
    pub(super) fn reason_to_stay(
        &self,
        path: &Path,
        is_as_written: bool,
        host: &Host,
    ) -> Option<String> {
        match self.obstacle(path, is_as_written, host) {
            Ok(obstacle) => obstacle.map(str::to_owned),
            Err(_) if self.is_secret => Some("Strata cannot remove it".to_owned()),
            Err(problem) => Some(problem.message),
        }
    }

    fn obstacle(
        &self,
        path: &Path,
        is_as_written: bool,
        host: &Host,
    ) -> Result<Option<&'static str>> {
        let entry = host.files.entry(path)?;
        if entry.path != path || !is_as_written {
            return Ok(Some("it has changed since Strata wrote it"));
        }
        if entry.is_directory() && self.tree.is_none() && !host.files.list(path)?.is_empty() {
            return Ok(Some("it is not empty"));
        }
        if disk::is_mount_point(&host.files, path) {
            return Ok(Some("it is a mount point"));
        }
        host.files.require_writable(entry.parent())?;
        host.files.require_changeable(&entry)?;
        Ok(None)
    }

    pub(super) fn is_as_written(&self, entry: &Entry, host: &Host) -> Result<bool> {
        let Some(written) = &self.written else { return Ok(false) };
        Ok(entry.attributes() == Some(written.attributes)
            && Filling::of_entry(host, entry)?.as_ref() == Some(&written.filling))
    }

    /// Whether it is an account or a mount, which a directory needs to stay as it is.
    pub(super) fn may_hold_data(&self) -> bool {
        self.removal.as_ref().is_some_and(|it| matches!(&*it.ty, "group" | "mount" | "user"))
    }

    /// The path or the name to show next to the id.
    pub(super) fn subject(&self, key: &ItemKey) -> Option<String> {
        if let Some(OneOff::Prune { subject, .. }) = &self.one_off {
            return subject.clone();
        }
        if let Some(Original::Script(script)) = self.snapshots.originals().next() {
            return Some(script.name.clone());
        }
        match key {
            ItemKey::Path(path) => Some(shown_path(path, self.is_secret)),
            ItemKey::Thing(_) if self.is_change() => {
                Some(shown_path(self.snapshots.originals().next()?.path()?, self.is_secret))
            }
            ItemKey::Thing(_) => self.removal.as_ref()?.subject().map(str::to_owned),
        }
    }

    /// Writes the declaration that removes it.
    pub(super) fn declaration(
        &self,
        key: &ItemKey,
        owner: &OwnerName,
        host: &Host,
    ) -> Option<String> {
        let Some(path) = key.path() else {
            let label = self.resource.split_once('.').map_or(&*self.resource, |(_, label)| label);
            return Some(self.removal.as_ref()?.declaration(owner, label));
        };
        if self.serves_forgotten {
            return None;
        }
        let ty = match host.files.entry(path).ok()?.kind()? {
            // That is a `directory` with `force`.
            FileKind::Directory
                if self.tree.is_some() || !host.files.list(path).ok()?.is_empty() =>
            {
                "git"
            }
            FileKind::Directory => "directory",
            FileKind::Link(_) if matches!(owner, OwnerName::Project(_)) => "symlink",
            _ => "file",
        };
        let path = path.to_str().filter(|_| !self.is_secret)?;
        Some(Removal::of_type(ty).with("path", path).declaration(owner, path))
    }
}

pub(super) fn shown_path(path: &Path, is_secret: bool) -> String {
    if is_secret { HIDDEN.to_owned() } else { path.display().to_string() }
}

/// Checks a removal as if it were declared. Returns `None` if that fails.
fn has_work(removal: &Removal, host: &mut Host) -> Option<bool> {
    let attributes = json::parse(&serde_json::to_string(&removal.attributes).ok()?).ok()?;
    let dialect = Dialect::Bundle { catalog: &Catalog::default() };
    let mut p = Properties::new(&removal.ty, "", attributes.as_map()?, Span::NONE, dialect);
    let desired = schema::reader(&removal.ty)?(&mut p);
    if !p.finish().is_empty() {
        return None;
    }
    desired.prepare(host).and_then(|()| desired.has_work(host)).ok()
}
