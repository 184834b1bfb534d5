//! Results that take longer than a page may. They are computed apart from requests, and kept.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use crate::problem::Problem;
use crate::{limits, lock};

/// The results that one cache keeps.
const KEPT: usize = 6;

/// Counts over all snapshots, because work goes on after a change of the files.
static RUNNING: AtomicUsize = AtomicUsize::new(0);

type Slot<T> = Arc<OnceLock<Result<T, Problem>>>;

/// Questions and their results, the one that was asked last at the end.
pub(crate) struct Background<Q, T>(Mutex<Vec<(Q, Slot<T>)>>);

impl<Q: PartialEq, T: Clone + Send + Sync + 'static> Background<Q, T> {
    pub(crate) const fn new() -> Self {
        Self(Mutex::new(Vec::new()))
    }

    /// Returns the result if it is ready. Otherwise it starts `work`, unless that runs or there is no room.
    pub(crate) fn poll(
        &self,
        question: Q,
        work: impl FnOnce() -> Result<T, Problem> + Send + 'static,
    ) -> Option<Result<T, Problem>> {
        let mut all = lock(&self.0);
        if let Some(at) = all.iter().position(|(known, _)| *known == question) {
            all[at..].rotate_left(1);
            return all.last()?.1.get().cloned();
        }
        let add = |running| (running < limits::BACKGROUND).then_some(running + 1);
        RUNNING.fetch_update(Ordering::Relaxed, Ordering::Relaxed, add).ok()?;
        let slot = Slot::default();
        let own = Arc::clone(&slot);
        let started = crate::spawn(move || {
            own.get_or_init(work);
            RUNNING.fetch_sub(1, Ordering::Relaxed);
        });
        if started.is_err() {
            RUNNING.fetch_sub(1, Ordering::Relaxed);
            return Some(Err(Problem::busy()));
        }
        if all.len() == KEPT {
            all.remove(0);
        }
        all.push((question, slot));
        None
    }
}
