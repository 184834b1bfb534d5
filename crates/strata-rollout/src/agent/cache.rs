//! The last good copies of what manifests need, for the time when a server is down.

use std::fs::{self, DirBuilder};
use std::io::{self, Write as _};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::PathBuf;

/// A directory that only its owner can read, because manifests and data may have secrets.
#[derive(Clone)]
pub(super) struct Cache(pub PathBuf);

impl Cache {
    pub(super) fn read(&self, name: &str) -> Option<Vec<u8>> {
        fs::read(self.path(name)).ok()
    }

    /// The error is a note for the record. The run can do without the copy.
    pub(super) fn write(&self, name: &str, bytes: &[u8]) -> Result<(), String> {
        let write = || {
            DirBuilder::new().recursive(true).mode(0o700).create(&self.0)?;
            let mut file = tempfile::NamedTempFile::new_in(&self.0)?;
            file.write_all(bytes)?;
            file.as_file().sync_all()?;
            file.persist(self.path(name))?;
            io::Result::Ok(())
        };
        write().map_err(|error| format!("cannot keep a copy in `{}`: {error}", self.0.display()))
    }

    /// An address may have credentials, so it is not the name of its file.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.0.join(crate::sha256(name.as_bytes()))
    }
}
