//! Threads for work that mostly waits for a server or another program. Strata's own crates share it.
//!
//! Work that mostly computes goes through `strata_site::parallel` instead.

use std::sync::{Mutex, PoisonError};
use std::thread;

/// As much as a main thread has on Linux, which the limits on nesting assume.
const STACK_BYTES: usize = 8 << 20;

/// Does `work` for each item, in their order, on up to `threads` threads.
pub fn for_each<T: Send>(items: &mut [T], threads: usize, work: impl Fn(&mut T) + Sync) {
    let helpers = threads.min(items.len()).saturating_sub(1);
    let queue = Mutex::new(items.iter_mut());
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    let drain = || std::iter::from_fn(next).for_each(&work);
    thread::scope(|scope| {
        for _ in 0..helpers {
            // With fewer threads, it only takes longer.
            let _ = thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, drain);
        }
        drain();
    });
}

/// Like [`for_each`], and collects the results. It stops at the first error.
pub fn try_map<T: Sync, R: Send, E: Send>(
    items: &[T],
    threads: usize,
    work: impl Fn(&T) -> Result<R, E> + Sync,
) -> Result<Vec<R>, E> {
    let error = Mutex::new(None);
    let first_error = || error.lock().unwrap_or_else(PoisonError::into_inner);
    let mut slots: Vec<_> = items.iter().map(|item| (item, None)).collect();
    for_each(&mut slots, threads, |(item, slot)| {
        if first_error().is_none() {
            match work(item) {
                Ok(result) => *slot = Some(result),
                Err(new) => _ = first_error().get_or_insert(new),
            }
        }
    });
    let error = first_error().take();
    error.map_or_else(|| Ok(slots.into_iter().filter_map(|(_, slot)| slot).collect()), Err)
}
