//! The state directory, its lock, and the temporary files of a killed run.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;
use strata_diagnostics::Diagnostics;

use super::{LOCKED, STATE, resolve_root, set_umask};
use crate::change::Step as _;
use crate::host::disk::{self, Temporary};
use crate::host::{Host, Lock};
use crate::problem::{Context as _, Problem, Result};
use crate::types::path::{PathStep, missing_directories};
use crate::{Mode, Options};

const SYSTEM: &str = "/var/lib/strata";

pub(super) const LOCK: &str = "lock";
pub(super) const OWED: &str = "owed.json";

/// The host's lock, for a caller that plans and then [applies](super::Run::start_locked) with no other run in between.
pub struct RunLock(pub(super) Lock);

impl RunLock {
    /// Waits for up to [`Options::wait`]. Like a run, it sets the umask.
    pub fn take(options: &Options) -> Result<Self, Diagnostics> {
        let root = options.root.as_deref().map(resolve_root).transpose()?;
        let mut host = Host::new(Options { root, mode: Mode::Apply, ..options.clone() });
        set_umask();
        let directory = directory(&host).map_err(|problem| problem.diagnostic(STATE))?;
        lock(&mut host, &directory)
    }
}

/// Returns the resolved state directory.
///
/// An image keeps its own state. Root can set `XDG_STATE_HOME` for a trial, but only until the host
/// has a system state: from then on, all of root's runs must share one lock.
pub(super) fn directory(host: &Host) -> Result<PathBuf> {
    // XDG Base Directory Specification, "Basics": relative paths are invalid.
    let xdg = env::var_os("XDG_STATE_HOME").map(PathBuf::from).filter(|path| path.is_absolute());
    let is_root = rustix::process::geteuid().is_root();
    let path = if host.is_image() || is_root && (xdg.is_none() || Path::new(SYSTEM).exists()) {
        SYSTEM.into()
    } else {
        let home = xdg.or_else(|| Some(env::home_dir()?.join(".local/state")));
        let missing =
            || Problem::new("this user has no home directory").help("set `XDG_STATE_HOME`");
        home.ok_or_else(missing)?.join("strata")
    };
    Ok(host.files.target(&path)?.path)
}

/// Plans the directories that taking the lock creates.
pub(super) fn assume_directory(host: &mut Host, directory: &Path) {
    // A user who may not create them can still plan.
    for (path, attributes) in missing_directories(host, directory).unwrap_or_default() {
        PathStep::CreateDirectory(path, attributes).assume(host);
    }
}

/// Also cleans up after a killed holder.
pub(super) fn lock(host: &mut Host, directory: &Path) -> Result<RunLock, Diagnostics> {
    let path = directory.join(LOCK);
    let file = open_lock(host, directory, &path).map_err(|problem| problem.diagnostic(STATE))?;
    let lock = Lock::take(file, &host.files.on_disk(&path), &host.options)
        .map_err(|problem| problem.diagnostic(LOCKED))?;
    remove_temporaries(host, &lock.unfinished).map_err(|problem| problem.diagnostic(STATE))?;
    Ok(RunLock(lock))
}

fn open_lock(host: &Host, directory: &Path, path: &Path) -> Result<File> {
    create_directories(host, directory)?;
    disk::open(&host.files, path, OFlags::RDWR | OFlags::CREATE).or_cannot("open", path)
}

pub(crate) fn create_directories(host: &Host, directory: &Path) -> Result<()> {
    for (missing, _) in missing_directories(host, directory)? {
        // Not through a temporary name: two first runs would replace each other's directory.
        fs::create_dir_all(host.files.on_disk(&missing))
            .and_then(|()| disk::open_parent(&host.files, &missing)?.sync_all())
            .or_cannot("create", &missing)?;
    }
    Ok(())
}

/// Removes the temporary files that a killed run left for these paths or their directories.
pub(super) fn remove_temporaries(host: &mut Host, paths: &[PathBuf]) -> Result<()> {
    let mut prefixes: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for path in paths {
        for (path, parent) in path.ancestors().zip(path.ancestors().skip(1)) {
            if !prefixes.entry(parent.as_os_str()).or_default().insert(Temporary::prefix(path)) {
                break;
            }
        }
    }
    for (directory, prefixes) in prefixes {
        // The resources in an unreadable directory report that themselves.
        let Ok(directory) = host.files.target(Path::new(directory)) else { continue };
        for entry in
            fs::read_dir(host.files.on_disk(&directory.path)).into_iter().flatten().flatten()
        {
            let name = entry.file_name();
            if Temporary::prefix_in(&name).is_some_and(|prefix| prefixes.contains(prefix)) {
                let step =
                    PathStep::Remove { path: directory.path.join(name), with_contents: true };
                if host.is_plan() { step.assume(host) } else { step.perform(host)? }
            }
        }
    }
    Ok(())
}
