//! Asks a registry where a module is (Terraform, "Remote Service Discovery" and "Module Registry Protocol").

use serde::Deserialize;
use serde::de::DeserializeOwned;
use strata_terraform::{Package, RemoteSource};

use super::Servers;
use super::web::{self, Answer, Credentials};
use crate::{Result, failure};

pub(super) struct Release {
    pub version: String,
    pub is_pinned: bool,
    pub location: Location,
}

/// Where the files of a release are.
pub(super) enum Location {
    Source(RemoteSource),
    /// An archive whose content gives its format. A registry names one by setting `use_registry_credentials`.
    Archive(String, Credentials),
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

#[derive(Default, Deserialize)]
struct DownloadAnswer {
    location: Option<String>,
    use_registry_credentials: Option<bool>,
}

pub(super) fn find(package: &Package, servers: &Servers) -> Result<Release> {
    let Package::Registry { host, name, constraint } = package else {
        return Err(failure("it is not in a registry", "check the `source`"));
    };
    let get = |url: &str| web::get(url, Credentials::Token, servers);
    let base = format!("{}/{name}", address_of_modules(host, servers)?.trim_end_matches('/'));

    let listed: Modules = parsed(&get(&format!("{base}/versions"))?)?;
    let versions = listed.modules.into_iter().take(1).flat_map(|module| module.versions);
    let versions: Vec<_> =
        versions.map(|entry| entry.version).filter(|text| is_plain(text)).collect();
    let version = package.best_version(&versions).ok_or_else(|| {
        failure("the registry has no version that fits", "check the `version` of the call")
    })?;

    // OpenTofu asks for `1.4.0` if the list has `v1.4`. Terragrunt asks for a version as it is written.
    let canonical = canonical(version);
    let answer = match get(&format!("{base}/{canonical}/download")) {
        Err(_) if canonical != *version => get(&format!("{base}/{version}/download"))?,
        answer => answer?,
    };
    let exact = constraint.trim_start_matches(['=', ' ']);
    Ok(Release {
        is_pinned: self::canonical(exact) == canonical,
        version: version.clone(),
        location: location_in(&answer)?,
    })
}

fn address_of_modules(host: &str, servers: &Servers) -> Result<String> {
    let discovery = format!("https://{host}/.well-known/terraform.json");
    if let Some(address) = servers.registry_addresses.get(host) {
        return Ok(web::resolved(&discovery, address));
    }
    let answer = web::get(&discovery, Credentials::Token, servers)?;
    Ok(web::resolved(&answer.url, &parsed::<Services>(&answer)?.modules))
}

/// The body wins over the header.
fn location_in(answer: &Answer) -> Result<Location> {
    let body: DownloadAnswer = serde_json::from_slice(&answer.body).unwrap_or_default();
    let in_body = body.location.filter(|location| !location.is_empty());
    let Some(location) = in_body.or_else(|| answer.location.clone()) else {
        return Err(not_a_registry(answer));
    };
    let Some(has_token) = body.use_registry_credentials else {
        let source = web::resolved_source(&answer.url, &location);
        return Ok(Location::Source(RemoteSource::new(&source, "")));
    };
    let credentials = if has_token { Credentials::Token } else { Credentials::Login };
    Ok(Location::Archive(web::resolved(&answer.url, &location), credentials))
}

fn parsed<T: DeserializeOwned>(answer: &Answer) -> Result<T> {
    serde_json::from_slice(&answer.body).map_err(|_| not_a_registry(answer))
}

fn not_a_registry(answer: &Answer) -> Box<strata_diagnostics::Diagnostic> {
    let message = format!("`{}` does not answer as a registry of modules", web::shown(&answer.url));
    failure(message, "check the host in the `source`")
}

/// Writes a version without `v`, and with at least three numbers.
fn canonical(version: &str) -> String {
    let version = version.trim_start_matches('v');
    let (numbers, rest) = version.split_at(version.find(['-', '+']).unwrap_or(version.len()));
    let missing = 2_usize.saturating_sub(numbers.matches('.').count());
    format!("{numbers}{}{rest}", ".0".repeat(missing))
}

/// A version becomes part of an address and of messages.
fn is_plain(version: &str) -> bool {
    version.chars().all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c))
}
