//! Spreads independent work over all cores.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the crate's only threads"
)]

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

/// As much as a main thread has on Linux, which the nesting limits assume.
const STACK_BYTES: usize = 8 << 20;

/// Applies `work` to each item, and returns the results in the order of the items.
pub fn map<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let run = || {
        let claim = || {
            let at = next.fetch_add(1, Ordering::Relaxed);
            Some((at, work(items.get(at)?)))
        };
        std::iter::from_fn(claim).collect::<Vec<_>>()
    };
    let cores = thread::available_parallelism().map_or(1, usize::from);
    // Sorting the results instead would add a sort to the program for each caller.
    let mut slots: Vec<_> = items.iter().map(|_| None).collect();
    thread::scope(|scope| {
        // If a thread cannot start, the others do its share.
        let start =
            |_| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, run).ok();
        let others: Vec<_> = (1..cores.min(items.len())).map_while(start).collect();
        let joined = others
            .into_iter()
            .map(|other| other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
        for (at, result) in [run()].into_iter().chain(joined).flatten() {
            slots[at] = Some(result);
        }
    });
    slots.into_iter().flatten().collect()
}
