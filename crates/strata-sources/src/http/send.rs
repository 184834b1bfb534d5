//! Sends one request, directly or through a proxy.

use std::io;
use std::sync::Arc;

use base64ct::{Base64, Encoding as _};
use percent_encoding::percent_decode_str;
use rustls::ClientConfig;
use ureq_proto::http::{HeaderName, HeaderValue, Request, Uri, header, request};
use url::{Position, Url};

use super::exchange::{Response, exchange};
use super::failure::HttpFailure;
use super::proxy::proxy;
use super::{body, socks};
use crate::fetch::Options;
use crate::net::{Deadline, Stream, host, resolve};
use crate::tls;

/// The state that all requests of one fetch share.
pub(super) struct Client<'a> {
    options: &'a Options,
    /// Needed for `http` too, which may redirect to `https`.
    tls: Arc<ClientConfig>,
    deadline: Deadline,
}

impl<'a> Client<'a> {
    pub(super) fn new(options: &'a Options) -> Result<Self, HttpFailure> {
        let trusted = match &options.ca_file {
            Some(path) => tls::certificates(path)
                .map_err(|why| HttpFailure::CaFile { path: path.clone(), why: why.to_string() })?,
            None => tls::system_certificates(),
        };
        let tls =
            tls::client(trusted, None).map_err(|error| HttpFailure::Tls(tls::reason(&error)))?;
        Ok(Self { options, tls: Arc::new(tls), deadline: Deadline::after(options.whole_limit) })
    }

    /// Sends a GET request on a new connection and waits for the response headers.
    ///
    /// Each of `headers` replaces a default or an earlier one with the same name.
    pub(super) fn send(
        &self,
        url: &Url,
        headers: &[(&str, Option<&str>)],
    ) -> Result<Response, HttpFailure> {
        let options = self.options;
        let proxy = if options.proxy_from_environment {
            proxy(url, |name| std::env::var(name).ok())?
        } else {
            None
        };
        let via = proxy.as_ref().map(|proxy| &proxy.url);
        // An HTTP proxy forwards plain requests itself (RFC 9112, section 3.2.2). All others are tunneled.
        let forwarder = via.filter(|proxy| url.scheme() == "http" && !is_socks(proxy));

        let target =
            format!("{}://{}", url.scheme(), &url[Position::BeforeHost..Position::AfterQuery]);
        let mut request = Request::get(Uri::try_from(target).map_err(|_| HttpFailure::BadUrl)?);
        for (name, value) in [
            (header::ACCEPT, Some("*/*")),
            (header::ACCEPT_ENCODING, Some(body::ACCEPTED)),
            // A redirect can bring credentials of its own.
            (header::AUTHORIZATION, basic_auth(url).as_deref()),
            (header::PROXY_AUTHORIZATION, forwarder.and_then(basic_auth).as_deref()),
        ] {
            request = with_header(request, name, value);
        }
        for &(name, value) in headers {
            request = with_header(request, name, value);
        }

        let deadline = Deadline::after(options.connect_limit).min(self.deadline);
        let stream = match (forwarder, via) {
            (None, Some(proxy)) => self.tunnel(proxy, url, deadline),
            _ => self.connect(forwarder.unwrap_or(url), deadline),
        };
        let mut stream = stream.map_err(|error| {
            let why = error.to_string();
            match (HttpFailure::from_io(error, options), &proxy) {
                (HttpFailure::TimedOut(_), _) if deadline < self.deadline => {
                    HttpFailure::ConnectTimedOut(options.connect_limit)
                }
                (failure @ (HttpFailure::TimedOut(_) | HttpFailure::Tls(_)), _)
                | (failure, None) => failure,
                (_, Some(proxy)) => HttpFailure::NoProxyConnection {
                    proxy: proxy.redacted(),
                    variable: proxy.variable,
                    why,
                },
            }
        })?;
        stream.set_deadline(self.deadline);
        exchange(stream, request, forwarder.is_some())
            .map_err(|error| HttpFailure::from_io(error, options))
    }

    fn connect(&self, url: &Url, deadline: Deadline) -> io::Result<Stream> {
        self.secure(Stream::connect(&resolve(host(url), port(url), deadline)?, deadline)?, url)
    }

    /// Opens a tunnel with SOCKS or with CONNECT (RFC 9110, section 9.3.6).
    fn tunnel(&self, proxy: &Url, url: &Url, deadline: Deadline) -> io::Result<Stream> {
        let mut stream = self.connect(proxy, deadline)?;
        if is_socks(proxy) {
            socks::connect(&mut stream, proxy, host(url), port(url), deadline)?;
            return self.secure(stream, url);
        }
        let request =
            Request::connect(format!("{}:{}", url.host_str().unwrap_or_default(), port(url)));
        let request =
            with_header(request, header::PROXY_AUTHORIZATION, basic_auth(proxy).as_deref());
        let response = exchange(stream, request, false)?;
        if !response.status.is_success() {
            return Err(io::Error::other(format!("it refused the tunnel ({})", response.status)));
        }
        self.secure(response.stream, url)
    }

    fn secure(&self, stream: Stream, url: &Url) -> io::Result<Stream> {
        if url.scheme() == "https" { stream.start_tls(host(url), &self.tls) } else { Ok(stream) }
    }
}

fn is_socks(proxy: &Url) -> bool {
    matches!(proxy.scheme(), "socks5" | "socks5h")
}

fn port(url: &Url) -> u16 {
    url.port_or_known_default().unwrap_or(socks::DEFAULT_PORT)
}

/// Skips invalid values, so a corrupt entity tag in the cache only costs a download.
fn with_header(
    mut request: request::Builder,
    name: impl TryInto<HeaderName>,
    value: Option<&str>,
) -> request::Builder {
    if let (Some(headers), Ok(name), Some(Ok(value))) =
        (request.headers_mut(), name.try_into(), value.map(HeaderValue::from_str))
    {
        headers.insert(name, value);
    }
    request
}

/// The decoded user name and password of a URL.
pub(super) fn credentials(url: &Url) -> Option<[Vec<u8>; 2]> {
    let parts = [url.username(), url.password().unwrap_or_default()];
    (parts != ["", ""]).then(|| parts.map(|part| percent_decode_str(part).collect()))
}

/// RFC 7617, section 2.
fn basic_auth(url: &Url) -> Option<String> {
    Some(format!("Basic {}", Base64::encode_string(&credentials(url)?.join(&b':'))))
}
