//! What a search through a repository leaves out.

/// A directory with this file has the results of a build, as `target` of Cargo does.
pub const CACHE_TAG: &str = "CACHEDIR.TAG";

/// Directories that hold the files of other people.
const SKIPPED_DIRECTORIES: [&str; 3] = ["node_modules", "site-packages", "vendor"];

/// Whether a search goes into a directory with this name.
pub fn enters(name: &str) -> bool {
    !name.starts_with('.') && !SKIPPED_DIRECTORIES.contains(&name)
}
