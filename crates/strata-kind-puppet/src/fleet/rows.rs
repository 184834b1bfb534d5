//! Who gets which value of one key, and which values are secret.

use std::cmp::Reverse;

use strata_diagnostics::Diagnostics;
use strata_hiera::LookupKey;
use strata_hiera::index::Reader;
use strata_site::AnyFleet as _;
use strata_site::model::marks::hidden_if;
use strata_site::model::{Location, Row, State};
use strata_value::{Key, Value};

use super::Fleet;
use crate::question::FleetQuestion;

impl Fleet {
    /// Looks up a key for all hosts, and returns one row per distinct result, most hosts first.
    ///
    /// `merge` and `default` are those of a [`Query`](strata_hiera::Query). Only an invalid `merge` is an error.
    pub fn rows(
        &self,
        key: &LookupKey,
        merge: Option<&Value>,
        default: Option<&Value>,
    ) -> Result<Vec<Row>, Diagnostics> {
        self.any().rows(key, merge, default)
    }

    /// Returns one row without hosts for each value that the files have for a root key, most files first.
    pub fn written_rows(&self, key: &str) -> Vec<Row> {
        let of_levels = self.definitions(key).into_iter();
        let of_levels =
            of_levels.filter_map(|source| Some((self.file(&source.file)?.written(key)?, source)));
        let mut rows: Vec<Row> = Vec::new();
        for (value, location) in self.written_for_backends(key).into_iter().chain(of_levels) {
            let state = State::Value(value);
            if let Some(row) = rows.iter_mut().find(|row| row.state == state) {
                row.locations.insert(location);
            } else {
                let locations = [location].into();
                rows.push(Row { locations, ..Row::new(Vec::new(), state) });
            }
        }
        rows.sort_by_key(|row| Reverse(row.locations.len()));
        rows
    }

    /// Lists the values in the files that no level names, but that a site's own backend may find.
    fn written_for_backends(&self, key: &str) -> Vec<(Value, Location)> {
        let mut all = Vec::new();
        for site in self.sites() {
            let unnamed = site.unnamed_files();
            for (path, text) in &unnamed.texts {
                if text.contains(key)
                    && !unnamed.unread.contains(path)
                    && let Some(file) = site.tree.data_file(path, Some(Reader::Yaml))
                    && let Some(entry) = file.map().entry(Key::new(key))
                    && let Some(address) = entry.key_origin.address()
                    && let Some(location) = Location::at(address, site.sources())
                {
                    let is_secret = site.tree.files().is_secret(path)
                        || self.is_secret(&LookupKey::root_only(key));
                    let value = site.secrets().mark_leaves(&entry.value);
                    all.push((hidden_if(is_secret, &value), location));
                }
            }
        }
        all
    }

    /// Marks the secrets in a value of a key as [`Self::rows`] does. A lookup leaves some unmarked.
    pub fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value {
        FleetQuestion::new(self, key, None).marked(value)
    }

    /// Rewords the errors and warnings of a lookup that quote a part of a secret.
    ///
    /// The lookup must use a tree that shares its [`Store`](strata_hiera::Store) with the fleet.
    pub(crate) fn with_tokens_hidden(&self, mut messages: Diagnostics) -> Diagnostics {
        for site in self.sites() {
            messages = site.secrets().hide_tokens(messages);
        }
        messages
    }

    /// Whether a key's whole value is a secret. Other keys may still have secrets inside their values.
    pub fn is_secret(&self, key: &LookupKey) -> bool {
        self.sites().any(|site| site.secrets().of_key(key.root()))
    }
}
