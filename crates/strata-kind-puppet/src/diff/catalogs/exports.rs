//! Reports how a change of exported resources affects the hosts that collect them.
//!
//! One host exports `@@sshkey { 'web1': }`, and another collects it with `Sshkey <<| |>>`. Strata compiles each host
//! alone, so the catalog of the collecting host does not show the change. That host gets a *doubt* instead, which
//! says that it may change. If it would now collect one title twice, it gets a failure.

use std::collections::BTreeMap;

use strata_diagnostics::Diagnostic;
use strata_files::DiffSide;
use strata_site::diff::change::host_fails;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Gap, Ledger};
use strata_site::model::{HostId, Location, parallel};

use super::changes::{SideLocation, add_last, host_may_change};
use super::comparison::CatalogComparison;
use super::host::HostOutcome;
use crate::Fleet;
use crate::catalog::exports::{ExportsAndCollectors, duplicates};

impl CatalogComparison<'_> {
    /// Adds a change for each host whose collector may take an exported resource that changes.
    pub(super) fn add_collectors(
        &self,
        tally: &mut Tally,
        outcomes: &BTreeMap<HostId, HostOutcome>,
        ledger: &mut Ledger<'_>,
    ) {
        let mut changed_exports = Vec::new();
        let mut risks_duplicates = false;
        for compared in outcomes.values().filter_map(HostOutcome::compared) {
            changed_exports.extend(&compared.changed_exports);
            risks_duplicates |= compared.risks_duplicates;
        }
        let fleet = self.fleets.new;
        let may_get_duplicates = !fleet.has_samples() && risks_duplicates;
        let lacks_exporters = !fleet.has_samples() && ledger.others_may_change();
        if changed_exports.is_empty() && !may_get_duplicates && !lacks_exporters {
            return;
        }

        // Any host may collect, even if the change does not reach its own catalog.
        let others = self.other_hosts_to_evaluate(outcomes, ledger);
        let of_others = compile_exports(fleet, &others);
        for id in others {
            if !of_others.contains_key(&id) && !changed_exports.is_empty() {
                ledger.leave_host_open(id, Gap::FAILING);
            }
        }
        let mut by_host = borrowed(&of_others);
        for (id, outcome) in outcomes {
            if let Some(compared) = outcome.compared() {
                by_host.push((*id, &compared.exports));
            }
        }
        by_host.sort_by_key(|(id, _)| *id);

        let mut failures = self.new_duplicates(&by_host);
        for (id, exports) in by_host {
            let sources = fleet.tree(id).sources();
            if let Some(error) = failures.remove(&id) {
                add_last(tally, vec![id], host_fails(error, sources));
                continue;
            }
            for (import, span) in &exports.imports {
                let may_take_changed_export =
                    changed_exports.iter().any(|export| import.takes(export) != Some(false));
                let reason = if may_take_changed_export {
                    "and an exported one changes"
                } else if lacks_exporters {
                    "also from hosts that are not selected"
                } else {
                    continue;
                };
                let doubt = format!("it collects `{}`, {reason}", import.ty);
                let location = Location::at(span.start, sources);
                let at = SideLocation { side: DiffSide::New, location };
                add_last(tally, vec![id], host_may_change(doubt, None, at));
            }
        }
    }

    /// Lists the hosts that were not compared. If they exceed the budget for samples, it leaves them open instead.
    fn other_hosts_to_evaluate(
        &self,
        outcomes: &BTreeMap<HostId, HostOutcome>,
        ledger: &mut Ledger<'_>,
    ) -> Vec<HostId> {
        let all = 0..self.fleets.new.hosts().len() as HostId;
        let others: Vec<_> = all.filter(|id| !outcomes.contains_key(id)).collect();
        if let Some(typical) = self.typical
            && !typical.has_room_for(others.len())
        {
            for id in others {
                ledger.leave_host_open(id, Gap::SKIPPED);
            }
            return Vec::new();
        }
        others
    }

    /// Finds the hosts that collect a title twice on the new side, but not on the old one.
    fn new_duplicates(
        &self,
        new_exports: &[(HostId, &ExportsAndCollectors)],
    ) -> BTreeMap<HostId, Diagnostic> {
        if self.fleets.new.has_samples() {
            return BTreeMap::new();
        }
        let names = self.fleets.new.names();
        let mut errors = BTreeMap::from_iter(duplicates(new_exports, &names));
        if errors.is_empty() {
            return errors;
        }
        let hosts: Vec<_> = (0..names.len() as HostId).collect();
        let old_exports = compile_exports(self.fleets.old, &hosts);
        for (id, _) in duplicates(&borrowed(&old_exports), &names) {
            errors.remove(&id);
        }
        errors
    }
}

/// Compiles some hosts for their exports and collectors. Leaves out the hosts that fail.
fn compile_exports(fleet: &Fleet, hosts: &[HostId]) -> BTreeMap<HostId, ExportsAndCollectors> {
    let compile =
        |id: &HostId| Some((*id, ExportsAndCollectors::of(&fleet.catalog(*id).ok()?.catalog)));
    parallel::map_deep(hosts, compile).into_iter().flatten().collect()
}

fn borrowed<T>(by_host: &BTreeMap<HostId, T>) -> Vec<(HostId, &T)> {
    by_host.iter().map(|(id, item)| (*id, item)).collect()
}
