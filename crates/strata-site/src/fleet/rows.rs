//! Who gets which value of one key.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::LookupKey;
use strata_value::Value;

use super::{Fleet, Location, State};
use crate::HostId;
use crate::question::{FleetQuestion, Merge};
use crate::samples::short_name;

/// One result of a lookup, with the hosts that get it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Row {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    /// Their result.
    pub state: State,
    /// Where the value is written, for any of the hosts.
    pub locations: BTreeSet<Location>,
    /// For samples, the unknown variables that may give a host another result.
    pub depends_on: BTreeSet<String>,
}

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
        let merge = merge.map(Merge::new).transpose()?;
        let question = FleetQuestion::new(self, key, merge.as_ref());
        // Groups that read different files can still get the same result, and then share a row.
        let mut rows = Vec::new();
        let mut positions = HashMap::new();
        for hosts in question.groups_among(is_wanted) {
            // Any host of a group stands for all of them.
            let state = match (question.state(hosts[0]), default) {
                (State::Missing, Some(default)) => State::Value(default.clone()),
                (state, _) => state,
            };
            let locations = question.locations(hosts[0], &state);
            let doubts = question.doubts(hosts[0]);
            let at = *positions.entry((state.clone(), doubts.is_empty())).or_insert_with(|| {
                rows.push(Row {
                    hosts: Vec::new(),
                    state,
                    locations: BTreeSet::new(),
                    depends_on: BTreeSet::new(),
                });
                rows.len() - 1
            });
            rows[at].hosts.extend(hosts);
            rows[at].locations.extend(locations);
            rows[at].depends_on.extend(doubts.into_iter().map(|it| short_name(it).to_owned()));
        }
        for row in &mut rows {
            row.hosts.sort_unstable();
        }
        rows.sort_unstable_by_key(|row| (Reverse(row.hosts.len()), row.hosts[0]));
        Ok(rows)
    }

    /// Counts the lookups that [`Self::rows_among`] takes. A key that uses a host's name takes one per host.
    pub fn lookups_among(&self, key: &LookupKey, is_wanted: impl Fn(HostId) -> bool) -> usize {
        FleetQuestion::new(self, key, None).groups_among(is_wanted).len()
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
