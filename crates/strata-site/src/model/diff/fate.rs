//! What becomes of a resource that leaves the configuration of a stack.

use super::{Change, Diff, Group};

/// What Terraform does with an object whose address comes or goes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum ResourceFate {
    /// It is destroyed.
    Destroyed,
    /// It stays, and had this address.
    MovedFrom(String),
    /// It goes to this address, in a module that Strata has not read. With a doubt, that address may not exist.
    MovedTo(String),
    /// A `removed` block takes it out of the state, and it stays.
    Forgotten,
    /// It exists already, and an `import` block gives it this new address.
    Imported,
}

impl Diff {
    /// Counts the resources that Terraform destroys in all stacks, because they leave the configuration.
    pub fn destroyed(&self) -> usize {
        let is_destroyed = |it: &&Change| it.edit.fate == Some(ResourceFate::Destroyed);
        let of_group = |it: &Group| it.hosts.len() * it.changes.iter().filter(is_destroyed).count();
        self.resources.iter().chain(&self.groups).map(of_group).sum()
    }
}
