//! Verifies an archive against the parameter `checksum` of its address (go-getter, "Checksumming").

use md5::Md5;
use percent_encoding::percent_decode_str;
use sha1::Sha1;
use sha2::{Digest as _, Sha256, Sha512};

use crate::{Result, failure};

/// Returns the address for the server, which must not get the parameter, and the checksum.
pub(super) fn split_off(url: &str) -> (String, Option<String>) {
    let Some((address, query)) = url.split_once('?') else { return (url.to_owned(), None) };
    let mut checksum = None;
    let mut others = Vec::new();
    for parameter in query.split('&') {
        match parameter.strip_prefix("checksum=") {
            Some(value) => {
                checksum = Some(percent_decode_str(value).decode_utf8_lossy().into_owned());
            }
            None => others.push(parameter),
        }
    }
    let separator = if others.is_empty() { "" } else { "?" };
    (format!("{address}{separator}{}", others.join("&")), checksum)
}

/// A checksum is `sha256:HEX`, or only the digits, whose number then gives the algorithm.
pub(super) fn verify(bytes: &[u8], checksum: &str) -> Result<()> {
    let (algorithm, expected) = checksum.split_once(':').unwrap_or(("", checksum));
    let actual = match (algorithm, expected.len()) {
        ("md5", _) | ("", 32) => hex::encode(Md5::digest(bytes)),
        ("sha1", _) | ("", 40) => hex::encode(Sha1::digest(bytes)),
        ("sha256", _) | ("", 64) => hex::encode(Sha256::digest(bytes)),
        ("sha512", _) | ("", 128) => hex::encode(Sha512::digest(bytes)),
        _ => {
            let message = "Strata cannot verify this kind of `checksum`";
            return Err(failure(message, "write it as `sha256:` and its hexadecimal digits"));
        }
    };
    if actual.eq_ignore_ascii_case(expected) {
        return Ok(());
    }
    Err(failure("its archive does not match the `checksum`", "tell the author of the module"))
}
