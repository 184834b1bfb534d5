//! What a change of exported resources does to the hosts that collect them.

use std::collections::BTreeMap;

use strata_diagnostics::Diagnostic;

use super::Sides;
use super::host::{HostOutcome, NEW, change};
use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::exports::{Trade, duplicates};
use crate::model::diff::tally::{Tallied, Tally};
use crate::model::diff::{Edit, Gap, Kind, Ledger, WHOLE_HOST};
use crate::model::{HostId, Location, State, parallel};

impl Sides<'_> {
    /// If an exported resource changes, so may each host whose collector takes it.
    pub(super) fn add_collectors(
        &self,
        tally: &mut Tally,
        outcomes: &BTreeMap<HostId, HostOutcome>,
        ledger: &mut Ledger<'_>,
    ) {
        let compared = || outcomes.values().filter_map(HostOutcome::compared);
        let changed: Vec<_> = compared().flat_map(|it| &it.changed_exports).collect();
        let fleet = self.fleets[NEW];
        let has_risk = !fleet.has_samples() && compared().any(|it| it.risks_duplicates);
        let lacks_exporters = !fleet.has_samples() && ledger.others_may_change();
        if changed.is_empty() && !has_risk && !lacks_exporters {
            return;
        }

        let all = 0..fleet.hosts().len() as HostId;
        let mut others: Vec<_> = all.filter(|id| !outcomes.contains_key(id)).collect();
        if self.examples.is_some_and(|it| !it.has_room_for(others.len())) {
            for id in others.drain(..) {
                ledger.leave_host_open(id, Gap::Skipped);
            }
        }
        let of_others = trades_of(fleet, &others);
        let mut trades = BTreeMap::new();
        for (id, trade) in others.iter().zip(&of_others) {
            match trade {
                Some(trade) => drop(trades.insert(*id, trade)),
                None if changed.is_empty() => {}
                None => ledger.leave_host_open(*id, Gap::Failing),
            }
        }
        for (id, outcome) in outcomes {
            trades.extend(outcome.compared().map(|it| (*id, &*it.trade)));
        }
        let trades = Vec::from_iter(trades);

        let mut failures = self.new_duplicates(&trades);
        for (id, trade) in trades {
            let mut add = |change| tally.merge(Tallied::new(vec![id], change, usize::MAX));
            let sources = fleet.tree(id).sources();
            if let Some(error) = failures.remove(&id) {
                let failed = State::failed(&error.into(), sources);
                let edit = Edit::whole(WHOLE_HOST, Kind::Fails, State::Missing, failed);
                add(change(edit, None, (NEW, None)));
                continue;
            }
            for (import, span) in &trade.imports {
                let reason = if changed.iter().any(|export| import.takes(export) != Some(false)) {
                    "and an exported one changes"
                } else if lacks_exporters {
                    "also from hosts that are not selected"
                } else {
                    continue;
                };
                let doubt = Some(format!("it collects `{}`, {reason}", import.ty));
                let edit = Edit::whole(WHOLE_HOST, Kind::Changed, State::Missing, State::Missing);
                let place = (NEW, Location::at(span.start, sources));
                add(change(Edit { doubt, ..edit }, None, place));
            }
        }
    }

    /// Finds the hosts that collect a title twice only on the new side, whose `trades` these are.
    fn new_duplicates(&self, trades: &[(HostId, &Trade)]) -> BTreeMap<HostId, Diagnostic> {
        let [old, new] = self.fleets;
        if new.has_samples() {
            return BTreeMap::new();
        }
        let names = new.names();
        let mut errors = BTreeMap::from_iter(duplicates(trades, &names));
        if errors.is_empty() {
            return errors;
        }
        let hosts: Vec<_> = (0..names.len() as HostId).collect();
        let earlier = trades_of(old, &hosts);
        let earlier: Vec<_> =
            hosts.iter().zip(&earlier).filter_map(|(id, it)| Some((*id, it.as_ref()?))).collect();
        for (id, _) in duplicates(&earlier, &names) {
            errors.remove(&id);
        }
        errors
    }
}

/// A host that does not compile has `None`.
fn trades_of(fleet: &Fleet, hosts: &[HostId]) -> Vec<Option<Trade>> {
    parallel::map_deep(hosts, |id| Some(Trade::of(&fleet.catalog(*id).ok()?.catalog)))
}
