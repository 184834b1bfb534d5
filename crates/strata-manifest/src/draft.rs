//! A catalog whose assets from servers are still to be fetched.

use std::fmt;
use std::sync::Arc;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::{Diagnostic, Span};

use crate::{Asset, Catalog, Failure, health_check};

/// The result of [`Configuration::draft`](crate::Configuration::draft).
#[derive(Debug)]
pub struct Draft {
    pub(crate) catalog: Catalog,
    pub(crate) remote: Vec<RemoteAsset>,
}

/// The arguments of `asset("https://…", "SHA256")`. It displays only the SHA-256 and the server, because the rest may be a secret.
#[derive(Clone)]
pub struct RemoteAsset {
    pub(crate) address: String,
    pub(crate) sha256: [u8; 32],
    pub(crate) span: Span,
}

impl Draft {
    /// The catalog, in which each asset from a server is empty. That is enough to validate it.
    pub const fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    /// Completes the catalog. `fetch` must return only content that the asset [accepts](RemoteAsset::check).
    ///
    /// Each address is fetched, even if another one has the same SHA-256. That may be a forgotten copy.
    pub fn finish(
        mut self,
        mut fetch: impl FnMut(&RemoteAsset) -> Result<Arc<[u8]>, Failure>,
    ) -> Result<Catalog, Failure> {
        for asset in &self.remote {
            let content = fetch(asset).map_err(|failure| asset.locate(failure))?;
            self.catalog.assets.insert(asset.sha256, Asset { content });
        }
        self.catalog.resources.iter_mut().for_each(health_check::record_rule);
        Ok(self.catalog)
    }
}

impl RemoteAsset {
    /// The address as written, which may have credentials.
    pub fn address(&self) -> &str {
        &self.address
    }

    /// In lowercase hexadecimal.
    pub fn sha256(&self) -> String {
        hex::encode(self.sha256)
    }

    /// The expression that calls `asset`. Do not quote it, because the address may have a token.
    pub const fn span(&self) -> Span {
        self.span
    }

    /// Fails unless these bytes have the asset's SHA-256.
    pub fn check(&self, content: &[u8]) -> Result<(), Failure> {
        let found: [u8; 32] = Sha256::digest(content).into();
        if found == self.sha256 {
            return Ok(());
        }
        let error = Diagnostic::error("config-asset-fetch", format!("{self} has another SHA-256"))
            .note(format!("found {}", hex::encode(found)))
            .hint("if you trust the new content, put its SHA-256 in the call of `asset`");
        Err(Failure::of_operation(error))
    }

    fn locate(&self, mut failure: Failure) -> Failure {
        let located = |error: Diagnostic| error.at(self.span, "").hide_source();
        failure.diagnostics = failure.diagnostics.into_iter().map(located).collect();
        failure
    }
}

impl fmt::Display for RemoteAsset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (scheme, rest) = self.address.split_once("://").unwrap_or_default();
        let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
        // A password with a `/` that is not escaped would look like a server.
        let server = if rest[authority.len()..].contains('@') {
            "…"
        } else {
            authority.rsplit('@').next().unwrap_or_default()
        };
        write!(f, "the asset `{}` from `{scheme}://{server}`", self.sha256())
    }
}

impl fmt::Debug for RemoteAsset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "RemoteAsset({self})")
    }
}
