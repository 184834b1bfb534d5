//! Catalogs of the typical hosts of [samples](crate::samples).
//!
//! The catalog of a sample such as `role=web` is mostly opaque, because it lacks most facts. So commands show the
//! catalog of one made-up host that fits the sample, together with the [assumptions](Assumption) that it rests on.

use std::mem;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_hiera::{Facts, Scope as _};
use strata_site::model::{Assumption, HostId};
use strata_value::Value;

use super::data::HostData;
use super::{HostCatalog, Target};
use crate::{Fleet, Site};

impl Fleet {
    /// Like [`Self::catalog`] or [`Self::explained_catalog`]. For a sample, it is that of a typical host.
    ///
    /// It fails only if every host that fits the sample does. Errors of only the typical host go into `possible_errors`.
    pub fn typical_catalog(
        &self,
        host: HostId,
        explains: bool,
    ) -> Result<HostCatalog, Diagnostics> {
        let evaluate = if explains { Self::explained_catalog } else { Self::catalog };
        let Some(Ok(mut typical)) = self.typical().map(|twin| evaluate(twin, host)) else {
            return evaluate(self, host);
        };
        let catalog = &mut typical.catalog;
        if catalog.has_failed_statement
            && let Some(errors) = self.errors_of_catalog(host)
        {
            return Err(errors);
        }
        if !catalog.tolerated_errors.is_empty() {
            let others =
                mem::replace(&mut catalog.possible_errors, catalog.tolerated_errors.clone());
            catalog.possible_errors.extend(others);
        }
        Ok(typical)
    }

    /// Like [`Self::prepare_catalogs`], for [`Self::typical_catalog`].
    pub fn prepare_typical_catalogs(&self) {
        self.typical().unwrap_or(self).prepare_catalogs();
    }

    /// Returns a catalog with nothing in it, for the side of a diff that lacks a host.
    pub(crate) fn empty_catalog(&self, host: HostId) -> HostCatalog {
        HostCatalog { sources: Arc::clone(self.tree(host).sources()), ..HostCatalog::default() }
    }

    pub(super) fn add_assumptions(&self, host: HostId, result: &mut HostCatalog) {
        result.assumptions = self.assumptions(host, result.facts.iter().map(String::as_str));
        if result.has_unknown_level {
            result.assumptions.insert(Assumption::NoOtherData);
        }
        let errors = &mut result.catalog.tolerated_errors;
        if !errors.is_empty() {
            *errors = self.with_tokens_hidden(mem::take(errors));
            result.assumptions.insert(Assumption::NoErrors);
        }
    }
}

impl Site {
    /// Returns the names of the classes that the main manifest declares for a typical host, without running them.
    /// Also returns the unknown variables that it has read.
    pub(crate) fn first_classes(&self, host: &Facts) -> (Vec<Value>, Vec<String>) {
        let data = self.data();
        let scope = data.scope(host);
        let mut target = Target::new(scope.clone(), HostData::new(data, None));
        target.data.is_typical = true;
        let classes = self.code.environment().first_classes(&mut target);
        let mut unknown = target.facts.into_names();
        unknown.retain(|name| !scope.knows(name));
        (classes, unknown)
    }
}
