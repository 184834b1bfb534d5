//! Remembers on this side what the next deployment cannot ask a host.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::PathBuf;

use super::DeployOptions;

/// An empty file in the state directory.
pub(super) struct LocalMark(Option<PathBuf>);

impl LocalMark {
    /// A host that has locked the user out looks like one that is switched off. So this is set before
    /// each run, and cleared once a new connection has worked.
    pub(super) fn of_lockout(host: &str, options: &DeployOptions) -> Self {
        Self::of(host, options)
    }

    /// A host that is not selected gets no connection. This says that it was drained when it was last seen.
    pub(super) fn of_drain(host: &str, options: &DeployOptions) -> Self {
        Self::of(&format!("{host}\ndrained"), options)
    }

    /// Likewise for a host that was unreachable, paused or failing.
    pub(super) fn of_outage(host: &str, options: &DeployOptions) -> Self {
        Self::of(&format!("{host}\ndown"), options)
    }

    fn of(subject: &str, options: &DeployOptions) -> Self {
        let name = crate::sha256(format!("{}\n{subject}", options.site).as_bytes());
        Self(options.state.as_ref().map(|directory| directory.join(name)))
    }

    pub(super) fn is_set(&self) -> bool {
        self.0.as_ref().is_some_and(|path| path.exists())
    }

    pub(super) fn set(&self) -> io::Result<()> {
        let path =
            self.0.as_ref().ok_or_else(|| io::Error::other("there is no state directory"))?;
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::write(path, "")
    }

    /// Adds a warning to `notes` if the mark stays.
    pub(super) fn clear(&self, notes: &mut Vec<String>) {
        if let Some(path) = self.0.as_ref().filter(|path| path.exists())
            && let Err(error) = fs::remove_file(path)
            && error.kind() != ErrorKind::NotFound
        {
            notes.push(format!("cannot remove `{}`: {error}", path.display()));
        }
    }
}
