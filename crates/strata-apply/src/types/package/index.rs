//! Updates the package index, and remembers when that is due.
//!
//! The records are empty files in the state directory, so a kill cannot leave half of one:
//!
//! * `repository-NAME.owed` exists from before a repository's files change until its index is fetched.
//! * `index-PROGRAM.updated` has the time of the last update. The index itself cannot tell, because
//!   its files get the server's times, and stay as they are if the server has nothing new.
//! * `index-PROGRAM.seen` exists if that update left files where Strata looks for them. If they are
//!   gone now, someone deleted the index, as builds of images do.
//!
//! The age counts from Strata's own last update, so the first run with `max_age` always updates. If
//! only another repository cannot be fetched, that is a warning, unless the update is due to
//! `max_age`.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use rustix::fs::OFlags;

use super::manager::{Manager, hide_credentials};
use super::state::Packages;
use crate::change::Step;
use crate::host::{Host, disk};
use crate::problem::{Context as _, Problem, Result};

/// The step that records, before a repository changes, that its index must be fetched.
pub(super) struct Owe(pub(super) String);

pub(super) struct Update {
    pub(super) manager: &'static dyn Manager,
    pub(super) repository: String,
    /// Whether the index of the other repositories is due too.
    pub(super) needs_all: bool,
}

pub(super) fn is_owed(host: &Host, repository: &str) -> Result<bool> {
    Ok(host.files.entry(&debt(host, repository))?.exists())
}

/// Whether the index is older than `max_age`, of unknown age, or deleted.
pub(super) fn is_stale(host: &mut Host, manager: &dyn Manager, max_age: Duration) -> Result<bool> {
    if host.caches.get::<Packages>().of(manager).is_updated {
        return Ok(false);
    }
    if host.files.entry(&record(host, manager, "seen"))?.exists() && !manager.has_index(host) {
        return Ok(true);
    }
    let stamp = host.files.on_disk(&record(host, manager, "updated"));
    let updated = stamp.symlink_metadata().and_then(|metadata| metadata.modified());
    // A time in the future says nothing about the age.
    let age = updated.ok().and_then(|time| time.elapsed().ok());
    Ok(age.is_none_or(|age| age > max_age))
}

impl Step for Owe {
    fn perform(&self, host: &mut Host) -> Result<()> {
        touch(host, &debt(host, &self.0)).map_err(Problem::harmless)
    }

    fn assume(&self, _: &mut Host) {}
}

impl Step for Update {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let manager = self.manager;
        match manager.update(host, None).map_err(hide_credentials) {
            Ok(()) => {
                let seen = record(host, manager, "seen");
                if manager.has_index(host) {
                    touch(host, &seen)?;
                } else {
                    host.files.remove_if_present(&seen)?;
                }
                touch(host, &record(host, manager, "updated"))?;
                host.caches.get::<Packages>().of(manager).is_updated = true;
            }
            Err(problem) if self.needs_all => return Err(problem),
            // Another repository may be broken, and a later resource may be about to repair it.
            Err(problem) => {
                manager.update(host, Some(&self.repository)).map_err(hide_credentials)?;
                host.warn("cannot update the index of another repository");
                host.note_output(problem.output);
            }
        }
        host.files.remove_if_present(&debt(host, &self.repository)).map(drop)
    }

    fn assume(&self, host: &mut Host) {
        let packages = host.caches.get::<Packages>();
        packages.of(self.manager).is_updated = true;
        packages.opaque = Some(host.pending.current.clone());
    }
}

fn debt(host: &Host, repository: &str) -> PathBuf {
    host.state.join(format!("repository-{repository}.owed"))
}

fn record(host: &Host, manager: &dyn Manager, extension: &str) -> PathBuf {
    host.state.join(format!("index-{}.{extension}", manager.program()))
}

fn touch(host: &Host, path: &Path) -> Result<()> {
    let write = || {
        let file = disk::open(&host.files, path, OFlags::WRONLY | OFlags::CREATE)?;
        file.set_modified(SystemTime::now())?;
        file.sync_all()?;
        disk::open_parent(&host.files, path)?.sync_all()
    };
    write().or_cannot("write", path)
}
