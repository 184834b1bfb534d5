//! The merges that Puppet code asks for: `--merge code`, and the note that a lookup without it adds.
//!
//! Finding the call reads the code. So a lookup does that only if its list or map shadows another value.

use strata_diagnostics::Diagnostic;
use strata_hiera::{Explanation, Host, LookupKey, Outcome, Query, Tree};
use strata_kind_puppet::Fleet;
use strata_site::{AnyFleet, Call, Row};
use strata_value::Value;

use crate::Workspace;

/// Names a call that would get another value than this lookup.
pub(super) fn note(tree: &Tree, host: &Host<'_>, key: &str) -> Option<Diagnostic> {
    let key = LookupKey::parse_typed(key, host.dialect(), |_| false).ok()?;
    let root = LookupKey::root_only(&key.root().to_string());
    let answer = host.query_key(&root, &Query::default()).ok()??;
    if !is_collection(&answer.value) {
        return None;
    }
    note_for(&host.explain(&root, &Query::default()), || {
        strata_kind_puppet::merging_call(tree, &key)
    })
}

impl Workspace {
    /// Lists the reasons why the real hosts of some rows may get something else.
    pub fn notes_on_rows(
        fleet: &dyn AnyFleet,
        key: &LookupKey,
        rows: &[Row],
        has_own_merge: bool,
    ) -> Vec<Diagnostic> {
        const MAX_ROWS: usize = 20;
        let Some(fleet) = fleet.downcast::<Fleet>() else { return Vec::new() };
        let mut notes = Vec::from_iter(strata_kind_puppet::missing_modules_warning(
            &fleet.missing_modules([key]),
        ));
        let rows = rows
            .iter()
            .filter(|row| !has_own_merge && row.state.value().is_some_and(is_collection));
        notes.extend(rows.take(MAX_ROWS).find_map(|row| {
            note_for(&fleet.explain(row.hosts[0], key, &Query::default()), || {
                fleet.merging_call(key)
            })
        }));
        notes
    }
}

fn is_collection(value: &Value) -> bool {
    let plain = value.unmark().0;
    plain.as_seq().is_some() || plain.as_map().is_some()
}

fn note_for(explanation: &Explanation, find: impl FnOnce() -> Option<Call>) -> Option<Diagnostic> {
    if !explanation
        .levels
        .iter()
        .any(|level| matches!(level.outcome, Outcome::Shadowed(_) | Outcome::Merged(_)))
    {
        return None;
    }
    let call = find()?;
    let strategy = call.strategy().filter(|it| *it != explanation.strategy)?;
    let message =
        format!("`{}` in {} merges this key with `{strategy}`", call.function, call.location);
    Some(
        Diagnostic::info("lookup-merged-by-code", message)
            .hint("pass `--merge code` to get that value"),
    )
}
