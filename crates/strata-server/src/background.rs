//! Results that take longer than a page may. They are computed apart from requests, and kept.
//!
//! Nobody waits, and there is no queue: a page asks again until it gets its result. If two pages ask
//! for different comparisons, the first starts its work, and the second is told "not yet". One of its
//! later requests finds the work finished, and starts its own. A page that was closed costs nothing.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use strata_site::parallel;

use crate::lock;
use crate::problem::Problem;

/// The results that one cache keeps.
const KEPT: usize = 6;

/// Empty while its work runs.
type ResultCell<T> = Arc<OnceLock<Result<T, Problem>>>;

pub(crate) struct Background<Q, T> {
    /// Questions and their results, the one that was asked last at the end.
    results: Mutex<Vec<(Q, ResultCell<T>)>>,
    /// One question is answered at a time. Snapshots share this, because work takes a moment to stop after a change.
    is_running: &'static AtomicBool,
}

impl<Q: PartialEq, T: Clone + Send + Sync + 'static> Background<Q, T> {
    pub(crate) const fn new(is_running: &'static AtomicBool) -> Self {
        Self { results: Mutex::new(Vec::new()), is_running }
    }

    /// Returns the result if it is ready, and otherwise a [pending](Problem::pending) problem that says `meanwhile`.
    ///
    /// For a new question it starts `work`, unless some other work runs.
    pub(crate) fn poll(
        &self,
        question: Q,
        meanwhile: &str,
        work: impl FnOnce() -> Result<T, Problem> + Send + 'static,
    ) -> Result<T, Problem> {
        let pending = || Err(Problem::pending(meanwhile));
        let mut results = lock(&self.results);
        if let Some(at) = results.iter().position(|(known, _)| *known == question) {
            // It moves to the end, so that it is dropped last.
            results[at..].rotate_left(1);
            let (_, cell) = &results[results.len() - 1];
            return cell.get().cloned().unwrap_or_else(pending);
        }

        let is_running = self.is_running;
        if is_running.swap(true, Ordering::Relaxed) {
            return pending();
        }
        let cell = ResultCell::default();
        let own = Arc::downgrade(&cell);
        let started = crate::spawn(move || {
            // After a change of the files, nobody can ask for the result any more.
            let watched = own.clone();
            let is_dropped = move || watched.strong_count() == 0;
            let result = Problem::catch(|| {
                parallel::interruptible(is_dropped, work).ok_or_else(Problem::busy)?
            });
            if let Some(cell) = own.upgrade() {
                cell.get_or_init(|| result);
            }
            is_running.store(false, Ordering::Relaxed);
        });
        if started.is_err() {
            is_running.store(false, Ordering::Relaxed);
            return Err(Problem::busy());
        }
        if results.len() == KEPT {
            results.remove(0);
        }
        results.push((question, cell));
        pending()
    }
}
