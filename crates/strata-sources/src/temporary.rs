//! Delays shutdown until no temporary files remain.
//!
//! A process killed by a signal runs no destructors, so it would leave its temporary files behind.
//! A program that catches the signal should call [`finish`] before exiting.

use std::sync::{PoisonError, RwLock};

/// Writers share the lock, and [`finish`] takes it exclusively.
static WRITERS: RwLock<()> = RwLock::new(());

/// Returns a guard that blocks [`finish`]. Hold it from before creating a temporary file until the
/// file is renamed or removed.
#[must_use]
pub fn writing() -> impl Sized {
    WRITERS.read().unwrap_or_else(PoisonError::into_inner)
}

/// Waits until no temporary files remain. The returned guard blocks new ones.
#[must_use]
pub fn finish() -> impl Sized {
    WRITERS.write().unwrap_or_else(PoisonError::into_inner)
}
