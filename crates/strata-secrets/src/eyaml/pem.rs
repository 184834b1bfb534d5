//! Parses PEM blocks (RFC 7468). Like OpenSSL, it ignores surrounding text and line lengths.

use base64ct::{Base64Unpadded, Encoding as _};
use zeroize::Zeroizing;

pub(super) struct Block<'a> {
    pub(super) label: &'a str,
    body: &'a str,
}

impl Block<'_> {
    /// Detects legacy passphrase encryption (RFC 1421).
    pub(super) fn is_protected(&self) -> bool {
        self.body.contains("Proc-Type:")
    }

    pub(super) fn bytes(&self) -> Option<Zeroizing<Vec<u8>>> {
        decode_base64(self.body)
    }
}

pub(super) fn find(text: &str, accept: impl Fn(&str) -> bool) -> Option<Block<'_>> {
    let mut rest = text;
    while let Some((_, begun)) = rest.split_once("-----BEGIN ") {
        let (label, body) = begun.split_once("-----")?;
        if accept(label) {
            let (body, end) = body.split_once("-----END ")?;
            return end.strip_prefix(label)?.starts_with("-----").then_some(Block { label, body });
        }
        rest = body;
    }
    None
}

/// Decodes like Ruby's `decode64`: ignores whitespace, stops at the first `=` and drops a lone
/// final character.
pub(super) fn decode_base64(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    let (digits, _padding) = text.split_once('=').unwrap_or((text, ""));
    // Preallocate, because growing would leave an unwiped copy.
    let mut all = Zeroizing::new(String::with_capacity(digits.len()));
    all.extend(digits.split_ascii_whitespace());
    if all.len() % 4 == 1 {
        all.pop();
    }
    Base64Unpadded::decode_vec(&all).ok().map(Zeroizing::new)
}
