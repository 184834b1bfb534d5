//! Sends a query to `PuppetDB` with the user's certificate or token.

use std::io::Read;

use strata_sources::Options;

use super::PuppetDb;
use crate::{Result, failure};

pub(super) const NEEDS_CERTIFICATE: &str =
    "pass a client certificate with `--puppetdb-cert` and `--puppetdb-key`";

/// Returns the status and the body.
#[cfg(feature = "http")]
pub(super) fn post(
    url: &str,
    query: &str,
    server: &PuppetDb,
    options: &Options,
) -> Result<(u16, Box<dyn Read>)> {
    use strata_sources::{Address, DownloadError, HttpFailure, Post};

    let Ok(Address::Http(address)) = Address::parse(url) else {
        return Err(failure("it is not a web address", "write `https://HOST:8081`"));
    };
    let may_send_token = is_private(address.request_url());
    let mut options = options.clone();
    options.ca_file.clone_from(&server.cacert);
    options.cert_file.clone_from(&server.cert);
    options.key_file.clone_from(&server.key);
    let failed = |error: DownloadError| {
        let help = match &error {
            DownloadError::Http(HttpFailure::Tls(_) | HttpFailure::Connection(_))
                if url.starts_with("https") =>
            {
                let own = if server.cert.is_some() {
                    "check that this CA has signed your certificate too"
                } else {
                    NEEDS_CERTIFICATE
                };
                format!("name Puppet's CA with `--puppetdb-cacert`, and {own}")
            }
            DownloadError::Http(HttpFailure::Protocol(_)) => {
                "port 8081 needs `https://`".to_owned()
            }
            DownloadError::Header => "check that the token is on one line".to_owned(),
            _ => error.help(),
        };
        failure(error.message(), help)
    };
    let mut post = Post::json(address, query);
    if let Some(token) = server.token.as_ref().filter(|_| server.cert.is_none() && may_send_token) {
        post.set_header("X-Authentication", token).map_err(failed)?;
        // A proxy could read a request that has no TLS.
        options.proxy_from_environment &= url.starts_with("https");
    }
    let response = post.send(&options).map_err(failed)?;
    Ok((response.status(), Box::new(response)))
}

/// Whether nobody on the way can read a request.
#[cfg(feature = "http")]
fn is_private(url: &str) -> bool {
    let Some(rest) = url.strip_prefix("http://") else { return true };
    let is_host = |host| rest.strip_prefix(host).is_some_and(|it: &str| it.starts_with([':', '/']));
    ["localhost", "127.0.0.1", "[::1]"].into_iter().any(is_host)
}

#[cfg(not(feature = "http"))]
pub(super) fn post(_: &str, _: &str, _: &PuppetDb, _: &Options) -> Result<(u16, Box<dyn Read>)> {
    let error = strata_sources::DownloadError::NotBuilt;
    Err(failure(error.message(), error.help()))
}
