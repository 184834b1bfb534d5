//! Finds what changes between two states, and for which hosts. Start with [`Fleet::diff`](crate::Fleet::diff).
//!
//! The two states are the old and the new *side*. They are two revisions, or two hosts of one revision.
//!
//! A key whose inputs are the same on both sides is never looked up. Any other key is looked up once
//! per side for each group of hosts that agree on its files and variables on both sides.
//!
//! Suppose that `users.ann.shell` changes in `common.yaml`, and that the web servers merge more users:
//!
//! 1. `unchanged` finds that only the key `users` has other inputs.
//! 2. `sites` looks it up on both sides, once for the web servers and once for the other hosts.
//! 3. In `strata_site::diff`, `compare` reduces each pair of values to *edits*. Both pairs give one edit: Ann's shell.
//! 4. `tally` joins equal edits and their hosts, and `fold` joins edits that differ only by a host's name.
//! 5. Edits that reach the same hosts form a [`Group`].
//!
//! `catalogs` then compares the resources.
//!
//! Every comparison keeps a [`Ledger`] of the changed files and the hosts. It *closes* an entry once it has
//! compared it, or knows that it cannot matter. The ledger makes the result, and reports each entry that is
//! still open as a [`Gap`]: something that was not compared.

mod broken_files;
mod catalogs;
pub(crate) mod gaps;
mod inputs;
mod levels;
mod names;
mod remainder;
mod review;
mod side;
pub(crate) mod sites;
mod tree_changes;
mod unchanged;
mod unevaluated;
mod used_secrets;

use std::path::Path;

use strata_files::OldAndNew;

use crate::{Fleet, Site};
pub(crate) use unchanged::is_same_order;

impl Site {
    /// Whether a level gets its values from a Ruby function that Strata runs.
    fn has_level_in_ruby(&self) -> bool {
        self.interpreted_levels().next().is_some()
    }
}

/// Pairs the old and the new site of each tree.
fn site_pairs(fleets: OldAndNew<&Fleet>) -> impl Iterator<Item = OldAndNew<&Site>> {
    fleets.old.sites().zip(fleets.new.sites()).map(|(old, new)| OldAndNew { old, new })
}

fn is_manifest(path: impl AsRef<Path>) -> bool {
    path.as_ref().extension().is_some_and(|extension| extension == "pp")
}

fn has_directory(path: &str, name: &str) -> bool {
    path.split('/').any(|part| part == name)
}
