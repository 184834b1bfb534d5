//! A response, and the headers that every response has.

use std::fmt::{self, Write as _};
use std::time::Duration;

use http::StatusCode;
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimePrinter;
use strata_site::records::{self, record};
use strata_value::Value;

use crate::problem::Problem;

/// A page may load only its own style sheet, script and icon, and no script may write markup.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
    connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'; \
    require-trusted-types-for 'script'; trusted-types 'none'";

pub(crate) const HTML: &str = "text/html; charset=utf-8";

/// The answer to one request.
pub struct Response {
    status: StatusCode,
    content_type: &'static str,
    body: String,
    /// Whether the address changes when the content does.
    pub(crate) is_immutable: bool,
    pub(crate) is_persistent: bool,
    /// For a download.
    pub(crate) file_name: Option<&'static str>,
    pub(crate) time: Duration,
}

/// Leaves out the body, because its links may have the token.
impl fmt::Debug for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Response")
            .field("status", &self.status)
            .field("content_type", &self.content_type)
            .finish_non_exhaustive()
    }
}

/// Puts `prefix` before every absolute path that some HTML links to or loads, unless it `is_complete`.
///
/// Views write their links without knowing it. `maud` escapes each quote in text and in values, so
/// only an attribute can look like one.
pub(crate) fn links_below(html: &str, prefix: &str, is_complete: fn(&str) -> bool) -> String {
    let mut result = String::with_capacity(html.len());
    let mut copied = 0;
    for (at, sign) in html.match_indices("=\"/") {
        let path_start = at + sign.len() - 1;
        let is_link = [" href", " src", " action"].iter().any(|name| html[..at].ends_with(name));
        if is_link && !is_complete(&html[path_start..]) {
            result.extend([&html[copied..path_start], prefix]);
            copied = path_start;
        }
    }
    result + &html[copied..]
}

impl Response {
    /// The HTTP status.
    pub fn status(&self) -> u16 {
        self.status.as_u16()
    }

    /// The media type of the body.
    pub fn content_type(&self) -> &str {
        self.content_type
    }

    /// The body, even if the request was `HEAD`.
    pub fn body(&self) -> &str {
        &self.body
    }

    /// Returns the status line and the headers, with the empty line after them.
    pub fn head(&self) -> String {
        let mut text = format!("HTTP/1.1 {}\r\n", self.status);
        for (name, value) in self.headers() {
            let _ = write!(text, "{name}: {value}\r\n");
        }
        text + "\r\n"
    }

    pub(crate) fn with_links_below(mut self, prefix: &str) -> Self {
        if self.content_type == HTML && !prefix.is_empty() {
            self.body = links_below(&self.body, prefix, |_| false);
        }
        self
    }

    pub(crate) fn into_http(self) -> http::Response<String> {
        let mut response = http::Response::builder().status(self.status);
        for (name, value) in self.headers() {
            response = response.header(name, value);
        }
        response.body(self.body).expect("no header has text from outside")
    }

    fn headers(&self) -> Vec<(&'static str, String)> {
        let mut headers = Vec::new();
        let mut header =
            |name, value: &dyn std::fmt::Display| headers.push((name, value.to_string()));
        if let Ok(date) = DateTimePrinter::new().timestamp_to_rfc9110_string(&Timestamp::now()) {
            header("Date", &date);
        }
        header("Content-Type", &self.content_type);
        header("Content-Length", &self.body.len());
        let cache = if self.is_immutable { "max-age=31536000, immutable" } else { "no-store" };
        header("Cache-Control", &cache);
        header("Content-Security-Policy", &POLICY);
        header("Cross-Origin-Opener-Policy", &"same-origin");
        header("Cross-Origin-Resource-Policy", &"same-origin");
        header("Referrer-Policy", &"no-referrer");
        header("X-Content-Type-Options", &"nosniff");
        header("Server-Timing", &format_args!("total;dur={:.2}", self.time.as_secs_f64() * 1e3));
        if let Some(name) = self.file_name {
            header("Content-Disposition", &format_args!("attachment; filename=\"{name}.csv\""));
        }
        match self.status {
            StatusCode::UNAUTHORIZED => header("WWW-Authenticate", &r#"Basic realm="Strata""#),
            StatusCode::METHOD_NOT_ALLOWED => header("Allow", &"GET, HEAD"),
            StatusCode::SERVICE_UNAVAILABLE => header("Retry-After", &1),
            _ => {}
        }
        if !self.is_persistent {
            header("Connection", &"close");
        }
        headers
    }

    pub(crate) fn new(status: StatusCode, content_type: &'static str, body: String) -> Self {
        Self {
            status,
            content_type,
            body,
            is_immutable: false,
            is_persistent: false,
            file_name: None,
            time: Duration::ZERO,
        }
    }

    pub(crate) fn json(status: StatusCode, value: &Value) -> Self {
        Self::new(status, "application/json", records::json(value) + "\n")
    }

    pub(crate) fn error(problem: &Problem) -> Self {
        Self::json(problem.status, &record([("error", problem.record())]))
    }
}
