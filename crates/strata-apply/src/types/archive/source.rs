//! Gets an archive's bytes from a web server or the bundle.

use std::fs::File;
use std::io::{Seek as _, Write as _};
use std::path::Path;

use sha2::{Digest as _, Sha256};
use strata_sources::{Address, Download, DownloadError};

use super::Format;
use crate::change::{Context as _, Problem, Result};
use crate::diff;
use crate::host::{Content, Host};
use crate::properties::{Properties, scalar};
use crate::secret::{Secrets, Text};

/// Hiding a shorter header value, such as `1`, would garble the output of every program.
const MIN_SECRET_BYTES: usize = 3;

#[derive(Clone)]
pub(super) struct Source {
    origin: Origin,
    /// SHA-256, in lower case. An asset always has one.
    pub(super) checksum: Option<Text>,
}

#[derive(Clone)]
enum Origin {
    /// The request, and the URL as messages show it.
    Url(Download, Text),
    Asset(Content),
}

impl Source {
    pub(super) fn read(p: &mut Properties<'_>, format: Option<Format>) -> Option<Self> {
        let (url, checksum) = (read_url(p, format), read_checksum(p));
        let Some(asset) = p.asset("source") else { return Some(Self { origin: url?, checksum }) };
        for name in ["url", "username", "password", "headers"] {
            if p.has(name) {
                let message = format!("an archive cannot have both `source` and `{name}`");
                p.invalid(name, message, "remove one of them");
            }
        }
        let digest = diff::hex(&Sha256::digest(&asset.bytes));
        if checksum.is_some_and(|checksum| checksum.reveal() != digest) {
            p.invalid("checksum", "`checksum` does not match `source`", "update it or remove it");
        }
        Some(Self {
            checksum: Some(Text::new(digest, asset.is_secret)),
            origin: Origin::Asset(asset),
        })
    }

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

fn read_checksum(p: &mut Properties<'_>) -> Option<Text> {
    let digits = p.parse("checksum", "a SHA-256 digest: 64 hexadecimal digits", |value| {
        scalar(value).filter(|text| text.len() == 64 && text.bytes().all(|b| b.is_ascii_hexdigit()))
    })?;
    Some(Text::new(digits.to_ascii_lowercase(), p.is_secret("checksum")))
}

fn read_url(p: &mut Properties<'_>, format: Option<Format>) -> Option<Origin> {
    let [user, password] =
        ["username", "password"].map(|name| p.parse(name, "a string", scalar).unwrap_or_default());
    let headers: Option<Vec<_>> = p.parse("headers", "a map of strings", |value| {
        let entries = value.as_map()?.iter();
        entries.map(|e| Some((e.key.as_str()?.to_owned(), scalar(&e.value)?))).collect()
    });
    let mut address = p.parse("url", "a valid `http://` or `https://` URL", |value| {
        let Ok(Address::Http(address)) = Address::parse(value.as_str()?) else { return None };
        Some(address)
    })?;
    if format.is_some() && address.request_url().split('?').next().and_then(Format::of) != format {
        let help = "give both the same extension: `.tar`, `.tar.gz` (or `.tgz`) or `.zip`";
        p.invalid("url", "`url` and the path name different types of archive", help);
    }
    let shown = Text::new(address.to_string(), p.is_secret("url"));
    if !user.is_empty() || !password.is_empty() {
        address.set_credentials(&user, &password);
    }
    let mut download = Download::new(address);
    let mut headers = headers.iter().flatten();
    if let Err(error) = headers.try_for_each(|(name, value)| download.set_header(name, value)) {
        p.invalid("headers", error.message(), &error.help());
    }
    Some(Origin::Url(download, shown))
}
