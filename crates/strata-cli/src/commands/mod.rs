//! The subcommands, one file or folder each.

pub(crate) mod apply;
pub(crate) mod bundle;
pub(crate) mod catalog;
pub(crate) mod compile;
pub(crate) mod completions;
pub(crate) mod console;
pub(crate) mod convert;
pub(crate) mod diff;
pub(crate) mod edit;
pub(crate) mod eval;
pub(crate) mod explain;
pub(crate) mod facts;
pub(crate) mod fetch;
pub(crate) mod fmt;
pub(crate) mod hosts;
pub(crate) mod init;
pub(crate) mod lint;
pub(crate) mod lookup;
pub(crate) mod lsp;
pub(crate) mod man;
pub(crate) mod merge;
pub(crate) mod query;
pub(crate) mod render;
pub(crate) mod resolve;
pub(crate) mod rollout;
pub(crate) mod search;
pub(crate) mod serve;
pub(crate) mod test;
pub(crate) mod validate;

use std::time::{SystemTime, UNIX_EPOCH};

/// The time for `now()`, in nanoseconds since 1970. `None` if the clock is set earlier.
pub(crate) fn now() -> Option<i128> {
    let elapsed = SystemTime::now().duration_since(UNIX_EPOCH).ok()?;
    i128::try_from(elapsed.as_nanos()).ok()
}
