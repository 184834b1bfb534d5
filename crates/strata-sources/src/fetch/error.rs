//! Fetch errors.

use std::io;
use std::path::PathBuf;

use crate::SourceError;
use crate::address::AddressError;
#[cfg(feature = "http")]
use crate::http::HttpFailure;
#[cfg(feature = "nats")]
use crate::nats::NatsFailure;

/// An error fetching a document. Never contains credentials.
#[derive(Debug)]
pub enum FetchError {
    /// The address is invalid.
    Address(AddressError),
    /// The file does not exist. This is a separate variant because some callers ignore it.
    NoFile {
        /// The requested path.
        path: String,
    },
    /// The file exists but cannot be read.
    File(SourceError),
    /// The HTTP request failed.
    #[cfg(feature = "http")]
    Http {
        /// The redacted address.
        name: String,
        /// The reason.
        failure: HttpFailure,
    },
    /// The NATS request failed.
    #[cfg(feature = "nats")]
    Nats {
        /// The redacted address.
        name: String,
        /// The reason.
        failure: NatsFailure,
    },
    /// The remote document is empty.
    Empty {
        /// The redacted address.
        name: String,
    },
    /// The document exceeds the size limit.
    TooLarge {
        /// The redacted address.
        name: String,
        /// The limit in bytes.
        limit: u64,
    },
    /// The archive is invalid or has no manifest.
    Archive {
        /// The redacted address.
        name: String,
        /// The reason.
        why: String,
    },
    /// The document is not UTF-8.
    NotText {
        /// The redacted address.
        name: String,
        /// The offset of the first invalid byte.
        offset: usize,
    },
    /// The fetcher is offline and the document is not cached.
    NotCached {
        /// The redacted address.
        name: String,
    },
    /// The fetcher is offline and has no cache.
    NoCache {
        /// The redacted address.
        name: String,
    },
    /// Reading or writing the cache failed.
    Cache {
        /// The directory or file.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// Support for the scheme was disabled at build time.
    NotBuilt {
        /// The redacted address.
        name: String,
        /// The missing Cargo feature.
        feature: &'static str,
    },
}

impl FetchError {
    /// Returns `true` for a network, server or disk error, and `false` for a usage error.
    pub fn is_operational(&self) -> bool {
        !matches!(self, FetchError::Address(_) | FetchError::NotBuilt { .. })
    }

    fn describe(&self) -> (String, String) {
        let (message, help): (String, &str) = match self {
            Self::Address(error) => (error.message(), &error.help()),
            Self::NoFile { path } => (
                format!("file `{path}` does not exist"),
                "check the path and the working directory",
            ),
            Self::File(error) => (error.message(), error.help()),
            #[cfg(feature = "http")]
            Self::Http { name, failure } => {
                (format!("cannot fetch `{name}`: {}", failure.message()), &failure.help())
            }
            #[cfg(feature = "nats")]
            Self::Nats { name, failure } => {
                (format!("cannot fetch `{name}`: {}", failure.message()), &failure.help())
            }
            Self::Empty { name } => {
                (format!("`{name}` is empty"), "check the address, or upload the document")
            }
            Self::TooLarge { name, limit } => {
                (format!("`{name}` exceeds the limit of {limit} bytes"), "split the document")
            }
            Self::Archive { name, why } => (
                format!("cannot unpack `{name}`: {why}"),
                "create it with `tar -czf` from a directory that contains `manifest.yaml`",
            ),
            Self::NotText { name, offset } => {
                (format!("`{name}` has invalid UTF-8 at byte {offset}"), "save it as UTF-8")
            }
            Self::NotCached { name } => {
                (format!("`{name}` is not in the offline cache"), "fetch it once while online")
            }
            Self::NoCache { name } => (
                format!("cannot fetch `{name}` offline without a cache"),
                "specify a cache directory",
            ),
            Self::Cache { path, source } => (
                format!("cannot use the cache `{}`: {source}", path.display()),
                "make the directory writable, or use a different one",
            ),
            Self::NotBuilt { name, feature } => (
                format!("cannot fetch `{name}`: this build does not support it"),
                &format!("rebuild with the `{feature}` feature"),
            ),
        };
        (message, help.to_owned())
    }
}

message_and_help!(FetchError);

impl std::error::Error for FetchError {
    fn source(&self) -> Option<&(dyn std::error::Error + 'static)> {
        match self {
            Self::File(error) => error.source(),
            Self::Cache { source, .. } => Some(source),
            _ => None,
        }
    }
}

impl From<AddressError> for FetchError {
    fn from(error: AddressError) -> Self {
        Self::Address(error)
    }
}

impl From<SourceError> for FetchError {
    fn from(error: SourceError) -> Self {
        Self::File(error)
    }
}
