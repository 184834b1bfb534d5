//! Finds the changed key that makes a resource change.
//!
//! A value knows the keys that it was computed from. If `File[/a]` is new, the search takes a changed key in its
//! title or in the tests around it. Otherwise it goes up to the classes that declare it, and asks the same of them.
//!
//! Only an explained catalog knows this, and takes three times as long. So hosts are compared without one. Among the hosts
//! that read the same changed keys, the first with each edit is then explained, and speaks for the others.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::{HashMap, HashSet};
use strata_value::Value;

use crate::kinds::puppet::catalog::{HostCatalog, Reason, Resource};
use crate::model::diff::Change;
use crate::model::diff::tally::Tally;
use crate::model::{HostId, parallel};

/// The edits whose causes are still to be found, by the changed keys that their hosts read.
#[derive(Default)]
pub(super) struct Unexplained(BTreeMap<BTreeSet<String>, Tally>);

impl Unexplained {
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
        let causes = parallel::map_deep(&by_first_host, |(host, wanted)| {
            let mut causes = HashMap::new();
            for Change { mut edit, .. } in explain(*host) {
                let cause = edit.cause.take();
                causes.entry(edit).or_insert(cause);
            }
            wanted
                .iter()
                .map(|it| causes.get(&it.change.edit).cloned().flatten())
                .collect::<Vec<_>>()
        });
        let edits = by_first_host.into_iter().flat_map(|(_, edits)| edits);
        for (mut tallied, cause) in edits.zip(causes.into_iter().flatten()) {
            tallied.change.edit.cause = cause;
            tally.merge(tallied);
        }
    }
}

pub(super) struct Causes<'k> {
    /// The changed root keys that the host's code reads.
    keys: &'k HashSet<&'k str>,
    /// Whether nothing else has changed.
    is_all: bool,
    is_explained: bool,
}

impl<'k> Causes<'k> {
    pub(super) const fn new(keys: &'k HashSet<&'k str>, is_all: bool, is_explained: bool) -> Self {
        Self { keys, is_all, is_explained }
    }

    /// Returns the keys if only an explained catalog could choose among them, and these are not explained.
    pub(super) fn undecided_keys(&self) -> BTreeSet<String> {
        if self.is_explained || !self.need_explanation() {
            return BTreeSet::new();
        }
        self.keys.iter().map(|key| (*key).to_owned()).collect()
    }

    /// Whether the catalogs must be [explained](crate::Fleet::explained_catalog).
    pub(super) fn need_explanation(&self) -> bool {
        !self.keys.is_empty() && self.only_key().is_none()
    }

    pub(super) fn only_key(&self) -> Option<&'k str> {
        self.keys.iter().copied().next().filter(|_| self.is_all && self.keys.len() == 1)
    }

    pub(super) fn of_value(&self, catalog: &HostCatalog, value: &Value) -> Option<&'k str> {
        if !self.is_explained || !self.need_explanation() {
            return self.only_key();
        }
        catalog.reasons(value).iter().find_map(|reason| match reason {
            Reason::Data(key, _) => self.keys.get(key.split('.').next()?).copied(),
            _ => None,
        })
    }

    pub(super) fn of_resource(
        &self,
        catalog: &HostCatalog,
        resource: &Resource,
    ) -> Option<&'k str> {
        if !self.is_explained || !self.need_explanation() {
            return self.only_key();
        }
        let resources = &catalog.catalog.resources;
        let mut chain =
            std::iter::successors(Some(resource), |it| Some(&resources[it.declared_by?]));
        chain.find_map(|link| {
            self.of_value(catalog, &link.title)
                .or_else(|| self.of_value(catalog, &Value::NULL.at(link.guard)))
                .or_else(|| self.of_parameters(catalog, link))
        })
    }

    /// Takes a resource that is on both sides. Code or facts may have changed it, and then not the key that declares its class.
    pub(super) fn of_kept_resource(
        &self,
        catalog: &HostCatalog,
        resource: &Resource,
    ) -> Option<&'k str> {
        if self.is_all {
            return self.of_resource(catalog, resource);
        }
        self.of_value(catalog, &Value::NULL.at(resource.guard))
    }

    /// Guesses that a parameter is the cause, if it is the only candidate.
    fn of_parameters(&self, catalog: &HostCatalog, resource: &Resource) -> Option<&'k str> {
        let mut keys =
            resource.parameters.iter().filter_map(|it| self.of_value(catalog, &it.value));
        let first = keys.next()?;
        (self.is_all && keys.all(|key| key == first)).then_some(first)
    }
}
