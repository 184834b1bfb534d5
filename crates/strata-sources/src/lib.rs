//! Reads data from disk, HTTP servers and NATS, and writes files atomically.
//!
//! * [`Fetcher`] returns the [`Document`] at an [`Address`]: a file, `http(s)://…` or `kv://BUCKET/KEY`.
//! * [`Download`] streams a file of any size from a web server, and `Post` the answer to a query.
//! * `S3` and `Nats` read and write buckets.
//! * [`ManifestFiles`] and [`ConfigurationFiles`] read layers and modules without following symbolic links.
//! * [`Revision`] reads files as they were at a git commit, and [`git`] runs that program.
//! * [`publish`] writes files atomically, and [`temporary`] keeps signals from leaving partial files.
//! * [`limits`] lists every limit.
//!
//! This crate deals in bytes and knows no data format. All calls block. Each error type has `message` and
//! `help` methods, and its `Display` prints both on one line.
//!
//! TLS uses the `aws-lc-rs` provider of rustls. A program that also enables `ring` must choose a provider itself.

/// Implements `message`, `help` and `Display` from a method `describe` that returns both strings.
macro_rules! message_and_help {
    ($error:ty) => {
        impl $error {
            /// Describes the problem.
            pub fn message(&self) -> String {
                self.describe().0
            }

            /// Suggests a fix.
            pub fn help(&self) -> String {
                self.describe().1
            }
        }

        impl std::fmt::Display for $error {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                let (message, help) = self.describe();
                write!(f, "{message}; {help}")
            }
        }
    };
}

mod address;
mod download;
mod fetch;
#[cfg(feature = "http")]
mod http;
pub mod limits;
#[cfg(feature = "nats")]
mod nats;
#[cfg(any(feature = "http", feature = "nats"))]
mod net;
mod nofollow;
mod project;
pub mod publish;
mod revision;
#[cfg(any(feature = "http", feature = "nats"))]
mod runtime;
#[cfg(feature = "s3")]
mod s3;
pub mod temporary;
#[cfg(any(feature = "http", feature = "nats"))]
mod tls;
pub mod workers;

pub use address::{Address, AddressError, HttpAddress, object as object_address};
pub use download::{Download, DownloadError, download_whole};
pub use fetch::{Archive, Document, FetchError, Fetcher, Freshness, Options};
#[cfg(feature = "http")]
pub use http::{HttpFailure, HttpResponse, Post};
#[cfg(feature = "nats")]
pub use nats::{Nats, NatsBucket, NatsEntry, NatsFailure, NatsOptions};
pub use project::{ConfigurationFiles, DecryptSops, ManifestFiles};
pub use revision::{Blame, Commit, History, Revision, RevisionError, Version, git};
#[cfg(feature = "s3")]
pub use s3::{S3, S3Failure, S3Object};
pub use strata_files::SourceError;
