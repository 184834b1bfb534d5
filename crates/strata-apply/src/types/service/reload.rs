//! Runs `daemon-reload` if unit files have changed during a run.
//!
//! Any resource can change a unit file: a `file`, a `line`, a `purge`, an archive, a command. The file may even be
//! elsewhere, with a link in the load path. So the run compares the load path itself. Before its first change, it
//! saves a *fingerprint* of the unit files in the state directory. At its end, it reloads if that differs now, and
//! removes the fingerprint. After a kill or a failed reload, the next run finds it and does the same.
//!
//! The reload comes as late as it can, so that one serves many files, and so that a service stops with the
//! definition that has started it. Only a job or a command, which may use the new units, needs it earlier.

use std::fs;
use std::io::Write as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::systemctl;
use super::unit_files::LOAD_PATH;
use crate::host::{Host, disk};
use crate::problem::Result;
use crate::{Mode, diff};

/// The name of the saved fingerprint in the state directory.
const SAVED: &str = "units.sha256";

#[derive(Clone, Default)]
struct ReloadState {
    /// The fingerprint of the unit files that need no reload. `None` while the run has changed nothing.
    loaded: Option<String>,
    is_finished: bool,
}

/// Saves the fingerprint, unless this run or an unfinished one has done so.
pub(crate) fn before_change(host: &mut Host) {
    if is_in_charge(host) && loaded(host).is_none() {
        note_loaded(host);
    }
}

/// Reloads if unit files have changed so far.
pub(crate) fn before_command(host: &mut Host) {
    // The command may be the cure for a failure here. The end of the run tries again, and reports it.
    let _ = if_outdated(host);
}

/// Reloads if unit files have changed, and removes the fingerprint. It does nothing the second time.
pub(crate) fn finish(host: &mut Host) -> Result<()> {
    let was_finished = std::mem::replace(&mut host.caches.get::<ReloadState>().is_finished, true);
    if was_finished || !is_in_charge(host) || loaded(host).is_none() {
        return Ok(());
    }
    if_outdated(host)?;
    // If it stays, the worst result is one reload too many.
    let _ = disk::remove(&host.files, &host.state.join(SAVED), false);
    Ok(())
}

/// Reloads, whatever has changed.
pub(super) fn now(host: &mut Host) -> Result<()> {
    host.run(&systemctl::command(host, "daemon-reload"))?.success()?;
    note_loaded(host);
    Ok(())
}

/// Records that the unit files need no reload as they are now.
pub(super) fn note_loaded(host: &mut Host) {
    if !is_in_charge(host) {
        return;
    }
    let fingerprint = fingerprint();
    // A full disk must not stop the run that would free it. No sync is needed, because a boot loads all units.
    let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::TRUNC;
    let _ = disk::open(&host.files, &host.state.join(SAVED), flags)
        .and_then(|mut file| file.write_all(fingerprint.as_bytes()));
    host.caches.get::<ReloadState>().loaded = Some(fingerprint);
}

fn if_outdated(host: &mut Host) -> Result<()> {
    if !is_in_charge(host) || loaded(host).is_none_or(|loaded| loaded == fingerprint()) {
        return Ok(());
    }
    match now(host) {
        // A container may have `systemctl`, but no systemd to reload.
        Err(_) if !systemctl::is_booted(host)? => Ok(()),
        result => result,
    }
}

/// Whether the run changes the running system, and could reload its systemd.
fn is_in_charge(host: &Host) -> bool {
    host.options.mode == Mode::Apply
        && !host.is_image()
        && rustix::process::geteuid().is_root()
        && host.has_program("systemctl")
}

/// Returns the fingerprint of this run, or else the one that an unfinished run has left.
fn loaded(host: &mut Host) -> Option<String> {
    let state = host.caches.get::<ReloadState>();
    if state.loaded.is_none() {
        let saved = host.files.read(&host.state.join(SAVED)).ok()?;
        state.loaded = Some(String::from_utf8_lossy(&saved).into_owned());
    }
    state.loaded.clone()
}

/// Sums up the files in the load path, and those in its directories such as `web.service.d` and `timers.target.wants`.
fn fingerprint() -> String {
    // systemd writes these by itself, for example at each login.
    let is_of_systemd = |name: &&str| name.contains("/generator") || name.ends_with("/transient");
    let mut listing = Vec::new();
    for directory in LOAD_PATH.into_iter().filter(|name| !is_of_systemd(name)) {
        for entry in visible_entries(Path::new(directory)) {
            let files = if entry.is_dir() { visible_entries(&entry) } else { vec![entry] };
            for file in files {
                // It follows links. Each write sets the time of the last change, which no program can set back.
                let version = fs::metadata(&file)
                    .map(|it| (it.ino(), it.size(), it.ctime(), it.ctime_nsec()));
                listing.push(format!("{} {:?}", file.display(), version.ok()));
            }
        }
    }
    diff::sha256_of(listing.join("\n").as_bytes())
}

/// Lists a directory in order, without the hidden files that systemd skips. One that cannot be read is empty.
fn visible_entries(directory: &Path) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
        if !entry.file_name().as_encoded_bytes().starts_with(b".") {
            paths.push(entry.path());
        }
    }
    paths.sort();
    paths
}
