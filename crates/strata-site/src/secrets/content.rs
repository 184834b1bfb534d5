//! Strings that are secrets by their content, in any kind of file.

use strata_hiera::DECRYPTED;
use strata_value::{Marks, Value};

use super::marks::replace_leaves;

/// The start of a block that hiera-eyaml has encrypted.
pub(crate) const ENCRYPTED: &str = "ENC[";

/// Marks the strings that hold a block of eyaml, a private key, or a URL with a password.
pub fn mark(value: &Value) -> Value {
    replace_leaves(value, |leaf| {
        let revealed = leaf.reveal(Marks::SENSITIVE);
        let text = revealed.as_str()?;
        if text.contains(ENCRYPTED) {
            Some(leaf.clone().marked(DECRYPTED))
        } else {
            is_secret(text).then(|| leaf.clone().marked(Marks::SENSITIVE))
        }
    })
}

pub(crate) fn is_secret(text: &str) -> bool {
    !secrets_in(text).is_empty()
}

/// Returns the offsets at which secrets start.
pub(crate) fn secrets_in(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    // Each kind has one of these, and most strings have none.
    if !text.bytes().any(|byte| matches!(byte, b'[' | b'@' | b' ')) {
        return starts;
    }
    starts.extend(text.match_indices(ENCRYPTED).map(|(at, _)| at));
    starts.extend(plaintext_blocks(text));
    for (at, begin) in text.match_indices("-----BEGIN ") {
        // RFC 7468, section 2. OpenSSH and OpenPGP use the same form.
        let label = text[at + begin.len()..].split(['-', '\n']).next().unwrap_or_default();
        if label.contains("PRIVATE KEY") {
            starts.push(at);
        }
    }
    for (at, separator) in text.match_indices("://") {
        if password_at(&text[at + separator.len()..]).is_some() {
            starts.push(at);
        }
    }
    starts
}

/// Returns the offsets of hiera-eyaml's marks for plaintext: `DEC::PKCS7[…]!` and `DEC(1)::GPG[…]!`.
pub(crate) fn plaintext_blocks(text: &str) -> impl Iterator<Item = usize> {
    let is_block = |rest: &str| {
        let rest = rest.trim_start_matches(|c: char| c.is_ascii_digit() || matches!(c, '(' | ')'));
        let method = rest.strip_prefix("::");
        method.is_some_and(|it| {
            it.trim_start_matches(|c: char| c.is_ascii_alphanumeric()).starts_with('[')
        })
    };
    text.match_indices("DEC")
        .filter(move |(at, mark)| is_block(&text[at + mark.len()..]))
        .map(|(at, _)| at)
}

/// Returns the passwords of the URLs in a text.
pub(super) fn url_passwords(text: &str) -> impl Iterator<Item = &str> {
    text.split("://").skip(1).filter_map(password_at)
}

/// Takes the text after `://`. See RFC 3986, section 3.2.1.
fn password_at(rest: &str) -> Option<&str> {
    let ends_authority = |c: char| matches!(c, '/' | '?' | '#' | '"') || c.is_whitespace();
    let authority = rest.split(ends_authority).next()?;
    let (user_info, _) = authority.rsplit_once('@')?;
    let (_, password) = user_info.split_once(':')?;
    if password.is_empty() { None } else { Some(password) }
}

#[cfg(test)]
mod tests {
    use super::is_secret;

    #[test]
    fn only_real_secrets_count() {
        for text in [
            "x DEC(12)::PKCS7[a]!",
            "-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl",
            "-----BEGIN PGP PRIVATE KEY BLOCK-----",
            "redis://:p@ss@db:6379/0",
            "--url=https://ann:a@example.com",
        ] {
            assert!(is_secret(text), "{text}");
        }
        for text in [
            "DECIMAL [1]",
            "-----BEGIN CERTIFICATE-----\nPRIVATE KEY",
            "ssh://git@example.com:22/a",
            "https://example.com:8443/@ann",
            "https://example.com:443 ann@example.com",
        ] {
            assert!(!is_secret(text), "{text}");
        }
    }
}
