//! Nkeys: Ed25519 keys in unpadded Base32, with a type prefix and a CRC-16 suffix (ADR-14).

use base64ct::{Base64UrlUnpadded, Encoding as _};
use ring::signature::{Ed25519KeyPair, KeyPair as _};
use zeroize::Zeroizing;

const BASE32: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/// The type prefix that encodes as `U`.
const USER: u8 = 20 << 3;

pub(super) struct UserKey(Ed25519KeyPair);

impl UserKey {
    /// Finds the first user seed on a line of its own. Like `ParseDecoratedNKey` in nats-io/nkeys, this
    /// skips comments, `-----` lines and public keys.
    pub(super) fn find(text: &str) -> Option<Self> {
        text.lines().map(str::trim).filter(|line| line.starts_with("SU")).find_map(Self::from_seed)
    }

    fn from_seed(seed: &str) -> Option<Self> {
        let digit = |byte| BASE32.iter().position(|digit| *digit == byte).map(|value| value as u8);
        if !seed.bytes().all(|byte| BASE32.contains(&byte)) {
            return None;
        }
        let mut bytes = Zeroizing::new(Vec::with_capacity(seed.len()));
        regroup(seed.bytes().filter_map(digit), 5, 8, |byte| bytes.push(byte));
        let (body, checksum) = bytes.split_last_chunk()?;
        let key = body.get(2..).filter(|_| crc16(body) == *checksum)?;
        Ed25519KeyPair::from_seed_unchecked(key).ok().map(Self)
    }

    pub(super) fn public_key(&self) -> String {
        let mut bytes = [&[USER], self.0.public_key().as_ref()].concat();
        bytes.extend(crc16(&bytes));
        let mut encoded = String::new();
        regroup(bytes, 8, 5, |digit| encoded.push(BASE32[usize::from(digit)].into()));
        encoded
    }

    pub(super) fn sign(&self, nonce: &str) -> String {
        Base64UrlUnpadded::encode_string(self.0.sign(nonce.as_bytes()).as_ref())
    }
}

/// Converts groups of `from` bits to groups of `to` bits, dropping any bits left over.
fn regroup(input: impl IntoIterator<Item = u8>, from: u32, to: u32, mut emit: impl FnMut(u8)) {
    let (mut buffer, mut bits) = (0_u16, 0);
    for group in input {
        buffer = (buffer << from) | u16::from(group);
        bits += from;
        while bits >= to {
            bits -= to;
            emit((buffer >> bits) as u8);
            buffer &= (1 << bits) - 1;
        }
    }
}

/// CRC-16/XMODEM, little-endian.
fn crc16(bytes: &[u8]) -> [u8; 2] {
    let mut crc = 0_u16;
    for &byte in bytes {
        crc ^= u16::from(byte) << 8;
        for _ in 0..8 {
            crc = (crc << 1) ^ ((crc >> 15) * 0x1021);
        }
    }
    crc.to_le_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agrees_with_the_nkeys_crate() {
        for _ in 0..20 {
            let reference = nkeys::KeyPair::new_user();
            let key = UserKey::find(&reference.seed().unwrap()).unwrap();
            assert_eq!(key.public_key(), reference.public_key());
            let signature = reference.sign(b"nonce").unwrap();
            assert_eq!(key.sign("nonce"), Base64UrlUnpadded::encode_string(&signature));
        }
    }

    #[test]
    fn rejects_truncated_and_mistyped_seeds() {
        let seed = nkeys::KeyPair::new_user().seed().unwrap();
        for at in 0..seed.len() - 1 {
            let (before, after) = seed.split_at(at);
            let typo = if after.starts_with('A') { 'B' } else { 'A' };
            assert!(UserKey::find(before).is_none());
            assert!(UserKey::find(&format!("{before}{typo}{}", &after[1..])).is_none());
        }
    }
}
