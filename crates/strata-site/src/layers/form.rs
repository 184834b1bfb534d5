//! [`Form`]: what only the code of one kind can tell about its table.

use std::any::Any;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_lookup::{LevelReport, LookupKey, Reference};
use strata_value::{Map, Value};

use super::{LayeredFleet, NamedValue};
use crate::model::hosts::Column;
use crate::model::{Doubt, HostId, Location, State, WrittenFile};
use crate::secrets::{EncryptedKeys, PublishingFilter};
use crate::test::catalog::{BlankCatalog, TestedCatalog};

/// The part of a [`LayeredFleet`] that its kind provides. The defaults fit files that merge with nothing to declare.
///
/// The methods get each key [as the layers have it](Self::key_for).
pub trait Form: Any + Send + Sync {
    // Values.

    /// Rewrites a key as users write it, if the layers have it under another name.
    fn key_for(&self, _written: &str) -> Option<String> {
        None
    }

    /// Returns a key as the result or a layer of a host spells it, if that differs.
    fn key_in(&self, _host: HostId, _values: &Map, _key: &LookupKey) -> Option<LookupKey> {
        None
    }

    /// Evaluates a key for a host that does not fail, if the kind [is evaluated](super::Rules::is_evaluated).
    fn find(&self, _host: HostId, _key: &LookupKey) -> Result<Found, Diagnostics> {
        Ok(Found::default())
    }

    fn doubts(&self, _fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        self.find(host, key).map_or_default(|found| found.doubts)
    }

    /// Writes the message for a doubt that has none.
    fn why_unknown(
        &self,
        _fleet: &LayeredFleet,
        _host: HostId,
        _key: &LookupKey,
    ) -> Option<Diagnostic> {
        None
    }

    /// Says where a value comes from, if the table does not.
    fn trace(&self, _fleet: &LayeredFleet, _host: HostId, _key: &LookupKey) -> Option<Trace> {
        None
    }

    /// Lists the data files that are meant for no host, and that the table lacks.
    fn skipped_files(&self) -> Vec<String> {
        Vec::new()
    }

    // Code.

    /// Evaluates a variable or a local, for each instance of its module.
    fn evaluate_name(&self, _name: &NamedValue<'_>) -> Vec<State> {
        Vec::new()
    }

    /// Lists the lines of code, of templates and of values that read some root keys.
    fn readers_of<'k>(&self, _keys: &[&'k str]) -> Vec<(&'k str, Location)> {
        Vec::new()
    }

    /// Renders the files of a host, if the kind has those instead of a catalog.
    fn written_files(&self, _fleet: &LayeredFleet, _host: HostId) -> Option<Vec<WrittenFile>> {
        None
    }

    /// Gives the same number to hosts that get the same resources.
    fn catalog_column(&self, fleet: &LayeredFleet) -> Column {
        fleet.table.result_of.clone()
    }

    /// Evaluates a host whose values resolve, for the tests of its resources.
    fn tested_catalog<'f>(
        &self,
        _fleet: &'f LayeredFleet,
        _host: HostId,
    ) -> Result<Box<dyn TestedCatalog + 'f>, Diagnostics> {
        Ok(Box::new(BlankCatalog::Empty))
    }

    // Secrets.

    /// Finds the keys that `sops` encrypts.
    fn encrypted_keys(&self, _fleet: &LayeredFleet) -> EncryptedKeys {
        EncryptedKeys::default()
    }

    /// Shows a filter what its evaluations so far have copied or computed from the values in the layers.
    fn add_secrets(&self, _filter: &mut PublishingFilter) {}
}

/// The form of a site that cannot be read.
impl Form for () {}

/// The result of [`Form::find`].
#[derive(Default)]
pub struct Found {
    pub value: Option<Value>,
    pub doubts: Vec<Doubt>,
}

/// The result of [`Form::trace`].
pub struct Trace {
    /// Highest first.
    pub levels: Vec<LevelReport>,
    /// The other keys that the value is computed from.
    pub references: Vec<Reference>,
}
