//! Finds the hosts that start or stop refusing a CCM manifest.
//!
//! A diff does not compare the resources of such a manifest. It only [checks](crate::check) them on both sides.

use strata_diagnostics::Diagnostics;
use strata_files::OldAndNew;
use strata_site::diff::tally::Tally;
use strata_site::layers::diff::LayerComparison;
use strata_site::{HostId, parallel};

use super::resources::failure_edit;
use crate::check::{of_ccm_manifest, require_no_errors};

pub(crate) fn add_refusals(comparison: &LayerComparison<'_>, tally: &mut Tally) {
    let hosts: Vec<_> = (0..comparison.names.len() as HostId).collect();
    let edits = parallel::map_deep(&hosts, |&host| {
        // If the values of a host fail, the comparison of the keys already reports that.
        if !comparison.resolves(host) {
            return None;
        }
        let errors = OldAndNew::from_fn(|side| {
            if comparison.listed.only_side(host) == Some(side.other()) {
                return Diagnostics::new();
            }
            let found = of_ccm_manifest(comparison.fleets[side], comparison.hosts(host)[side]);
            require_no_errors(found).err().unwrap_or_default()
        });
        failure_edit(comparison.fleets, &errors)
    });
    for (host, edit) in hosts.into_iter().zip(edits) {
        tally.add(&[host], Vec::from_iter(edit), None);
    }
}
