//! Joins the differences of many Terraform stacks into one diff.

use std::sync::Arc;

use strata_diagnostics::SourceMap;

use crate::model::diff::compare::compare_blocks;
use crate::model::diff::ledger::HostEvidence;
use crate::model::diff::tally::{Tallied, Tally};
use crate::model::diff::{
    Change, Diff, Edit, Groups, Kind, Ledger, ResourceFate, WHOLE_HOST, groups_of_resources,
};
use crate::model::{HostId, Location, State};
use crate::secrets::content;

/// The differences of one stack, without secrets.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct StackChanges {
    /// Those of its variables and locals. They count only through the others.
    pub inputs: Vec<Change>,
    /// Those that a plan shows, or may.
    pub planned: Vec<Change>,
    /// Whether some addresses were not compared, so that an input may have an effect that is not among these.
    pub is_partial: bool,
}

impl StackChanges {
    fn evidence(&self) -> HostEvidence {
        if !self.planned.is_empty() {
            return HostEvidence::Catalogs { idle_keys: Arc::default() };
        }
        if self.is_partial {
            return HostEvidence::Values;
        }
        let idle_keys = self.inputs.iter().map(|it| it.edit.key.clone()).collect();
        HostEvidence::Catalogs { idle_keys: Arc::new(idle_keys) }
    }
}

impl Ledger<'_> {
    /// Like [`Self::settle`], for one item for each host. It closes all hosts.
    pub fn settle_stacks(mut self, stacks: Vec<StackChanges>) -> Diff {
        let mut inputs = Tally::default();
        let mut planned = Tally::default();
        for (host, stack) in (0 as HostId..).zip(stacks) {
            self.close_host_with(host, stack.evidence());
            for (at, change) in stack.inputs.into_iter().enumerate() {
                inputs.merge(Tallied::new(vec![host], change, at));
            }
            for (at, mut change) in stack.planned.into_iter().enumerate() {
                change.edit.is_of_resource = true;
                planned.merge(Tallied::new(vec![host], change, at));
            }
        }
        let groups = Groups::default();
        groups.add(inputs);
        let mut found = groups.finish();
        found.resources = Some(groups_of_resources(planned, None));
        Diff { has_stacks: true, about: crate::kinds::stacks::ABOUT, ..self.settle(found) }
    }
}

impl Change {
    /// Like [`Self::between`], for the arguments of a block. A nested one shows what changes inside it.
    pub fn between_blocks(key: &str, [old, new]: [&State; 2], sources: &SourceMap) -> Vec<Self> {
        if old == new {
            return Vec::new();
        }
        let edits = compare_blocks(key, [&old.map(content::mark), &new.map(content::mark)]);
        Self::located(edits, [sources; 2])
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
