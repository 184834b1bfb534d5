//! Fetches the assets that a configuration names on servers.

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::Diagnostic;
use strata_manifest::{Cause, Failure, RemoteAsset};
use strata_sources::{Options, download_whole};

use super::asset_cache::AssetCache;

/// The largest asset from a server. A larger one is an error, because a bundle is held in memory, on both sides.
const MAX_BYTES: u64 = 1 << 30;

/// Each asset is fetched once for all hosts, also if that fails.
pub(super) struct Assets {
    options: Options,
    cache: Option<AssetCache>,
    results: Mutex<HashMap<AssetId, Fetched>>,
}

type Fetched = Result<Arc<[u8]>, Failure>;

#[derive(PartialEq, Eq, Hash)]
struct AssetId {
    address: String,
    sha256: String,
}

impl Assets {
    pub(super) fn new(options: Options, cache: Option<PathBuf>) -> Self {
        Self { options, cache: cache.map(AssetCache::new), results: Mutex::default() }
    }

    pub(super) fn get(&self, asset: &RemoteAsset) -> Fetched {
        let mut results = self.results.lock().unwrap_or_else(PoisonError::into_inner);
        let id = AssetId { address: asset.address().to_owned(), sha256: asset.sha256() };
        let result = results.entry(id).or_insert_with(|| self.read(asset).map(Arc::from));
        result.clone().map_err(|failure| Failure { cause: Cause::Operation, ..failure })
    }

    fn read(&self, asset: &RemoteAsset) -> Result<Vec<u8>, Failure> {
        if let Some(content) = self.cache.as_ref().and_then(|cache| cache.get(asset)) {
            return Ok(content);
        }
        let content =
            download_whole(asset.address(), MAX_BYTES, &self.options).map_err(|error| {
                let message = format!("cannot fetch {asset}: {}", error.message());
                let failed = Diagnostic::error("config-asset-fetch", message);
                Failure::of_operation(failed.hint(error.help()))
            })?;
        asset.check(&content)?;
        if let Some(cache) = &self.cache {
            cache.put(asset, &content);
        }
        Ok(content)
    }
}
