//! The last turn of a `directory`: it purges the entries that no resource manages, or gives them its owner.

use std::path::{Path, PathBuf};

use super::path::{PathStep, require_allowed};
use super::{Desired, Refresh, directory};
use crate::Outcome;
use crate::change::Change;
use crate::host::{Entry, FileKind, Host, disk};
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
}

impl Desired for Sweep {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        self.add_to(host, Change::none())
    }

    fn subject(&self) -> Option<String> {
        Some(self.path.display().to_string())
    }
}

impl Sweep {
    pub(super) fn add_to(&self, host: &mut Host, change: Change) -> Result<Change> {
        let has_owner = self.access.owner.is_some() || self.access.group.is_some();
        if !self.purges && !has_owner {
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
            let mut walk = Walk { sweep: self, top: top.path.clone(), change, adopted: 0 };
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
        let relative = entry.path.strip_prefix(&self.top).unwrap_or(&entry.path);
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
        let mut new = self.sweep.access.over(old, host)?;
        if new == old {
            return Ok(());
        }
        if !entry.is_directory() {
            // As `chown` does: a program must not start to run as its new owner.
            new.mode &= 0o1777;
        }
        require_allowed(old, new)?;
        host.files.require_changeable(entry)?;
        self.adopted += 1;
        self.change.steps.push(Box::new(PathStep::SetAttributes(entry.path.clone(), new)));
        Ok(())
    }

    fn finish(mut self, host: &Host) -> Result<Change> {
        if self.change.steps.is_empty() {
            host.pending.require_no_opaque("add files below it")?;
        } else {
            self.change.outcome = Outcome::Changed;
        }
        Ok(match self.adopted {
            0 => self.change,
            1 => self.change.action("owner or group of 1 path below it"),
            count => self.change.action(format!("owner or group of {count} paths below it")),
        })
    }
}
