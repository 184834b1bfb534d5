//! Sends the requests for Terraform modules. Each secret goes only to the host that it is for, and only over HTTPS.

use base64ct::{Base64, Encoding as _};
use strata_diagnostics::{Diagnostic, one_line, redact};
use strata_sources::{Address, Download, DownloadError};

use super::Servers;
use crate::{Result, failure};

/// The size of an answer or an archive, in bytes. A larger one is an error.
const MAX_DOWNLOAD_BYTES: u64 = 256 << 20;

/// How many times a request may lead to another address. Go has the same limit.
pub(super) const MAX_DETOURS: usize = 10;

/// Says which secret of a host a request gets.
#[derive(Clone, Copy)]
pub(super) enum Credentials {
    /// Its token as a registry.
    Token,
    /// Its login from `.netrc`.
    Login,
}

/// A successful response.
pub(super) struct Answer {
    /// The address that has answered, after all redirects.
    pub url: String,
    pub body: Vec<u8>,
    /// The header `X-Terraform-Get`.
    pub location: Option<String>,
}

/// Asks an API, and follows its redirects.
#[cfg(feature = "http")]
pub(super) fn get(url: &str, credentials: Credentials, servers: &Servers) -> Result<Answer> {
    use std::io::Read as _;

    let mut url = url.to_owned();
    let mut may_retry = true;
    for _ in 0..=MAX_DETOURS {
        let request = request(&url, credentials, servers)?;
        let mut response = request.send(&servers.http).map_err(|error| failed(&url, &error))?;
        match (response.status(), response.header("location")) {
            (200..300, _) => {
                let location = response.header("x-terraform-get").map(str::to_owned);
                let mut body = Vec::new();
                let read = response.by_ref().take(MAX_DOWNLOAD_BYTES).read_to_end(&mut body);
                read.map_err(|error| failure(format!("`{}`: {error}", shown(&url)), "try again"))?;
                return Ok(Answer { url, body, location });
            }
            (300..400, Some(target)) => {
                let next = resolved(&url, target);
                if secure_host(&url).is_some() && secure_host(&next).is_none() {
                    let message =
                        format!("`{}` redirects to an address without HTTPS", shown(&url));
                    return Err(failure(message, "tell the administrator of the server"));
                }
                url = next;
            }
            // OpenTofu tries once more too, after a second.
            (429 | 500 | 502..600, _) if may_retry => {
                may_retry = false;
                std::thread::sleep(std::time::Duration::from_secs(1));
            }
            (status, _) => {
                let message = format!("`{}` answers with status {status}", shown(&url));
                return Err(failure(message, help(status, &url, credentials, servers)));
            }
        }
    }
    Err(too_many_detours(&url))
}

#[cfg(not(feature = "http"))]
pub(super) fn get(url: &str, credentials: Credentials, servers: &Servers) -> Result<Answer> {
    Ok(Answer { url: url.to_owned(), body: download(url, credentials, servers)?, location: None })
}

/// Downloads a file as it is stored.
pub(super) fn download(url: &str, credentials: Credentials, servers: &Servers) -> Result<Vec<u8>> {
    let bytes = request(url, credentials, servers)?.read(MAX_DOWNLOAD_BYTES, &servers.http);
    bytes.map_err(|error| failed(url, &error))
}

fn request(url: &str, credentials: Credentials, servers: &Servers) -> Result<Download> {
    let Ok(Address::Http(address)) = Address::parse(url) else {
        return Err(failure(
            format!("`{}` is not a web address", shown(url)),
            "check the `source`",
        ));
    };
    let mut request = Download::new(address);
    if let Some(secret) = authorization(url, credentials, servers) {
        request.set_header("authorization", &secret).map_err(|error| failed(url, &error))?;
    }
    Ok(request)
}

fn authorization(url: &str, credentials: Credentials, servers: &Servers) -> Option<String> {
    let host = secure_host(url)?;
    match credentials {
        Credentials::Token => {
            // A `host` block says that the registry of one host is on another.
            let is_moved_here = |(_, address): &(&String, &String)| {
                secure_host(address).as_ref() == Some(&host) && url.starts_with(address.as_str())
            };
            let moved = servers.registry_addresses.iter().find(is_moved_here);
            let of_moved = moved.and_then(|(name, _)| servers.registry_tokens.get(name));
            let token = of_moved.or_else(|| servers.registry_tokens.get(&host))?;
            Some(format!("Bearer {token}"))
        }
        Credentials::Login => {
            let (user, password) = servers.logins.get(&host)?;
            Some(format!(
                "Basic {}",
                Base64::encode_string(format!("{user}:{password}").as_bytes())
            ))
        }
    }
}

/// Returns the host and the port of an address with HTTPS. Any user in it stays, so that it equals no host with a secret.
fn secure_host(url: &str) -> Option<String> {
    let authority = url.strip_prefix("https://")?.split(['/', '?', '#']).next()?;
    Some(authority.trim_suffix(":443").to_lowercase())
}

#[cfg(feature = "http")]
fn help(status: u16, url: &str, credentials: Credentials, servers: &Servers) -> String {
    let has_secret = authorization(url, credentials, servers).is_some();
    let host = secure_host(url).filter(|host| !host.contains('@'));
    match (status, credentials, host) {
        (401 | 403, ..) if has_secret => {
            "check that your credentials may read this module".to_owned()
        }
        (401 | 403, Credentials::Token, Some(host)) => {
            let name = host.replace('-', "__").replace('.', "_");
            one_line(&format!("set `TF_TOKEN_{name}`, or run `tofu login {host}`"))
        }
        (401 | 403, Credentials::Login, Some(_)) => {
            "add a login for this host to `~/.netrc`".to_owned()
        }
        (404, ..) => "check the name of the module".to_owned(),
        _ => "try again, or tell the administrator of the server".to_owned(),
    }
}

/// Resolves a reference as a browser would (RFC 3986, section 5.2). It keeps `//`, which starts a subdirectory.
pub(super) fn resolved(base: &str, reference: &str) -> String {
    // The scheme, the empty name after it, and the host.
    const ORIGIN: usize = 3;
    if reference.starts_with("https://") || reference.starts_with("http://") {
        return reference.to_owned();
    }
    let without_query = base.split('?').next().unwrap_or(base);
    let mut names: Vec<_> = without_query.split('/').collect();
    if reference.starts_with("//") {
        return format!("{}{reference}", names[0]);
    }
    names.truncate(if reference.starts_with('/') { ORIGIN } else { ORIGIN.max(names.len() - 1) });
    let mut rest = reference.trim_start_matches('/').trim_start_matches("./");
    while let Some(after) = rest.strip_prefix("../") {
        names.truncate(ORIGIN.max(names.len() - 1));
        rest = after;
    }
    format!("{}/{rest}", names.join("/"))
}

/// Like [`resolved`], for the source of a module. It is relative only if it starts like a path.
pub(super) fn resolved_source(base: &str, source: &str) -> String {
    let is_relative = ["/", "./", "../"].iter().any(|start| source.starts_with(start));
    if is_relative { resolved(base, source) } else { source.to_owned() }
}

pub(super) fn too_many_detours(url: &str) -> Box<Diagnostic> {
    let message =
        format!("`{}` is reached after more than {MAX_DETOURS} other addresses", shown(url));
    failure(message, "tell the administrator of the server")
}

fn failed(url: &str, error: &DownloadError) -> Box<Diagnostic> {
    failure(format!("`{}`: {}", shown(url), error.message()), error.help())
}

pub(super) fn shown(url: &str) -> String {
    one_line(&redact(url))
}
