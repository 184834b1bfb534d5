//! The head of a request (RFC 9112).

use http::request::Parts;
use http::{Method, StatusCode, Version};
use percent_encoding::percent_encode_byte;

use crate::limits;
use crate::problem::Problem;

/// A `GET` or `HEAD` within the limits. It has no `Debug`, because a header may hold the token.
pub(crate) struct Request(Parts);

/// Marks a request of the user who runs the server.
#[derive(Clone, Copy)]
pub(crate) struct FromOwner;

impl Request {
    pub(crate) fn new(head: Parts) -> Result<Self, Problem> {
        // `hyper` does not keep the bytes, so the size is that of the head written out again.
        let mut size = head.uri.to_string().len() + "GET  HTTP/1.1\r\n\r\n".len();
        for (name, value) in &head.headers {
            size += name.as_str().len() + value.len() + ": \r\n".len();
        }
        if size > limits::REQUEST_BYTES || head.headers.len() > limits::HEADERS {
            return Err(too_large());
        }
        if head.method != Method::GET && head.method != Method::HEAD {
            let status = StatusCode::METHOD_NOT_ALLOWED;
            let message = "the explorer is read-only";
            return Err(Problem::new(status, "serve-request", message, "use `GET` or `HEAD`"));
        }
        if !head.uri.path().starts_with('/') {
            return Err(malformed());
        }
        if head.headers.contains_key("transfer-encoding")
            || head.headers.get_all("content-length").iter().any(|length| length != "0")
        {
            let problem = Problem::invalid("a request cannot have a body", "use the query instead");
            return Err(problem.with_status(StatusCode::PAYLOAD_TOO_LARGE));
        }
        Ok(Self(head))
    }

    pub(crate) fn is_from_owner(&self) -> bool {
        self.0.extensions.get::<FromOwner>().is_some()
    }

    pub(crate) fn path(&self) -> &str {
        self.0.uri.path()
    }

    pub(crate) fn query(&self) -> &str {
        self.0.uri.query().unwrap_or_default()
    }

    /// Returns the first parameter of the query that has this name.
    pub(crate) fn parameter(&self, name: &str) -> Option<String> {
        let mut parameters = form_urlencoded::parse(self.query().as_bytes());
        let (_, value) = parameters.find(|(given, _)| given == name)?;
        Some(value.into_owned())
    }

    /// The host and port that the request is for. A target that is a whole URL overrides the header,
    /// which is still required (RFC 9112, 3.2 and 3.2.2).
    pub(crate) fn authority(&self) -> Option<&str> {
        let header = self.header("host")?;
        Some(self.0.uri.authority().map_or(header, |authority| authority.as_str()))
    }

    /// Whether the connection may carry another request.
    pub(crate) fn is_persistent(&self) -> bool {
        let mut options = self.header("connection").unwrap_or_default().split(',');
        self.0.version == Version::HTTP_11
            && !options.any(|option| option.trim().eq_ignore_ascii_case("close"))
    }

    /// Returns a header that is given exactly once.
    pub(crate) fn header(&self, name: &str) -> Option<&str> {
        let mut values = self.0.headers.get_all(name).iter();
        match (values.next(), values.next()) {
            (Some(value), None) => str::from_utf8(value.as_bytes()).ok(),
            _ => None,
        }
    }
}

/// Parses a request that does not come from a connection, with the parser that `hyper` uses.
pub(crate) fn parse(bytes: &[u8]) -> Result<Parts, Problem> {
    let bytes = TargetEscaper::default().escape(bytes);
    let mut headers = [httparse::EMPTY_HEADER; limits::HEADERS];
    let mut parsed = httparse::Request::new(&mut headers);
    match parsed.parse(&bytes) {
        Ok(httparse::Status::Complete(_)) => {}
        Err(httparse::Error::TooManyHeaders) => return Err(too_large()),
        Ok(httparse::Status::Partial) if bytes.len() > limits::REQUEST_BYTES => {
            return Err(too_large());
        }
        _ => return Err(malformed()),
    }
    let mut request = http::Request::builder()
        .method(parsed.method.unwrap_or_default())
        .uri(parsed.path.unwrap_or_default())
        .version(if parsed.version == Some(1) { Version::HTTP_11 } else { Version::HTTP_10 });
    for header in parsed.headers {
        request = request.header(header.name, header.value);
    }
    Ok(request.body(()).map_err(|_| malformed())?.into_parts().0)
}

/// Percent-encodes the characters that `hyper` refuses in a target, but `curl` sends as they were
/// typed: `?where=facts.role=="db"` becomes `?where=facts.role==%22db%22`.
///
/// No request has a body, so the first line after an empty one is always a request line.
#[derive(Default)]
pub(crate) struct TargetEscaper {
    is_in_headers: bool,
    line_has_text: bool,
}

impl TargetEscaper {
    /// Takes the next bytes of a connection.
    pub(crate) fn escape(&mut self, bytes: &[u8]) -> Vec<u8> {
        let mut escaped = Vec::with_capacity(bytes.len());
        for &byte in bytes {
            match byte {
                // A line with text is followed by headers, and an empty one by the next request.
                b'\n' => self.is_in_headers = std::mem::take(&mut self.line_has_text),
                b'\r' => {}
                _ => self.line_has_text = true,
            }
            if !self.is_in_headers && b"\"<>`".contains(&byte) {
                escaped.extend_from_slice(percent_encode_byte(byte).as_bytes());
            } else {
                escaped.push(byte);
            }
        }
        escaped
    }
}

fn malformed() -> Problem {
    Problem::invalid("the request is not valid HTTP/1.1", "use `http://`, not `https://`")
}

fn too_large() -> Problem {
    let bytes = limits::REQUEST_BYTES;
    let headers = limits::HEADERS;
    Problem::new(
        StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
        "serve-limit",
        format!("the request has more than {bytes} bytes or {headers} headers"),
        "shorten the address, or remove the cookies of this host name",
    )
}
