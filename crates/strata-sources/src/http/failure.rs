//! HTTP errors.

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use reqwest::StatusCode;

use crate::limits::MAX_REDIRECTS;
use crate::net::{self, ErrorClass};
use crate::tls;

/// The reason why an HTTP request failed.
#[derive(Debug)]
pub enum HttpFailure {
    /// The host name does not resolve.
    Dns,
    /// Nothing is listening on the port.
    Refused,
    /// The host is unreachable, or the connection broke.
    Connection(io::Error),
    /// The TLS handshake failed.
    Tls(String),
    /// Connecting timed out.
    ConnectTimedOut(Duration),
    /// The fetch as a whole timed out.
    TimedOut(Duration),
    /// Status 401 for a request without credentials.
    CredentialsMissing,
    /// Status 401 for a request with credentials.
    CredentialsRefused,
    /// Status 403.
    Forbidden,
    /// Status 404.
    NotFound,
    /// Status 5xx.
    Server(StatusCode),
    /// Any other status except 200.
    Status(StatusCode),
    /// There were more than [`MAX_REDIRECTS`] redirects.
    TooManyRedirects,
    /// The address or a redirect target is not a valid HTTP URL.
    BadUrl,
    /// The response is not valid HTTP.
    Protocol(String),
    /// The `Content-Encoding` is not supported.
    Coding(String),
    /// The body does not match its `Content-Encoding`.
    Corrupt(String),
    /// Status 407.
    Proxy,
    /// The proxy is unreachable or did not open a tunnel.
    NoProxyConnection {
        /// The proxy without user info.
        proxy: String,
        /// The environment variable that configures the proxy.
        variable: &'static str,
        /// The reason.
        why: String,
    },
    /// A proxy variable is malformed or has an unsupported scheme.
    BadProxy {
        /// The variable.
        variable: &'static str,
    },
    /// The CA file is unreadable or invalid.
    CaFile {
        /// The file.
        path: PathBuf,
        /// The reason.
        why: String,
    },
    /// The file of the client certificate or of its key is unreadable or invalid.
    ClientCertificate {
        /// The file.
        path: PathBuf,
        /// The reason.
        why: String,
    },
}

impl HttpFailure {
    pub(super) fn status(status: StatusCode, with_credentials: bool) -> HttpFailure {
        match status {
            StatusCode::UNAUTHORIZED if with_credentials => HttpFailure::CredentialsRefused,
            StatusCode::UNAUTHORIZED => HttpFailure::CredentialsMissing,
            StatusCode::FORBIDDEN => HttpFailure::Forbidden,
            StatusCode::NOT_FOUND => HttpFailure::NotFound,
            StatusCode::PROXY_AUTHENTICATION_REQUIRED => HttpFailure::Proxy,
            status if status.is_server_error() => HttpFailure::Server(status),
            status => HttpFailure::Status(status),
        }
    }

    /// Keeps no part of `error` that names the URL, whose query may be a secret.
    pub(super) fn of(error: &reqwest::Error) -> Self {
        if error.is_dns() {
            return Self::Dns;
        }
        let reason = net::root_cause(error);
        let kind = net::find::<io::Error>(error).map(io::Error::kind);
        let protocol = net::find::<hyper::Error>(error);
        let is_cut_off = kind == Some(io::ErrorKind::UnexpectedEof)
            || protocol.is_some_and(hyper::Error::is_incomplete_message);
        let is_bad_head = protocol.is_some_and(hyper::Error::is_parse);
        let is_bad_chunk =
            matches!(kind, Some(io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput));
        match net::classify(error) {
            ErrorClass::Refused => Self::Refused,
            ErrorClass::Tls(reason) => Self::Tls(reason),
            ErrorClass::Other if error.is_builder() => Self::BadUrl,
            ErrorClass::Other if is_cut_off => Self::Connection(io::Error::new(
                io::ErrorKind::UnexpectedEof,
                "the server closed the connection early",
            )),
            ErrorClass::Other if is_bad_head || is_bad_chunk => Self::Protocol(reason),
            ErrorClass::Other => {
                Self::Connection(io::Error::new(kind.unwrap_or(io::ErrorKind::Other), reason))
            }
        }
    }

    /// Unwraps an error from reading a body. Any error that is not the connection's is a decoder's.
    pub(super) fn of_body(error: io::Error) -> Self {
        error.downcast().unwrap_or_else(|error| Self::Corrupt(error.to_string()))
    }

    fn describe(&self) -> (String, String) {
        let (message, help): (String, &str) = match self {
            Self::Dns => {
                ("cannot resolve the host name".to_owned(), "check the name and your DNS settings")
            }
            Self::Refused => (
                "the connection was refused".to_owned(),
                "check the port and that the server is running",
            ),
            Self::Connection(error) => (
                format!("connection failed: {error}"),
                "check the network and whether you need a proxy",
            ),
            Self::Tls(reason) => (format!("TLS connection failed: {reason}"), tls::help(reason)),
            Self::ConnectTimedOut(limit) => (
                format!("connection timed out after {limit:?}"),
                "check the address and any firewalls, or increase the timeout",
            ),
            Self::TimedOut(limit) => {
                (format!("request timed out after {limit:?}"), "try again, or increase the timeout")
            }
            Self::CredentialsMissing => {
                ("authentication required (401)".to_owned(), "add `USER:PASSWORD@` before the host")
            }
            Self::CredentialsRefused => (
                "the server rejected the user name or password (401)".to_owned(),
                "check both, and percent-encode any special characters",
            ),
            Self::Forbidden => {
                ("access denied (403)".to_owned(), "ask the server's administrator for access")
            }
            Self::NotFound => ("not found (404)".to_owned(), "check the path"),
            Self::Server(status) => (
                format!("server error ({status})"),
                "try again later, or contact the server's administrator",
            ),
            Self::Status(status) => {
                (format!("expected status 200, got {status}"), "check the address")
            }
            Self::TooManyRedirects => {
                (format!("more than {MAX_REDIRECTS} redirects"), "use the final address directly")
            }
            Self::BadUrl => (
                "the address or a redirect target is not a valid HTTP URL".to_owned(),
                "check the address and the server's redirects",
            ),
            Self::Protocol(reason) => (
                format!("invalid HTTP response: {reason}"),
                "check that the port belongs to a web server",
            ),
            Self::Coding(coding) => (
                format!("unsupported content encoding `{coding}`"),
                "configure the server to use gzip or no compression",
            ),
            Self::Corrupt(reason) => (
                format!("cannot decompress the response: {reason}"),
                "check the file on the server",
            ),
            Self::Proxy => (
                "proxy authentication required (407)".to_owned(),
                "add `USER:PASSWORD@` before the proxy's host",
            ),
            Self::NoProxyConnection { proxy, variable, why } => (
                format!("cannot connect through the proxy `{proxy}`: {why}"),
                &format!("check `{variable}` and `NO_PROXY`"),
            ),
            Self::BadProxy { variable } => (
                format!("`{variable}` is not a valid proxy address"),
                "use `http://HOST:PORT`, `https://HOST:PORT` or `socks5://HOST:PORT`",
            ),
            Self::CaFile { path, why } => (
                format!("cannot load the CA file `{}`: {why}", path.display()),
                "specify a file of PEM certificates",
            ),
            Self::ClientCertificate { path, why } => (
                format!("cannot load the client certificate from `{}`: {why}", path.display()),
                "specify a PEM certificate and its unencrypted private key",
            ),
        };
        (message, help.to_owned())
    }
}

message_and_help!(HttpFailure);

impl std::error::Error for HttpFailure {}
