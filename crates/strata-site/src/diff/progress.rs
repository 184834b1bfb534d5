//! [`Progress`]: how far a comparison of catalogs has come, so that the command can show it while it waits.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// Counts the hosts whose catalogs a diff compares. Another thread can read it meanwhile.
#[derive(Default)]
pub struct Progress {
    finished: AtomicUsize,
    planned: AtomicUsize,
}

impl Progress {
    /// Returns the numbers of finished and of planned hosts, or `None` if all are finished.
    pub fn hosts(&self) -> Option<(usize, usize)> {
        let finished = self.finished.load(Relaxed);
        let planned = self.planned.load(Relaxed);
        (finished < planned).then_some((finished, planned))
    }

    pub fn plan(&self, hosts: usize) {
        self.planned.fetch_add(hosts, Relaxed);
    }

    pub fn finish_one(&self) {
        self.finished.fetch_add(1, Relaxed);
    }
}
