//! Parses private keys in PEM.

use std::fmt;

use rsa::PrivateKey;
use rsa::pkcs1::DecodeRsaPrivateKey as _;
use rsa::pkcs8::DecodePrivateKey as _;

use super::error::{EyamlError, bad_key};
use super::pem;

/// A private key for decryption. It is wiped on drop and hidden from `Debug`.
pub struct Keys {
    pub(super) private: PrivateKey,
}

impl Keys {
    /// Parses an RSA private key of 1024 to 8192 bits, in PKCS #1 or PKCS #8 format and without a
    /// passphrase.
    ///
    /// As in hiera-eyaml 4.1.0 and later, decryption needs no public key.
    pub fn from_private_pem(private: &str) -> Result<Keys, EyamlError> {
        private_key(private).map(|private| Keys { private })
    }
}

impl fmt::Debug for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Keys(..)")
    }
}

pub(super) fn private_key(text: &str) -> Result<PrivateKey, EyamlError> {
    let bad = |reason| EyamlError::BadKey { reason };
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
