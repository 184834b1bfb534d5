//! Spreads independent work over all cores. Where the system has no threads, the caller's does it all.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the only threads of this crate"
)]

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use rayon::ThreadPoolBuilder;
use rayon::prelude::*;

/// As much as a main thread has on Linux, which the nesting limits assume.
const STACK_BYTES: usize = 8 << 20;

thread_local! {
    /// That of the [interruptible] work that this thread has a part in.
    static INTERRUPT: RefCell<Option<Arc<Interrupt>>> = const { RefCell::new(None) };
}

struct Interrupt {
    should_stop: Box<dyn Fn() -> bool + Send + Sync>,
    /// Once an item is skipped, the work must stop, whatever `should_stop` says later.
    has_stopped: AtomicBool,
}

/// Runs `work`, unless `should_stop` says so before some item of a [`map`] in it. An inner call replaces the outer one.
///
/// The work stops by unwinding. That leaves each cache empty or whole, so the next question goes on from there.
pub fn interruptible<R>(
    should_stop: impl Fn() -> bool + Send + Sync + 'static,
    work: impl FnOnce() -> R,
) -> Option<R> {
    let interrupt = Interrupt { should_stop: Box::new(should_stop), has_stopped: false.into() };
    let outer = INTERRUPT.replace(Some(interrupt.into()));
    let result = catch_unwind(AssertUnwindSafe(work));
    INTERRUPT.set(outer);
    match result {
        Err(payload) if !payload.is::<Stopped>() => resume_unwind(payload),
        result => result.ok(),
    }
}

/// What an interruption unwinds with.
struct Stopped;

fn must_stop() -> bool {
    INTERRUPT.with_borrow(|interrupt| {
        interrupt.as_ref().is_some_and(|it| {
            if !it.has_stopped.load(Relaxed) && (it.should_stop)() {
                it.has_stopped.store(true, Relaxed);
            }
            it.has_stopped.load(Relaxed)
        })
    })
}

/// Ends [interruptible] work that should stop.
pub(crate) fn checkpoint() {
    if must_stop() {
        resume_unwind(Box::new(Stopped));
    }
}

/// Applies `work` to each item, and returns the results in the order of the items.
///
/// A call from within `work` stays on its thread. A worker that waits for others runs further items
/// meanwhile, so it could block on a `OnceLock` that it is itself filling.
pub fn map<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    if items.len() < 2 || is_worker() {
        return items.iter().inspect(|_| checkpoint()).map(work).collect();
    }
    let results: Vec<Mutex<Option<R>>> = items.iter().map(|_| Mutex::new(None)).collect();
    for_each_index(items.len(), &|at| {
        if !must_stop() {
            let result = work(&items[at]);
            *results[at].lock().unwrap_or_else(PoisonError::into_inner) = Some(result);
        }
    });
    checkpoint();
    let take = |slot: Mutex<Option<R>>| slot.into_inner().unwrap_or_else(PoisonError::into_inner);
    results.into_iter().filter_map(take).collect()
}

/// Like [`map`], for work that needs a large stack. Even a single item gets a thread with one.
pub fn map_deep<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    if items.len() != 1 {
        return map(items, work);
    }
    let interrupt = INTERRUPT.with_borrow(Clone::clone);
    thread::scope(|scope| {
        let worker = deep_thread().spawn_scoped(scope, || {
            INTERRUPT.set(interrupt);
            work(&items[0])
        });
        match worker.map(thread::ScopedJoinHandle::join) {
            Ok(Ok(result)) => vec![result],
            Ok(Err(panic)) => resume_unwind(panic),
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
    let interrupt = INTERRUPT.with_borrow(Clone::clone);
    let workers = ThreadPoolBuilder::new().num_threads(cores.min(count)).stack_size(STACK_BYTES);
    match workers.start_handler(move |_| INTERRUPT.set(interrupt.clone())).build() {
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
    fn interrupted_work_has_no_result_and_leaves_its_cell_empty() {
        let numbers: Vec<u64> = (0..200).collect();
        let total = OnceLock::<u64>::new();
        let sum = || *total.get_or_init(|| map(&numbers, |number| *number).iter().sum());
        let only_once = AtomicBool::new(true);
        assert_eq!(interruptible(move || only_once.swap(false, Relaxed), sum), None);
        assert_eq!(total.get(), None);
        assert_eq!(interruptible(|| true, || interruptible(|| false, sum)), Some(Some(19_900)));
    }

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
