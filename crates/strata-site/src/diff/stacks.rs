//! Joins the differences of many Terraform stacks into one diff.

use std::sync::Arc;

use strata_diagnostics::SourceMap;

use super::compare::compare_blocks;
use super::ledger::HostEvidence;
use super::tally::{Tallied, Tally};
use super::{Change, Diff, Edit, Group, Groups, Kind, Ledger, WHOLE_HOST, groups_of_resources};
use crate::secrets::content;
use crate::{HostId, Location, State};

/// The differences of one stack, without secrets.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct StackChanges {
    /// Those of its variables and locals. They count only through the others.
    pub inputs: Vec<Change>,
    /// Those that a plan shows, or may.
    pub planned: Vec<Change>,
}

/// What Terraform does with an object whose address comes or goes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ResourceFate {
    /// It is destroyed.
    Destroyed,
    /// It stays, and had this address.
    MovedFrom(String),
    /// It stays at this address, which is in a module that Strata has not read.
    MovedTo(String),
    /// A `removed` block takes it out of the state, and it stays.
    Forgotten,
    /// It exists already, and an `import` block gives it this new address.
    Imported,
}

impl Ledger<'_> {
    /// Like [`Self::settle`], for one item for each host. It closes all hosts.
    pub fn settle_stacks(mut self, stacks: Vec<StackChanges>) -> Diff {
        let mut inputs = Tally::default();
        let mut planned = Tally::default();
        for (host, stack) in (0 as HostId..).zip(stacks) {
            let idle = stack.inputs.iter().filter(|_| stack.planned.is_empty());
            let idle_keys = Arc::new(idle.map(|it| it.edit.key.clone()).collect());
            self.close_host_with(host, HostEvidence::Catalogs { idle_keys });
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
        Diff { has_stacks: true, ..self.settle(found) }
    }
}

impl Diff {
    /// Counts the resources that Terraform destroys in all stacks, because they leave the configuration.
    pub fn destroyed(&self) -> usize {
        let is_destroyed = |it: &&Change| it.edit.fate == Some(ResourceFate::Destroyed);
        let of_group = |it: &Group| it.hosts.len() * it.changes.iter().filter(is_destroyed).count();
        self.resources.iter().map(of_group).sum()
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
