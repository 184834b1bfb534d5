//! The index of a release, in the format `strata-release/1`: one line of JSON, and then its signature.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use super::ownership::Ownership;
use super::prune::{Announcement, Doomed};
use super::{Signers, SigningKey, refusal};
use crate::store::REQUESTS_AT_ONCE;
use crate::{Release, ReleaseStore, Result, code, sha256, to_json, workers};

const FORMAT: &str = "strata-release/1";

/// The size of a part of an index. A larger one is refused.
///
/// A part of 1,000,000 hosts has 300 KB, unless many of their names start alike.
const MAX_PART_BYTES: u64 = 64 << 20;

pub(super) const OBJECTS: &str = "objects";
const RELEASES: &str = "releases";

const PUBLISH_AGAIN: &str = "find out who else changes the store, then publish again for all hosts";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Index {
    format: String,
    #[serde(flatten)]
    pub release: Release,
    /// As in RFC 3339.
    pub time: String,
    /// The SHA-256 of each.
    pub(super) parts: Vec<String>,
    /// The number of the release that it replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) previous: Option<u64>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) prunes: Vec<Announcement>,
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
    /// The fingerprints of the signers that it installs. A rollback needs them, and cannot decrypt the bundle.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub signers: Option<Vec<String>>,
    #[serde(flatten)]
    pub ownership: Ownership,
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
    pub(super) fn new(release: Release, entries: &Part, doomed: &Doomed) -> (Self, Vec<Vec<u8>>) {
        // With a power of two, the number of parts rarely changes, and so most parts stay as they are.
        let mut parts = vec![BTreeMap::new(); entries.len().isqrt().next_power_of_two()];
        for (host, entry) in entries {
            let at = position_of(host, parts.len());
            parts[at].insert(host, entry);
        }
        let mut parts: Vec<_> = parts.iter().map(to_json).collect();
        for part in &mut parts {
            // An empty line gives the same JSON another name.
            while doomed.has(&object_name(&sha256(part))) {
                part.push(b'\n');
            }
        }
        let index = Self {
            format: FORMAT.to_owned(),
            release,
            time: crate::now(),
            parts: parts.iter().map(|part| sha256(part)).collect(),
            previous: None,
            prunes: Vec::new(),
        };
        (index, parts)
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

    /// Like [`Self::entries`], but skips the parts that are missing or damaged. Also returns whether any are.
    pub(super) fn surviving_entries(&self, store: &ReleaseStore) -> Result<(Part, bool)> {
        let read = |part: &String| unless_lost(read_part(part, store));
        let parts = workers::try_map(&self.parts, REQUESTS_AT_ONCE, read)?;
        let has_lost_parts = parts.iter().any(Option::is_none);
        Ok((parts.into_iter().flatten().flatten().collect(), has_lost_parts))
    }
}

impl Entry {
    /// Reads the stored bytes, and checks them.
    pub(crate) fn read(&self, store: &ReleaseStore) -> Result<Vec<u8>> {
        read_object(&self.object, self.size, "the bundle", store)
    }

    /// Whether the store has exactly the bytes that were published.
    pub(super) fn is_intact(&self, store: &ReleaseStore) -> Result<bool> {
        Ok(unless_lost(self.read(store))?.is_some())
    }
}

/// Turns the refusal of an object into `None`. A store that cannot be read stays an error.
fn unless_lost<T>(read: Result<T>) -> Result<Option<T>> {
    match read {
        Err(errors) if errors.iter().all(|error| error.code == code::REFUSED) => Ok(None),
        read => read.map(Some),
    }
}

pub(super) fn object_name(sha256: &str) -> String {
    format!("{OBJECTS}/{sha256}")
}

pub(super) fn is_digest(text: &str) -> bool {
    text.len() == 64 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

pub(super) fn archive_name(sequence: u64) -> String {
    format!("{RELEASES}/{sequence}")
}

pub(super) fn archived_sequences(store: &ReleaseStore) -> Result<BTreeSet<u64>> {
    Ok(store.list(RELEASES)?.iter().filter_map(|name| name.parse().ok()).collect())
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
    let bytes = if is_digest(digest) { store.get(&object_name(digest), limit)? } else { None };
    match bytes {
        Some(bytes) if sha256(&bytes) == digest => Ok(bytes),
        Some(_) => Err(refusal(
            format!("{what} in the store is not the one that was published"),
            PUBLISH_AGAIN,
        )),
        None => Err(refusal(format!("{what} is missing from the store"), PUBLISH_AGAIN)),
    }
}
