//! Remembers the hosts that a deployment may have locked its user out of.
//!
//! Such a host cannot say so itself, and on the next try it looks like one that is switched off. So this
//! side makes a file before each run, and removes it once a new connection has worked.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::PathBuf;

use super::DeployOptions;

pub(super) struct LockoutMark(Option<PathBuf>);

impl LockoutMark {
    pub(super) fn of(host: &str, options: &DeployOptions) -> Self {
        let name = crate::sha256(format!("{}\n{host}", options.site).as_bytes());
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
