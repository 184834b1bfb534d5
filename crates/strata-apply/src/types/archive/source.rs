//! Gets an archive's bytes from a web server or the bundle.

use std::fs::File;
use std::io::{Seek as _, Write as _};
use std::path::Path;

use strata_sources::{Download, DownloadError};

use crate::diff;
use crate::host::Host;
use crate::problem::{Context as _, Problem, Result};
use crate::schema::archive::{Origin, Source};
use crate::schema::path::Content;
use crate::secret::{Secrets, Text};

/// Hiding a shorter header value, such as `1`, would garble the output of every program.
const MIN_SECRET_BYTES: usize = 3;

impl Source {
    pub(super) fn add_secrets(&self, secrets: &mut Secrets) {
        if let Origin::Url(download, _) = &self.origin {
            for secret in download.secrets().filter(|secret| secret.len() >= MIN_SECRET_BYTES) {
                secrets.add(&secret);
            }
        }
    }

    /// Returns the bytes, if a plan can know them.
    pub(super) fn content(&self) -> Option<Content> {
        if let Origin::Asset(content) = &self.origin { Some(content.clone()) } else { None }
    }

    /// Describes the fetch, and checks it as far as possible without the network.
    pub(super) fn announce(&self, host: &mut Host) -> Result<String> {
        let Origin::Url(download, url) = &self.origin else {
            return Ok("copy from the bundle".into());
        };
        Download::require_possible(&host.options.fetch).map_err(|error| failed(url, &error))?;
        if self.checksum.is_none() && !download.address().request_url().starts_with("https:") {
            host.note("warning: nothing verifies this download; set `checksum` or use `https`");
        }
        Ok(format!("download {url}"))
    }

    /// Fills and verifies the temporary file for `path`.
    pub(super) fn fetch(&self, host: &Host, mut file: &File, path: &Path) -> Result<()> {
        let (download, url) = match &self.origin {
            Origin::Asset(asset) => return file.write_all(&asset.bytes).or_cannot("write", path),
            Origin::Url(download, url) => (download, url),
        };
        download.write_to(&mut file, &host.options.fetch).map_err(|error| failed(url, &error))?;
        let Some(checksum) = &self.checksum else { return Ok(()) };
        let (digest, _) =
            file.rewind().and_then(|()| diff::sha256(file)).or_cannot("read", path)?;
        if digest == checksum.reveal() {
            return Ok(());
        }
        Err(Problem::certain(format!("the SHA-256 of `{url}` is {digest}, not {checksum}"))
            .help("check `url`, and change `checksum` only if you trust the new file"))
    }
}

fn failed(url: &Text, error: &DownloadError) -> Problem {
    Problem::certain(format!("cannot download `{url}`: {}", error.message())).help(error.help())
}
