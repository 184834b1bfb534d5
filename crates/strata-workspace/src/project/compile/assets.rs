//! Fetches the assets that a configuration names on servers, and keeps them by their SHA-256.

use std::collections::HashMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::Diagnostic;
use strata_manifest::{Failure, RemoteAsset};
use strata_sources::{Options, download_whole};

/// The size of an asset from a server. A larger one is an error, because a bundle is held in
/// memory, on both sides.
const MAX_BYTES: u64 = 1 << 30;

type Fetched = Result<Arc<[u8]>, Vec<Diagnostic>>;

/// Each asset is fetched once for all hosts, also if that fails.
pub(super) struct Assets {
    options: Options,
    cache: Option<PathBuf>,
    known: Mutex<HashMap<String, Fetched>>,
}

impl Assets {
    pub(super) fn new(options: Options, cache: Option<PathBuf>) -> Self {
        Self { options, cache, known: Mutex::default() }
    }

    pub(super) fn get(&self, asset: &RemoteAsset) -> Result<Arc<[u8]>, Failure> {
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let fetch = || self.cached_or_fetched(asset).map(Arc::from).map_err(|it| it.diagnostics);
        let result = known.entry(asset.sha256()).or_insert_with(fetch).clone();
        result.map_err(|diagnostics| Failure {
            diagnostics,
            cause: strata_manifest::Cause::Operation,
        })
    }

    fn cached_or_fetched(&self, asset: &RemoteAsset) -> Result<Vec<u8>, Failure> {
        let path = self.cache.as_ref().map(|cache| cache.join(asset.sha256()));
        let cached = path.as_ref().and_then(|path| fs::read(path).ok());
        if let Some(content) = cached.filter(|content| asset.check(content).is_ok()) {
            return Ok(content);
        }
        let content =
            download_whole(asset.address(), MAX_BYTES, &self.options).map_err(|error| {
                let message = format!("cannot fetch {asset}: {}", error.message());
                Failure::of_operation(
                    Diagnostic::error("config-asset-fetch", message).hint(error.help()),
                )
            })?;
        asset.check(&content)?;
        if let Some(path) = path {
            keep(&path, &content);
        }
        Ok(content)
    }
}

/// Without a copy, the next run fetches the file again, or says under `--offline` that it has none.
fn keep(path: &Path, content: &[u8]) {
    let _ = fs::create_dir_all(path.parent().unwrap_or(path));
    // A damaged copy is in the way.
    let _ = fs::remove_file(path);
    let _ = strata_sources::publish::create_new(path, content);
}
