//! Results that take longer than a page may. They are computed apart from requests, and kept.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use crate::lock;
use crate::problem::Problem;

/// The results that one cache keeps.
const KEPT: usize = 6;

type Slot<T> = Arc<OnceLock<Result<T, Problem>>>;

pub(crate) struct Background<Q, T> {
    /// Questions and their results, the one that was asked last at the end.
    results: Mutex<Vec<(Q, Slot<T>)>>,
    /// One question is answered at a time. Snapshots share this, because work goes on after a change.
    is_running: &'static AtomicBool,
}

impl<Q: PartialEq, T: Clone + Send + Sync + 'static> Background<Q, T> {
    pub(crate) const fn new(is_running: &'static AtomicBool) -> Self {
        Self { results: Mutex::new(Vec::new()), is_running }
    }

    /// Returns the result if it is ready. Otherwise it starts `work`, unless some other work runs.
    pub(crate) fn poll(
        &self,
        question: Q,
        work: impl FnOnce() -> Result<T, Problem> + Send + 'static,
    ) -> Option<Result<T, Problem>> {
        let mut all = lock(&self.results);
        if let Some(at) = all.iter().position(|(known, _)| *known == question) {
            all[at..].rotate_left(1);
            return all.last()?.1.get().cloned();
        }
        let is_running = self.is_running;
        if is_running.swap(true, Ordering::Relaxed) {
            return None;
        }
        let slot = Slot::default();
        let own = Arc::clone(&slot);
        let started = crate::spawn(move || {
            own.get_or_init(|| Problem::catch(work));
            is_running.store(false, Ordering::Relaxed);
        });
        if started.is_err() {
            is_running.store(false, Ordering::Relaxed);
            return Some(Err(Problem::busy()));
        }
        if all.len() == KEPT {
            all.remove(0);
        }
        all.push((question, slot));
        None
    }
}
