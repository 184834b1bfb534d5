//! Finds the layers that a change gives the wrong extension. No host fails for them, because a layer can be optional.

use strata_files::OldAndNew;

use crate::kinds::project::{LayeredFleet, ManifestForm};
use crate::model::diff::{Remainder, RemainderKind};
use crate::questions::diff::catalogs::changes::host_fails;

pub(super) fn new_errors(fleets: OldAndNew<&LayeredFleet>) -> Vec<Remainder> {
    let mut errors = Vec::new();
    for stray in strays(fleets.new) {
        let is_old =
            strays(fleets.old).contains(stray) && fleets.old.misnamed_layer(stray).is_some();
        if !is_old && let Some(error) = fleets.new.misnamed_layer(stray) {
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
