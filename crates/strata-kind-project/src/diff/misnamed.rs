//! Finds the layers that a change gives the wrong extension. No host fails for them, because a layer can be optional.

use strata_files::OldAndNew;
use strata_site::diff::change::host_fails;
use strata_site::diff::{Remainder, RemainderKind};
use strata_site::layers::LayeredFleet;

use crate::manifest::{ManifestForm, misnamed_layer};

pub(super) fn new_errors(fleets: OldAndNew<&LayeredFleet>) -> Vec<Remainder> {
    let mut errors = Vec::new();
    for stray in strays(fleets.new) {
        let is_old =
            strays(fleets.old).contains(stray) && misnamed_layer(fleets.old, stray).is_some();
        if !is_old && let Some(error) = misnamed_layer(fleets.new, stray) {
            errors.push(Remainder {
                kind: RemainderKind::Error,
                subject: stray.clone(),
                readers: Vec::new(),
                changes: vec![host_fails(error, &fleets.new.sources)],
            });
        }
    }
    errors
}

fn strays(fleet: &LayeredFleet) -> &[String] {
    match fleet.form() {
        Some(ManifestForm { strays, .. }) => strays,
        None => &[],
    }
}
