//! Looks for changes again and again, where the system has no watch left.
//!
//! The poller of `notify` compares whole seconds, and so misses a second edit within one.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use super::is_noise;

const SHORTEST_PAUSE: Duration = Duration::from_millis(500);
/// A pause is this many times as long as the last look, so that polling a large site takes little of a core.
const PAUSE_FACTOR: u32 = 10;

/// The time and the size of each file. A directory has none, because its time changes with its entries.
type Snapshot = BTreeMap<PathBuf, Option<(SystemTime, u64)>>;

#[derive(Default)]
pub(super) struct Poller {
    roots: BTreeMap<PathBuf, Snapshot>,
    next_look: Option<Instant>,
}

impl Poller {
    pub(super) fn add(&mut self, root: &Path) {
        self.roots.entry(root.to_owned()).or_insert_with(|| snapshot(root));
    }

    /// Lists the paths that have changed since the last look, if it is time for another.
    pub(super) fn changes(&mut self) -> Vec<PathBuf> {
        let start = Instant::now();
        let mut changed = Vec::new();
        if self.next_look.is_some_and(|next| next > start) {
            return changed;
        }
        for (root, old) in &mut self.roots {
            let new = snapshot(root);
            let all = old.keys().chain(new.keys());
            changed.extend(all.filter(|path| old.get(*path) != new.get(*path)).cloned());
            *old = new;
        }
        self.next_look = Some(start + SHORTEST_PAUSE.max(start.elapsed() * PAUSE_FACTOR));
        changed
    }
}

/// Lists all files below a root. An unreadable one counts as missing, because reading the site reports it anyway.
fn snapshot(root: &Path) -> Snapshot {
    let mut all = Snapshot::new();
    let mut pending = vec![root.to_owned()];
    while let Some(path) = pending.pop() {
        let Ok(metadata) = path.symlink_metadata() else { continue };
        if !metadata.is_dir() {
            all.insert(path, metadata.modified().ok().map(|time| (time, metadata.len())));
            continue;
        }
        if path.ends_with(".git") || !path.strip_prefix(root).is_ok_and(is_noise) {
            let entries = path.read_dir().into_iter().flatten().flatten();
            pending.extend(entries.map(|entry| entry.path()));
        }
        all.insert(path, None);
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Watcher;

    #[test]
    fn a_watcher_without_watches_finds_edits_and_new_files() {
        let directory = tempfile::tempdir().unwrap();
        let root = crate::real(directory.path());
        let [old, new] = ["old.yaml", "new.yaml"].map(|name| root.join(name));
        std::fs::write(&old, "a: 1").unwrap();
        let mut watcher = Watcher { system: None, ..Watcher::new().unwrap() };
        assert_eq!(watcher.add([root.clone()]).iter().count(), 1);
        watcher.wait(Duration::ZERO);

        std::fs::write(&old, "a: 22").unwrap();
        std::fs::write(&new, "").unwrap();
        std::fs::write(root.join("old.yaml.swp"), "").unwrap();
        watcher.poller.next_look = None;
        assert_eq!(watcher.wait(Duration::ZERO), [new, old].into());
    }
}
