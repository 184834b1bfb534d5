//! Keeps the content of replaced files in `originals` in the state directory, each under its SHA-256.
//!
//! All owners share that directory. Only the owner of the state can read the files.

use std::collections::HashSet;
use std::path::PathBuf;

use crate::diff;
use crate::host::disk;
use crate::host::{Entry, Host};
use crate::problem::{Context as _, Problem, Result};
use crate::run::create_directories;

/// The size of a file that is kept. A larger one is lost when Strata replaces it, and the plan says so.
pub(crate) const MAX_BYTES: u64 = 16 << 20;

fn directory(host: &Host) -> PathBuf {
    host.state.join("originals")
}

/// Whether a file is too large to keep.
pub(crate) fn is_too_large(host: &Host, file: &Entry) -> bool {
    let found = host.files.on_disk(&file.path).symlink_metadata();
    found.is_ok_and(|found| found.is_file() && found.len() > MAX_BYTES)
}

/// Copies the content of a file, and returns its SHA-256.
pub(super) fn keep(host: &Host, file: &Entry) -> Result<String> {
    let content = host.files.read_start(file, MAX_BYTES)?;
    let digest = diff::sha256_of(&content);
    let path = directory(host).join(&digest);
    if !host.files.entry(&path)?.exists() {
        create_directories(host, &directory(host))?;
        host.files.write(&path, &content)?;
    }
    Ok(digest)
}

pub(super) fn read(host: &Host, digest: &str) -> Result<Vec<u8>> {
    let content = host.files.read(&directory(host).join(digest)).ok();
    content
        .filter(|content| diff::sha256_of(content) == digest)
        .ok_or_else(|| Problem::certain("the copy of its original is missing or damaged"))
}

/// Lists the names of all files in the store.
pub(crate) fn list(host: &Host) -> HashSet<String> {
    let entries = std::fs::read_dir(host.files.on_disk(&directory(host))).into_iter().flatten();
    entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok()).collect()
}

pub(crate) fn remove(host: &Host, name: &str) -> Result<()> {
    let path = directory(host).join(name);
    disk::remove(&host.files, &path, false).or_cannot("remove", &path)
}
