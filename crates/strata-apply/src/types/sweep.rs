//! The last turn of a `directory`: it purges the entries that no resource manages, or gives them its owner.

use std::path::{Path, PathBuf};

use super::path::{PathStep, require_allowed};
use super::{Desired, Refresh, directory};
use crate::Outcome;
use crate::change::Change;
use crate::host::{Attributes, Entry, FileKind, Host, disk};
use crate::original::{Original, OwnersOriginal};
use crate::problem::Result;
use crate::schema::directory::Sweep;

/// One walk through a tree.
struct Walk<'w> {
    sweep: &'w Sweep,
    /// The resolved path of the tree.
    top: PathBuf,
    change: Change,
    /// The number of entries that get another owner or group.
    adopted: usize,
    original: OwnersOriginal,
}

impl Desired for Sweep {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        self.add_to(host, Change::none())
    }

    fn properties(&self) -> Vec<String> {
        super::given([("recurse", self.has_owner())])
    }

    fn subject(&self) -> Option<String> {
        Some(self.path.display().to_string())
    }
}

impl Sweep {
    const fn has_owner(&self) -> bool {
        self.access.owner.is_some() || self.access.group.is_some()
    }

    pub(super) fn add_to(&self, host: &mut Host, change: Change) -> Result<Change> {
        if !self.purges && !self.has_owner() {
            return Ok(change);
        }
        let top = host.files.entry(&self.path)?;
        host.pending.require_known(&top.path)?;
        if !top.is_directory() {
            let help = "set `purge` and `recurse` on the link's target instead";
            return Err(top.is_not("a directory").help(help));
        }
        let steps = change.steps.len();
        let change = if self.is_recursive {
            let original = OwnersOriginal::new(top.path.clone());
            let mut walk =
                Walk { sweep: self, top: top.path.clone(), change, adopted: 0, original };
            walk.directory(host, &top.path)?;
            walk.finish(host)?
        } else {
            directory::purge(host, &top.path, &top.path, change)?
        };
        if change.steps.len() > steps {
            top.require_direct()?;
        }
        Ok(change)
    }
}

impl Walk<'_> {
    /// Returns whether anything stays in the directory.
    fn directory(&mut self, host: &mut Host, path: &Path) -> Result<bool> {
        let mut stays = false;
        for entry in host.files.list(path)? {
            stays |= self.entry(host, &entry)?;
        }
        Ok(stays)
    }

    /// Returns whether the entry stays.
    fn entry(&mut self, host: &mut Host, entry: &Entry) -> Result<bool> {
        let relative = entry.path.trim_prefix(&self.top);
        if self.sweep.own.contains(relative) && entry.is_directory() {
            self.directory(host, &entry.path)?;
            return Ok(true);
        }
        let is_foreign = host.is_owned(&entry.path)
            || entry.kind() == Some(&FileKind::Special)
            || disk::is_mount_point(&host.files, &entry.path);
        if is_foreign {
            return Ok(true);
        }
        let is_needed = entry.is_directory() && self.directory(host, &entry.path)?;
        if self.sweep.purges
            && !is_needed
            && !host.manages(&entry.path)
            && !directory::spares(host, &entry.path, &self.top)?
        {
            directory::add_removal(host, entry, &mut self.change)?;
            return Ok(false);
        }
        self.adopt(host, entry)?;
        Ok(true)
    }

    /// The owner of a link grants nothing, so links keep theirs.
    fn adopt(&mut self, host: &mut Host, entry: &Entry) -> Result<()> {
        let Some(old) = entry.attributes().filter(|_| !entry.is_link()) else { return Ok(()) };
        let new = self.sweep.access.over(old, host)?;
        if new == old {
            return Ok(());
        }
        self.change.steps.push(Box::new(give_away(host, entry, old, new)?));
        self.adopted += 1;
        self.original.add(entry.path.trim_prefix(&self.top), old, new);
        Ok(())
    }

    fn finish(mut self, host: &Host) -> Result<Change> {
        if self.change.steps.is_empty() {
            host.pending.require_no_opaque("add files below it")?;
        } else {
            self.change.outcome = Outcome::Changed;
        }
        if self.adopted == 0 {
            return Ok(self.change);
        }
        let original = Original::Owners(self.original);
        Ok(self.change.action(describe_owners(self.adopted)).replacing([original]))
    }
}

/// Returns the step that gives an entry another owner or group.
pub(crate) fn give_away(
    host: &Host,
    entry: &Entry,
    old: Attributes,
    mut new: Attributes,
) -> Result<PathStep> {
    if !entry.is_directory() {
        // As `chown` does: a program must not start to run as its new owner.
        new.mode &= 0o1777;
    }
    require_allowed(old, new)?;
    host.files.require_changeable(entry)?;
    Ok(PathStep::SetAttributes(entry.path.clone(), new))
}

pub(crate) fn describe_owners(count: usize) -> String {
    let noun = if count == 1 { "path" } else { "paths" };
    format!("owner or group of {count} {noun} below it")
}
