//! A response whose body is read with blocking calls, within a time limit.

use std::fmt;
use std::io::{self, Read};
use std::sync::Arc;
use std::time::{Duration, Instant};

use hyper::body::Bytes;
use percent_encoding::{CONTROLS, percent_encode};
use reqwest::StatusCode;
use reqwest::header::{self, HeaderMap, HeaderName};
use url::Url;

use super::body;
use super::failure::HttpFailure;
use crate::runtime::Runtime;

/// An answer of any status. Reading decompresses the body as it arrives, and fails if the body is
/// cut off. The caller limits its size.
pub struct HttpResponse {
    status: u16,
    redirected_to: Option<String>,
    headers: HeaderMap,
    body: Box<dyn Read + Send>,
}

impl HttpResponse {
    /// `url` is that of the request.
    pub(super) fn new(mut response: Response, url: &Url) -> Result<Self, HttpFailure> {
        let target = response.redirect().and_then(|location| url.join(&location).ok());
        response.limit_only_pauses();
        Ok(Self {
            status: response.status().as_u16(),
            redirected_to: target.map(|url| url.origin().ascii_serialization()),
            headers: response.inner.headers().clone(),
            body: body::decoded(response)?,
        })
    }

    /// Returns the HTTP status.
    pub fn status(&self) -> u16 {
        self.status
    }

    /// Returns the first header with a name, if it is text.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }

    /// For a redirect, returns the scheme, host and port of its target. The rest may have a secret.
    pub fn redirected_to(&self) -> Option<&str> {
        self.redirected_to.as_deref()
    }
}

impl Read for HttpResponse {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.body.read(buffer)
    }
}

impl fmt::Debug for HttpResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "HttpResponse({})", self.status)
    }
}

/// Reading yields the body as it was sent. Each `io::Error` holds an [`HttpFailure`].
pub(super) struct Response {
    inner: reqwest::Response,
    /// The rest of the last chunk.
    unread: Bytes,
    runtime: Arc<Runtime>,
    /// The start of the fetch, or `None` if `limit` applies to each read.
    start: Option<Instant>,
    limit: Duration,
}

impl Response {
    pub(super) fn new(
        inner: reqwest::Response,
        runtime: Arc<Runtime>,
        start: Instant,
        limit: Duration,
    ) -> Self {
        Self { inner, unread: Bytes::new(), runtime, start: Some(start), limit }
    }

    /// Allows the body any time, as long as data keeps arriving.
    pub(super) fn limit_only_pauses(&mut self) {
        self.start = None;
    }

    pub(super) fn status(&self) -> StatusCode {
        self.inner.status()
    }

    pub(super) fn header(&self, name: &HeaderName) -> Option<&str> {
        self.inner.headers().get(name)?.to_str().ok()
    }

    /// Returns the items of a comma-separated header, in lower case.
    pub(super) fn list(&self, name: &HeaderName) -> Vec<String> {
        let values = self.inner.headers().get_all(name).iter();
        let items =
            values.filter_map(|value| value.to_str().ok()).flat_map(|value| value.split(','));
        items.map(|item| item.trim().to_ascii_lowercase()).collect()
    }

    /// Returns the target of a redirect (RFC 9110, section 15.4). Like curl and Go, it escapes
    /// bytes outside of ASCII, which nginx sends as they are in its configuration.
    pub(super) fn redirect(&self) -> Option<String> {
        if !matches!(self.status().as_u16(), 301 | 302 | 303 | 307 | 308) {
            return None;
        }
        let location = self.inner.headers().get(header::LOCATION)?;
        Some(percent_encode(location.as_bytes(), CONTROLS).to_string())
    }

    fn next_chunk(&mut self) -> Result<Option<Bytes>, HttpFailure> {
        let elapsed = self.start.map_or(Duration::ZERO, |start| start.elapsed());
        // A timeout does not fire while data is ready, so a fast server could exceed it forever.
        let time_left = self.limit.checked_sub(elapsed).ok_or(HttpFailure::TimedOut(self.limit))?;
        let chunk = async { tokio::time::timeout(time_left, self.inner.chunk()).await };
        match self.runtime.block_on(chunk) {
            Ok(chunk) => chunk.map_err(|error| HttpFailure::of(&error)),
            Err(_elapsed) => Err(HttpFailure::TimedOut(self.limit)),
        }
    }
}

impl Read for Response {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.unread.is_empty() {
            match self.next_chunk().map_err(io::Error::other)? {
                Some(chunk) => self.unread = chunk,
                None => return Ok(0),
            }
        }
        let length = buffer.len().min(self.unread.len());
        buffer[..length].copy_from_slice(&self.unread.split_to(length));
        Ok(length)
    }
}
