//! Deletes old releases while others publish.
//!
//! No store can delete an object on the condition that nobody needs it. So a prune announces itself in the index,
//! which is the one name that a store replaces only if it has not changed:
//!
//! 1. List the store, and write the names that no kept release needs into a new object.
//! 2. Replace the index with one that names this list.
//! 3. Delete those names, and the list last.
//!
//! Say Ann prunes while Bob publishes. If Bob read the index before step 2, his uploads may be on her list. But
//! only one of them can replace the index, and the other stops. If he reads it later, his uploads are not on her
//! list, unless an old object has the same content. He reads the list to avoid those, and names it in his index too.
//!
//! A killed prune leaves its list. The next prune deletes those names, and the list itself once it has expired.

use std::collections::BTreeSet;
use std::num::NonZeroUsize;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use strata_diagnostics::{Diagnostic, count};

use super::index::{OBJECTS, archive_name, archived_sequences, is_digest, object_name};
use super::{Index, Part, refusal};
use crate::store::{MAX_INDEX_BYTES, REQUESTS_AT_ONCE};
use crate::{ReleaseStore, Result, code, sha256, workers};

/// A prune deletes for at most this long. Its list counts twice as long, which allows for the publishers' clocks.
const SECONDS_TO_DELETE: i64 = 3600;

/// One prune deletes at most this many objects, which bounds the list that other publishers read.
/// The rest stay until a later prune.
const MAX_OBJECTS: usize = 500_000;
const MAX_LIST_BYTES: u64 = 64 << 20;

/// What an index says about a prune that may still be at work.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Announcement {
    /// The SHA-256 of the object that lists the names.
    list: String,
    /// In seconds since 1970.
    expires: i64,
}

/// The names that unfinished prunes may delete at any moment. No new release may use them.
#[derive(Default)]
pub(super) struct Doomed(Vec<(Announcement, BTreeSet<String>)>);

/// A prune after its first step.
pub(super) struct Prune {
    pub announcement: Announcement,
    archives: Vec<String>,
    objects: Vec<String>,
    /// The number of unused objects past [`MAX_OBJECTS`].
    postponed: usize,
}

/// What was deleted from a store.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pruned {
    /// The number of earlier releases.
    pub releases: usize,
    /// The number of bundles and of parts of indexes.
    pub objects: usize,
}

impl Doomed {
    pub(super) fn read(index: &Index, store: &ReleaseStore) -> Result<Self> {
        let mut lists = Vec::new();
        for prune in &index.prunes {
            if prune.expires < Timestamp::now().as_second() || !is_digest(&prune.list) {
                continue;
            }
            if let Some(bytes) = store.get(&object_name(&prune.list), MAX_LIST_BYTES)? {
                let names = String::from_utf8_lossy(&bytes).lines().map(str::to_owned).collect();
                lists.push((prune.clone(), names));
            }
        }
        Ok(Self(lists))
    }

    pub(super) fn announcements(&self) -> Vec<Announcement> {
        self.0.iter().map(|(prune, _)| prune.clone()).collect()
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.0.iter().any(|(_, names)| names.contains(name))
    }

    /// Fails if a prune may still delete this bundle. Only one in plain text can get the name of an old one.
    pub(super) fn require_spared(&self, name: &str, store: &ReleaseStore) -> Result<()> {
        for (prune, names) in &self.0 {
            let list = object_name(&prune.list);
            if names.contains(name) && store.get(&list, MAX_LIST_BYTES)?.is_some() {
                let hint = format!(
                    "publish again when that has ended; if it was killed, delete `{list}` from the store, or wait two hours"
                );
                return Err(refusal("another `publish --keep` is deleting this bundle", &hint));
            }
        }
        Ok(())
    }
}

impl Prune {
    /// Finds and lists what the `next` index and the `keep - 1` before it do not need. `None` if there is nothing.
    pub(super) fn prepare(
        store: &ReleaseStore,
        next: &Index,
        entries: &Part,
        keep: NonZeroUsize,
        doomed: &Doomed,
    ) -> Result<Option<Self>> {
        let mut unused: BTreeSet<_> = store.list(OBJECTS)?.into_iter().collect();
        unused.retain(|name| is_digest(name));
        for prune in &next.prunes {
            unused.remove(&prune.list);
        }
        spare(&mut unused, next, entries);

        let mut archives = Vec::new();
        let mut kept = 1;
        for sequence in archived_sequences(store)?.range(..next.release.sequence).rev() {
            let name = archive_name(*sequence);
            if kept == keep.get() || doomed.has(&name) {
                archives.push(name);
            } else if let Some(bytes) = store.get(&name, MAX_INDEX_BYTES)? {
                // Its key may be retired. A forged index could only keep more.
                let index = Index::unverified(&bytes).map_err(|_| {
                    let message = format!("cannot tell which objects `{name}` needs");
                    refusal(message, "delete it from the store, or publish without `--keep`")
                })?;
                spare(&mut unused, &index, &index.surviving_entries(store)?.0);
                kept += 1;
            }
        }
        let objects: Vec<_> = unused.iter().take(MAX_OBJECTS).map(|it| object_name(it)).collect();
        if archives.is_empty() && objects.is_empty() {
            return Ok(None);
        }

        // The first line gives each list a name of its own.
        let mut list = format!("# {:032x}\n", fastrand::u128(..));
        for name in archives.iter().chain(&objects) {
            list.extend([name, "\n"]);
        }
        let announcement = Announcement {
            list: sha256(list.as_bytes()),
            expires: Timestamp::now().as_second() + 2 * SECONDS_TO_DELETE,
        };
        store.put(&object_name(&announcement.list), list.as_bytes())?;
        let postponed = unused.len() - objects.len();
        Ok(Some(Self { announcement, archives, objects, postponed }))
    }

    /// Warns if some unused objects stay in the store.
    pub(super) fn warning(&self) -> Option<Diagnostic> {
        if self.postponed == 0 {
            return None;
        }
        let rest = count(self.postponed, "more object");
        let message = format!("one prune deletes at most {MAX_OBJECTS} objects, and leaves {rest}");
        Some(Diagnostic::warning(code::STORE, message).hint("publish again to delete the rest"))
    }

    /// Deletes. The store's index must have the announcement.
    pub(super) fn finish(self, store: &ReleaseStore) -> Result<Pruned> {
        let deadline = self.announcement.expires - SECONDS_TO_DELETE;
        for names in [&self.archives, &self.objects] {
            workers::try_map(names, REQUESTS_AT_ONCE, |name| {
                // Unlike a monotonic clock, this one goes on while a laptop sleeps.
                if Timestamp::now().as_second() > deadline {
                    let error = Diagnostic::error(code::STORE, "pruning took more than an hour");
                    return Err(error.hint("publish again to delete the rest").into());
                }
                store.delete(name)
            })?;
        }
        store.delete(&object_name(&self.announcement.list))?;
        Ok(Pruned { releases: self.archives.len(), objects: self.objects.len() })
    }
}

/// Takes the objects of a release out of the unused ones.
fn spare(unused: &mut BTreeSet<String>, index: &Index, entries: &Part) {
    for digest in index.parts.iter().chain(entries.values().map(|entry| &entry.object)) {
        unused.remove(digest);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prune_counts_the_objects_that_it_leaves() {
        let announcement = Announcement { list: String::new(), expires: 0 };
        let mut prune =
            Prune { announcement, archives: Vec::new(), objects: Vec::new(), postponed: 0 };
        assert!(prune.warning().is_none());
        prune.postponed = 7;
        assert!(prune.warning().unwrap().message.ends_with("leaves 7 more objects"));
    }
}
