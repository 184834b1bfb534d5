//! Finds the changed key that makes a resource change.
//!
//! A value knows the keys that it was computed from. If `File[/a]` is new, the search takes a changed key in its
//! title or in the conditions around it. If there is none, it searches the class that declares the file, and so on.
//!
//! Only the values of an *explained* catalog know their keys, and such a catalog takes three times as long. So hosts
//! are first compared with plain catalogs, and grouped by the changed keys that they read. In each group, the first
//! host with an edit is then compared again with explained catalogs. The cause that it finds counts for all hosts
//! of the group that have that edit.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::{HashMap, HashSet};
use strata_puppet::catalog::Resource;
use strata_site::diff::Change;
use strata_site::diff::tally::{ChangeOfHosts, Tally};
use strata_site::model::reason::Reason;
use strata_site::model::{HostId, parallel};
use strata_value::Value;

use super::order::declarer;
use crate::catalog::HostCatalog;

/// Says how much work the comparison of a host may spend on causes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CauseSearch {
    /// Explain the catalogs if the causes need that.
    Full,
    /// Leave out the causes that need explained catalogs.
    WithoutExplaining,
}

/// Says whether the values of a catalog know the keys that they come from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CatalogDetail {
    Plain,
    Explained,
}

/// The edits whose causes are still to be found, by the changed keys that their hosts read.
#[derive(Default)]
pub(super) struct UnexplainedEdits(BTreeMap<BTreeSet<String>, Tally>);

impl UnexplainedEdits {
    /// Returns the tally for the hosts that read exactly these changed keys.
    pub(super) fn of_readers(&mut self, keys: BTreeSet<String>) -> &mut Tally {
        self.0.entry(keys).or_default()
    }

    /// Adds each edit with its cause to `tally`. `explain` lists the changes of a host with their causes.
    pub(super) fn resolve(self, explain: impl Fn(HostId) -> Vec<Change> + Sync, tally: &mut Tally) {
        let mut by_first_host: BTreeMap<HostId, Vec<_>> = BTreeMap::new();
        for tallied in self.0.into_values().flat_map(Tally::into_sorted) {
            by_first_host.entry(tallied.hosts[0]).or_default().push(tallied);
        }
        let by_first_host = Vec::from_iter(by_first_host);
        let causes_by_host =
            parallel::map_deep(&by_first_host, |(host, edits)| causes_of(edits, explain(*host)));
        for ((_, edits), causes) in by_first_host.into_iter().zip(causes_by_host) {
            for (mut tallied, cause) in edits.into_iter().zip(causes) {
                tallied.change.edit.cause = cause;
                tally.merge(tallied);
            }
        }
    }
}

/// Returns a cause for each of the `edits`, from the explained change that is otherwise equal.
fn causes_of(edits: &[ChangeOfHosts], explained: Vec<Change>) -> Vec<Option<String>> {
    let mut causes = HashMap::new();
    for Change { mut edit, .. } in explained {
        let cause = edit.cause.take();
        causes.entry(edit).or_insert(cause);
    }
    edits.iter().map(|tallied| causes.get(&tallied.change.edit).cloned().flatten()).collect()
}

/// Finds the causes of the changes of one host.
pub(super) struct CauseFinder<'k> {
    /// The changed root keys that the host's code reads.
    pub keys: &'k HashSet<&'k str>,
    /// Whether the code and the facts are the same on both sides.
    pub only_keys_changed: bool,
    pub detail: CatalogDetail,
}

/// Whether only [explained](crate::Fleet::explained_catalog) catalogs can tell which of the keys is a cause.
pub(super) fn need_explanation(keys: &HashSet<&str>, only_keys_changed: bool) -> bool {
    keys.len() > 1 || (keys.len() == 1 && !only_keys_changed)
}

impl<'k> CauseFinder<'k> {
    /// Returns the keys if only explained catalogs could choose among them, and the catalogs are plain.
    pub(super) fn undecided_keys(&self) -> BTreeSet<String> {
        if self.detail == CatalogDetail::Explained
            || !need_explanation(self.keys, self.only_keys_changed)
        {
            return BTreeSet::new();
        }
        self.keys.iter().copied().map(str::to_owned).collect()
    }

    /// Returns the changed key, if it is all that has changed. It is then the cause of each edit.
    pub(super) fn only_key(&self) -> Option<&'k str> {
        let is_only_change = self.only_keys_changed && self.keys.len() == 1;
        if is_only_change { self.keys.iter().copied().next() } else { None }
    }

    /// Whether a search in the catalog is both possible and needed.
    fn searches_catalog(&self) -> bool {
        self.detail == CatalogDetail::Explained
            && need_explanation(self.keys, self.only_keys_changed)
    }

    /// Finds the first changed key that a value was computed from.
    pub(super) fn of_value(&self, catalog: &HostCatalog, value: &Value) -> Option<&'k str> {
        if !self.searches_catalog() {
            return self.only_key();
        }
        for reason in catalog.reasons(value) {
            if let Reason::Data(key, _) = &reason
                && let Some(root) = key.split('.').next()
                && let Some(changed) = self.keys.get(root)
            {
                return Some(changed);
            }
        }
        None
    }

    /// Finds the cause of a resource that only one side has.
    pub(super) fn of_resource(
        &self,
        catalog: &HostCatalog,
        resource: &Resource,
    ) -> Option<&'k str> {
        if !self.searches_catalog() {
            return self.only_key();
        }
        let mut current = resource;
        loop {
            let cause = self
                .of_value(catalog, &current.title)
                .or_else(|| self.of_guard(catalog, current))
                .or_else(|| self.of_parameters(catalog, current));
            if cause.is_some() {
                return cause;
            }
            current = declarer(&catalog.catalog.resources, current)?;
        }
    }

    /// Finds the cause of a change in a resource that both sides have.
    pub(super) fn of_kept_resource(
        &self,
        catalog: &HostCatalog,
        resource: &Resource,
    ) -> Option<&'k str> {
        if self.only_keys_changed {
            return self.of_resource(catalog, resource);
        }
        // Code or facts may have changed it, so do not blame the key that declares its class.
        self.of_guard(catalog, resource)
    }

    /// Finds a changed key in the conditions around the declaration of a resource.
    fn of_guard(&self, catalog: &HostCatalog, resource: &Resource) -> Option<&'k str> {
        self.of_value(catalog, &Value::NULL.at(resource.guard))
    }

    /// Guesses that a parameter is the cause, if it is the only candidate.
    fn of_parameters(&self, catalog: &HostCatalog, resource: &Resource) -> Option<&'k str> {
        if !self.only_keys_changed {
            return None;
        }
        let mut candidate = None;
        for entry in &resource.parameters {
            let Some(key) = self.of_value(catalog, &entry.value) else { continue };
            if candidate.is_some() && candidate != Some(key) {
                return None;
            }
            candidate = Some(key);
        }
        candidate
    }
}
