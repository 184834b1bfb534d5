//! Decompresses response bodies (RFC 9110, section 8.4) and extracts error messages from them.

use std::io::{self, Cursor, Read};

use flate2::read::{DeflateDecoder, MultiGzDecoder, ZlibDecoder};
use reqwest::header;

use super::failure::HttpFailure;
use super::response::Response;
use crate::address::HttpAddress;

const MAX_MESSAGE_CHARS: usize = 200;

const MAX_ERROR_BYTES: u64 = 64 * 1024;

/// The compressions of one body. More are an error, as in curl, because each takes memory to undo.
const MAX_COMPRESSIONS: usize = 5;

/// The value of `Accept-Encoding`.
pub(super) const ACCEPTED: &str = "gzip, deflate";

/// The other compressions in IANA's registry of content codings, and common unregistered ones.
const UNSUPPORTED: &str =
    "aes128gcm br bzip2 compress dcb dcz exi lzma pack200-gzip x-compress xz zstd";

/// Returns a reader that undoes the `Content-Encoding` as the body arrives.
///
/// Like Go, it ignores a name that is not a compression. Object stores return whatever the uploader
/// set, such as `utf-8` or `aws-chunked`.
pub(super) fn decoded(response: Response) -> Result<Box<dyn Read + Send>, HttpFailure> {
    let mut codings = response.list(&header::CONTENT_ENCODING);
    if let Some(coding) = codings.iter().find(|it| UNSUPPORTED.split(' ').any(|name| name == *it)) {
        return Err(HttpFailure::Coding(coding.clone()));
    }
    codings.retain(|coding| matches!(coding.as_str(), "gzip" | "x-gzip" | "deflate"));
    if codings.len() > MAX_COMPRESSIONS {
        let reason = format!("it is compressed more than {MAX_COMPRESSIONS} times");
        return Err(HttpFailure::Corrupt(reason));
    }
    let mut body: Box<dyn Read + Send> = Box::new(response);
    // The header lists encodings in the order they were applied.
    for coding in codings.iter().rev() {
        body = match coding.as_str() {
            "deflate" => inflated(body).map_err(HttpFailure::of_body)?,
            _ => Box::new(MultiGzDecoder::new(body)),
        };
    }
    Ok(body)
}

/// Reads the decoded body. Stops at `limit + 1` bytes, so the caller can detect an oversized one.
pub(super) fn read(response: Response, limit: u64) -> Result<Vec<u8>, HttpFailure> {
    let mut content = Vec::new();
    let mut body = decoded(response)?.take(limit.saturating_add(1));
    body.read_to_end(&mut content).map_err(HttpFailure::of_body)?;
    Ok(content)
}

/// Some servers omit the zlib wrapper of `deflate` (RFC 9110, section 8.4.1.2).
fn inflated(mut body: Box<dyn Read + Send>) -> io::Result<Box<dyn Read + Send>> {
    let mut start = Vec::new();
    body.by_ref().take(2).read_to_end(&mut start)?;
    let has_wrapper = is_zlib(&start);
    let body = Cursor::new(start).chain(body);
    Ok(if has_wrapper {
        Box::new(ZlibDecoder::new(body))
    } else {
        Box::new(DeflateDecoder::new(body))
    })
}

/// Checks the compression method and the header checksum (RFC 1950, section 2.2).
fn is_zlib(body: &[u8]) -> bool {
    matches!(body, [method, flags, ..] if method & 0x0f == 8 && u16::from_be_bytes([*method, *flags]) % 31 == 0)
}

/// Returns the first line of a plain text or JSON body, unless it echoes a secret from the address.
/// The first line of HTML or XML would be useless.
pub(super) fn server_message(response: Response, address: &HttpAddress) -> Option<String> {
    let kind = response.header(&header::CONTENT_TYPE).unwrap_or("text");
    let is_readable = kind.starts_with("text") || kind.contains("json");
    let body = read(response, MAX_ERROR_BYTES).ok()?;
    let text = String::from_utf8_lossy(&body);
    let line = text.lines().map(str::trim).find(|line| !line.is_empty())?;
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
