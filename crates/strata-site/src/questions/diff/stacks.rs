//! Joins the differences of many Terraform stacks into one diff.
//!
//! Each stack takes the place of a host. Its variables and locals are the keys, and its plan is the catalog.

use std::sync::Arc;

use strata_diagnostics::SourceMap;

use crate::model::diff::compare::compare_blocks;
use crate::model::diff::ledger::HostEvidence;
use crate::model::diff::tally::{ChangeOfHosts, Tally};
use crate::model::diff::{
    Change, Diff, DiffPaths, Edit, GroupCollector, Kind, Ledger, ResourceFate, WHOLE_HOST,
    groups_of_resources,
};
use crate::model::{HostId, Location, State};
use crate::secrets::content;

/// The differences of one stack, without secrets.
#[derive(Debug, Default)]
#[non_exhaustive]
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

impl Ledger<'_> {
    /// Closes all hosts and makes the diff, as [`Self::settle`] does. `stacks` has one item for each host.
    pub fn settle_stacks(mut self, stacks: Vec<StackChanges>) -> Diff {
        let mut inputs = Tally::default();
        let mut planned = Tally::default();
        for (host, stack) in (0 as HostId..).zip(stacks) {
            self.close_host_with(host, stack.evidence());
            for (position, change) in stack.inputs.into_iter().enumerate() {
                inputs.merge(ChangeOfHosts::new(vec![host], change, position));
            }
            for (position, mut change) in stack.planned.into_iter().enumerate() {
                change.edit.is_of_resource = true;
                planned.merge(ChangeOfHosts::new(vec![host], change, position));
            }
        }
        let groups = GroupCollector::default();
        groups.add(inputs);
        let mut found = groups.finish();
        found.resources = Some(groups_of_resources(planned, None));
        Diff { has_stacks: true, about: crate::kinds::stacks::ABOUT, ..self.settle(found) }
    }
}

impl Change {
    /// Compares the arguments of a block, like [`Self::between`]. A nested block shows what changes inside it.
    pub fn between_blocks(key: &str, [old, new]: [&State; 2], sources: &SourceMap) -> Vec<Self> {
        if old == new {
            return Vec::new();
        }
        let edits = compare_blocks(key, [&old.map(content::mark), &new.map(content::mark)]);
        Self::located(edits, [sources; 2])
    }

    /// Compares only some paths into a value. Returns `None` if all of it is wanted.
    pub fn between_paths(
        key: &str,
        paths: DiffPaths<'_>,
        [old, new]: [&State; 2],
        sources: &SourceMap,
    ) -> Option<Vec<Self>> {
        paths.inside(key)?;
        Some(Self::located(Edit::between_at(key, paths, old, new), [sources; 2]))
    }

    /// Returns the change of a whole host, such as [`Kind::Added`] for a new one.
    pub fn of_host(kind: Kind, old: State, new: State) -> Self {
        Self::new(Edit::whole(WHOLE_HOST, kind, old, new))
    }

    /// Returns the move of a resource to the address `to`.
    pub fn of_move(from: &str, to: &str, location: Option<Location>) -> Self {
        let whole = Edit::whole(to, Kind::Changed, State::Missing, State::Missing);
        let edit = Edit { fate: Some(ResourceFate::MovedFrom(from.to_owned())), ..whole };
        Self { new_locations: location.into_iter().collect(), ..Self::new(edit) }
    }
}
