//! Looks up one key of a [`LayeredFleet`] for a host, marks its secrets, and finds the layers that it comes from.
//!
//! The *chain* of a root key is the list of a host's layers that set the key or remove a part of it, lowest first.
//! Each of them is a [`Link`].

use std::borrow::Cow;

use strata_diagnostics::Diagnostics;
use strata_lookup::{DECRYPTED, Dialect, LookupKey, Segment};
use strata_merge::{Log, Strategy};
use strata_value::{Capsule, CapsuleData, Entry, Key, Kind, Map, Marks, Origin, Value};

use super::{LayerId, LayeredFleet, RootKey};
use crate::model::hosts::{by_columns, gather, numbered};
use crate::model::marks::{hidden_if, map_members};
use crate::model::{HostId, State};
use crate::secrets::{PublishingFilter, content};

/// A layer that sets a key or removes a part of it, as one of a host's levels.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Link {
    pub level: usize,
    pub layer: LayerId,
}

impl LayeredFleet {
    /// Looks up a key as `compile` and `resolve` see it. Only a declared or encrypted secret is marked.
    pub fn value(&self, host: HostId, key: &LookupKey) -> Result<Option<Value>, Diagnostics> {
        let key = &*self.own_key(key);
        let values = self.result(host).as_ref().map_err(Clone::clone)?;
        if self.table.rules.is_evaluated {
            return Ok(self.table.form.find(host, key)?.value);
        }
        self.value_in(host, values, key)
    }

    /// Looks up a key in some values of a host. The key is as the layers have it.
    pub fn value_in(
        &self,
        host: HostId,
        values: &Map,
        key: &LookupKey,
    ) -> Result<Option<Value>, Diagnostics> {
        let key = &self.key_in(host, values, key);
        let Some(root) = values.get(key.root()) else { return Ok(None) };
        let marks = root.marks();
        let mut root = self.as_data(&root.reveal(marks));
        // A default has no location, so it gets that of its variable. A decrypted value from a layer must not get it.
        if self.has_catalogs() && (marks.is_empty() || self.chain(host, key.root()).is_empty()) {
            let declaration = self.key(key.root()).map_or(Origin::NONE, |key| key.declaration);
            root = located(&root, declaration);
        }
        let found = match key.dig(&root, Dialect::Hiera) {
            Ok(found) => found,
            // Without types, one host may have a string where another has a map. The key is then only missing.
            Err(error)
                if self.has_free_keys() && error.code == strata_lookup::dig::INAPPLICABLE =>
            {
                None
            }
            Err(error) => return Err((*error).into()),
        };
        Ok(found.map(|value| value.marked(marks)))
    }

    /// Returns a key as some values of a host spell it.
    pub fn key_in<'k>(&self, host: HostId, values: &Map, key: &'k LookupKey) -> Cow<'k, LookupKey> {
        self.table.form.key_in(host, values, key).map_or(Cow::Borrowed(key), Cow::Owned)
    }

    /// Marks all secrets in a value of a key.
    pub fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value {
        if self.hosts.len() == 1 {
            return self.marked_for(0, key, value);
        }
        self.marked_by_key(&self.own_key(key), value)
    }

    /// Marks the secrets without knowing the host. The key is [as the layers have it](Self::own_key).
    pub(super) fn marked_by_key(&self, key: &LookupKey, value: &Value) -> Value {
        // For a path such as `users[name=ann]`, the segments do not lead to its value. So hide all of it if the root key has a secret.
        let has_credentials = self.key(key.root()).is_some_and(|root| !root.credentials.is_empty());
        let has_secret_part = has_credentials || self.encrypted_keys().reaches_into(key.root());
        hidden_if(key.is_path() && has_secret_part, &self.mark(key.root(), key.segments(), value))
    }

    /// Marks the secrets in the part of a root key that `segments` lead to.
    pub(super) fn mark(&self, root: Key, segments: &[Segment], value: &Value) -> Value {
        let name = root.as_str().unwrap_or_default();
        let mut value = self.encrypted_keys().mark_part(name, segments, &content::mark(value));
        for path in self.key(root).into_iter().flat_map(|key| &key.credentials) {
            let differs = |(segment, name): (&Segment, &Key)| match segment {
                Segment::Name(own) => own != name,
                Segment::Number(_) => false,
            };
            if !segments.iter().zip(path).any(differs) {
                value = mark_at(&value, path.get(segments.len()..).unwrap_or_default());
            }
        }
        hidden_if(self.is_secret_key(root), &value)
    }

    /// Whether a host has a key that the evaluation takes as plain, although it is a secret of the fleet.
    ///
    /// That happens if git has decrypted the host's file on checkout, or if only other hosts have the key encrypted.
    pub fn has_unmarked_secrets(&self, host: HostId) -> bool {
        let Ok(values) = self.result(host) else { return false };
        let mut secrets = self.keys.values().filter(|key| key.is_secret);
        secrets.any(|key| values.get(key.name.root()).is_some_and(|value| value.marks().is_empty()))
    }

    pub fn is_secret_key(&self, key: Key) -> bool {
        self.key(key).is_some_and(|key| key.is_secret)
    }

    pub(crate) fn state(&self, host: HostId, key: &LookupKey) -> State {
        match self.value(host, key) {
            Ok(Some(value)) => State::Value(self.marked_for(host, key, &value)),
            Ok(None) if self.rules_of(host).is_computed(self.own_key(key).root()) => State::Unknown,
            Ok(None) => State::Missing,
            Err(errors) => State::failed(&errors, &self.sources),
        }
    }

    /// Returns an entry's value as it is written, with its secrets marked.
    pub(super) fn as_written(&self, entry: &Entry) -> Value {
        self.mark(entry.key, &[], &self.as_data(&entry.value))
    }

    pub fn as_data(&self, value: &Value) -> Value {
        (self.table.rules.as_data)(value)
    }

    /// Divides the hosts into groups that get the same value of a root key from the same layers.
    pub(crate) fn groups(&self, key: Key) -> Vec<Vec<HostId>> {
        let hosts = self.all_hosts();
        // The first host stands for all that share its result.
        let sharing = by_columns(&hosts, [self.table.result_of.clone()]);
        let reasons = sharing.iter().map(|hosts| match self.result(hosts[0]) {
            Ok(values) => {
                let is_unknown = self.rules_of(hosts[0]).is_computed(key);
                Ok((values.get(key), self.chain(hosts[0], key), is_unknown))
            }
            Err(_) => Err(hosts[0]),
        });
        let mut column = vec![0; hosts.len()];
        for (hosts, number) in sharing.iter().zip(numbered(reasons)) {
            for host in hosts {
                column[*host as usize] = number;
            }
        }
        gather(&hosts, &column)
    }

    /// Lists the layers of a host that have a part in a root key, lowest first.
    pub(crate) fn chain(&self, host: HostId, key: Key) -> Vec<Link> {
        let mut chain = Vec::new();
        if !self.rules_of(host).declares(key) {
            return chain;
        }
        for (level, choice) in self.table.choices[host as usize].iter().enumerate() {
            let Some(layer) = choice.layer() else { continue };
            let link = Link { level, layer };
            if self.entry(link, key).is_some() || self.removals(link, key).next().is_some() {
                chain.push(link);
            }
        }
        chain
    }

    pub(crate) fn entry(&self, link: Link, key: Key) -> Option<&Entry> {
        self.table.layers[link.layer].values.entry(key)
    }

    /// Lists the paths into a key that a layer removes, with the places that say so.
    pub(crate) fn removals(&self, link: Link, key: Key) -> impl Iterator<Item = (&[Key], Origin)> {
        let removals = self.table.levels[link.level].removals.iter();
        removals.filter_map(move |(path, origin)| Some((path.strip_prefix(&[key])?, *origin)))
    }

    /// Merges the values of a chain as they are written. It skips the values of the layers for which `is_gone` holds.
    ///
    /// Returns `None` if no value is left, or if a removal finds nothing.
    pub(crate) fn merged(
        &self,
        key: &RootKey,
        chain: &[Link],
        is_gone: impl Fn(LayerId) -> bool,
        log: &mut impl Log,
    ) -> Option<Value> {
        let name = key.name.root();
        let strategy = Strategy::Overlay(self.table.rules.lists);
        let mut result = None;
        for link in chain {
            for (path, origin) in self.removals(*link, name) {
                result = Some(strata_merge::remove(&result?, path, origin, log).ok()?);
            }
            if let Some(entry) = self.entry(*link, name)
                && !is_gone(link.layer)
            {
                let above = entry.value.clone();
                result = match result {
                    Some(below) if key.deep_merge.is_some() => {
                        strata_merge::merge(&strategy, &[above, below], log).ok()?
                    }
                    _ => Some(above),
                };
            }
        }
        result
    }
}

/// Gives an origin to each part of a value that has none.
pub fn located(value: &Value, origin: Origin) -> Value {
    let located = if value.contains_marks() {
        value.clone()
    } else {
        map_members(value, |member| located(member, origin))
    };
    located.at(value.origin().or(origin))
}

/// Converts a value of HCL to the types of YAML and JSON, so that it equals the same value from any site.
///
/// An encrypted value becomes its ciphertext, and a value that is computed from one becomes a hidden null.
pub fn of_hcl(value: &Value) -> Value {
    let data = match value.kind() {
        Kind::Marked(_) => of_hcl(&value.reveal(value.marks())).marked(value.marks()),
        Kind::Null => Value::NULL,
        Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => {
            Value::list(seq.iter().map(of_hcl).collect::<Vec<_>>())
        }
        Kind::Map(map) | Kind::Object(map) => {
            let entry = |entry: &Entry| Entry { value: of_hcl(&entry.value), ..*entry };
            Value::map(map.iter().map(entry).collect::<Vec<_>>())
        }
        Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => {
            let whole = value.as_whole().and_then(|whole| i64::try_from(&whole).ok());
            whole.map_or_else(|| value.clone(), Value::int)
        }
        Kind::Capsule(Capsule { data: CapsuleData::Text(text), .. }) => {
            Value::string(text.clone()).marked(DECRYPTED)
        }
        Kind::Unknown(_) | Kind::Capsule(_) => Value::NULL.marked(Marks::SENSITIVE),
        Kind::Bool(_) | Kind::String(_) => return value.clone(),
    };
    data.at(value.origin())
}

impl PublishingFilter {
    /// Collects the secrets in all layers and defaults of a fleet.
    pub(crate) fn add_layers(&mut self, fleet: &LayeredFleet) {
        let written = fleet.table.layers.iter().flat_map(|layer| &layer.values);
        let written = written.filter_map(|entry| Some((fleet.key(entry.key)?, &entry.value)));
        let defaults = fleet.keys.values().filter_map(|key| Some((key, key.default.as_ref()?)));
        for (key, value) in written.chain(defaults) {
            let value = fleet.with_secrets_marked(&key.name, value);
            self.add(key.name.as_str(), &value);
        }
        fleet.table.form.add_secrets(self);
    }
}

/// Marks what a value has at a path. If the path meets a list, all of that is marked.
fn mark_at(value: &Value, path: &[Key]) -> Value {
    let marked = match (path, value.as_map()) {
        ([name, rest @ ..], Some(map)) => Value::map(map.map_values(|_, entry| {
            if entry.key == *name { mark_at(&entry.value, rest) } else { entry.value.clone() }
        })),
        _ => value.map_leaves(|leaf| leaf.as_bool().is_none().then(|| hidden_if(true, leaf))),
    };
    marked.at(value.origin())
}
