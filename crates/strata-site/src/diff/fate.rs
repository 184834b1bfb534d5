//! The *fate* of a Terraform resource: whether its object is destroyed, moved, forgotten or imported.

use super::Diff;

/// The action that Terraform takes on an object whose address is new or gone.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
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
        let mut count = 0;
        for group in self.resources.iter().chain(&self.groups) {
            for change in &group.changes {
                if change.edit.fate == Some(ResourceFate::Destroyed) {
                    // Each stack of the group has its own object.
                    count += group.hosts.len();
                }
            }
        }
        count
    }
}
