//! The `archive` type.

mod formats;
mod install;
mod merge;
mod source;
mod stage;

use std::path::{Path, PathBuf};

use super::path::{self, PathStep};
use super::{Desired, Refresh};
use crate::change::Change;
use crate::host::disk::Temporary;
use crate::host::{Attributes, Entry, FileKind, Host};
use crate::problem::{Context as _, Result};
use crate::schema::archive::{Archive, NoArchive};
use crate::schema::path::Absent;
use crate::{Outcome, diff};

use install::{Destination, Install};

impl Desired for Archive {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let (entry, old) = (host.files.entry(&self.path)?, host.files.target(&self.path)?);
        let matches = self.matches_checksum(host, &old)?;
        if matches == Some(false) || !self.is_installed(host, &old)? {
            return self.install(host, entry, old, matches == Some(true));
        }
        let Some(attributes) = old.attributes() else { return Ok(Change::none()) };
        let attributes = self.access.over(attributes, host)?;
        path::check_attributes(host, &entry, &old, attributes)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        self.source.add_secrets(&mut host.secrets);
        Ok(())
    }

    fn assume_unknown(&self, host: &mut Host) {
        host.pending.may_change_anything();
        host.may_change(&self.path);
        if let Some(Ok(parent)) = self.extract_parent.as_ref().map(|path| host.files.target(path)) {
            if !parent.exists() {
                host.pending.may_change(parent.path.clone());
            }
            host.pending.may_change_inside(parent.path);
        }
    }

    fn paths(&self) -> Vec<PathBuf> {
        let mut paths = own_paths(&self.path, self.extract_parent.as_deref());
        paths.extend(self.creates.clone());
        paths
    }
}

impl Desired for NoArchive {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let mut change = Absent { path: self.path.clone(), force: false }.check(host, None)?;
        let marker = host.files.entry(&marker(&self.path))?;
        if marker.exists() {
            host.note("warning: an earlier run did not finish extracting it");
            change.outcome = Outcome::Removed;
            change = change.step(PathStep::Remove { path: marker.path, with_contents: false });
        }
        Ok(change)
    }

    fn paths(&self) -> Vec<PathBuf> {
        own_paths(&self.path, self.extract_parent.as_deref())
    }
}

impl Archive {
    /// Returns `None` if there is no file or no checksum.
    fn matches_checksum(&self, host: &Host, old: &Entry) -> Result<Option<bool>> {
        match old.kind() {
            None => return Ok(None),
            Some(FileKind::File) => {}
            Some(_) => return Err(path::in_the_way(old, "a file")),
        }
        let Some(checksum) = &self.source.checksum else { return Ok(None) };
        host.pending.require_known(&old.path)?;
        let (digest, _) = diff::sha256(host.files.open(old)?).or_cannot("read", &old.path)?;
        Ok(Some(digest == checksum.reveal()))
    }

    fn is_installed(&self, host: &mut Host, old: &Entry) -> Result<bool> {
        if self.extract_parent.is_some() && host.files.entry(&marker(&self.path))?.exists() {
            host.note("an earlier run did not finish extracting it");
            return Ok(false);
        }
        let Some(creates) = &self.creates else { return Ok(old.exists()) };
        let creates = host.files.target(creates)?;
        if creates.exists() {
            return Ok(true);
        }
        host.pending.require_known(&creates.path)?;
        if self.extract_parent.is_none() && creates.path != old.path {
            return Err(creates.is_not("a file").help("set `extract_parent`, or remove `creates`"));
        }
        Ok(false)
    }

    fn install(
        &self,
        host: &mut Host,
        entry: Entry,
        old: Entry,
        is_verified: bool,
    ) -> Result<Change> {
        let parent = path::require_parent(host, &entry)?;
        let base = match old.attributes() {
            Some(old) if is_verified => old,
            Some(old) => Attributes { mode: 0o600, ..old },
            None => path::inherited(parent.attributes(), 0o600, false),
        };
        let attributes = self.access.over(base, host)?;
        let mut change =
            Change::new(if entry.exists() { Outcome::Changed } else { Outcome::Created });
        if !self.cleanup {
            change.actions = path::attribute_actions(host, old.attributes(), attributes)?;
        }
        if !is_verified {
            change = change.action(self.source.announce(host)?);
            if let Some(FileKind::Link(target)) = entry.kind() {
                change = change.action(format!("replaces the link to {}", target.display()));
            }
        } else if !self.cleanup {
            change.steps = path::check_attributes(host, &entry, &old, attributes)?.steps;
        }
        let mut destination = None;
        if let Some(parent) = &self.extract_parent {
            destination = Some(Destination::check(host, parent)?);
            change = change.action(format!("extract to {}", parent.display()));
        }
        if self.cleanup {
            change = change.action("remove the archive");
        }
        let reused = is_verified.then_some(old.path);
        Ok(change.step(Install { archive: self.clone(), entry, reused, attributes, destination }))
    }
}

fn own_paths(archive: &Path, extract_parent: Option<&Path>) -> Vec<PathBuf> {
    let stage = extract_parent.map(|parent| parent.join(stage::NAME));
    [archive.to_owned(), marker(archive)].into_iter().chain(stage).collect()
}

/// Names the empty file that exists while an extraction is incomplete.
///
/// Neither `creates` nor the archive can show that: `creates` may be a half-filled directory, and
/// both may belong to the previous version. The suffix is too short for a temporary name.
fn marker(archive: &Path) -> PathBuf {
    let mut name = Temporary::prefix(archive);
    name.push("todo");
    archive.with_file_name(name)
}
