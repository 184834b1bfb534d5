//! Keeps a few explained catalogs for the later steps of a diff.
//!
//! A diff may need the same one twice: for the causes of a change, and for the templates of its lines. The second
//! step asks only for the first host of each change, so the lowest ids stay.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use strata_site::model::HostId;

use super::HostCatalog;

/// The most catalogs to keep. Each may take many megabytes.
const MAX_KEPT: usize = 8;

#[derive(Default)]
pub(crate) struct KeptCatalogs(Mutex<BTreeMap<HostId, HostCatalog>>);

impl KeptCatalogs {
    /// Takes back the result of [`crate::Fleet::explained_catalog`], whose next call for the host then returns it.
    pub(crate) fn keep(&self, host: HostId, catalog: HostCatalog) {
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        kept.insert(host, catalog);
        if kept.len() > MAX_KEPT {
            kept.pop_last();
        }
    }

    pub(super) fn take(&self, host: HostId) -> Option<HostCatalog> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&host)
    }
}
