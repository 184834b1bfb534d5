//! Released functions that Strata no longer calls.

use std::sync::Arc;

use strata_hiera::{Facts, Tree};

use crate::kinds::puppet::{Builder, Fleet};

impl Fleet {
    /// Creates a fleet in which each host reads the tree of its environment, by default `production`.
    #[deprecated(note = "use `Builder::fleet_of_environments`")]
    pub fn of_environments<E>(
        hosts: &Arc<[Facts]>,
        open: impl FnMut(&str) -> Result<Tree, E>,
    ) -> Result<Self, E> {
        Builder::default().fleet_of_environments(hosts, open)
    }
}
