//! The *fate* of a resource that comes or goes: whether its object is destroyed, moved, forgotten or imported.

use super::{Change, Diff};

/// What a run does to the real object of a resource, such as a file or a bucket.
///
/// A *purge* is a directory's removal of the files that no resource manages. A *prune* undoes what Strata once
/// applied to a host. The other variants are actions of Terraform.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ResourceFate {
    /// Terraform destroys it.
    Destroyed,
    /// The purge of the directory with this id deletes the file.
    Purged(String),
    /// It stays on the host until a prune undoes it.
    Pruned,
    /// The resource stays, and loses a property. Only its host knows whether a prune undoes that.
    MayBePruned,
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
        self.count_destroyed(|_| true)
    }

    /// Like [`Self::destroyed`], for the addresses that `is_wanted` selects.
    pub(super) fn count_destroyed(&self, is_wanted: impl Fn(&str) -> bool) -> usize {
        let mut count = 0;
        for group in self.effective_groups() {
            for Change { edit, .. } in &group.changes {
                if edit.fate == Some(ResourceFate::Destroyed) && is_wanted(&edit.key) {
                    // Each stack of the group has its own object.
                    count += group.hosts.len();
                }
            }
        }
        count
    }
}
