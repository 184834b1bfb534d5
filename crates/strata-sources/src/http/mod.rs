//! Requests to web servers.
//!
//! `reqwest` speaks the protocol. This module has the rules in which Strata follows curl and Go
//! instead: the choice of a proxy, the credentials that follow a redirect, and content encodings.

mod body;
mod client;
mod failure;
#[cfg(feature = "s3")]
mod pool;
mod post;
mod proxy;
mod response;
mod tunnel;

use std::io::{Read as _, Write};

use reqwest::{StatusCode, header};
use url::Url;

use crate::address::HttpAddress;
use crate::download::DownloadError;
use crate::fetch::{Entry, FetchError, Options};
use crate::limits::MAX_REDIRECTS;

use client::Client;
pub use failure::HttpFailure;
#[cfg(feature = "s3")]
pub(crate) use pool::Pool;
pub use post::Post;
pub use response::HttpResponse;
use response::Response;

const BUFFER_BYTES: usize = 128 * 1024;

pub(crate) enum Outcome {
    New { entry: Entry, cacheable: bool },
    NotModified(Entry),
    Refused { failure: HttpFailure, server_message: Option<String> },
}

/// Fetches a document, or revalidates the cached copy. `name` is the redacted address.
pub(crate) fn get(
    name: &str,
    address: &HttpAddress,
    cached: Option<Entry>,
    options: &Options,
) -> Result<Outcome, FetchError> {
    let failed = |failure| FetchError::Http { name: name.to_owned(), failure };
    let cached = cached.filter(|entry| entry.etag.is_some());
    let cached_etag = cached.as_ref().and_then(|entry| entry.etag.as_deref());
    let authorization = address.authorization();
    let send = |client: &Client<'_>, url: &Url, is_first_host| {
        let mut headers = Vec::new();
        if let Some(etag) = cached_etag {
            headers.push(("if-none-match", etag));
        }
        if is_first_host {
            headers.extend(private_headers(authorization.as_deref(), &[]));
        }
        client.send(url, &headers, None)
    };
    let response = follow_redirects(address, options, send).map_err(failed)?;
    match (response.status(), cached) {
        (StatusCode::OK, _) => {}
        (StatusCode::NOT_MODIFIED, Some(entry)) => return Ok(Outcome::NotModified(entry)),
        (status, _) => {
            return Ok(Outcome::Refused {
                failure: HttpFailure::status(status, authorization.is_some()),
                server_message: body::server_message(response, address),
            });
        }
    }
    let etag = response.header(&header::ETAG).map(str::to_owned);
    // RFC 9111, section 5.2.2.5.
    let cacheable = !response.list(&header::CACHE_CONTROL).iter().any(|it| it == "no-store");
    let limit = options.max_bytes;
    let content = body::read(response, limit).map_err(failed)?;
    if content.is_empty() {
        return Err(FetchError::Empty { name: name.to_owned() });
    }
    if content.len() as u64 > limit {
        return Err(FetchError::TooLarge { name: name.to_owned(), limit });
    }
    Ok(Outcome::New { entry: Entry { etag, content }, cacheable })
}

/// Streams a body into `out`, without decoding it.
pub(crate) fn download(
    address: &HttpAddress,
    extra: &[(String, String)],
    out: &mut dyn Write,
    options: &Options,
) -> Result<(), DownloadError> {
    let authorization = address.authorization();
    let mut first_port = None;
    let mut is_trusted = true;
    let send = |client: &Client<'_>, url: &Url, is_first_host| {
        // Default ports are `None`, so a redirect from `http` to `https` keeps the credentials.
        is_trusted &= is_first_host && *first_port.get_or_insert(url.port()) == url.port();
        let mut headers = vec![("accept-encoding", "identity")];
        if is_trusted {
            headers.extend(private_headers(authorization.as_deref(), extra));
        }
        client.send(url, &headers, None)
    };
    let mut response = follow_redirects(address, options, send).map_err(DownloadError::Http)?;
    if response.status() != StatusCode::OK {
        let with_credentials = is_trusted && authorization.is_some();
        return Err(DownloadError::Http(HttpFailure::status(response.status(), with_credentials)));
    }
    response.limit_only_pauses();
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        match response.read(&mut buffer) {
            Ok(0) => return Ok(()),
            Ok(length) => out.write_all(&buffer[..length]).map_err(DownloadError::Write)?,
            Err(error) => return Err(DownloadError::Http(HttpFailure::of_body(error))),
        }
    }
}

/// Follows only those redirects that the credentials may follow, and returns the last response.
pub(crate) fn get_from_one_server(
    address: &HttpAddress,
    extra: &[(String, String)],
    options: &Options,
) -> Result<HttpResponse, HttpFailure> {
    let client = Client::new(options)?;
    let authorization = address.authorization();
    let headers: Vec<_> = private_headers(authorization.as_deref(), extra).collect();
    let mut url = Url::parse(address.request_url()).map_err(|_| HttpFailure::BadUrl)?;
    for _ in 0..=MAX_REDIRECTS {
        let response = client.send(&url, &headers, None)?;
        match redirect_target(&response, &url)? {
            Some(next) if stays_on_host(&url, &next) && next.port() == url.port() => url = next,
            _ => return HttpResponse::new(response, &url),
        }
    }
    Err(HttpFailure::TooManyRedirects)
}

/// The headers that only the server named by the user may see.
fn private_headers<'a>(
    authorization: Option<&'a str>,
    extra: &'a [(String, String)],
) -> impl Iterator<Item = (&'a str, &'a str)> {
    let extra = extra.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    authorization.map(|value| ("authorization", value)).into_iter().chain(extra)
}

/// Tells `send` whether it may send credentials: only to the first host, and never after a redirect
/// from `https` to `http`.
fn follow_redirects(
    address: &HttpAddress,
    options: &Options,
    mut send: impl FnMut(&Client<'_>, &Url, bool) -> Result<Response, HttpFailure>,
) -> Result<Response, HttpFailure> {
    let client = Client::new(options)?;
    let mut url = Url::parse(address.request_url()).map_err(|_| HttpFailure::BadUrl)?;
    let mut is_first_host = true;
    for _ in 0..=MAX_REDIRECTS {
        let response = send(&client, &url, is_first_host)?;
        let Some(next) = redirect_target(&response, &url)? else { return Ok(response) };
        is_first_host &= stays_on_host(&url, &next);
        url = next;
    }
    Err(HttpFailure::TooManyRedirects)
}

fn redirect_target(response: &Response, url: &Url) -> Result<Option<Url>, HttpFailure> {
    let Some(location) = response.redirect() else { return Ok(None) };
    match url.join(&location) {
        Ok(next) if matches!(next.scheme(), "http" | "https") => Ok(Some(next)),
        _ => Err(HttpFailure::BadUrl),
    }
}

/// After a redirect from `https` to `http`, anyone on the way can answer for the host.
fn stays_on_host(url: &Url, next: &Url) -> bool {
    let is_downgrade = url.scheme() == "https" && next.scheme() == "http";
    !is_downgrade && next.host_str() == url.host_str()
}
