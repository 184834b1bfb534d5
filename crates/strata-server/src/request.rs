//! The head of a request (RFC 9112).

use http::StatusCode;

use crate::limits;
use crate::problem::Problem;

/// It has no `Debug`, because a header may hold the token.
pub(crate) struct Request<'b> {
    pub is_head: bool,
    pub path: &'b str,
    pub query: &'b str,
    /// Whether the connection may carry another request.
    pub is_persistent: bool,
    headers: Vec<httparse::Header<'b>>,
}

impl<'b> Request<'b> {
    pub(crate) fn parse(head: &'b [u8]) -> Result<Self, Problem> {
        let malformed = || {
            Problem::invalid("the request is not valid HTTP/1.1", "use `http://`, not `https://`")
        };
        let mut headers = [httparse::EMPTY_HEADER; limits::HEADERS];
        let mut parsed = httparse::Request::new(&mut headers);
        match parsed.parse(head) {
            Ok(httparse::Status::Complete(size)) if size <= limits::REQUEST_BYTES => {}
            Err(httparse::Error::TooManyHeaders) => return Err(too_large()),
            Ok(_) if head.len() > limits::REQUEST_BYTES => return Err(too_large()),
            _ => return Err(malformed()),
        }
        let target = parsed.path.filter(|target| target.starts_with('/')).ok_or_else(malformed)?;
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let (method, version) = (parsed.method.unwrap_or_default(), parsed.version);
        let mut request = Self {
            is_head: method == "HEAD",
            path,
            query,
            is_persistent: version == Some(1),
            headers: parsed.headers.to_vec(),
        };
        let options = request.header("connection").unwrap_or_default();
        request.is_persistent &=
            !options.split(',').any(|it| it.trim().eq_ignore_ascii_case("close"));
        if method != "GET" && !request.is_head {
            let (status, message) = (StatusCode::METHOD_NOT_ALLOWED, "the explorer is read-only");
            return Err(Problem::new(status, "serve-request", message, "use `GET` or `HEAD`"));
        }
        if request.headers("transfer-encoding").next().is_some()
            || request.headers("content-length").any(|length| length != b"0")
        {
            let problem = Problem::invalid("a request cannot have a body", "use the query instead");
            return Err(problem.with_status(StatusCode::PAYLOAD_TOO_LARGE));
        }
        Ok(request)
    }

    /// Returns a header that is given exactly once.
    pub(crate) fn header(&self, name: &str) -> Option<&'b str> {
        let mut values = self.headers(name);
        values.next().filter(|_| values.next().is_none()).and_then(|it| str::from_utf8(it).ok())
    }

    fn headers(&self, name: &str) -> impl Iterator<Item = &'b [u8]> {
        self.headers.iter().filter(move |it| it.name.eq_ignore_ascii_case(name)).map(|it| it.value)
    }
}

/// Returns the length of the first request in `bytes`, or `None` if more of it must be read.
pub(crate) fn length(bytes: &[u8]) -> Option<usize> {
    let mut headers = [httparse::EMPTY_HEADER; limits::HEADERS];
    match httparse::Request::new(&mut headers).parse(bytes) {
        Ok(httparse::Status::Complete(size)) => Some(size),
        Ok(httparse::Status::Partial) if bytes.len() <= limits::REQUEST_BYTES => None,
        _ => Some(bytes.len()),
    }
}

fn too_large() -> Problem {
    let (bytes, headers) = (limits::REQUEST_BYTES, limits::HEADERS);
    Problem::new(
        StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
        "serve-limit",
        format!("the request has more than {bytes} bytes or {headers} headers"),
        "shorten the address, or remove the cookies of this host name",
    )
}
