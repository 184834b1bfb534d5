//! Tells whether two plans would do the same to a host.
//!
//! Equal events are not enough. A plan says only `content (sensitive)` of a secret file, whatever the file
//! has now, and `with its contents` of a directory. So a fingerprint also covers what the plan would
//! overwrite or remove. It leaves out everything else, such as a growing log that only gets a new mode.

use std::fmt::Debug;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use sha2::{Digest as _, Sha256};

use super::{Event, Outcome, Run};
use crate::diff;
use crate::host::disk::Temporary;
use crate::host::{Entry, FileKind, Files};

/// The plan reports what it cannot read, so such a path counts as empty here.
struct Fingerprint {
    /// The files without the plan's changes.
    disk: Files,
    hasher: Sha256,
}

impl Run<'_> {
    /// Returns the digest of a finished plan, given its events. It depends on secrets, so do not show it.
    pub fn fingerprint(&self, events: &[Event]) -> String {
        let planned = &self.host.files;
        let root = Path::new("/");
        let mut sum =
            Fingerprint { disk: Files::new(planned.on_disk(root)), hasher: Sha256::new() };
        for event in events.iter().filter(|event| event.may_change()) {
            sum.add(&(&event.resource, event.outcome, &event.actions, &event.diff, &event.because));
        }
        for path in planned.planned_in(root) {
            let is_temporary = path.file_name().and_then(Temporary::prefix_in).is_some();
            if is_temporary || planned.is_on_disk(path) {
                continue;
            }
            let Ok(old) = sum.disk.entry(path) else { continue };
            if old.is_directory() {
                sum.add_tree(path);
            } else {
                sum.add_content(&old);
            }
        }
        // A resource that the plan could not decide may overwrite or purge its paths.
        for (resource, record) in self.list.iter().zip(&self.records) {
            if record.as_ref().is_some_and(|record| record.outcome == Outcome::Unknown) {
                for path in resource.paths() {
                    sum.add_undecided(&path);
                }
            }
        }
        hex::encode(sum.hasher.finalize())
    }
}

impl Fingerprint {
    fn add(&mut self, value: &dyn Debug) {
        self.hasher.update(format!("{value:?}\n"));
    }

    fn add_content(&mut self, entry: &Entry) {
        match entry.kind() {
            Some(FileKind::File) => {
                let digest = self.disk.open(entry).ok().and_then(|file| diff::sha256(file).ok());
                self.add(&(&entry.path, digest));
            }
            Some(FileKind::Link(target)) => self.add(&(&entry.path, target)),
            _ => {}
        }
    }

    /// A tree can be huge, so sizes and times stand for its contents.
    fn add_tree(&mut self, directory: &Path) {
        for entry in self.disk.list(directory).unwrap_or_default() {
            self.add(&entry.path);
            if entry.is_directory() {
                self.add_tree(&entry.path);
            } else if let Ok(file) = self.disk.on_disk(&entry.path).symlink_metadata() {
                self.add(&(file.size(), file.mtime(), file.mtime_nsec()));
            }
        }
    }

    fn add_undecided(&mut self, path: &Path) {
        let Ok(entry) = self.disk.target(path) else { return };
        self.add_content(&entry);
        if entry.is_directory() {
            for inner in self.disk.list(&entry.path).unwrap_or_default() {
                self.add(&inner.path);
            }
        }
    }
}
