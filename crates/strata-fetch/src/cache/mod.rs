//! The cache, a stored format. The name of each directory has the version of its content.
//!
//! ```text
//! modules-1/trees/ID     the files of a module; ID is a SHA-256 of its archive, or its commit
//! modules-1/sources/KEY  JSON: the tree that a source had at the last fetch
//! hosts-1/KEY            the hosts of one checkout
//! ```
//!
//! Each KEY is a digest, so no address and no password is stored. Each entry appears by a rename, and a tree
//! never changes. So readers need no lock, and two fetches at once do no harm.

mod hosts;
mod modules;

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use sha2::{Digest as _, Sha256};

use crate::{Result, cannot_write};
pub use hosts::{CachedHost, CachedHosts};
pub(crate) use hosts::{Header, Row};
pub use modules::CachedModule;
pub(crate) use modules::Resolved;

/// A directory that only its owner can read.
#[derive(Clone, Debug)]
pub struct Cache {
    directory: PathBuf,
}

impl Cache {
    /// The directory need not exist yet.
    pub fn new(directory: impl Into<PathBuf>) -> Self {
        Self { directory: directory.into() }
    }
}

fn key(parts: &[&str]) -> String {
    hex::encode(Sha256::digest(parts.join("\0")))
}

/// Tells one checkout from the others.
fn checkout(home: &Path) -> String {
    let home = Path::new(".").join(home);
    home.canonicalize().unwrap_or(home).to_string_lossy().into_owned()
}

pub(crate) fn create_private(directory: &Path) -> Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(directory).map_err(|error| cannot_write(directory, &error))
}

/// Replaces a file atomically. Only its owner can read it.
pub(crate) fn replace(path: &Path, content: &[u8]) -> Result<()> {
    let directory = path.parent().unwrap_or(Path::new("."));
    create_private(directory)?;
    let write = || -> io::Result<()> {
        let _writing = strata_sources::temporary::writing();
        let mut file = tempfile::NamedTempFile::new_in(directory)?;
        file.write_all(content)?;
        file.persist(path)?;
        Ok(())
    };
    write().map_err(|error| cannot_write(path, &error))
}
