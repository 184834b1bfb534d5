//! Keeps fetched assets, with the addresses that have served each.
//!
//! ```text
//! SHA256                      the content
//! SHA256.addresses/DIGEST     an empty file for each address, named by the address's SHA-256
//! ```
//!
//! The checksum alone would give the old file to someone who changes the address and forgets the checksum.
//! So content without an address, as older caches have it, is fetched again.

use std::fs;
use std::path::PathBuf;

use sha2::{Digest as _, Sha256};
use strata_manifest::RemoteAsset;

pub(super) struct AssetCache {
    directory: PathBuf,
}

impl AssetCache {
    pub(super) const fn new(directory: PathBuf) -> Self {
        Self { directory }
    }

    /// Returns the content if the asset's address has served it.
    pub(super) fn get(&self, asset: &RemoteAsset) -> Option<Vec<u8>> {
        if self.address_path(asset).exists() { self.content(asset) } else { None }
    }

    /// Ignores errors. Without a copy, the next run fetches the file again, or says under `--offline` that it has none.
    pub(super) fn put(&self, asset: &RemoteAsset, content: &[u8]) {
        let noted = fs::create_dir_all(self.addresses_path(asset))
            .and_then(|()| fs::write(self.address_path(asset), ""));
        if noted.is_ok() && self.content(asset).is_none() {
            let path = self.content_path(asset);
            // Remove any damaged copy first, because `create_new` does not replace a file.
            let _ = fs::remove_file(&path);
            let _ = strata_sources::publish::create_new(&path, content);
        }
    }

    fn content(&self, asset: &RemoteAsset) -> Option<Vec<u8>> {
        let content = fs::read(self.content_path(asset)).ok()?;
        asset.check(&content).is_ok().then_some(content)
    }

    fn content_path(&self, asset: &RemoteAsset) -> PathBuf {
        self.directory.join(asset.sha256())
    }

    fn addresses_path(&self, asset: &RemoteAsset) -> PathBuf {
        self.directory.join(format!("{}.addresses", asset.sha256()))
    }

    fn address_path(&self, asset: &RemoteAsset) -> PathBuf {
        let digest = Sha256::digest(without_login(asset.address()));
        self.addresses_path(asset).join(hex::encode(digest))
    }
}

/// Removes the login from an address, so that a new password does not make a new one. The query stays, because it can name a version.
fn without_login(address: &str) -> String {
    let (scheme, rest) = address.split_once("://").unwrap_or_default();
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let host_start = authority.rfind('@').map_or(0, |at| at + 1);
    format!("{scheme}://{}", &rest[host_start..])
}
