//! Who gets which value of one key, and which values are secret.

use strata_diagnostics::Diagnostics;
use strata_hiera::LookupKey;
use strata_value::Value;

use super::Fleet;
use crate::kinds::puppet::question::FleetQuestion;
use crate::model::{HostId, Row};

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
        self.rows_among(key, merge, default, |_| true)
    }

    /// Like [`Self::rows`], for some of the hosts.
    pub fn rows_among(
        &self,
        key: &LookupKey,
        merge: Option<&Value>,
        default: Option<&Value>,
        is_wanted: impl Fn(HostId) -> bool,
    ) -> Result<Vec<Row>, Diagnostics> {
        self.any().rows_among(key, merge, default, is_wanted)
    }

    /// Counts the lookups that [`Self::rows_among`] takes. A key that uses a host's name takes one per host.
    pub fn lookups_among(&self, key: &LookupKey, is_wanted: impl Fn(HostId) -> bool) -> usize {
        self.any().lookups_among(key, is_wanted)
    }

    /// Marks the secrets in a value of a key as [`Self::rows`] does. A lookup leaves some unmarked.
    pub fn with_secrets_marked(&self, key: &LookupKey, value: &Value) -> Value {
        FleetQuestion::new(self, key, None).marked(value)
    }

    /// Rewords the errors and warnings of a lookup that quote a part of a secret.
    ///
    /// The lookup must use a tree that shares its [`Store`](strata_hiera::Store) with the fleet.
    pub fn with_tokens_hidden(&self, mut messages: Diagnostics) -> Diagnostics {
        for part in &self.parts {
            messages = part.site.secrets().hide_tokens(messages);
        }
        messages
    }

    /// Whether a key's whole value is a secret. Other keys may still have secrets inside their values.
    pub fn is_secret(&self, key: &LookupKey) -> bool {
        self.parts.iter().any(|part| part.site.secrets().of_key(key.root()))
    }
}
