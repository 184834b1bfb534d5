//! The properties of a download, for a `file` with `url` and for an `archive`.

use strata_sources::{Address, Download};

use super::Desired;
use super::claims::{Claims, Declared};
use super::path::File;
use crate::properties::{Properties, scalar};
use crate::secret::Text;

/// The properties that only make sense with `url`.
pub(super) const REQUEST: [&str; 3] = strata_manifest::credentials::OF_REQUEST;

/// A `file` with `url`.
pub(crate) struct DownloadedFile {
    /// It has no source of its own.
    pub(crate) file: File,
    pub(crate) remote: Remote,
}

/// A file on a web server.
#[derive(Clone)]
pub(crate) struct Remote {
    pub(crate) request: Download,
    /// The URL as messages show it.
    pub(crate) url: Text,
    /// SHA-256, in lower case.
    pub(crate) checksum: Option<Text>,
}

pub(super) fn read(p: &mut Properties<'_>, file: File) -> Box<dyn Desired> {
    if p.is_manifest() {
        return Box::new(file);
    }
    let checksum = read_checksum(p);
    let remote = Remote::read(p, checksum);
    if p.has("url") {
        for name in ["content", "source"] {
            if p.has(name) {
                let message = format!("a file cannot have both `url` and `{name}`");
                p.invalid(name, message, "remove one of them");
            }
        }
        if file.in_place {
            let help = "remove `in_place`, or use `content` or `source`";
            p.invalid("in_place", "a download cannot overwrite a file in place", help);
        }
    } else {
        for name in REQUEST.into_iter().chain(["checksum"]) {
            if p.has(name) {
                p.invalid(name, format!("`{name}` needs `url`"), "set `url`, or remove it");
            }
        }
    }
    match remote {
        Some(remote) => Box::new(DownloadedFile { file, remote }),
        None => Box::new(file),
    }
}

impl Declared for DownloadedFile {
    fn claims(&self) -> Claims {
        self.file.claims()
    }
}

impl Remote {
    /// Reads `url` and the [`REQUEST`].
    pub(super) fn read(p: &mut Properties<'_>, checksum: Option<Text>) -> Option<Self> {
        let [user, password] = ["username", "password"]
            .map(|name| p.parse(name, "a string", scalar).unwrap_or_default());
        let headers: Option<Vec<_>> = p.parse("headers", "a map of strings", |value| {
            let entries = value.as_map()?.iter();
            entries.map(|e| Some((e.key.as_str()?.to_owned(), scalar(&e.value)?))).collect()
        });
        let mut address = p.parse("url", "a valid `http://` or `https://` URL", |value| {
            let Ok(Address::Http(address)) = Address::parse(value.as_str()?) else { return None };
            Some(address)
        })?;
        let url = Text::new(address.to_string(), p.is_secret("url"));
        if !user.is_empty() || !password.is_empty() {
            address.set_credentials(&user, &password);
        }
        let mut request = Download::new(address);
        let mut headers = headers.iter().flatten();
        if let Err(error) = headers.try_for_each(|(name, value)| request.set_header(name, value)) {
            p.invalid("headers", error.message(), &error.help());
        }
        Some(Self { request, url, checksum })
    }

    /// Returns the URL up to its `?`, and the query. Neither has credentials, but both may be secrets.
    pub(crate) fn split_url(&self) -> (&str, &str) {
        let url = self.request.address().request_url();
        url.split_once('?').unwrap_or((url, ""))
    }
}

pub(super) fn read_checksum(p: &mut Properties<'_>) -> Option<Text> {
    let digits = p.parse("checksum", "a SHA-256 digest: 64 hexadecimal digits", |value| {
        scalar(value).filter(|text| text.len() == 64 && text.bytes().all(|b| b.is_ascii_hexdigit()))
    })?;
    Some(Text::new(digits.to_ascii_lowercase(), p.is_secret("checksum")))
}
