//! The contradictions that show only on the host. A run looks for them before its first change.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;

use crate::host::Host;
use crate::schema::claims::{Claims, Thing};
use crate::source::{Relations, Resource};
use crate::types::package::rehearsal;

/// Compares the claims of a bundle again, with the host's homes, records and links.
pub(super) fn require_compatible_claims(
    host: &mut Host,
    list: &[Resource<'_>],
) -> Result<(), Diagnostics> {
    let mut all = Vec::with_capacity(list.len());
    let mut is_corrected = false;
    for resource in list {
        host.pending.current = resource.id.clone();
        let corrected = resource.desired().and_then(|desired| desired.claims_on(host));
        is_corrected |= corrected.is_some();
        all.push(corrected.unwrap_or_else(|| resource.claims()));
    }
    let exists = |path| host.files.entry(path).is_ok_and(|entry| entry.exists());
    if all.iter().flat_map(|claims| &claims.removes).filter_map(Thing::path).any(exists) {
        resolve_links(host, &mut all);
    } else if !is_corrected {
        return Ok(());
    }
    let contradictions = Relations::new(all).contradictions();
    let errors: Diagnostics = contradictions.iter().map(|it| it.diagnostic(list)).collect();
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

/// Spells `/var/run/app` as `/run/app`, unless the run itself may change a link on the way.
fn resolve_links(host: &Host, all: &mut [Claims]) {
    let things = all.iter().flat_map(|claims| claims.provides.iter().chain(&claims.removes));
    let is_link = |path: &&Path| host.files.entry(path).is_ok_and(|entry| entry.is_link());
    let declared_links: HashSet<PathBuf> =
        things.filter_map(Thing::path).filter(is_link).map(Path::to_owned).collect();
    for claims in all {
        claims.respell(|path| {
            let may_change = path.ancestors().any(|above| declared_links.contains(above));
            match host.files.entry(path) {
                Ok(entry) if !may_change => entry.path,
                _ => path.to_owned(),
            }
        });
    }
}

pub(super) fn require_compatible_packages(
    host: &mut Host,
    list: &[Resource<'_>],
    selected: &[bool],
) -> Result<(), Diagnostics> {
    let due = list.iter().zip(selected).filter(|(_, is_selected)| **is_selected);
    let due: Vec<_> = due.filter_map(|(it, _)| Some((&*it.id, it.desired()?))).collect();
    match rehearsal::find_contradiction(host, &due) {
        Some((id, problem)) => Err(problem.diagnostic("resource-conflict").path(id).into()),
        None => Ok(()),
    }
}
