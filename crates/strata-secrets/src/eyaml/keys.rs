//! Parses PEM keys and certificates.

use std::fmt;

use der::Tag;
use rsa::pkcs1::DecodeRsaPrivateKey as _;
use rsa::pkcs8::{DecodePrivateKey as _, DecodePublicKey as _};
use rsa::{PrivateKey, PublicKey};

use super::asn1::{CONTEXT_0, Elements};
use super::error::{EyamlError, KeyKind, bad_key};
use super::pem;

/// A private key for decryption. It is wiped on drop and hidden from `Debug`.
pub struct Keys {
    pub(super) private: PrivateKey,
}

/// Identifies a certificate by issuer and serial number.
pub(super) struct Recipient {
    /// A DER-encoded `Name`.
    pub(super) issuer: Vec<u8>,
    /// The contents of the `INTEGER`.
    pub(super) serial: Vec<u8>,
}

impl Keys {
    /// Parses an RSA private key of 1024 to 8192 bits, in PKCS #1 or PKCS #8 format and without a
    /// passphrase.
    ///
    /// As in hiera-eyaml 4.1.0 and later, decryption needs no public key.
    pub fn from_private_pem(private: &str) -> Result<Keys, EyamlError> {
        private_key(private).map(|private| Keys { private })
    }

    /// Parses a private key and checks that the public key matches it.
    pub fn from_pem(private: &str, public: &str) -> Result<Keys, EyamlError> {
        let public = Certificate::from_pem(public)?;
        let keys = Keys::from_private_pem(private)?;
        if *keys.private.as_public_key() == public.key {
            Ok(keys)
        } else {
            Err(EyamlError::NotAPair)
        }
    }
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Keys(..)")
    }
}

pub(super) struct Certificate {
    pub(super) recipient: Recipient,
    pub(super) key: PublicKey,
}

impl Certificate {
    /// Parses an X.509 certificate or, like hiera-eyaml 4.0.0 and later, a bare public key.
    pub(super) fn from_pem(text: &str) -> Result<Certificate, EyamlError> {
        let bad = |reason| EyamlError::BadKey { kind: KeyKind::Public, reason };
        let is_public =
            |label: &str| matches!(label, "CERTIFICATE" | "X509 CERTIFICATE" | "PUBLIC KEY");
        let block = pem::find(text, is_public).ok_or_else(|| {
            if text.contains("PRIVATE KEY-----") {
                bad(bad_key::IS_PRIVATE)
            } else {
                bad(bad_key::NO_PUBLIC_BLOCK)
            }
        })?;
        let broken = || bad(bad_key::CORRUPT);
        let bytes = block.bytes().ok_or_else(broken)?;
        let (recipient, key) = if block.label == "PUBLIC KEY" {
            (Recipient { issuer: NO_NAME.to_vec(), serial: vec![0] }, bytes.as_slice())
        } else {
            fields(&bytes).map_err(|_| broken())?
        };
        let key = PublicKey::from_public_key_der(key).map_err(|_| bad(bad_key::NOT_RSA))?;
        Ok(Certificate { recipient, key })
    }
}

/// An empty `Name` (RFC 5280 section 4.1.2.4).
const NO_NAME: &[u8] = &[0x30, 0x00];

/// The recipient and the `SubjectPublicKeyInfo` of a certificate (RFC 5280 section 4.1).
fn fields(certificate: &[u8]) -> der::Result<(Recipient, &[u8])> {
    let mut content = Elements::new(certificate)?.inside(Tag::Sequence)?.inside(Tag::Sequence)?;
    content.skip_if(CONTEXT_0)?;
    let serial = content.value(Tag::Integer)?.to_vec();
    let _signature_algorithm = content.whole()?;
    let issuer = content.whole()?.to_vec();
    let _validity = content.whole()?;
    let _subject = content.whole()?;
    Ok((Recipient { issuer, serial }, content.whole()?))
}

pub(super) fn private_key(text: &str) -> Result<PrivateKey, EyamlError> {
    let bad = |reason| EyamlError::BadKey { kind: KeyKind::Private, reason };
    let block = pem::find(text, |label| label.ends_with("PRIVATE KEY")).ok_or_else(|| {
        if text.contains("CERTIFICATE-----") || text.contains("PUBLIC KEY-----") {
            bad(bad_key::IS_PUBLIC)
        } else {
            bad(bad_key::NO_PRIVATE_BLOCK)
        }
    })?;
    if block.label == "ENCRYPTED PRIVATE KEY" || block.is_protected() {
        return Err(bad(bad_key::PASSPHRASE));
    }
    let bytes = block.bytes().ok_or_else(|| bad(bad_key::NOT_BASE64))?;
    let key = match block.label {
        "RSA PRIVATE KEY" => PrivateKey::from_pkcs1_der(&bytes).ok(),
        _ => PrivateKey::from_pkcs8_der(&bytes).ok(),
    };
    key.ok_or_else(|| bad(bad_key::NOT_RSA))
}
