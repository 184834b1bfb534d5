//! Joins the differences of many Terraform stacks into one diff.
//!
//! A [`Diff`] is about hosts with keys and a catalog. Here, each stack is a host, its variables and locals are the keys,
//! and its plan is the catalog.

use std::sync::Arc;

use strata_site::diff::ledger::HostEvidence;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Change, Diff, GroupCollector, HostKind, Ledger, groups_of_resources};
use strata_site::model::HostId;

/// The differences of one stack, without secrets.
#[derive(Debug, Default)]
pub struct StackChanges {
    /// The changes of its variables and locals. They matter only if they lead to a planned change.
    pub inputs: Vec<Change>,
    /// The changes that a plan shows, or may show.
    pub planned: Vec<Change>,
    /// Whether some addresses were not compared. An input may then have an effect that `planned` lacks.
    pub is_partial: bool,
}

impl StackChanges {
    /// Says how far the stack was compared, and which changed inputs are *idle*: known to have no effect.
    fn evidence(&self) -> HostEvidence {
        if !self.planned.is_empty() {
            return HostEvidence::Catalogs { idle_keys: Arc::default() };
        }
        if self.is_partial {
            return HostEvidence::Values;
        }
        let idle_keys = self.inputs.iter().map(|change| change.edit.key.clone()).collect();
        HostEvidence::Catalogs { idle_keys: Arc::new(idle_keys) }
    }
}

/// Closes all hosts and makes the diff, as [`Ledger::settle`] does. `stacks` has one item for each host.
pub fn settle_stacks(mut ledger: Ledger<'_>, stacks: Vec<StackChanges>) -> Diff {
    let mut inputs = Tally::default();
    let mut planned = Tally::default();
    for (host, mut stack) in (0 as HostId..).zip(stacks) {
        ledger.close_host_with(host, stack.evidence());
        inputs.add_changes(&[host], stack.inputs);
        for change in &mut stack.planned {
            change.edit.is_of_resource = true;
        }
        planned.add_changes(&[host], stack.planned);
    }
    let groups = GroupCollector::default();
    groups.add(inputs);
    let mut found = groups.finish();
    found.resources = Some(groups_of_resources(planned, None));
    Diff { host_kind: HostKind::Stacks, about: crate::ABOUT, ..ledger.settle(found) }
}
