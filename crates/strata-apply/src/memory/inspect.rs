//! Looks at an item on the host: whether it is still there, and whether a prune may take it.

use std::path::Path;

use strata_diagnostics::Span;
use strata_manifest::Catalog;
use strata_value::json;

use super::record::{Item, ItemKey};
use crate::host::journal::Filling;
use crate::host::{Entry, FileKind, Host, disk};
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

    /// Says why a prune must leave it, if it must.
    pub(super) fn reason_to_stay(&self, key: &ItemKey, host: &Host) -> Option<String> {
        let Some(path) = key.path() else {
            return Some("a prune takes only files, links and directories".to_owned());
        };
        match self.obstacle(path, host) {
            Ok(obstacle) => obstacle.map(str::to_owned),
            Err(_) if self.is_secret => Some("Strata cannot remove it".to_owned()),
            Err(problem) => Some(problem.message),
        }
    }

    fn obstacle(&self, path: &Path, host: &Host) -> Result<Option<&'static str>> {
        if self.serves_forgotten {
            return Ok(Some("something that was forgotten needs it"));
        }
        if !self.is_created {
            return Ok(Some("Strata did not create it"));
        }
        let entry = host.files.entry(path)?;
        if entry.path != path || !self.is_as_written(&entry, host)? {
            return Ok(Some("it has changed since Strata wrote it"));
        }
        if entry.is_directory() && !host.files.list(path)?.is_empty() {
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

    /// The path or the name to show next to the id.
    pub(super) fn subject(&self, key: &ItemKey) -> Option<String> {
        match key {
            ItemKey::Path(path) => Some(shown_path(path, self.is_secret)),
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
