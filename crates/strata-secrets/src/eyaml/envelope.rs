//! Decrypts a DER-encoded CMS `EnvelopedData` message (RFC 5652, section 6.1).

use aes::cipher::block_padding::Pkcs7;
use aes::cipher::{BlockModeDecrypt as _, KeyIvInit as _};
use aes::{Aes128, Aes192, Aes256};
use der::Tag;
use der::asn1::ObjectIdentifier;
use zeroize::Zeroizing;

use super::asn1::{CONTEXT_0, CONTEXT_0_BYTES, Elements};
use super::error::EyamlError;
use super::keys::Keys;

const ENVELOPED_DATA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.7.3");
const RSA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.1.1");
const AES_128_CBC: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.16.840.1.101.3.4.1.2");
const AES_192_CBC: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.16.840.1.101.3.4.1.22");
const AES_256_CBC: ObjectIdentifier = ObjectIdentifier::new_unwrap("2.16.840.1.101.3.4.1.42");

/// Decrypts a message for its first recipient, the only one that hiera-eyaml writes or reads.
///
/// The recipient's name is ignored, because a renewed certificate has a new name but the same key.
/// With the wrong key, RSA deliberately returns a bogus content key instead of failing (implicit
/// rejection). Every failure after that point is reported as the same error.
pub(crate) fn open(message: &[u8], keys: &Keys) -> Result<Zeroizing<Vec<u8>>, EyamlError> {
    let envelope = Envelope::parse(message)
        .map_err(|_| EyamlError::Damaged { reason: "it is not a complete PKCS7 message" })?;
    if envelope.key_algorithm != RSA {
        return Err(EyamlError::UnsupportedAlgorithm { oid: envelope.key_algorithm.to_string() });
    }
    let content_key =
        keys.private.pkcs1v15_decrypt(envelope.wrapped_key).map_err(|error| match error {
            rsa::errors::Error::Rng => EyamlError::NoRandomness,
            _ => EyamlError::OtherKey,
        })?;
    decrypt(&envelope, &Zeroizing::new(content_key))
}

struct Envelope<'a> {
    key_algorithm: ObjectIdentifier,
    /// The encrypted content key.
    wrapped_key: &'a [u8],
    cipher: ObjectIdentifier,
    iv: &'a [u8],
    content: &'a [u8],
}

impl<'a> Envelope<'a> {
    /// Ignores trailing bytes, like OpenSSL.
    fn parse(message: &'a [u8]) -> der::Result<Envelope<'a>> {
        let mut outer = Elements::new(message)?.inside(Tag::Sequence)?;
        let content_type = outer.oid()?;
        if content_type != ENVELOPED_DATA {
            return Err(der::ErrorKind::OidUnknown { oid: content_type }.into());
        }
        let mut data = outer.inside(CONTEXT_0)?.inside(Tag::Sequence)?;
        let _version = data.value(Tag::Integer)?;
        data.skip_if(CONTEXT_0)?;
        // `KeyTransRecipientInfo`
        let mut recipient = data.inside(Tag::Set)?.inside(Tag::Sequence)?;
        let _version = recipient.value(Tag::Integer)?;
        let _name = recipient.whole()?;
        let key_algorithm = recipient.inside(Tag::Sequence)?.oid()?;
        let wrapped_key = recipient.value(Tag::OctetString)?;
        let mut encrypted = data.inside(Tag::Sequence)?;
        let _content_type = encrypted.oid()?;
        let mut algorithm = encrypted.inside(Tag::Sequence)?;
        Ok(Envelope {
            key_algorithm,
            wrapped_key,
            cipher: algorithm.oid()?,
            iv: algorithm.value(Tag::OctetString)?,
            content: encrypted.value(CONTEXT_0_BYTES)?,
        })
    }
}

fn decrypt(envelope: &Envelope<'_>, key: &[u8]) -> Result<Zeroizing<Vec<u8>>, EyamlError> {
    let mut content = Zeroizing::new(envelope.content.to_vec());
    let length = match envelope.cipher {
        AES_128_CBC => cbc_decrypt::<Aes128>(key, envelope.iv, &mut content),
        AES_192_CBC => cbc_decrypt::<Aes192>(key, envelope.iv, &mut content),
        AES_256_CBC => cbc_decrypt::<Aes256>(key, envelope.iv, &mut content),
        other => return Err(EyamlError::UnsupportedAlgorithm { oid: other.to_string() }),
    };
    content.truncate(length.ok_or(EyamlError::OtherKey)?);
    Ok(content)
}

/// Decrypts in place and returns the plaintext length, or `None` if the key, IV or padding is
/// invalid.
fn cbc_decrypt<C>(key: &[u8], iv: &[u8], content: &mut [u8]) -> Option<usize>
where
    C: aes::cipher::BlockCipherDecrypt + aes::cipher::KeyInit,
{
    let cipher = cbc::Decryptor::<C>::new_from_slices(key, iv).ok()?;
    cipher.decrypt_padded::<Pkcs7>(content).ok().map(<[u8]>::len)
}
