//! Finds the user's settings for `PuppetDB`, where `puppet query` and Puppet itself keep them.
//!
//! See "`PuppetDB` CLI" and "Connecting Puppet Server to `PuppetDB`" in the manual of `PuppetDB`.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use serde::Deserialize;

use crate::{Result, failure};

const CLIENT_TOOLS_OF_USER: &str = ".puppetlabs/client-tools/puppetdb.conf";
const CLIENT_TOOLS: [&str; 2] = [
    "/etc/puppetlabs/client-tools/puppetdb.conf",
    "C:/ProgramData/PuppetLabs/client-tools/puppetdb.conf",
];

/// Puppet's `confdir`, in its own packages and in Debian's.
const CONFDIRS_OF_USER: [&str; 2] = [".puppetlabs/etc/puppet", ".puppet/etc"];
const CONFDIRS: [&str; 3] =
    ["/etc/puppetlabs/puppet", "/etc/puppet", "C:/ProgramData/PuppetLabs/puppet/etc"];

/// How to reach `PuppetDB`. It has no `Debug`, because of the token.
#[derive(Clone, Default)]
pub struct PuppetDb {
    /// The servers, in the order to try them.
    pub urls: Vec<String>,
    /// The certificate of the CA.
    pub cacert: Option<PathBuf>,
    /// The client certificate.
    pub cert: Option<PathBuf>,
    /// Its private key.
    pub key: Option<PathBuf>,
    /// A token of Puppet Enterprise, for a client without a certificate.
    pub token: Option<String>,
    /// A file with such a token.
    pub token_file: Option<PathBuf>,
}

#[derive(Deserialize)]
struct ClientTools {
    #[serde(default)]
    puppetdb: Section,
}

#[derive(Default, Deserialize)]
struct Section {
    server_urls: Option<Urls>,
    cacert: Option<String>,
    cert: Option<String>,
    key: Option<String>,
    #[serde(rename = "token-file")]
    token_file: Option<String>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Urls {
    Joined(String),
    Listed(Vec<String>),
}

impl PuppetDb {
    /// Splits a list of URLs at its commas.
    pub fn urls_in(list: &str) -> Vec<String> {
        list.split(',').map(str::trim).filter(|it| !it.is_empty()).map(str::to_owned).collect()
    }

    /// Fills what is unset from the files of the client tools, and then from those of Puppet.
    pub fn completed(mut self, home: Option<&Path>) -> Result<Self> {
        let in_home = |path: &str| Some(home?.join(path));
        for path in in_home(CLIENT_TOOLS_OF_USER).into_iter().chain(CLIENT_TOOLS.map(Into::into)) {
            if let Some(text) = read(&path)? {
                self = self.or(of_client_tools(&text, &path, home)?);
            }
        }
        let confdirs = CONFDIRS_OF_USER.into_iter().filter_map(in_home);
        for confdir in confdirs.chain(CONFDIRS.map(Into::into)) {
            self = self.or(of_puppet(&confdir));
        }
        if self.cert.is_none() && self.token.is_none() {
            let is_named = self.token_file.is_some();
            if let Some(path) = self.token_file.clone().or_else(|| in_home(".puppetlabs/token")) {
                self.token = read(&path)?.map(|it| it.trim().to_owned());
                if is_named && self.token.is_none() {
                    let message = format!("cannot find the token in `{}`", path.display());
                    return Err(failure(message, "run `puppet access login`"));
                }
            }
        }
        Ok(self)
    }

    /// A certificate and its key come from the same place, and neither replaces a token that was named earlier.
    fn or(self, other: Self) -> Self {
        let has_identity = self.cert.is_some() || self.token.is_some() || self.token_file.is_some();
        let identity = if has_identity { self.clone() } else { other.clone() };
        Self {
            urls: if self.urls.is_empty() { other.urls } else { self.urls },
            cacert: self.cacert.or(other.cacert),
            ..identity
        }
    }
}

fn of_client_tools(text: &str, path: &Path, home: Option<&Path>) -> Result<PuppetDb> {
    let file: ClientTools = serde_json::from_str(text).map_err(|error| {
        let message = format!("`{}` is not valid in line {}", path.display(), error.line());
        failure(message, r#"write `{"puppetdb": {"server_urls": ["https://HOST:8081"]}}`"#)
    })?;
    let Section { server_urls, cacert, cert, key, token_file } = file.puppetdb;
    let expanded = |path: String| match (path.strip_prefix("~/"), home) {
        (Some(rest), Some(home)) => home.join(rest),
        _ => PathBuf::from(path),
    };
    Ok(PuppetDb {
        urls: match server_urls {
            Some(Urls::Joined(list)) => PuppetDb::urls_in(&list),
            Some(Urls::Listed(urls)) => urls,
            None => Vec::new(),
        },
        cacert: cacert.map(expanded),
        cert: cert.map(expanded),
        key: key.map(expanded),
        token: None,
        token_file: token_file.map(expanded),
    })
}

/// Unreadable files are skipped, because most users lack permission for some of them.
fn of_puppet(confdir: &Path) -> PuppetDb {
    let settings = ini(&confdir.join("puppet.conf"), &["main", "agent", "server", "user"]);
    let default =
        if confdir == Path::new("/etc/puppet") { "/var/lib/puppet/ssl" } else { "$confdir/ssl" };
    let ssldir = settings.get("ssldir").map_or(default, String::as_str);
    let ssldir = PathBuf::from(ssldir.replace("$confdir", &confdir.to_string_lossy()));
    let name = settings.get("certname").map(|it| format!("{it}.pem"));
    let name = name.or_else(|| only_file(&ssldir.join("private_keys")));
    let in_ssldir = |directory: &str, name: &str| {
        Some(ssldir.join(directory).join(name)).filter(|it| fs::File::open(it).is_ok())
    };
    let pair = name.and_then(|it| in_ssldir("certs", &it).zip(in_ssldir("private_keys", &it)));
    let (cert, key) = pair.unzip();
    let urls = ini(&confdir.join("puppetdb.conf"), &["main"]).remove("server_urls");
    let urls = PuppetDb::urls_in(&urls.unwrap_or_default());
    PuppetDb { urls, cacert: in_ssldir("certs", "ca.pem"), cert, key, ..PuppetDb::default() }
}

fn only_file(directory: &Path) -> Option<String> {
    let mut entries = fs::read_dir(directory).ok()?;
    let first = entries.next()?.ok()?.file_name().into_string().ok()?;
    entries.next().is_none().then_some(first)
}

/// Reads some sections of a file. A later one of `sections` wins.
fn ini(path: &Path, sections: &[&str]) -> HashMap<String, String> {
    let text = read(path).ok().flatten().unwrap_or_default();
    let mut settings = Vec::new();
    let mut section = "main";
    for line in text.lines().map(str::trim).filter(|it| !it.starts_with(['#', ';'])) {
        if let Some(name) = line.strip_circumfix('[', ']') {
            section = name.trim();
        } else if let Some((name, value)) = line.split_once('=')
            && let Some(rank) = sections.iter().position(|it| *it == section)
        {
            // A path may be followed by its mode, as in `{mode = 0771}`.
            let value = value.split(" {").next().unwrap_or(value).trim().trim_matches(['"', '\'']);
            settings.push((rank, name.trim().to_owned(), value.to_owned()));
        }
    }
    settings.sort_by_key(|(rank, ..)| *rank);
    settings.into_iter().map(|(_, name, value)| (name, value)).collect()
}

fn read(path: &Path) -> Result<Option<String>> {
    match fs::read(path) {
        Ok(bytes) => Ok(Some(strata_codec::decode_lossy(&bytes).into_owned())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => {
            let message = format!("cannot read `{}`: {error}", path.display());
            Err(failure(message, "check its permissions"))
        }
    }
}
