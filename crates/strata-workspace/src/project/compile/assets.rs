//! Fetches the assets that a configuration names on servers.

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::Diagnostic;
use strata_manifest::{Failure, RemoteAsset};
use strata_sources::{Options, download_whole};

use super::asset_cache::{AssetCache, Cached};

/// The size of an asset from a server. A larger one is an error, because a bundle is held in
/// memory, on both sides.
const MAX_BYTES: u64 = 1 << 30;

const FETCH: &str = "config-asset-fetch";

/// Each asset is fetched once for all hosts, also if that fails.
pub(super) struct Assets {
    options: Options,
    cache: Option<AssetCache>,
    /// Whether to use a cached file without an address if its server cannot be asked.
    takes_unconfirmed: bool,
    results: Mutex<Results>,
}

#[derive(Default)]
struct Results {
    by_asset: HashMap<AssetId, Result<Arc<[u8]>, Vec<Diagnostic>>>,
    warnings: Vec<Diagnostic>,
}

#[derive(PartialEq, Eq, Hash)]
struct AssetId {
    address: String,
    sha256: String,
}

impl Assets {
    pub(super) fn new(options: Options, cache: Option<PathBuf>, is_strict: bool) -> Self {
        Self {
            options,
            cache: cache.map(AssetCache::new),
            takes_unconfirmed: !is_strict,
            results: Mutex::default(),
        }
    }

    pub(super) fn get(&self, asset: &RemoteAsset) -> Result<Arc<[u8]>, Failure> {
        let Results { by_asset, warnings } = &mut *self.results();
        let id = AssetId { address: asset.address().to_owned(), sha256: asset.sha256() };
        let result = by_asset.entry(id).or_insert_with(|| match self.read(asset, warnings) {
            Ok(content) => Ok(content.into()),
            Err(failure) => Err(failure.diagnostics),
        });
        result.clone().map_err(|diagnostics| Failure {
            diagnostics,
            cause: strata_manifest::Cause::Operation,
        })
    }

    pub(super) fn warnings(&self) -> Vec<Diagnostic> {
        self.results().warnings.clone()
    }

    fn read(
        &self,
        asset: &RemoteAsset,
        warnings: &mut Vec<Diagnostic>,
    ) -> Result<Vec<u8>, Failure> {
        let unconfirmed = match self.cache.as_ref().and_then(|cache| cache.get(asset)) {
            Some(Cached::Confirmed(content)) => return Ok(content),
            Some(Cached::WithoutAddress(content)) if self.takes_unconfirmed => Some(content),
            _ => None,
        };
        let error = match download_whole(asset.address(), MAX_BYTES, &self.options) {
            Ok(content) => {
                asset.check(&content)?;
                if let Some(cache) = &self.cache {
                    cache.put(asset, &content);
                }
                return Ok(content);
            }
            Err(error) => error,
        };

        let message = format!("cannot fetch {asset}: {}", error.message());
        match unconfirmed {
            Some(content) if !error.is_not_found() => {
                let warning = Diagnostic::warning(FETCH, message)
                    .note(
                        "the cache has a file with this SHA-256, but not the address it came from",
                    )
                    .hint("check that the SHA-256 belongs to this address, or compile once online");
                warnings.push(warning.at(asset.span(), "").hide_source());
                Ok(content)
            }
            _ => Err(Failure::of_operation(Diagnostic::error(FETCH, message).hint(error.help()))),
        }
    }

    fn results(&self) -> MutexGuard<'_, Results> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
