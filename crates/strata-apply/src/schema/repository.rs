//! The properties of a `repository`, and where its files go.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use strata_manifest::credentials;

use super::Desired;
use super::claims::{Claims, Declared, Thing};
use super::package::{PROVIDERS, Provider};
use crate::properties::{Properties, scalar};

/// The properties that describe a repository, besides `url`.
const DETAILS: [&str; 6] = ["suites", "components", "architectures", "key", "trusted", "options"];

/// RFC 9580, section 6.2.1.
const ARMOR: &[u8] = b"-----BEGIN PGP PUBLIC KEY BLOCK-----";

pub(crate) struct Repository {
    pub(crate) name: String,
    pub(crate) ensure: Ensure,
    pub(crate) provider: Option<Provider>,
    pub(crate) max_age: Option<Duration>,
}

pub(crate) enum Ensure {
    Present(Definition),
    Absent,
    /// It has no files, and only keeps the index of the host's repositories fresh.
    IndexOnly,
}

pub(crate) struct Definition {
    pub(crate) url: String,
    pub(crate) suites: Vec<String>,
    pub(crate) components: Vec<String>,
    pub(crate) architectures: Vec<String>,
    pub(crate) key: Option<Key>,
    pub(crate) is_trusted: bool,
    pub(crate) options: Vec<(String, String)>,
    /// Whether it holds credentials or a marked value.
    pub(crate) is_secret: bool,
}

pub(crate) struct Key {
    pub(crate) bytes: Arc<[u8]>,
    pub(crate) is_armored: bool,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Format {
    Apt,
    Dnf,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    for name in ["uri", "uris", "baseurl", "location"] {
        p.instead_of(name, "write `url`");
    }
    for name in ["gpgkey", "signed_by", "key_url"] {
        p.instead_of(name, "add the key's file to the project, and write `key = asset(\"PATH\")`");
    }
    p.require_public("name");
    let name = p.name();
    // apt ignores files with other characters (`sources.list(5)`).
    if !is_name(&name) {
        let help = "start with a letter or digit, then use letters, digits and `._-`";
        p.invalid("name", "`name` is not a valid repository name", help);
    }
    let provider = p.choice("provider", &PROVIDERS);
    let max_age = p.duration("max_age");
    let definition = Definition::read(p);
    let ensure = if !p.is_present() {
        Ensure::Absent
    } else if p.has("max_age") && !p.has("url") && !DETAILS.iter().any(|name| p.has(name)) {
        Ensure::IndexOnly
    } else {
        p.require("url");
        Ensure::Present(definition)
    };
    Box::new(Repository { name, ensure, provider, max_age })
}

impl Definition {
    fn read(p: &mut Properties<'_>) -> Self {
        let url =
            p.parse("url", "a URL without spaces, such as `https://example.com/apt`", |url| {
                scalar(url).filter(|url| is_word(url) && url.contains(":/"))
            });
        let url = url.unwrap_or_default();
        let options = read_options(p);
        let is_secret = credentials::is_in_repository_url(&url)
            || options.iter().any(|(name, _)| credentials::is_repository_option(name))
            || p.is_secret("url")
            || DETAILS.iter().any(|name| *name != "key" && p.is_secret(name));
        let definition = Self {
            url,
            suites: read_words(p, "suites"),
            components: read_words(p, "components"),
            architectures: read_words(p, "architectures"),
            key: read_key(p),
            is_trusted: p.flag("trusted"),
            options,
            is_secret,
        };
        definition.validate(p);
        definition
    }

    /// A malformed entry would make apt refuse all work, with any repository.
    fn validate(&self, p: &mut Properties<'_>) {
        if self.is_trusted && self.key.is_some() {
            let message = "a repository cannot have both `key` and `trusted`";
            p.invalid("trusted", message, "remove `trusted`, which turns off the signature check");
        }
        let is_flat = |suite: &String| suite.ends_with('/');
        if self.suites.is_empty() {
            for name in ["components", "architectures"] {
                if p.has(name) {
                    let help = "add `suites` for apt, or remove it for dnf";
                    p.invalid(name, format!("`{name}` needs `suites`"), help);
                }
            }
        } else if self.components.is_empty() && !self.suites.iter().all(is_flat) {
            let help =
                "add `components = [\"main\"]`, or end the suite of a flat repository in `/`";
            p.invalid("suites", "`suites` needs `components`", help);
        } else if !self.components.is_empty() && self.suites.iter().any(is_flat) {
            p.invalid("components", "a suite that ends in `/` has no components", "remove them");
        }
    }
}

fn read_words(p: &mut Properties<'_>, name: &'static str) -> Vec<String> {
    let words = p.parse(name, "a list of strings without spaces", |value| {
        value.as_seq()?.iter().map(|word| scalar(word).filter(|word| is_word(word))).collect()
    });
    words.unwrap_or_default()
}

fn read_options(p: &mut Properties<'_>) -> Vec<(String, String)> {
    let options = p.parse("options", "a map of option names to strings of one line", |value| {
        let mut options = Vec::new();
        for entry in value.as_map()? {
            let name = entry.key.as_str().filter(|name| is_name(name))?;
            let value = scalar(&entry.value).filter(|value| !value.contains(char::is_control))?;
            options.push((name.to_owned(), value));
        }
        Some(options)
    });
    options.unwrap_or_default()
}

fn read_key(p: &mut Properties<'_>) -> Option<Key> {
    let bytes: Arc<[u8]> = match strata_expr::value::string_bytes(&p.value("key")?) {
        Some(bytes) => bytes.into(),
        None => p.asset("key")?.bytes,
    };
    let is_armored = bytes.split(|byte| *byte == b'\n').any(|line| line.starts_with(ARMOR));
    // The header of a Public Key packet, in the legacy or the current format (RFC 9580, section 4.2).
    let is_binary = matches!(bytes.first(), Some(0x98..=0x9a | 0xc6));
    if !is_armored && !is_binary && !p.is_unfetched("key") {
        let help = "give the key itself, or `asset(\"PATH\")`, as `gpg --export` writes it";
        p.invalid("key", "`key` is not an OpenPGP public key", help);
    }
    Some(Key { bytes, is_armored })
}

fn is_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && !text.contains(|c: char| c.is_whitespace() || c.is_control())
}

impl Repository {
    /// Returns the formats that the properties fit. Only apt has suites, and it needs them.
    pub(crate) fn formats(&self) -> Vec<Format> {
        match (&self.ensure, self.provider) {
            (Ensure::IndexOnly, _) => Vec::new(),
            (Ensure::Present(definition), _) if definition.suites.is_empty() => vec![Format::Dnf],
            (Ensure::Present(_), _) => vec![Format::Apt],
            (Ensure::Absent, Some(provider)) => Vec::from_iter(Format::of(provider)),
            (Ensure::Absent, None) => vec![Format::Apt, Format::Dnf],
        }
    }

    /// Returns every file that it may write or remove.
    pub(crate) fn files(&self) -> Vec<PathBuf> {
        self.formats().iter().flat_map(|format| format.files(&self.name)).collect()
    }
}

impl Format {
    pub(crate) const fn of(provider: Provider) -> Option<Self> {
        match provider {
            Provider::Apt => Some(Self::Apt),
            Provider::Dnf => Some(Self::Dnf),
            Provider::Apk => None,
        }
    }

    /// Returns the file that describes the repository.
    pub(crate) fn list(self, name: &str) -> PathBuf {
        match self {
            Self::Apt => format!("/etc/apt/sources.list.d/{name}.sources").into(),
            Self::Dnf => format!("/etc/yum.repos.d/{name}.repo").into(),
        }
    }

    /// Returns the files and directories that list repositories by default.
    pub(crate) const fn sources(self) -> &'static [&'static str] {
        match self {
            Self::Apt => &["/etc/apt/sources.list", "/etc/apt/sources.list.d"],
            Self::Dnf => &[
                "/etc/dnf/dnf.conf",
                "/etc/yum.repos.d",
                "/etc/yum/repos.d",
                "/etc/distro.repos.d",
            ],
        }
    }

    /// apt tells the two encodings apart by the extension (`apt-key(8)`, SUPPORTED KEYRING FILES).
    ///
    /// The prefix spares the keys that administrators keep in the same directory.
    pub(crate) fn key(self, name: &str, is_armored: bool) -> PathBuf {
        let directory = match self {
            Self::Apt => "/etc/apt/keyrings",
            Self::Dnf => "/etc/pki/rpm-gpg",
        };
        let extension = if is_armored { "asc" } else { "gpg" };
        format!("{directory}/strata-{name}.{extension}").into()
    }

    pub(crate) fn keys(self, name: &str) -> [PathBuf; 2] {
        [self.key(name, true), self.key(name, false)]
    }

    pub(crate) fn files(self, name: &str) -> Vec<PathBuf> {
        [self.list(name)].into_iter().chain(self.keys(name)).collect()
    }
}

impl Declared for Repository {
    fn claims(&self) -> Claims {
        let mut own = vec![Thing::Repository];
        let mut directories = Vec::new();
        let mut agrees_with = Vec::new();
        for format in self.formats() {
            agrees_with.extend(format.sources().iter().map(PathBuf::from));
            let mut paths = vec![format.list(&self.name)];
            match &self.ensure {
                Ensure::Present(Definition { key: Some(key), .. }) => {
                    paths.push(format.key(&self.name, key.is_armored));
                }
                Ensure::Absent => paths.extend(format.keys(&self.name)),
                _ => {}
            }
            for path in paths {
                directories.extend(path.parent().map(|parent| Thing::Path(parent.to_owned())));
                own.push(Thing::Path(path));
            }
        }
        let claims = match self.ensure {
            Ensure::Absent => Claims { removes: own, ..Claims::default() },
            _ => Claims { provides: own, agrees_with, ..Claims::default() },
        };
        claims.needing(directories)
    }
}
