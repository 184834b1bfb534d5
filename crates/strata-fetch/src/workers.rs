//! Runs work that mostly waits, for a server or for another program.

use std::convert::Infallible;

use strata_sources::workers::try_map;

/// How many requests or programs run at once.
const WORKERS: usize = 8;

/// Returns the results in the order of the items.
pub(crate) fn map<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let Ok(results) = try_map(items, WORKERS, |item| Ok::<_, Infallible>(work(item)));
    results
}
