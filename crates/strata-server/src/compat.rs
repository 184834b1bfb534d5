//! Released names of items that have moved.

/// Notices changes to a site's files.
#[deprecated(note = "use `strata_workspace::Watcher`")]
pub type Watcher = strata_workspace::Watcher;
