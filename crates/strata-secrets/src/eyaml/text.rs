//! Decrypts the blocks in a string.

use zeroize::Zeroizing;

use super::envelope;
use super::error::EyamlError;
use super::keys::Keys;
use super::pem::decode_base64;
use super::token::{Block, Part, parts};
use crate::secret::Secret;

/// Returns whether Puppet's `eyaml_lookup_key` would decrypt a string: it needs `ENC[` followed by
/// `]` on the same line.
///
/// Puppet therefore misses a block that spans lines in a YAML literal scalar (`|`). A folded scalar
/// (`>`) works because it becomes one line.
pub fn is_encrypted(text: &str) -> bool {
    let mut rest = text;
    while let Some(found) = rest.find("ENC[") {
        rest = &rest[found..];
        match rest.find([']', '\n']) {
            Some(end) if rest.as_bytes()[end] == b']' => return true,
            Some(end) => rest = &rest[end..],
            None => return false,
        }
    }
    false
}

/// Decrypts every block in a string and keeps the surrounding text. Blocks may contain spaces and
/// span lines.
///
/// Like Puppet, this removes one trailing line ending (`\n`, `\r\n` or `\r`), which folded YAML
/// scalars add. A string that has no blocks and fails [`is_encrypted`] is returned unchanged.
pub fn decrypt_text(text: &str, keys: &Keys) -> Result<Secret, EyamlError> {
    decrypt_text_with(text, || Ok(keys))
}

/// Like [`decrypt_text`], but calls `keys` once per block, so a string without blocks needs no key.
pub fn decrypt_text_with<'k, E: From<EyamlError>>(
    text: &str,
    mut keys: impl FnMut() -> Result<&'k Keys, E>,
) -> Result<Secret, E> {
    decrypt_blocks(text, |scheme, message| match scheme {
        Scheme::Pkcs7 => Ok(envelope::open(message, keys()?)?),
        Scheme::Gpg => Err(EyamlError::UnknownScheme { scheme: "GPG".to_owned() }.into()),
    })
}

#[derive(Clone, Copy)]
pub(crate) enum Scheme {
    Pkcs7,
    Gpg,
}

/// Replaces each block by what `open` makes of its decoded body.
pub(crate) fn decrypt_blocks<E: From<EyamlError>>(
    text: &str,
    mut open: impl FnMut(Scheme, &[u8]) -> Result<Zeroizing<Vec<u8>>, E>,
) -> Result<Secret, E> {
    // Unless it was compressed, plaintext is shorter than its block. So the buffer does not reallocate, which
    // would leave an unwiped copy.
    let mut plain = Zeroizing::new(Vec::with_capacity(text.len()));
    let mut found_block = false;
    for part in parts(text) {
        match part {
            Part::Plain(part) => plain.extend_from_slice(part.as_bytes()),
            Part::Block(block) => {
                found_block = true;
                let scheme = scheme(&block)?;
                let message = decode_base64(block.body)
                    .ok_or(EyamlError::Damaged { reason: "it is not valid Base64" })?;
                plain.extend_from_slice(&open(scheme, &message)?);
            }
        }
    }
    if found_block || is_encrypted(text) {
        chomp(&mut plain);
    }
    Ok(Secret::from(plain))
}

fn scheme(block: &Block<'_>) -> Result<Scheme, EyamlError> {
    match block.scheme {
        None => Ok(Scheme::Pkcs7),
        Some(name) if name.eq_ignore_ascii_case("pkcs7") => Ok(Scheme::Pkcs7),
        Some(name) if name.eq_ignore_ascii_case("gpg") => Ok(Scheme::Gpg),
        Some(name) => Err(EyamlError::UnknownScheme { scheme: name.to_owned() }),
    }
}

fn chomp(text: &mut Vec<u8>) {
    let end = match text.as_slice() {
        [.., b'\r', b'\n'] => 2,
        [.., b'\r' | b'\n'] => 1,
        _ => 0,
    };
    text.truncate(text.len() - end);
}

#[cfg(test)]
mod tests {
    use super::{chomp, is_encrypted};

    #[test]
    fn a_block_must_close_on_its_line() {
        for text in ["ENC[PKCS7,abc]", "a\nENC[x] b", "ENC[\nENC[*]", "ENC[ ENC[]"] {
            assert!(is_encrypted(text), "{text}");
        }
        for text in ["", "ENC[", "ENC[a\nb]", "ENC(a)", "]ENC[", "DEC(1)::PKCS7[x]!"] {
            assert!(!is_encrypted(text), "{text}");
        }
    }

    #[test]
    fn removes_one_line_ending() {
        for (text, expected) in
            [("a\n\n", "a\n"), ("a\r\n", "a"), ("a\r", "a"), ("a", "a"), ("\n", ""), ("", "")]
        {
            let mut bytes = text.as_bytes().to_vec();
            chomp(&mut bytes);
            assert_eq!(bytes, expected.as_bytes(), "{text:?}");
        }
    }
}
