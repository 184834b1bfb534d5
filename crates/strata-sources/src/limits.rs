//! Limits on the work that a file, a glob pattern or a server can cause. Passing one is an error.

use std::time::Duration;

pub use strata_files::limits::*;

/// Default for [`Options::max_bytes`](crate::Options::max_bytes): 64 MiB.
pub const MAX_DOCUMENT_BYTES: u64 = 64 * 1024 * 1024;

/// Default for [`Options::connect_limit`](crate::Options::connect_limit): 10 seconds.
pub const CONNECT_LIMIT: Duration = Duration::from_secs(10);

/// Default for [`Options::whole_limit`](crate::Options::whole_limit): one minute.
pub const WHOLE_LIMIT: Duration = Duration::from_secs(60);

/// Maximum number of files in a fetched archive.
pub const MAX_ARCHIVE_FILES: usize = 10_000;

/// Maximum number of HTTP redirects or NATS object links to follow.
pub const MAX_REDIRECTS: u32 = 10;

/// Maximum number of subjects to read from a NATS stream in one call.
pub const MAX_SUBJECTS: usize = 10_000;
