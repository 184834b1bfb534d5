//! One request and its response. `ureq-proto` does the parsing and framing; this moves the bytes.

use std::io::{self, Read as _};

use ureq_proto::BodyMode;
use ureq_proto::client::state::RecvBody;
use ureq_proto::client::{Call, RecvResponseResult, SendRequestResult};
use ureq_proto::http::{HeaderMap, StatusCode, Version, header, request};

use crate::net::{Stream, closed, invalid};

/// Limits input that the parser cannot consume yet, such as incomplete headers.
const MAX_PENDING_BYTES: usize = 512 * 1024;

/// Fits the longest URL that the `http` crate accepts.
pub(super) const BUFFER_BYTES: usize = 128 * 1024;

/// A response whose body has not been read yet.
pub(super) struct Response {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub stream: Stream,
    pending: Vec<u8>,
    body: Option<Call<RecvBody>>,
}

/// Sends a request without a body. `absolute_form` puts the full URL in the request line, for a proxy.
pub(super) fn exchange(
    mut stream: Stream,
    mut request: request::Builder,
    absolute_form: bool,
) -> io::Result<Response> {
    if request.headers_ref().is_some_and(|headers| !headers.contains_key(header::USER_AGENT)) {
        request = request.header(header::USER_AGENT, concat!("strata/", env!("CARGO_PKG_VERSION")));
    }
    let mut call = Call::new(request.body(()).map_err(invalid)?).map_err(invalid)?;
    call.absolute_form(absolute_form);
    let mut call = call.proceed();
    let mut buffer = vec![0; BUFFER_BYTES];
    while !call.can_proceed() {
        let length = call.write(&mut buffer).map_err(invalid)?;
        stream.send(&buffer[..length])?;
    }
    let Some(SendRequestResult::RecvResponse(mut call)) = call.proceed().map_err(invalid)? else {
        return Err(invalid("the request needs a body"));
    };
    let mut pending = Vec::new();
    // The parser consumes 1xx responses without returning them (RFC 9110, section 15.2).
    let head = loop {
        let (consumed, response) = call.try_response(&pending, false).map_err(invalid)?;
        pending.drain(..consumed);
        if let Some(response) = response {
            break response.into_parts().0;
        }
        if consumed == 0 && !fill(&mut stream, &mut pending)? {
            return Err(closed());
        }
    };
    let body = match call.proceed() {
        Some(RecvResponseResult::RecvBody(body)) => Some(body),
        _ => None,
    };
    // RFC 9112, section 6.1. The parser would return the chunk sizes as part of the document.
    if head.version == Version::HTTP_10
        && head.headers.contains_key(header::TRANSFER_ENCODING)
        && body.is_some()
    {
        return Err(invalid("HTTP/1.0 does not allow `Transfer-Encoding`"));
    }
    Ok(Response { status: head.status, headers: head.headers, stream, pending, body })
}

impl Response {
    /// Reads the body, stopping as soon as it exceeds `limit` bytes.
    pub(super) fn read_body(&mut self, limit: u64) -> io::Result<Vec<u8>> {
        let (mut body, mut buffer) = (Vec::new(), vec![0; BUFFER_BYTES]);
        while body.len() as u64 <= limit
            && let length @ 1.. = self.read_part(&mut buffer)?
        {
            body.extend_from_slice(&buffer[..length]);
        }
        Ok(body)
    }

    /// Reads the next bytes of the body (RFC 9112, section 6.3). Returns 0 at its end.
    pub(super) fn read_part(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let Some(call) = &mut self.body else { return Ok(0) };
        let until_close = matches!(call.body_mode(), BodyMode::CloseDelimited);
        call.stop_on_chunk_boundary(true);
        while until_close || !call.can_proceed() {
            if call.is_on_chunk_boundary() {
                strip_chunk_extensions(&mut self.pending);
            }
            let (consumed, produced) = call.read(&self.pending, buffer).map_err(invalid)?;
            self.pending.drain(..consumed);
            if produced > 0 {
                return Ok(produced);
            }
            if consumed == 0 && !fill(&mut self.stream, &mut self.pending)? {
                return if until_close { Ok(0) } else { Err(closed()) };
            }
        }
        Ok(0)
    }
}

/// Clients must ignore extensions (RFC 9112, section 7.1.1), but the parser rejects lines over 20 bytes.
fn strip_chunk_extensions(pending: &mut Vec<u8>) {
    if let Some(end) = pending.iter().position(|byte| b"\r\n".contains(byte))
        && let Some(start) = pending[..end].iter().position(|byte| *byte == b';')
    {
        pending.drain(start..end);
    }
}

/// Reads more input. Returns `false` at the end of the stream.
fn fill(stream: &mut Stream, pending: &mut Vec<u8>) -> io::Result<bool> {
    if pending.len() > MAX_PENDING_BYTES {
        return Err(invalid("the headers are too large"));
    }
    let mut buffer = [0; 16 * 1024];
    let length = stream.read(&mut buffer)?;
    pending.extend_from_slice(&buffer[..length]);
    Ok(length > 0)
}
