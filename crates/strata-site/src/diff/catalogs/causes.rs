//! Finds the changed key that makes a resource change.
//!
//! A value knows the keys that it was computed from. If `File[/a]` is new, the search takes a changed key in its
//! title or in the tests around it. Otherwise it goes up to the classes that declare it, and asks the same of them.

use hashbrown::HashSet;
use strata_value::Value;

use crate::catalog::{HostCatalog, Reason, Resource};

pub(super) struct Causes<'k> {
    /// The changed root keys that the host's code reads.
    keys: &'k HashSet<&'k str>,
    /// Whether nothing else has changed.
    is_all: bool,
}

impl<'k> Causes<'k> {
    pub(super) const fn new(keys: &'k HashSet<&'k str>, is_all: bool) -> Self {
        Self { keys, is_all }
    }

    /// Whether the catalogs must be [explained](crate::Fleet::explained_catalog).
    pub(super) fn need_explanation(&self) -> bool {
        !self.keys.is_empty() && self.only_key().is_none()
    }

    pub(super) fn only_key(&self) -> Option<&'k str> {
        self.keys.iter().copied().next().filter(|_| self.is_all && self.keys.len() == 1)
    }

    pub(super) fn of_value(&self, catalog: &HostCatalog, value: &Value) -> Option<&'k str> {
        if !self.need_explanation() {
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
        if !self.need_explanation() {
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

    /// Guesses that a parameter is the cause, if it is the only candidate.
    fn of_parameters(&self, catalog: &HostCatalog, resource: &Resource) -> Option<&'k str> {
        let mut keys =
            resource.parameters.iter().filter_map(|it| self.of_value(catalog, &it.value));
        let first = keys.next()?;
        (self.is_all && keys.all(|key| key == first)).then_some(first)
    }
}
