//! Fetches documents with HTTP/1.1 GET requests.
//!
//! This builds on `ureq-proto`, the protocol core of `ureq`. `ureq` itself tunnels plain `http` through
//! proxies with CONNECT, which many of them allow only for port 443. The async clients need a runtime and
//! several times as many crates.

mod body;
mod exchange;
mod failure;
mod proxy;
mod send;
mod socks;

use std::io::Write;

use ureq_proto::http::{HeaderMap, StatusCode, header};
use url::Url;

use crate::address::HttpAddress;
use crate::download::DownloadError;
use crate::fetch::{Entry, FetchError, Options};
use crate::limits::MAX_REDIRECTS;
use crate::net::Deadline;

use exchange::{BUFFER_BYTES, Response};
pub use failure::HttpFailure;
use send::Client;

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
    let etag = cached.as_ref().and_then(|entry| entry.etag.as_deref());
    let send = |client: &Client<'_>, url: &Url, is_first_host| {
        let authorization = address.authorization().filter(|_| is_first_host);
        client.send(url, &[("authorization", authorization.as_deref()), ("if-none-match", etag)])
    };
    let mut response = follow_redirects(address, options, send).map_err(failed)?;
    let limit =
        if response.status == StatusCode::OK { options.max_bytes } else { body::MAX_ERROR_BYTES };
    let body =
        response.read_body(limit).map_err(|error| failed(HttpFailure::from_io(error, options)))?;
    let Response { status, headers, .. } = response;
    match (status, cached) {
        (StatusCode::OK, _) => {}
        (StatusCode::NOT_MODIFIED, Some(entry)) => return Ok(Outcome::NotModified(entry)),
        _ => {
            return Ok(Outcome::Refused {
                failure: HttpFailure::status(status, address.authorization().is_some()),
                server_message: body::server_message(&headers, body, address),
            });
        }
    }
    let too_large = || FetchError::TooLarge { name: name.to_owned(), limit };
    if body.len() as u64 > limit {
        return Err(too_large());
    }
    let content = body::decode(&headers, body, limit).map_err(failed)?;
    if content.is_empty() {
        return Err(FetchError::Empty { name: name.to_owned() });
    }
    if content.len() as u64 > limit {
        return Err(too_large());
    }
    let etag = headers.get(header::ETAG).and_then(|tag| tag.to_str().ok()).map(str::to_owned);
    Ok(Outcome::New { entry: Entry { etag, content }, cacheable: is_cacheable(&headers) })
}

/// Streams a body into `out`, without decoding it.
pub(crate) fn download(
    address: &HttpAddress,
    extra: &[(String, String)],
    out: &mut dyn Write,
    options: &Options,
) -> Result<(), DownloadError> {
    let authorization = address.authorization();
    let (mut first_port, mut is_trusted) = (None, true);
    let send = |client: &Client<'_>, url: &Url, is_first_host| {
        // Default ports are `None`, so a redirect from `http` to `https` keeps the credentials.
        is_trusted &= is_first_host && *first_port.get_or_insert(url.port()) == url.port();
        let mut headers = vec![("accept-encoding", Some("identity"))];
        if is_trusted {
            headers.push(("authorization", authorization.as_deref()));
            headers.extend(extra.iter().map(|(name, value)| (&**name, Some(&**value))));
        }
        client.send(url, &headers)
    };
    let mut response = follow_redirects(address, options, send).map_err(DownloadError::Http)?;
    if response.status != StatusCode::OK {
        let with_credentials = is_trusted && authorization.is_some();
        return Err(DownloadError::Http(HttpFailure::status(response.status, with_credentials)));
    }
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        response.stream.set_deadline(Deadline::after(options.whole_limit));
        match response.read_part(&mut buffer) {
            Ok(0) => return Ok(()),
            Ok(length) => out.write_all(&buffer[..length]).map_err(DownloadError::Write)?,
            Err(error) => return Err(DownloadError::Http(HttpFailure::from_io(error, options))),
        }
    }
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
        let Some(next) = redirect(&response, &url).transpose()? else { return Ok(response) };
        let is_downgrade = url.scheme() == "https" && next.scheme() == "http";
        is_first_host &= !is_downgrade && next.host_str() == url.host_str();
        url = next;
    }
    Err(HttpFailure::TooManyRedirects)
}

/// RFC 9110, section 15.4.
fn redirect(response: &Response, url: &Url) -> Option<Result<Url, HttpFailure>> {
    if !matches!(response.status.as_u16(), 301 | 302 | 303 | 307 | 308) {
        return None;
    }
    let location = response.headers.get(header::LOCATION)?;
    let next = location.to_str().ok().and_then(|location| url.join(location).ok());
    Some(next.filter(|next| matches!(next.scheme(), "http" | "https")).ok_or(HttpFailure::BadUrl))
}

/// RFC 9111, section 5.2.2.5.
fn is_cacheable(headers: &HeaderMap) -> bool {
    !headers
        .get_all(header::CACHE_CONTROL)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .any(|value| value.split(',').any(|part| part.trim().eq_ignore_ascii_case("no-store")))
}
