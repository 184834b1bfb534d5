//! The notes of `strata lookup` that say why a real host may get another value. There are two reasons:
//!
//! * The code asks for a merge, as `lookup('users', Hash, 'deep')` does. Finding such a call means reading the code,
//!   so that happens only if the value is a list or a map, and a lower level has the key too.
//! * The `datadir` of a level is missing from the checkout.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::{Explanation, Host, LookupKey, Outcome, Query, Tree};
use strata_site::{Call, HostId, Row};
use strata_value::Value;

use super::Fleet;
use super::calls::merging_call;
use crate::is_own_module;

/// Names a call that would get another value than this lookup.
pub(crate) fn note_of_merge(tree: &Tree, host: &Host<'_>, key: &str) -> Option<Diagnostic> {
    let key = LookupKey::parse_typed(key, host.dialect(), |_| false).ok()?;
    let root = LookupKey::root_only(&key.root().to_string());
    let answer = host.query_key(&root, &Query::default()).ok()??;
    if !is_collection(&answer.value) {
        return None;
    }
    note_for(&host.explain(&root, &Query::default()), || merging_call(tree, &key))
}

/// Returns an error for each absent `datadir` that the lookups of a host have gone past.
pub fn absent_datadirs(tree: &Tree, host: &Host<'_>) -> Diagnostics {
    // A module may lack its `datadir`: the template for new modules has a `hiera.yaml`, whether or not there will be data.
    if tree.levels_without_datadir().is_empty() || is_own_module(tree) {
        return Diagnostics::new();
    }
    host.absent_datadirs()
}

impl Fleet {
    /// Names a call that would get another value than one of the first rows.
    pub(super) fn note_of_merge(&self, key: &LookupKey, rows: &[Row]) -> Option<Diagnostic> {
        const MAX_ROWS: usize = 20;
        let collections = rows.iter().filter(|row| row.state.value().is_some_and(is_collection));
        for row in collections.take(MAX_ROWS) {
            let explanation = self.explain(row.hosts[0], key, &Query::default());
            if let Some(note) = note_for(&explanation, || self.merging_call(key)) {
                return Some(note);
            }
        }
        None
    }

    /// Like [`absent_datadirs`], for a lookup of `key`, or of all keys, by some hosts.
    pub(super) fn absent_datadirs(
        &self,
        hosts: &[HostId],
        key: Option<&LookupKey>,
        query: &Query<'_>,
    ) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for &id in hosts {
            let Some(facts) = self.hosts().get(id as usize) else { continue };
            let tree = self.tree(id);
            if tree.levels_without_datadir().is_empty() {
                continue;
            }
            // The fleet has the results and their errors. This only finds the levels that they pass.
            let host = tree.host(facts.clone());
            match key {
                Some(key) => drop(host.query_key(key, query)),
                None => drop(host.keys()),
            }
            for error in absent_datadirs(tree, &host) {
                errors.push_once(error);
            }
        }
        errors
    }
}

/// Whether a value is a list or a map, even a secret one.
pub(crate) fn is_collection(value: &Value) -> bool {
    let plain = value.unmark().0;
    plain.as_seq().is_some() || plain.as_map().is_some()
}

/// Returns the note if several levels have the key, and the call that `find` gives merges them in another way.
fn note_for(explanation: &Explanation, find: impl FnOnce() -> Option<Call>) -> Option<Diagnostic> {
    let mut outcomes = explanation.levels.iter().map(|level| &level.outcome);
    if !outcomes.any(|outcome| matches!(outcome, Outcome::Shadowed(_) | Outcome::Merged(_))) {
        return None;
    }
    let call = find()?;
    let strategy = call.strategy().filter(|strategy| *strategy != explanation.strategy)?;
    let message =
        format!("`{}` in {} merges this key with `{strategy}`", call.function, call.location);
    let hint = format!(
        "this value has the merge `{}`; pass `--merge code` for that of the call, which the \
         explorer shows",
        explanation.strategy
    );
    Some(Diagnostic::info("lookup-merged-by-code", message).hint(hint))
}
