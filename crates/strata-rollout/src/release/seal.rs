//! Encrypts a bundle with age to its host's SSH key, and decrypts it there.

#![expect(
    deprecated,
    reason = "an SSH key does not resist a quantum computer, but each host has one; see SECURITY.md"
)]

use std::path::PathBuf;

use age::ssh::{Identity, Recipient};
use ssh_key::PublicKey;
use strata_facts::SshKeys;
use strata_value::Map;
use zeroize::Zeroizing;

use super::signature::{bad_key, fingerprint, normalized, read_key_file};
use crate::Result;

/// The public key of one host.
pub(super) struct HostKey {
    recipient: Recipient,
    pub fingerprint: String,
}

impl HostKey {
    /// Returns `None` if the facts have none.
    pub(super) fn of(facts: &Map) -> Result<Option<Self>> {
        let Some(line) = SshKeys::of_host(facts) else { return Ok(None) };
        match (line.parse(), PublicKey::from_openssh(&line)) {
            (Ok(recipient), Ok(key)) => {
                Ok(Some(Self { recipient, fingerprint: fingerprint(&key) }))
            }
            _ => Err(bad_key(
                "the SSH key in the host's facts is damaged, or too short".to_owned(),
                "gather the facts again; the host needs an Ed25519 key, or an RSA key of 2,048 bits or more",
            )),
        }
    }

    pub(super) fn seal(&self, bundle: &[u8]) -> Result<Vec<u8>> {
        age::encrypt(&self.recipient, bundle).map_err(|error| {
            bad_key(format!("cannot encrypt the bundle: {error}"), "gather the facts again")
        })
    }
}

/// Decrypts a bundle with the one of these private keys that has the `wanted` fingerprint.
pub(crate) fn unseal(
    sealed: &[u8],
    wanted: &str,
    identities: &[PathBuf],
) -> Result<Zeroizing<Vec<u8>>> {
    for path in identities.iter().filter(|path| path.exists()) {
        let text = Zeroizing::new(read_key_file(path)?);
        if let Ok(identity) = Identity::from_buffer(text.as_bytes(), None)
            && let Ok(bundle) = age::decrypt(&identity, sealed)
        {
            return Ok(Zeroizing::new(bundle));
        }
    }
    let message =
        format!("the bundle is encrypted to the SSH key {wanted}, which this host does not have");
    Err(bad_key(message, "if the host has a new key, update its facts and publish again"))
}

/// Returns the fingerprint of a private key, if it can decrypt bundles.
pub(crate) fn fingerprint_of_identity(file: Vec<u8>) -> Option<String> {
    let file = Zeroizing::new(file);
    let text = Zeroizing::new(normalized(str::from_utf8(&file).ok()?));
    let identity = Identity::from_buffer(text.as_bytes(), None).ok()?;
    if !matches!(identity, Identity::Unencrypted(_)) {
        return None;
    }
    let line = Recipient::try_from(identity).ok()?.to_string();
    Some(fingerprint(&PublicKey::from_openssh(&line).ok()?))
}
