//! A `file` with `url`, and the fetching that it shares with archives.
//!
//! A plan does not connect. So it shows no diff, and a resource that reads the new content is `?`.

mod receipt;
mod version;

use std::fs::File;
use std::io::Seek as _;
use std::path::{Path, PathBuf};

use strata_sources::{Download, DownloadError};

use super::{Desired, Refresh, WholePath, path};
use crate::change::Change;
use crate::diff;
use crate::host::{Entry, FileKind, Host};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::download::{DownloadedFile, Remote};
use crate::secret::{KnownSecrets, Text};
use crate::types::declared_edits::{self, Edit};

pub(super) use receipt::Receipt;
pub(super) use version::Version;

/// Hiding a shorter header value, such as `1`, would garble the output of every program.
const MIN_SECRET_BYTES: usize = 3;

impl Desired for DownloadedFile {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.file.path)?;
        let old = host.files.target(&self.file.path)?;
        if old.kind().is_some_and(|kind| *kind != FileKind::File) {
            return Err(path::in_the_way(&entry, "a file"));
        }
        host.pending.require_known(&old.path)?;
        if old.exists() && !self.file.replaces {
            return self.file.check(host, None);
        }
        let receipt = Receipt::load(host, &self.file.path)?;
        if !self.keeps(host, &entry, &old, receipt.as_ref())? {
            return self.file.download(host, &self.remote, entry, &old);
        }
        let change = self.file.check(host, None)?;
        Ok(Receipt::adopt(change, &self.file.path, receipt, self.remote.version()))
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        self.remote.add_secrets(&mut host.secrets);
        declared_edits::declare(host, &self.file.path, Edit::Whole);
        self.file.prepare(host)
    }

    fn whole_path(&self) -> Option<WholePath<'_>> {
        Some(WholePath { sets_content: self.file.replaces, ..self.file.whole_path()? })
    }

    fn paths(&self) -> Vec<PathBuf> {
        self.file.paths()
    }
}

impl DownloadedFile {
    /// Whether at most the attributes have to change. `old` is where `entry` leads.
    fn keeps(
        &self,
        host: &mut Host,
        entry: &Entry,
        old: &Entry,
        receipt: Option<&Receipt>,
    ) -> Result<bool> {
        let Some(attributes) = old.attributes() else { return Ok(false) };
        // Attributes are never set through a link, so a file has to replace it.
        if entry.is_link() && self.file.access.over(attributes, host)? != attributes {
            return Ok(false);
        }
        match &self.remote.checksum {
            Some(checksum) => has_checksum(host, old, checksum),
            None => Ok(receipt.is_none_or(|receipt| receipt.satisfies(&self.remote.version()))),
        }
    }
}

impl Remote {
    pub(super) fn version(&self) -> Version {
        Version::declared(Some(self), self.checksum.as_ref())
    }

    pub(super) fn add_secrets(&self, secrets: &mut KnownSecrets) {
        for secret in self.request.secrets().filter(|secret| secret.len() >= MIN_SECRET_BYTES) {
            secrets.add(&secret);
        }
    }

    /// Describes the download, and checks it as far as possible without the network.
    pub(super) fn announce(&self, host: &mut Host) -> Result<String> {
        Download::require_possible(&host.options.fetch).map_err(|error| self.failed(&error))?;
        if self.checksum.is_none() && !self.request.address().request_url().starts_with("https:") {
            host.warn("nothing verifies this download; set `checksum` or use `https`");
        }
        Ok(format!("download {}", self.url))
    }

    /// Fills and verifies the temporary file for `path`. Returns its SHA-256.
    pub(super) fn fetch(&self, host: &Host, mut file: &File, path: &Path) -> Result<String> {
        let written = self.request.write_to(&mut file, &host.options.fetch);
        written.map_err(|error| self.failed(&error))?;
        let (digest, _) =
            file.rewind().and_then(|()| diff::sha256(file)).or_cannot("read", path)?;
        if let Some(checksum) = &self.checksum
            && digest != checksum.reveal()
        {
            let message = format!("the SHA-256 of `{}` is {digest}, not {checksum}", self.url);
            return Err(Problem::certain(message)
                .help("check `url`, and change `checksum` only if you trust the new file"));
        }
        Ok(digest)
    }

    fn failed(&self, error: &DownloadError) -> Problem {
        let message = format!("cannot download `{}`: {}", self.url, error.message());
        Problem::certain(message).help(error.help())
    }
}

pub(super) fn has_checksum(host: &Host, file: &Entry, checksum: &Text) -> Result<bool> {
    let (digest, _) = diff::sha256(host.files.open(file)?).or_cannot("read", &file.path)?;
    Ok(digest == checksum.reveal())
}
