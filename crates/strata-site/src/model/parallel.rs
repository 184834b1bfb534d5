//! Spreads independent work over all cores. On a system without threads, the calling thread does it all.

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

/// The stack size of a worker. It is as much as a main thread has on Linux, which the nesting limits assume.
const STACK_BYTES: usize = 8 << 20;

thread_local! {
    /// The interrupt of the [interruptible] work that this thread takes part in.
    static INTERRUPT: RefCell<Option<Arc<Interrupt>>> = const { RefCell::new(None) };
}

/// The condition that ends some [interruptible] work. All threads of that work share it.
struct Interrupt {
    should_stop: Box<dyn Fn() -> bool + Send + Sync>,
    /// Whether `should_stop` was ever true. Once an item is skipped, the work must stop, whatever it says later.
    has_stopped: AtomicBool,
}

impl Interrupt {
    fn is_triggered(&self) -> bool {
        if !self.has_stopped.load(Relaxed) && (self.should_stop)() {
            self.has_stopped.store(true, Relaxed);
        }
        self.has_stopped.load(Relaxed)
    }
}

/// Runs `work`, and returns `None` if it is interrupted.
///
/// Each [`map`] in the work asks `should_stop` before each item. An inner call replaces the outer one.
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
        Ok(result) => Some(result),
        Err(payload) if payload.is::<Stopped>() => None,
        Err(panic) => resume_unwind(panic),
    }
}

/// The payload that an interruption unwinds with. It tells an interruption from a panic.
struct Stopped;

/// Whether the work of this thread is interrupted.
fn must_stop() -> bool {
    INTERRUPT.with_borrow(|interrupt| interrupt.as_deref().is_some_and(Interrupt::is_triggered))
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
    for_each_index(items.len(), &|index| {
        if !must_stop() {
            let result = work(&items[index]);
            *results[index].lock().unwrap_or_else(PoisonError::into_inner) = Some(result);
        }
    });
    // If an item was skipped, this unwinds. So each item has its result below.
    checkpoint();
    let take = |result: Mutex<_>| result.into_inner().unwrap_or_else(PoisonError::into_inner);
    results.into_iter().filter_map(take).collect()
}

/// Like [`map`], for work that needs a large stack. Even a single item gets a thread with one.
pub fn map_deep<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    let [item] = items else { return map(items, work) };
    let interrupt = INTERRUPT.with_borrow(Clone::clone);
    thread::scope(|scope| {
        let worker = deep_thread().spawn_scoped(scope, || {
            INTERRUPT.set(interrupt);
            work(item)
        });
        match worker.map(thread::ScopedJoinHandle::join) {
            Ok(Ok(result)) => vec![result],
            Ok(Err(panic)) => resume_unwind(panic),
            // The system has no thread to spare.
            Err(_) => vec![work(item)],
        }
    })
}

/// Whether the caller is one of the workers that fill all cores.
pub fn is_worker() -> bool {
    rayon::current_thread_index().is_some()
}

/// Runs `work`, and beside it `help` if the system has a thread to spare. `help` must end when `work` has.
pub fn with_help<R>(help: impl FnOnce() + Send, work: impl FnOnce() -> R) -> R {
    thread::scope(|scope| {
        let _helper = deep_thread().spawn_scoped(scope, help);
        work()
    })
}

/// Prepares a thread with a large stack.
fn deep_thread() -> thread::Builder {
    thread::Builder::new().stack_size(STACK_BYTES)
}

/// Like [`map`], for work so cheap that a few items are done before a thread would have started.
pub fn map_cheap<'a, T: Sync, R: Send>(items: &'a [T], work: impl Fn(&'a T) -> R + Sync) -> Vec<R> {
    const FEW: usize = 32;
    if items.len() <= FEW { items.iter().map(work).collect() } else { map(items, work) }
}

/// Calls `work` for each index below `count`, on all cores.
///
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
