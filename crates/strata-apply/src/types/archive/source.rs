//! Gets an archive's bytes from a web server or the bundle.

use std::fs::File;
use std::io::Write as _;
use std::path::Path;

use crate::host::Host;
use crate::problem::{Context as _, Result};
use crate::schema::archive::Source;
use crate::schema::download::Remote;
use crate::schema::path::Content;
use crate::secret::Text;
use crate::types::download::Version;

impl Source {
    pub(super) fn remote(&self) -> Option<&Remote> {
        if let Self::Remote(remote) = self { Some(remote) } else { None }
    }

    pub(super) fn checksum(&self) -> Option<&Text> {
        match self {
            Self::Remote(remote) => remote.checksum.as_ref(),
            Self::Asset { checksum, .. } => Some(checksum),
        }
    }

    pub(super) fn version(&self) -> Version {
        Version::declared(self.remote(), self.checksum())
    }

    /// Returns the bytes, if a plan can know them.
    pub(super) fn content(&self) -> Option<Content> {
        if let Self::Asset { content, .. } = self { Some(content.clone()) } else { None }
    }

    /// Describes the fetch, and checks it as far as possible without the network.
    pub(super) fn announce(&self, host: &mut Host) -> Result<String> {
        match self {
            Self::Remote(remote) => remote.announce(host),
            Self::Asset { .. } => Ok("copy from the bundle".into()),
        }
    }

    /// Fills and verifies the temporary file for `path`. Returns its SHA-256.
    pub(super) fn fetch(&self, host: &Host, mut file: &File, path: &Path) -> Result<String> {
        match self {
            Self::Remote(remote) => remote.fetch(host, file, path),
            Self::Asset { content, checksum } => {
                file.write_all(&content.bytes).or_cannot("write", path)?;
                Ok(checksum.reveal().to_owned())
            }
        }
    }
}
