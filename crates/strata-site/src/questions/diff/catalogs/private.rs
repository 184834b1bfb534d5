//! Keeps equal catalogs from counting as an all-clear if the checkout lacks private data.
//!
//! A class with `$users = {}` declares nothing here, but the server's data may have the users. So the
//! catalogs can show a change of such a site's code, but cannot rule one out.

use crate::model::diff::{Differences, Effect, Gap, Ledger};
use crate::questions::diff::tree_changes::TreeChanges;

pub(super) fn add_gaps(files: &TreeChanges<'_>, found: &Differences, ledger: &mut Ledger<'_>) {
    let mut changes = found.resources.iter().flatten().flat_map(|it| &it.changes);
    if !found.remainders.is_empty() || changes.any(|it| it.effect == Effect::Direct) {
        return;
    }
    let sites = files.fleets[1].parts.iter().map(|it| &it.site);
    for site in sites.filter(|it| it.has_absent_data()) {
        for path in files.pending.keys() {
            if !ledger.has_gap(path, &[Gap::Code, Gap::Template, Gap::File, Gap::Variable]) {
                ledger.leave_open(path, Gap::PrivateData);
            }
        }
        for change in found.groups.iter().flat_map(|it| &it.changes) {
            let key = &change.edit.key;
            if site.code.parameter(key).is_some() || !site.code.lookups(key).is_empty() {
                ledger.add_gap(Gap::PrivateData, key);
            }
        }
    }
}
