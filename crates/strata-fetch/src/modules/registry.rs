//! Asks a registry where a module is (Terraform, "Remote Service Discovery" and "Module Registry Protocol").

use serde::Deserialize;
use serde::de::DeserializeOwned;
use strata_terraform::{Package, RemoteSource};

use super::Servers;
use super::terraform::{download, failed, shown};
use crate::{Result, failure};

pub(super) struct Release {
    pub version: String,
    pub is_pinned: bool,
    pub source: RemoteSource,
}

#[derive(Deserialize)]
struct Services {
    #[serde(rename = "modules.v1")]
    modules: String,
}

#[derive(Deserialize)]
struct Modules {
    modules: Vec<Module>,
}

#[derive(Deserialize)]
struct Module {
    versions: Vec<Version>,
}

#[derive(Deserialize)]
struct Version {
    version: String,
}

#[derive(Deserialize)]
struct Location {
    location: String,
}

struct Registry<'r> {
    host: &'r str,
    servers: &'r Servers,
}

struct Answer {
    body: Vec<u8>,
    /// The header `X-Terraform-Get`.
    location: Option<String>,
}

pub(super) fn find(package: &Package, servers: &Servers) -> Result<Release> {
    let Package::Registry { host, name, constraint } = package else {
        return Err(failure("it is not in a registry", "check the `source`"));
    };
    let registry = Registry { host, servers };
    let discovery = format!("https://{host}/.well-known/terraform.json");
    let services: Services = registry.get(&discovery)?.parsed(&discovery)?;
    let base = format!("{}/{name}", resolved(&discovery, &services.modules).trim_end_matches('/'));

    let url = format!("{base}/versions");
    let listed: Modules = registry.get(&url)?.parsed(&url)?;
    let versions = listed.modules.into_iter().take(1).flat_map(|it| it.versions);
    let versions: Vec<_> = versions.map(|it| it.version).filter(|it| is_plain(it)).collect();
    let version = package.best_version(&versions).ok_or_else(|| {
        failure("the registry has no version that fits", "check the `version` of the call")
    })?;

    let url = format!("{base}/{version}/download");
    let answer = registry.get(&url)?;
    let location = match &answer.location {
        Some(location) => location.clone(),
        None => answer.parsed::<Location>(&url)?.location,
    };
    let is_relative = ["/", "./", "../"].iter().any(|it| location.starts_with(it));
    let location = if is_relative { resolved(&url, &location) } else { location };
    let exact = constraint.trim_start_matches(['=', ' ', 'v']);
    Ok(Release {
        is_pinned: exact == version.trim_start_matches('v'),
        version: version.clone(),
        source: RemoteSource::new(&location, ""),
    })
}

impl Registry<'_> {
    /// Only the host of a token gets it, wherever its registry points to.
    #[cfg(feature = "http")]
    fn get(&self, url: &str) -> Result<Answer> {
        use std::io::Read as _;

        let mut request = download(url)?;
        let is_own =
            url.strip_prefix("https://").and_then(|it| it.split('/').next()) == Some(self.host);
        let token = self.servers.registry_tokens.get(self.host).filter(|_| is_own);
        if let Some(token) = token {
            let header = request.set_header("authorization", &format!("Bearer {token}"));
            header.map_err(|error| failed(url, &error))?;
        }
        let mut response = request.send(&self.servers.http).map_err(|error| failed(url, &error))?;
        let help = match response.status() {
            200..300 => {
                let location = response.header("x-terraform-get").map(str::to_owned);
                let mut body = Vec::new();
                let read = response
                    .by_ref()
                    .take(super::terraform::MAX_DOWNLOAD_BYTES)
                    .read_to_end(&mut body);
                read.map_err(|error| failure(format!("`{}`: {error}", shown(url)), "try again"))?;
                return Ok(Answer { body, location });
            }
            401 | 403 if token.is_some() => "check that the token may read this module".to_owned(),
            401 | 403 => {
                let name = self.host.replace('-', "__").replace('.', "_");
                format!("set `TF_TOKEN_{name}`, or run `tofu login {}`", self.host)
            }
            404 => "check the name of the module".to_owned(),
            _ => "try again, or tell the administrator of the registry".to_owned(),
        };
        Err(failure(format!("`{}` answers with status {}", shown(url), response.status()), help))
    }

    #[cfg(not(feature = "http"))]
    fn get(&self, url: &str) -> Result<Answer> {
        let body = download(url)?.read(0, &self.servers.http);
        let url = format!("{}: {url}", self.host);
        Ok(Answer { body: body.map_err(|error| failed(&url, &error))?, location: None })
    }
}

impl Answer {
    fn parsed<T: DeserializeOwned>(&self, url: &str) -> Result<T> {
        serde_json::from_slice(&self.body).map_err(|_| {
            let message = format!("`{}` does not answer as a registry of modules", shown(url));
            failure(message, "check the host in the `source`")
        })
    }
}

/// A version becomes part of an address and of messages.
fn is_plain(version: &str) -> bool {
    version.chars().all(|it| it.is_ascii_alphanumeric() || "+-.".contains(it))
}

/// Resolves a reference as a browser would (RFC 3986, section 5.2). It keeps `//`, which starts a subdirectory.
fn resolved(base: &str, reference: &str) -> String {
    // The scheme, the empty name after it, and the host.
    const ORIGIN: usize = 3;
    if reference.starts_with("https://") || reference.starts_with("http://") {
        return reference.to_owned();
    }
    let mut names: Vec<_> = base.split('/').collect();
    names.truncate(if reference.starts_with('/') { ORIGIN } else { names.len() - 1 });
    let mut rest = reference.trim_start_matches('/').trim_start_matches("./");
    while let Some(after) = rest.strip_prefix("../") {
        names.truncate(ORIGIN.max(names.len() - 1));
        rest = after;
    }
    format!("{}/{rest}", names.join("/"))
}
