//! Limits on the work that a file or a glob pattern can cause. Passing one is an error.

/// Default size limit for a file on disk, in bytes: 64 MiB.
pub const MAX_FILE_BYTES: u64 = 64 * 1024 * 1024;

/// Maximum length of a glob pattern in bytes, the same as for a path on Linux.
pub const MAX_PATTERN_BYTES: usize = 4096;

/// Maximum number of alternatives that the braces in a pattern expand to.
pub const MAX_ALTERNATIVES: usize = 1024;

/// Maximum number of directory entries and names that a glob visits.
pub const MAX_ENTRIES: usize = 1_000_000;

/// Maximum number of files that a glob matches.
pub const MAX_MATCHES: usize = 100_000;

/// Maximum number of path segments that a glob descends. Also bounds its recursion.
pub const MAX_DEPTH: usize = 128;
