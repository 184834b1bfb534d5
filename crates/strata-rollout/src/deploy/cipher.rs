//! Keeps bundles and answers out of the logs of `sudo`, which can record both streams (`log_input` and
//! `log_output` in `sudoers(5)`).
//!
//! Each side makes a key for one connection, and keeps it in memory. Authentication is left to `ssh`.

#![expect(deprecated, reason = "X25519 does not resist a quantum computer; see SECURITY.md")]

use std::io;

use age::x25519::{Identity, Recipient};
use zeroize::Zeroizing;

pub(super) struct ConnectionKey(Identity);

impl ConnectionKey {
    pub(super) fn new() -> Self {
        Self(Identity::generate())
    }

    pub(super) fn public(&self) -> String {
        self.0.to_public().to_string()
    }

    pub(super) fn decrypt(&self, bytes: &[u8]) -> io::Result<Zeroizing<Vec<u8>>> {
        age::decrypt(&self.0, bytes).map(Zeroizing::new).map_err(io::Error::other)
    }
}

pub(super) fn encrypt(public_key: &str, bytes: &[u8]) -> io::Result<Vec<u8>> {
    let recipient: Recipient = public_key.parse().map_err(io::Error::other)?;
    age::encrypt(&recipient, bytes).map_err(io::Error::other)
}
