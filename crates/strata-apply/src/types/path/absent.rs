//! Paths that must not exist.

use std::path::PathBuf;

use super::PathStep;
use crate::Outcome;
use crate::change::Change;
use crate::host::{Entry, Host, disk};
use crate::problem::{Problem, Result};
use crate::schema::path::Absent;
use crate::types::declared_edits::{self, Edit};
use crate::types::{Desired, Refresh};

impl Absent {
    fn require_removable(&self, host: &Host, entry: &Entry) -> Result<()> {
        host.files.require_changeable(entry)?;
        if disk::is_mount_point(&host.files, &entry.path) {
            let message = format!("`{}` is a mount point", entry.path.display());
            return Err(Problem::new(message).help("unmount it first"));
        }
        if self.force && entry.is_directory() {
            for inner in host.files.list(&entry.path)? {
                self.require_removable(host, &inner)?;
            }
        }
        Ok(())
    }
}

impl Desired for Absent {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.path)?;
        if !entry.exists() {
            host.pending.require_no_opaque("create it")?;
            return Ok(Change::none());
        }
        host.pending.require_known(&entry.path)?;
        host.files.require_writable(entry.parent())?;
        let name = entry.path.display();
        self.require_removable(host, &entry)?;
        let mut change = Change::new(Outcome::Removed);
        if entry.is_directory() && !host.files.list(&entry.path)?.is_empty() {
            if !self.force {
                return Err(Problem::new(format!("the directory `{name}` is not empty"))
                    .help("set `force` to remove it with its contents"));
            }
            change = change.action("with its contents");
        }
        Ok(change.step(PathStep::Remove { path: entry.path, with_contents: self.force }))
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        declared_edits::declare(host, &self.path, Edit::Whole);
        Ok(())
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}
