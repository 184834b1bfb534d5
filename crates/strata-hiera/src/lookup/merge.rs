//! Merges the values found in layers, levels or files.
//!
//! [`strata_merge`] implements `first`, `unique`, `hash` and `deep`. This module feeds it lazily,
//! so a lookup reads no further than its strategy requires.

use strata_diagnostics::Diagnostics;
use strata_merge::{Fold, MergeError, NoLog, Progress, Strategy};
use strata_value::Value;

use crate::error::Outcome;
use crate::lookup::invocation::Invocation;

/// Fetches and merges each item's value, highest priority first.
pub(crate) fn fold<T>(
    strategy: &Strategy,
    items: &[T],
    run: &mut Invocation<'_>,
    ask: impl FnMut(&T, &mut Invocation<'_>) -> Outcome<Option<Value>>,
) -> Outcome<Option<Value>> {
    fold_some(strategy, items, items.len(), run, ask)
}

/// Like [`fold`], for some of `count` items. The others have no value.
pub(crate) fn fold_some<T>(
    strategy: &Strategy,
    items: impl IntoIterator<Item = T>,
    count: usize,
    run: &mut Invocation<'_>,
    mut ask: impl FnMut(T, &mut Invocation<'_>) -> Outcome<Option<Value>>,
) -> Outcome<Option<Value>> {
    if matches!(strategy, Strategy::First) {
        for item in items {
            if let Some(value) = ask(item, run)? {
                return Ok(Some(value));
            }
        }
        return Ok(None);
    }
    let failed = |run: &Invocation<'_>, failure: &MergeError| {
        Diagnostics::from(run.with_chain(failure.diagnostic()))
    };
    if run.log.is_none() {
        let mut fold = Fold::new(strategy, count, NoLog);
        for item in items {
            if let Some(value) = ask(item, run)?
                && fold.add(&value).map_err(|failure| failed(run, &failure))? == Progress::Done
            {
                break;
            }
        }
        return fold.finish().map_err(|failure| failed(run, &failure));
    }
    let mut found = Vec::new();
    let mut stopped = None;
    for item in items {
        match ask(item, run) {
            Ok(value) => found.extend(value),
            Err(diagnostics) => {
                stopped = Some(diagnostics);
                break;
            }
        }
    }
    // The trail belongs to `stopped`, not to an error of the merge.
    let trail = std::mem::take(&mut run.trail);
    let mut log = run.log.take().unwrap_or_default();
    let mut fold = Fold::new(strategy, count, &mut log);
    for value in &found {
        if fold.add(value).map_err(|failure| failed(run, &failure))? == Progress::Done {
            // An untraced lookup would have stopped here, before the error.
            stopped = None;
            break;
        }
    }
    if let Some(diagnostics) = stopped {
        run.trail = trail;
        return Err(diagnostics);
    }
    let merged = fold.finish().map_err(|failure| failed(run, &failure))?;
    run.log = Some(log);
    Ok(merged)
}
