//! Spreads independent work over all cores. Where the system has no threads, the caller's does it all.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the only threads of this crate"
)]

use std::sync::{Mutex, PoisonError};
use std::thread;

use rayon::ThreadPoolBuilder;
use rayon::prelude::*;

/// As much as a main thread has on Linux, which the nesting limits assume.
const STACK_BYTES: usize = 8 << 20;

/// Applies `work` to each item, and returns the results in the order of the items.
///
/// A call from within `work` stays on its thread. A worker that waits for others runs further items
/// meanwhile, so it could block on a `OnceLock` that it is itself filling.
pub fn map<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    if items.len() < 2 || is_worker() {
        return items.iter().map(work).collect();
    }
    let results: Vec<Mutex<Option<R>>> = items.iter().map(|_| Mutex::new(None)).collect();
    for_each_index(items.len(), &|at| {
        let result = work(&items[at]);
        *results[at].lock().unwrap_or_else(PoisonError::into_inner) = Some(result);
    });
    let take = |slot: Mutex<Option<R>>| slot.into_inner().unwrap_or_else(PoisonError::into_inner);
    results.into_iter().filter_map(take).collect()
}

/// Like [`map`], for work that needs a large stack. Even a single item gets a thread with one.
pub fn map_deep<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    if items.len() != 1 {
        return map(items, work);
    }
    thread::scope(|scope| {
        let worker = deep_thread().spawn_scoped(scope, || work(&items[0]));
        match worker.map(thread::ScopedJoinHandle::join) {
            Ok(Ok(result)) => vec![result],
            Ok(Err(panic)) => std::panic::resume_unwind(panic),
            // The system has no thread to spare.
            Err(_) => vec![work(&items[0])],
        }
    })
}

/// Whether the caller is one of the workers that fill all cores.
pub(crate) fn is_worker() -> bool {
    rayon::current_thread_index().is_some()
}

/// Runs `work`, and beside it `help` if the system has a thread to spare. `help` must end when `work` has.
pub(crate) fn with_help<R>(help: impl FnOnce() + Send, work: impl FnOnce() -> R) -> R {
    thread::scope(|scope| {
        let _helper = deep_thread().spawn_scoped(scope, help);
        work()
    })
}

fn deep_thread() -> thread::Builder {
    thread::Builder::new().stack_size(STACK_BYTES)
}

/// Like [`map`], for work so cheap that a few items are done before a thread would have started.
pub(crate) fn map_cheap<'a, T: Sync, R: Send>(
    items: &'a [T],
    work: impl Fn(&'a T) -> R + Sync,
) -> Vec<R> {
    const FEW: usize = 32;
    if items.len() <= FEW { items.iter().map(work).collect() } else { map(items, work) }
}

/// Each call has its own workers, for two reasons. A page of the explorer never queues behind `lint`.
/// And the allocator keeps the memory that a thread once used until that thread ends.
///
/// This is not generic, because a copy of rayon for each caller takes long to compile.
fn for_each_index(count: usize, work: &(dyn Fn(usize) + Sync)) {
    let cores = thread::available_parallelism().map_or(1, usize::from);
    match ThreadPoolBuilder::new().num_threads(cores.min(count)).stack_size(STACK_BYTES).build() {
        // Items differ too much in cost to be split evenly in advance.
        Ok(pool) => pool.install(|| (0..count).into_par_iter().with_max_len(1).for_each(work)),
        // The system has no thread to spare.
        Err(_) => (0..count).for_each(work),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::OnceLock;

    use super::*;

    #[test]
    fn work_may_fill_a_shared_cell_in_parallel() {
        let numbers: Vec<u64> = (0..200).collect();
        for _ in 0..200 {
            let total = OnceLock::<u64>::new();
            let sum = || map(&numbers, |number| *number).iter().sum();
            let results = map(&numbers, |number| total.get_or_init(sum) + number);
            assert_eq!(results, (19_900..20_100).collect::<Vec<_>>());
        }
    }
}
