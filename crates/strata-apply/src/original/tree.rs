//! A *tree* is a path that an archive or a checkout has created, with all that is in it. Its original is absent.
//!
//! The record has one digest for a tree: that of the names, sizes and times of its files. A prune takes the tree only
//! if all are the same. So one new or changed file keeps all of it, because a program may still use it.

use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use crate::diff;
use crate::host::Host;
use crate::host::journal::Note;
use crate::problem::{Context as _, Result};

/// The digest of a tree that Strata has not written all of.
pub(crate) const FOREIGN: &str = "";

/// Runs `write`, and notes what it has done to some resolved paths.
///
/// The notes come afterwards, so a tree stays if the run is killed in between.
pub(crate) fn writing(
    host: &mut Host,
    tops: &[PathBuf],
    write: impl FnOnce(&mut Host) -> Result<()>,
) -> Result<()> {
    let Some(journal) = host.journal.clone() else { return write(host) };
    // The files of other resources come and go by themselves.
    let digest_of_own = |host: &Host, top: &Path| {
        let found = digest_without(host, top, |path| host.is_managed_by_others(path));
        found.unwrap_or_else(|_| Some(FOREIGN.to_owned()))
    };
    let before: Vec<_> = tops.iter().map(|top| digest_of_own(host, top)).collect();
    let result = write(host);
    for (top, old) in tops.iter().zip(before) {
        if let Some(new) = digest_of_own(host, top) {
            journal.add(Note::Tree { author: journal.author(), path: top.clone(), old, new });
        }
    }
    result
}

/// Whether a tree is as Strata has left it.
pub(crate) fn has_digest(host: &Host, top: &Path, written: &str) -> bool {
    digest_without(host, top, |_| false).is_ok_and(|found| found.as_deref() == Some(written))
}

/// Whether a digest is that of an empty directory.
pub(crate) fn is_empty(digest: &str) -> bool {
    digest == diff::sha256_of(b"\0")
}

/// Returns `None` if the path does not exist.
fn digest_without(
    host: &Host,
    top: &Path,
    is_left_out: impl Fn(&Path) -> bool,
) -> Result<Option<String>> {
    let mut pending = vec![host.files.entry(top)?];
    if !pending[0].exists() {
        return Ok(None);
    }
    let mut listing = Vec::new();
    while let Some(entry) = pending.pop() {
        let name = entry.path.trim_prefix(top);
        listing.extend(name.as_os_str().as_bytes());
        if entry.is_directory() {
            let contents = host.files.list(&entry.path)?.into_iter();
            // `git status` rewrites the index. A staged change also adds an object.
            let counts = |path: &Path| !path.ends_with(".git/index") && !is_left_out(path);
            pending.extend(contents.filter(|inner| counts(&inner.path)));
        } else {
            let found = host.files.on_disk(&entry.path).symlink_metadata();
            let found = found.or_cannot("read", &entry.path)?;
            listing.extend(
                format!("\0{} {}.{}", found.len(), found.mtime(), found.mtime_nsec()).bytes(),
            );
        }
        listing.push(0);
    }
    Ok(Some(diff::sha256_of(&listing)))
}
