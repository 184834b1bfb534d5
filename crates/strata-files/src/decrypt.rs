//! The decryption interfaces, which `strata-secrets` implements.

use std::fmt;

use strata_value::Map;
use zeroize::Zeroizing;

use crate::FileError;

/// Decrypts eyaml values.
pub trait Decrypt: Send + Sync {
    /// Replaces each encrypted token in `text` with its plaintext. Returns `None` if there are no tokens.
    ///
    /// `options` are the hierarchy level's options, such as `pkcs7_private_key`. Key paths are relative to
    /// `root`. With `strict`, tokens that span lines are not recognized, as in Puppet.
    fn decrypt(
        &self,
        text: &str,
        options: &Map,
        root: &str,
        strict: bool,
    ) -> Result<Option<Vec<u8>>, DecryptError>;
}

/// An error decrypting a value. Never contains the key or the plaintext.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecryptError {
    /// Describes the problem.
    pub message: String,
    /// Suggests a fix.
    pub hint: Option<String>,
}

impl fmt::Display for DecryptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for DecryptError {}

/// Decrypts whole files encrypted with `sops`. Closures with the same signature implement it.
pub trait DecryptSops: Send + Sync {
    /// Returns the plaintext as JSON of at most `limit` bytes. `cipher` is JSON if `json` is set, and YAML
    /// otherwise.
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError>;
}

impl<F> DecryptSops for F
where
    F: Fn(&[u8], bool, u64) -> Result<Zeroizing<Vec<u8>>, FileError> + Send + Sync,
{
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError> {
        self(cipher, json, limit)
    }
}
