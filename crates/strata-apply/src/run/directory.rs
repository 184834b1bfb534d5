//! The state directory, for programs that keep their own files beside those of a run.

use std::fs::TryLockError;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;
use strata_diagnostics::Diagnostics;

use super::owed::Owed;
use super::{STATE, resolve_root, state};
use crate::host::Host;
use crate::host::disk::{self, Temporary};
use crate::memory::leftovers_on;
use crate::problem::{Context as _, Result};
use crate::{Leftover, Mode, Options};

/// The directory in which a host keeps its lock and its owed refreshes. `purge` spares it.
///
/// Names are relative, and may have a `/`. No access leaves an image, whatever links it has.
#[derive(Clone, Debug)]
pub struct StateDirectory {
    root: Option<PathBuf>,
}

impl StateDirectory {
    /// That of the running system, or of an image. It need not exist yet.
    pub fn new(root: Option<&Path>) -> Result<Self, Diagnostics> {
        Ok(Self { root: root.map(resolve_root).transpose()? })
    }

    /// Returns where a name is for this process.
    pub fn path(&self, name: &str) -> Result<PathBuf, Diagnostics> {
        self.at(name, |host, path| Ok(host.files.on_disk(path)))
    }

    /// Reads a file, or returns `None` if there is none.
    pub fn read(&self, name: &str) -> Result<Option<Vec<u8>>, Diagnostics> {
        self.at(name, |host, path| host.files.read_if_present(path))
    }

    /// Lists a directory by name. A missing one is empty.
    pub fn list(&self, name: &str) -> Result<Vec<String>, Diagnostics> {
        self.at(name, |host, path| {
            let entries =
                if host.files.target(path)?.exists() { host.files.list(path)? } else { Vec::new() };
            let names = entries.iter().filter_map(|entry| entry.path.file_name()?.to_str());
            Ok(names.map(str::to_owned).collect())
        })
    }

    /// Replaces a file atomically and durably. Only its owner can read it.
    pub fn write(&self, name: &str, content: &[u8]) -> Result<(), Diagnostics> {
        self.at(name, |host, path| write_state(host, path, content))
    }

    /// Removes a file. Returns whether there was one.
    pub fn remove(&self, name: &str) -> Result<bool, Diagnostics> {
        self.at(name, |host, path| host.files.remove_if_present(path))
    }

    /// Whether a run holds the lock.
    pub fn is_locked(&self) -> Result<bool, Diagnostics> {
        self.at(state::LOCK, |host, path| {
            if !host.files.entry(path)?.exists() {
                return Ok(false);
            }
            let file = disk::open(&host.files, path, OFlags::RDONLY).or_cannot("open", path)?;
            Ok(matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
        })
    }

    /// Lists the refreshes that the next run makes: each subscriber, with the resource that has changed.
    pub fn owed(&self) -> Result<Vec<(String, String)>, Diagnostics> {
        self.at(state::OWED, |host, path| {
            let owed = Owed::load(host, path.to_owned())?;
            // No run pays the debt of a subscriber that is no longer declared.
            let open = owed.all().filter(|(.., debt)| !debt.is_passed_on);
            Ok(open.map(|(name, cause, _)| (name.to_owned(), cause.to_owned())).collect())
        })
    }

    /// Lists the leftovers of all projects and manifests that are still on the host.
    pub fn leftovers(&self) -> Result<Vec<Leftover>, Diagnostics> {
        self.at("", |host, directory| {
            let mut host = host.clone();
            directory.clone_into(&mut host.state);
            leftovers_on(&host)
        })
    }

    fn at<T>(
        &self,
        name: &str,
        act: impl FnOnce(&Host, &Path) -> Result<T>,
    ) -> Result<T, Diagnostics> {
        let mut host = Host::new(Options { root: self.root.clone(), ..Options::new(Mode::Apply) });
        host.files.remember_directories();
        let result =
            state::directory(&host).and_then(|directory| act(&host, &directory.join(name)));
        result.map_err(|problem| problem.diagnostic(STATE).into())
    }
}

/// Replaces a file in the state directory. See [`StateDirectory::write`].
pub(crate) fn write_state(host: &Host, path: &Path, content: &[u8]) -> Result<()> {
    let directory = path.parent().unwrap_or(path);
    state::create_directories(host, directory)?;
    let prefix = Temporary::prefix(path);
    for entry in std::fs::read_dir(host.files.on_disk(directory)).into_iter().flatten().flatten() {
        // A killed writer has left it. If it stays, the next one tries again.
        if Temporary::prefix_in(&entry.file_name()) == Some(&prefix) {
            let _ = disk::remove(&host.files, &directory.join(entry.file_name()), false);
        }
    }
    host.files.write(path, content)
}
