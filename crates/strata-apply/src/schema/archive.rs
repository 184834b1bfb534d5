//! The properties of an `archive`.

use std::path::PathBuf;

use sha2::{Digest as _, Sha256};
use strata_sources::{Address, Download};

use super::Desired;
use super::claims::{Claims, Declared, Thing};
use super::path::{Access, Content};
use crate::diff;
use crate::properties::{Properties, scalar};
use crate::secret::Text;

#[derive(Clone)]
pub(crate) struct Archive {
    pub(crate) path: PathBuf,
    pub(crate) format: Format,
    pub(crate) source: Source,
    pub(crate) access: Access,
    pub(crate) extract_parent: Option<PathBuf>,
    pub(crate) creates: Option<PathBuf>,
    pub(crate) cleanup: bool,
}

/// An archive with `ensure = "absent"`.
pub(crate) struct NoArchive {
    pub(crate) path: PathBuf,
    pub(crate) extract_parent: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Format {
    Tar,
    TarGz,
    Zip,
}

#[derive(Clone)]
pub(crate) struct Source {
    pub(crate) origin: Origin,
    /// SHA-256, in lower case. An asset always has one.
    pub(crate) checksum: Option<Text>,
}

#[derive(Clone)]
pub(crate) enum Origin {
    /// The request, and the URL as messages show it.
    Url(Download, Text),
    Asset(Content),
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("http", ())]);
    p.instead_of("user", "write `owner`, or `username` for the server");
    let (path, is_present) = (p.managed_path(), p.is_present());
    let format = Format::of(&path.to_string_lossy());
    if format.is_none() && path.has_root() {
        let name = if p.is_manifest() { "name" } else { "path" };
        let help = "use a name that ends in `.tar`, `.tar.gz`, `.tgz` or `.zip`";
        p.invalid(name, "unsupported type of archive", help);
    }
    let source = Source::read(p, format);
    let access = Access { owner: p.string("owner"), group: p.string("group"), mode: None };
    let (extract_parent, creates) = (p.clean_path("extract_parent"), p.clean_path("creates"));
    let cleanup = p.flag("cleanup");
    if cleanup && !(p.has("extract_parent") && p.has("creates")) {
        let help = "set both, so that later runs can tell that the archive was extracted";
        p.invalid("cleanup", "`cleanup` needs `extract_parent` and `creates`", help);
    }
    if is_present && !p.has("source") {
        p.require("url");
    }
    if is_present && p.is_manifest() {
        p.require("owner");
        p.require("group");
    }
    match (source, format) {
        (Some(source), Some(format)) if is_present => {
            Box::new(Archive { path, format, source, access, extract_parent, creates, cleanup })
        }
        _ => Box::new(NoArchive { path, extract_parent }),
    }
}

impl Declared for Archive {
    fn claims(&self) -> Claims {
        let claims = Claims {
            fills: self.extract_parent.iter().cloned().collect(),
            ..Claims::of_path(&self.path, true)
        };
        claims.needing(self.access.accounts()).needing(self.extract_parent.clone().map(Thing::Path))
    }
}

impl Declared for NoArchive {
    fn claims(&self) -> Claims {
        Claims::of_path(&self.path, false)
    }
}

impl Format {
    fn of(name: &str) -> Option<Self> {
        let name = name.to_ascii_lowercase();
        [(".tar", Self::Tar), (".tar.gz", Self::TarGz), (".tgz", Self::TarGz), (".zip", Self::Zip)]
            .into_iter()
            .find_map(|(extension, format)| name.ends_with(extension).then_some(format))
    }
}

impl Source {
    fn read(p: &mut Properties<'_>, format: Option<Format>) -> Option<Self> {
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
