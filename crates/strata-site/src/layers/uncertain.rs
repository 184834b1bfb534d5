//! [`Uncertain`]: for a table whose values follow from its layers, but are not all sure.

use std::collections::BTreeSet;

use strata_lookup::{Dialect, LookupKey, Reference};
use strata_value::{Entry, Map, Step, Value};

use super::{Doubt, LayeredFleet};
use crate::model::HostId;
use crate::model::hosts::{by_columns, numbered};

/// What a kind knows about its values beyond the table.
pub trait Uncertain {
    /// Says why a host may get another value than the table has. The key is as the layers have it.
    fn doubts(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt>;

    /// Lists the values that a host has if it has further layers.
    fn alternatives(&self, host: HostId) -> &[Alternative];

    /// Lists the other keys that a value is computed from.
    fn references(&self, host: HostId, value: &Value) -> Vec<Reference>;

    /// Lists the values that are copied into others, each with the name that may show it to be a secret.
    fn copied_values(&self) -> Vec<(&str, &Value)>;
}

/// The values of a host if it also reads some files that the table does not give it.
pub struct Alternative {
    pub files: Vec<String>,
    pub values: Map,
}

impl LayeredFleet {
    pub fn alternatives(&self, host: HostId) -> &[Alternative] {
        self.table.form.uncertain().map_or_default(|kind| kind.alternatives(host))
    }

    /// Returns the values of a host if it reads those of some files that it may read.
    pub(super) fn values_with(&self, host: HostId, files: &[String]) -> Option<&Map> {
        let fitting = self.alternatives(host).iter();
        let fitting = fitting.filter(|it| it.files.iter().all(|file| files.contains(file)));
        match fitting.max_by_key(|it| it.files.len()) {
            Some(alternative) => Some(&alternative.values),
            None => self.result(host).as_ref().ok(),
        }
    }

    /// Like [`Self::groups`], but the hosts of a group also have the same doubts.
    pub(super) fn groups_by_doubts(&self, key: &LookupKey) -> Vec<Vec<HostId>> {
        let groups = self.groups(key.root());
        if self.table.form.uncertain().is_none() {
            return groups;
        }
        let hosts = self.all_hosts();
        let mut reasons = vec![(0, BTreeSet::new()); hosts.len()];
        for (number, group) in groups.iter().enumerate() {
            for &host in group {
                reasons[host as usize] = (number, self.causes_of_doubts(host, key));
            }
        }
        by_columns(&hosts, [numbered(reasons.into_iter()).into()])
    }

    /// Returns a value without its entries that are in doubt, or `None` if all of it is.
    pub fn certain_part(&self, host: HostId, key: &LookupKey, value: &Value) -> Option<Value> {
        if self.causes_of_doubts(host, key).is_empty() {
            return Some(value.clone());
        }
        self.table.form.uncertain()?;
        let mut entries = Vec::new();
        for entry in value.as_map()? {
            let inner = format!("{}.{}", key.as_str(), Step::Key(entry.key));
            if let Ok(inner) = LookupKey::parse(&inner, Dialect::Hiera)
                && let Some(value) = self.certain_part(host, &inner, &entry.value)
            {
                entries.push(Entry { value, ..*entry });
            }
        }
        (!entries.is_empty()).then(|| Value::map(entries).at(value.origin()))
    }
}
