//! Decompresses response bodies (RFC 9110, section 8.4) and extracts error messages from them.

use std::io::{self, Read};

use flate2::read::{DeflateDecoder, MultiGzDecoder, ZlibDecoder};
use ureq_proto::http::header::{self, HeaderMap};

use super::failure::HttpFailure;
use crate::address::HttpAddress;

const MAX_MESSAGE_CHARS: usize = 200;

pub(super) const MAX_ERROR_BYTES: u64 = 64 * 1024;

/// The value of `Accept-Encoding`.
pub(super) const ACCEPTED: &str = "gzip, deflate";

/// Undoes the `Content-Encoding`. Stops at `limit + 1` bytes, so the caller can detect an oversized
/// body.
pub(super) fn decode(
    headers: &HeaderMap,
    body: Vec<u8>,
    limit: u64,
) -> Result<Vec<u8>, HttpFailure> {
    let values = headers.get_all(header::CONTENT_ENCODING).iter();
    let listed = values.filter_map(|value| value.to_str().ok()).flat_map(|value| value.split(','));
    let codings: Vec<String> = listed.map(|coding| coding.trim().to_ascii_lowercase()).collect();
    // The header lists encodings in the order they were applied.
    codings.iter().rev().try_fold(body, |body, coding| {
        let decoded = match coding.as_str() {
            "" | "identity" => return Ok(body),
            "gzip" | "x-gzip" => read(MultiGzDecoder::new(&*body), limit),
            "deflate" if is_zlib(&body) => read(ZlibDecoder::new(&*body), limit),
            // Some servers omit the zlib wrapper (RFC 9110, section 8.4.1.2).
            "deflate" => read(DeflateDecoder::new(&*body), limit),
            _ => return Err(HttpFailure::Coding(coding.clone())),
        };
        decoded.map_err(|error| HttpFailure::Corrupt(error.to_string()))
    })
}

fn read(decoder: impl Read, limit: u64) -> io::Result<Vec<u8>> {
    let mut content = Vec::new();
    decoder.take(limit.saturating_add(1)).read_to_end(&mut content)?;
    Ok(content)
}

/// Checks the compression method and the header checksum (RFC 1950, section 2.2).
fn is_zlib(body: &[u8]) -> bool {
    matches!(body, [method, flags, ..] if method & 0x0f == 8 && u16::from_be_bytes([*method, *flags]) % 31 == 0)
}

/// Returns the first line of a plain text or JSON body, unless it echoes a secret from the address.
/// The first line of HTML or XML would be useless.
pub(super) fn server_message(
    headers: &HeaderMap,
    body: Vec<u8>,
    address: &HttpAddress,
) -> Option<String> {
    let body = decode(headers, body, MAX_ERROR_BYTES).ok()?;
    let text = String::from_utf8_lossy(&body);
    let line = text.lines().map(str::trim).find(|line| !line.is_empty())?;
    let kind =
        headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or("text");
    let is_readable = kind.starts_with("text") || kind.contains("json");
    if !is_readable
        || line.starts_with('<')
        || address.secrets().any(|secret| line.contains(&*secret))
    {
        return None;
    }
    let mut shown: String =
        line.chars().filter(|c| !c.is_control()).take(MAX_MESSAGE_CHARS).collect();
    if line.chars().count() > MAX_MESSAGE_CHARS {
        shown.push('…');
    }
    Some(shown)
}
