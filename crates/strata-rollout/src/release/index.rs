//! The index of a release, in the format `strata-release/1`: one line of JSON, and then its signature.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::{Signers, SigningKey, refusal};
use crate::store::REQUESTS_AT_ONCE;
use crate::{Release, ReleaseStore, Result, sha256, to_json, workers};

const FORMAT: &str = "strata-release/1";

/// A part of 1,000,000 hosts has 300 KB, unless many of their names start alike.
const MAX_PART_BYTES: u64 = 64 << 20;

const PUBLISH_AGAIN: &str = "find out who else writes to the store, then publish with `--sequence`";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Index {
    format: String,
    #[serde(flatten)]
    pub release: Release,
    /// As in RFC 3339.
    pub time: String,
    /// The SHA-256 of each.
    parts: Vec<String>,
}

/// The entries of some hosts, by their names.
pub(crate) type Part = BTreeMap<String, Entry>;

/// The bundle of one host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Entry {
    /// That of the desired state, as `strata bundle` shows it.
    pub digest: String,
    /// The SHA-256 and the length of what is stored.
    pub object: String,
    pub size: u64,
    /// The fingerprint of the SSH key that it is encrypted to.
    pub key: Option<String>,
}

impl Index {
    /// Reads the bytes of a store's index, which must exist.
    pub(crate) fn bytes_in(store: &ReleaseStore) -> Result<Vec<u8>> {
        let Some(stored) = store.index()? else {
            let message = format!("`{}` has no release", store.name());
            return Err(refusal(message, "check the address, or run `strata publish`"));
        };
        Ok(stored.bytes)
    }

    /// Divides entries into parts. Returns the index, and the bytes of each part.
    pub(crate) fn new(release: Release, entries: &Part) -> (Self, Vec<Vec<u8>>) {
        // With a power of two, the number of parts rarely changes, and so most parts stay as they are.
        let mut parts = vec![BTreeMap::new(); entries.len().isqrt().next_power_of_two()];
        for (host, entry) in entries {
            let at = position_of(host, parts.len());
            parts[at].insert(host, entry);
        }
        let parts: Vec<_> = parts.iter().map(to_json).collect();
        let digests = parts.iter().map(|part| sha256(part)).collect();
        (Self { format: FORMAT.to_owned(), release, time: crate::now(), parts: digests }, parts)
    }

    pub(crate) fn signed(&self, key: &SigningKey) -> Result<Vec<u8>> {
        let json = to_json(self);
        let signature = key.sign(&json)?;
        Ok([json, signature].concat())
    }

    /// Reads an index that one of the signers has signed. Also returns the fingerprint of that key.
    pub(crate) fn verified(bytes: &[u8], signers: &Signers) -> Result<(Self, String)> {
        let (json, signature) = split(bytes);
        let signer = signers.verify(json, signature)?;
        Ok((Self::unverified(bytes)?, signer))
    }

    pub(crate) fn unverified(bytes: &[u8]) -> Result<Self> {
        match serde_json::from_slice::<Self>(split(bytes).0) {
            Ok(index) if index.format == FORMAT && !index.parts.is_empty() => Ok(index),
            _ => Err(refusal(
                format!("the index is not in the format `{FORMAT}`"),
                "check the address of the store; if a later Strata has published it, upgrade",
            )),
        }
    }

    pub(crate) fn has_part(&self, bytes: &[u8]) -> bool {
        self.parts.contains(&sha256(bytes))
    }

    /// Reads the part that has a host, under its short name or its full one.
    pub(crate) fn part_of(&self, host: &str, store: &ReleaseStore) -> Result<Part> {
        read_part(&self.parts[position_of(host, self.parts.len())], store)
    }

    pub(crate) fn entries(&self, store: &ReleaseStore) -> Result<Part> {
        let parts = workers::try_map(&self.parts, REQUESTS_AT_ONCE, |part| read_part(part, store))?;
        Ok(parts.into_iter().flatten().collect())
    }
}

impl Entry {
    /// Reads the stored bytes, and checks them.
    pub(crate) fn read(&self, store: &ReleaseStore) -> Result<Vec<u8>> {
        read_object(&self.object, self.size, "the bundle", store)
    }
}

pub(super) fn object_name(sha256: &str) -> String {
    format!("objects/{sha256}")
}

fn split(bytes: &[u8]) -> (&[u8], &[u8]) {
    bytes.split_at(bytes.iter().position(|byte| *byte == b'\n').map_or(bytes.len(), |at| at + 1))
}

/// Only the first label counts, because a host may know itself as `web1` and be published as `web1.example.com`.
fn position_of(host: &str, parts: usize) -> usize {
    let label = host.split('.').next().unwrap_or(host).to_ascii_lowercase();
    let digest = Sha256::digest(label);
    u32::from_be_bytes([digest[0], digest[1], digest[2], digest[3]]) as usize % parts
}

fn read_part(digest: &str, store: &ReleaseStore) -> Result<Part> {
    let bytes = read_object(digest, MAX_PART_BYTES, "a part of the index", store)?;
    serde_json::from_slice(&bytes)
        .map_err(|_| refusal("a part of the index is not valid", PUBLISH_AGAIN))
}

fn read_object(digest: &str, limit: u64, what: &str, store: &ReleaseStore) -> Result<Vec<u8>> {
    // `strata status` may read an index without checking its signature.
    let is_digest = digest.len() == 64 && digest.bytes().all(|byte| byte.is_ascii_hexdigit());
    let bytes = if is_digest { store.get(&object_name(digest), limit)? } else { None };
    match bytes {
        Some(bytes) if sha256(&bytes) == digest => Ok(bytes),
        Some(_) => Err(refusal(
            format!("{what} in the store is not the one that was published"),
            PUBLISH_AGAIN,
        )),
        None => Err(refusal(format!("{what} is missing from the store"), PUBLISH_AGAIN)),
    }
}
