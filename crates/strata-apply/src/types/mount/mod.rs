//! The `mount` type.
//!
//! The running system changes before `fstab` does. So an entry that cannot be mounted is not saved,
//! where it would stop the next boot, and a run that is killed in between still owes its remount.

mod live;
mod table;

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::line::{OwnLines, SaveOptions, TextFile, removes_others};
use super::path::{self, PathStep};
use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::Change;
use crate::host::{Entry, Host};
use crate::original::Original;
use crate::problem::{Problem, Result};
use crate::schema::mount::{FSTAB, Mount, MountState};

use live::MountJob;
use table::MountEntry;

/// What was mounted at a path.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct MountOriginal {
    path: PathBuf,
    /// Its line in `fstab`, or `None` if nothing was mounted.
    line: Option<String>,
}

impl Desired for Mount {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let mut fstab = TextFile::open(host, Path::new(FSTAB))?;
        let is_here = |line: &[u8]| MountEntry::parse(line).is_some_and(|it| it.path == self.path);
        let found = fstab.lines.find(is_here);
        // Of several entries, the one for the same device has the options to keep.
        let has_device =
            |line: &&[u8]| MountEntry::parse(line).is_some_and(|it| it.device == self.device);
        let mut entries = found.iter().map(|at| fstab.lines.get(*at));
        let old_line =
            entries.clone().find(has_device).or_else(|| entries.next()).unwrap_or_default();
        let old = MountEntry::parse(old_line);
        let new = self.entry(old.as_ref());
        let new_line = new.to_line(old_line);

        let mut change = self.check_system(host, old.as_ref(), &new)?;
        if !change.steps.is_empty() {
            change.originals.push(self.original(host, old_line)?);
        }
        let mut others = found.len().saturating_sub(1);
        let (outcome, action) = if self.state == MountState::Absent {
            fstab.lines.remove(&found);
            (Outcome::Removed, "removes it from fstab")
        } else {
            let is_current = |line: &[u8]| MountEntry::parse(line).as_ref() == Some(&new);
            if found.is_empty() {
                // `mount -a` goes in order, so a mount must come before those inside it.
                let is_inside = |entry: MountEntry| entry.path.starts_with(&self.path);
                let inner = fstab.lines.find(|line| MountEntry::parse(line).is_some_and(is_inside));
                fstab.lines.insert(*inner.first().unwrap_or(&fstab.lines.len()), new_line);
                (Outcome::Created, "adds it to fstab")
            } else {
                let before = fstab.lines.len();
                fstab.lines.replace(&found, is_current, new_line);
                others = before - fstab.lines.len();
                (Outcome::Changed, "updates fstab")
            }
        };
        let own =
            if self.state == MountState::Absent { OwnLines::None } else { OwnLines::With("") };
        change.originals.extend(fstab.take_original(host, own).map(Original::Lines));
        let saved = fstab.save(host, SaveOptions::default())?;
        if !saved.steps.is_empty() {
            change = change.action(action);
            change.actions.extend(removes_others(others, "for this mount point"));
            change.diff = saved.diff;
            change.steps.extend(saved.steps);
        }
        Ok(if change.steps.is_empty() { Change::none() } else { Change { outcome, ..change } })
    }

    /// Other mounts do not depend on this one's line in `fstab`.
    fn assume_unknown(&self, host: &mut Host) {
        if host.pending.opaque.is_none() {
            host.pending.may_change_anything();
        }
        host.may_change(&self.path);
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone(), FSTAB.into()]
    }
}

impl MountOriginal {
    pub(crate) fn check(&self, host: &mut Host) -> Result<Change> {
        let fstab = TextFile::open(host, Path::new(FSTAB))?;
        let mut entries =
            (0..fstab.lines.len()).filter_map(|at| MountEntry::parse(fstab.lines.get(at)));
        let present = entries.find(|entry| entry.path == self.path);
        let old = self.line.as_ref().and_then(|line| MountEntry::parse(line.as_bytes()));
        let state = if old.is_some() { MountState::Mounted } else { MountState::Unmounted };
        // Without an entry, what is mounted there is no longer Strata's.
        let Some(entry) = old.as_ref().or(present.as_ref()) else { return Ok(Change::none()) };
        let mount = Mount {
            path: self.path.clone(),
            state,
            device: entry.device.clone(),
            fstype: entry.fstype.clone(),
            options: None,
            dump: None,
            pass: None,
        };
        mount.check_system(host, present.as_ref(), entry)
    }
}

impl Mount {
    fn original(&self, host: &Host, old_line: &[u8]) -> Result<Original> {
        let path = self.path.clone();
        Ok(if live::mounts_at(&host.files.target(&path)?.path)?.is_empty() {
            Original::Mount(MountOriginal { path, line: None })
        } else if old_line.is_empty() {
            Original::Lasting("it was mounted without an entry in fstab".to_owned())
        } else {
            let line = Some(String::from_utf8_lossy(old_line).into_owned());
            Original::Mount(MountOriginal { path, line })
        })
    }

    fn entry(&self, old: Option<&MountEntry>) -> MountEntry {
        let options = self.options.as_deref().or(old.map(|old| &*old.options));
        MountEntry {
            device: self.device.clone(),
            path: self.path.clone(),
            fstype: self.fstype.clone(),
            options: options.unwrap_or("defaults").to_owned(),
            dump: self.dump.or(old.map(|old| old.dump)).unwrap_or(0),
            pass: self.pass.or(old.map(|old| old.pass)).unwrap_or(0),
        }
    }

    /// Returns the steps for the running system.
    fn check_system(
        &self,
        host: &mut Host,
        old: Option<&MountEntry>,
        new: &MountEntry,
    ) -> Result<Change> {
        if self.state == MountState::Present {
            return Ok(Change::none());
        }
        if host.is_image() {
            let left_out = if self.state == MountState::Mounted { "mounted" } else { "unmounted" };
            host.note(format!("not {left_out}, because of `--root`"));
            return Ok(Change::none());
        }
        let target = host.files.target(&self.path)?;
        host.pending.require_known(&target.path)?;
        target.require_direct()?;
        let mounts = live::mounts_at(&target.path)?;
        let mut change = Change::none();
        if self.state != MountState::Mounted {
            for _ in &mounts {
                change = change.action("unmount").step(MountJob::unmount(host, &target.path)?);
            }
            return Ok(change);
        }
        let Some(live) = mounts.last() else { return self.mount(host, new, &target) };
        // With `x-systemd.automount`, the first access mounts it.
        if live.fstype == "autofs" {
            return Ok(change);
        }
        if live::is_other(live, old, new) {
            let message = format!("`{}` ({}) is mounted there instead", live.device, live.fstype);
            return Err(Problem::new(message).help("unmount it first"));
        }
        let old_options = old.map_or("defaults", |old| &old.options);
        if old_options != new.options || live::has_other_flags(live, new) {
            change =
                change.action("remount").step(MountJob::remount(host, old, new, &target.path)?);
        }
        Ok(change)
    }

    fn mount(&self, host: &mut Host, entry: &MountEntry, target: &Entry) -> Result<Change> {
        if let Some(device) = self.device_path() {
            let device = host.files.target(device)?;
            device.require_direct()?;
            if !device.exists() {
                return Err(device.is_not("a device").help("check `device`, or create it first"));
            }
        }
        let mut change = Change::none().action("mount");
        // A bind mount may cover a file.
        if !target.exists() {
            let missing = path::missing_directories(host, &self.path)?;
            if let Some((highest, _)) = missing.first() {
                change = change.action(format!("also creates {}", highest.display()));
            }
            for (directory, attributes) in missing {
                change = change.step(PathStep::CreateDirectory(directory, attributes));
            }
        }
        Ok(change.step(MountJob::mount(host, entry, &target.path)?))
    }
}
