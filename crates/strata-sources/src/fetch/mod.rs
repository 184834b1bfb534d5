//! Fetches documents by address.

mod archive;
#[cfg(any(feature = "http", feature = "nats"))]
mod cache;
mod document;
mod error;
mod fetcher;

use std::path::PathBuf;
use std::time::Duration;

use crate::limits;
#[cfg(feature = "nats")]
use crate::nats::NatsOptions;

pub use archive::Archive;
#[cfg(feature = "http")]
pub(crate) use cache::Entry;
pub use document::{Document, Freshness};
pub use error::FetchError;
pub use fetcher::Fetcher;

/// Settings for a [`Fetcher`].
#[derive(Debug, Clone)]
pub struct Options {
    /// Timeout for connecting, including name resolution and the TLS handshake.
    pub connect_limit: Duration,
    /// Timeout for a whole fetch, including redirects. A [`Download`](crate::Download) may take
    /// longer, but waits at most this long for more data.
    pub whole_limit: Duration,
    /// Maximum document size, in bytes.
    pub max_bytes: u64,
    /// The cache directory, or `None` to disable caching. It is created on demand and readable only
    /// by its owner.
    pub cache: Option<PathBuf>,
    /// Serve remote documents only from the cache.
    pub offline: bool,
    /// A PEM file to trust instead of the system certificates. Applies to HTTPS, and to NATS unless
    /// that has its own CA file. With either, NATS requires TLS.
    pub ca_file: Option<PathBuf>,
    /// A PEM file with a client certificate for HTTPS, and its chain.
    pub cert_file: Option<PathBuf>,
    /// A PEM file with the private key for `cert_file`. Defaults to that file.
    pub key_file: Option<PathBuf>,
    /// Honor `HTTP_PROXY`, `HTTPS_PROXY`, `ALL_PROXY` and `NO_PROXY`.
    pub proxy_from_environment: bool,
    /// NATS connection settings.
    #[cfg(feature = "nats")]
    pub nats: NatsOptions,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            connect_limit: limits::CONNECT_LIMIT,
            whole_limit: limits::WHOLE_LIMIT,
            max_bytes: limits::MAX_DOCUMENT_BYTES,
            cache: None,
            offline: false,
            ca_file: None,
            cert_file: None,
            key_file: None,
            proxy_from_environment: false,
            #[cfg(feature = "nats")]
            nats: NatsOptions::default(),
        }
    }
}
