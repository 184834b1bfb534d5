//! Looks up one key for many hosts, and returns a [`Row`] for each distinct result. Commands and the explorer show these.

use std::cmp::Reverse;

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_lookup::LookupKey;
use strata_value::Value;

use super::asked::Asked;
use crate::AnyFleet;
use crate::model::{Doubt, HostId, Row, State};

impl dyn AnyFleet {
    /// Looks up a key for all hosts, and returns one row per distinct result, most hosts first.
    ///
    /// `merge` and `default` are those of a [`Query`](strata_lookup::Query). Only an invalid `merge` is an error.
    pub fn rows(
        &self,
        key: &LookupKey,
        merge: Option<&Value>,
        default: Option<&Value>,
    ) -> Result<Vec<Row>, Diagnostics> {
        self.rows_among(key, merge, default, |_| true)
    }

    /// Like `rows`, for some of the hosts.
    pub fn rows_among(
        &self,
        key: &LookupKey,
        merge: Option<&Value>,
        default: Option<&Value>,
        is_wanted: impl Fn(HostId) -> bool,
    ) -> Result<Vec<Row>, Diagnostics> {
        let question = self.ask(key, merge.into())?;
        // Groups that read different files can still get the same result, and then share a row.
        let mut rows = Vec::new();
        let mut positions = HashMap::new();
        for hosts in Self::groups_among(&*question, is_wanted) {
            crate::model::parallel::checkpoint();
            // Any host of a group stands for all of them.
            let state = match (question.state(hosts[0]), default) {
                (State::Missing, Some(default)) => State::Value(default.clone()),
                (state, _) => state,
            };
            let locations = state.locations(self.sources(hosts[0]));
            let doubts = question.doubts(hosts[0]);
            let subjects = Doubt::subjects(&doubts);
            let at = *positions.entry((state.clone(), subjects.is_empty())).or_insert_with(|| {
                rows.push(Row::new(Vec::new(), state));
                rows.len() - 1
            });
            rows[at].hosts.extend(hosts);
            rows[at].locations.extend(locations);
            rows[at].depends_on.extend(subjects);
            rows[at].is_unknown |= doubts.iter().any(Doubt::makes_unknown);
        }
        for row in &mut rows {
            row.hosts.sort_unstable();
        }
        rows.sort_unstable_by_key(|row| (Reverse(row.hosts.len()), row.hosts[0]));
        Ok(rows)
    }

    /// Counts the lookups that `rows_among` takes. A key that uses a host's name takes one per host.
    pub fn lookups_among(&self, key: &LookupKey, is_wanted: impl Fn(HostId) -> bool) -> usize {
        let question = self.ask(key, None.into());
        question.map_or(0, |question| Self::groups_among(&*question, is_wanted).len())
    }

    fn groups_among(question: &dyn Asked, is_wanted: impl Fn(HostId) -> bool) -> Vec<Vec<HostId>> {
        let mut groups = question.groups();
        groups.retain_mut(|hosts| {
            hosts.retain(|host| is_wanted(*host));
            !hosts.is_empty()
        });
        groups
    }
}
