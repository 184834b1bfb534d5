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
    /// A task of Ansible is evaluated, for all hosts that read the same.
    Task,
    /// A password is tried on a text of Ansible Vault.
    Decryption,
}

static COUNTS: [AtomicUsize; 5] = [const { AtomicUsize::new(0) }; 5];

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
