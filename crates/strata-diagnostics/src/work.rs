//! Counts the expensive steps of the process. A test can assert those, as it cannot assert a time.

use std::sync::atomic::{AtomicUsize, Ordering};

/// A kind of step.
#[derive(Clone, Copy)]
pub enum Work {
    /// The text of a file is kept to be parsed.
    File,
    /// A host, a stack or an environment is evaluated, in one revision.
    Evaluation,
    /// Git is started.
    Git,
}

static COUNTS: [AtomicUsize; 3] = [const { AtomicUsize::new(0) }; 3];

impl Work {
    /// Counts one step.
    pub fn add(self) {
        COUNTS[self as usize].fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the number of steps so far.
    pub fn total(self) -> usize {
        COUNTS[self as usize].load(Ordering::Relaxed)
    }
}
