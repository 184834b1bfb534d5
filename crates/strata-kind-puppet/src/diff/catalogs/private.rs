//! Keeps equal catalogs from counting as an all-clear if the checkout lacks private data.
//!
//! A class with `$users = {}` declares nothing here, but the server's data may have the users. So the
//! catalogs can show a change of such a site's code, but cannot rule one out.

use strata_site::diff::{Differences, Effect, Gap, Ledger};

use crate::diff::gaps;
use crate::diff::tree_changes::TreeChanges;

/// Leaves the changed code and the keys that code reads open, if the diff shows no effect.
pub(super) fn add_gaps(files: &TreeChanges<'_>, found: &Differences, ledger: &mut Ledger<'_>) {
    let shows_effect = !found.remainders.is_empty()
        || super::changes::of_resources(found).any(|change| change.effect == Effect::Direct);
    if shows_effect {
        return;
    }
    for site in files.fleets.new.sites().filter(|site| site.has_absent_data()) {
        for path in files.pending.keys() {
            if !ledger.has_gap(path, &[gaps::CODE, gaps::TEMPLATE, Gap::FILE, gaps::VARIABLE]) {
                ledger.leave_open(path, Gap::PRIVATE_DATA);
            }
        }
        for change in found.groups.iter().flat_map(|group| &group.changes) {
            let key = &change.edit.key;
            if site.code.parameter(key).is_some() || !site.code.lookups(key).is_empty() {
                ledger.add_gap(Gap::PRIVATE_DATA, key);
            }
        }
    }
}
