//! Who gets which value of one key.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_lookup::{Explanation, LookupKey, Query};
use strata_repository::lookup::LookupRequest;
use strata_site::{AnyFleet, Doubt, Row, State};
use strata_value::Value;

use super::{LookupStatus, not_found};
use crate::Workspace;

/// The result of [`Workspace::lookup_rows`].
pub struct KeyRows {
    /// The selected hosts.
    pub fleet: Arc<dyn AnyFleet>,
    /// The key as the site reads it.
    pub key: LookupKey,
    /// One for each distinct result, most hosts first.
    pub rows: Vec<Row>,
    /// Why the status is not [`LookupStatus::Found`], and what else the real hosts may get.
    pub messages: Diagnostics,
    /// That of the worst row. Some hosts may lack the key.
    pub status: LookupStatus,
    merge: Option<Value>,
    default: Option<Value>,
}

impl Workspace {
    /// Looks up the first key of a request for all selected hosts.
    pub fn lookup_rows(&self, request: &LookupRequest) -> Result<KeyRows, Diagnostics> {
        let fleet = self.fleet()?;
        let key = fleet.typed_key(&request.keys[0]).map_err(|error| *error)?;
        let merge = request.merge_for(Some(&*fleet));
        let rows = fleet.rows(&key, merge.as_ref(), request.default.as_ref())?;
        let hosts: Vec<_> = rows.iter().map(|row| row.hosts[0]).collect();
        let query = Query { merge: merge.as_ref(), ..Query::default() };
        let unread = fleet.unread_levels(&hosts, Some(&key), &query);
        let status = rows.iter().map(status_of).max().unwrap_or(LookupStatus::Found).past(&unread);

        let mut messages = Diagnostics::new();
        let unknown = rows.iter().filter(|row| row.state == State::Unknown);
        let unknown: usize = unknown.map(|row| row.hosts.len()).sum();
        if unknown > 0 {
            let message = format!("the value is unknown for {}", count(unknown, "host"));
            messages.push(strata_site::fleet::note_of_unknown(message, &[&*fleet]));
        } else if status == LookupStatus::Unknown && rows.iter().any(|row| row.is_unknown) {
            let note = Diagnostic::info(Doubt::UNKNOWN, "the value is not known for all hosts");
            messages.push(note.hint("`--node NAME` says why"));
        } else if status == LookupStatus::NotFound {
            let error = not_found::on_no_host(&*fleet, &key);
            let error = not_found::with_other_sites(error, self, &request.keys);
            messages.push(not_found::with_reasons(error, &*fleet, &key, merge.as_ref()));
        }
        messages.extend(unread);
        let has_own_merge = request.merge.is_some() || request.follows_code;
        messages.extend(fleet.notes_on_rows(&key, &rows, has_own_merge));
        Ok(KeyRows { fleet, key, rows, messages, status, merge, default: request.default.clone() })
    }
}

impl KeyRows {
    /// Explains the value of a row's first host.
    pub fn explain(&self, row: &Row) -> Explanation {
        let query = Query {
            merge: self.merge.as_ref(),
            default: self.default.as_ref(),
            ..Query::default()
        };
        self.fleet.explain(row.hosts[0], &self.key, &query)
    }
}

fn status_of(row: &Row) -> LookupStatus {
    let status = LookupStatus::of_state(&row.state);
    if row.is_unknown { status.max(LookupStatus::Unknown) } else { status }
}
