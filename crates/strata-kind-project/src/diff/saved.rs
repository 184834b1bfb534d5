//! Gives each side of a diff its own saved facts, if the configuration lists hosts.
//!
//! Otherwise a host's facts reach no other host, and both sides have those of the working tree.

use std::collections::{BTreeSet, HashMap};
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::path::PathExt as _;
use strata_files::{DiffSide, OldAndNew};
use strata_lookup::Facts;
use strata_manifest::{Failure, Inventory};
use strata_repository::{Sides, real, with_notes};
use strata_site::diff::{Evidence, Gap, Ledger};
use strata_site::host_name;
use strata_value::Map;

use crate::OutsideFiles as _;
use crate::compile::HostFinder;
use crate::outside::Outside;

/// The saved facts of two revisions that differ in them.
pub(super) struct SavedFacts<'s> {
    pub sides: OldAndNew<Arc<Outside>>,
    working: &'s Outside,
    path: &'s Path,
    changed: Vec<&'s str>,
}

impl<'s> SavedFacts<'s> {
    /// Returns `None` if no facts have changed.
    pub(super) fn of(working: &'s Arc<Outside>, sides: &'s Sides) -> Option<Self> {
        let path = working.facts()?;
        let real_path = real(path);
        let mut paths: Vec<_> = sides.changes.changed.iter().map(String::as_str).collect();
        paths.retain(|changed| sides.is_reached(Path::new(changed), &real_path));
        if paths.is_empty() {
            return None;
        }
        let sides = sides.files().map(|files| {
            // The first export of facts only describes the hosts that were there.
            if files.exists(&path.slashed()) {
                Arc::new(working.in_version(&files))
            } else {
                Arc::clone(working)
            }
        });
        Some(Self { sides, working, path, changed: paths })
    }

    /// Returns `hosts` with the facts of one side. Without a difference, they share their memory.
    pub(super) fn hosts(
        &self,
        side: DiffSide,
        hosts: &Arc<[Facts]>,
        overrides: &Map,
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        let side = &self.sides[side];
        let own = inventory(side)?;
        let working = inventory(self.working)?;
        let differs = |name: &str| {
            own.get(name).zip(working.get(name)).is_some_and(|(a, b)| a.facts != b.facts)
        };
        if !hosts.iter().any(|host| differs(host_name(host))) {
            return Ok(Arc::clone(hosts));
        }
        let finder = HostFinder { overrides: overrides.clone(), ..HostFinder::default() };
        let found = located(|sources| finder.facts_of(differs, self.path, side.place(), sources))?;
        let found: HashMap<_, _> = found.iter().map(|host| (host_name(host), host)).collect();
        Ok(hosts
            .iter()
            .map(|host| found.get(host_name(host)).copied().unwrap_or(host).clone())
            .collect())
    }

    /// Closes the changed files, and names the hosts that have no two sides to compare.
    pub(super) fn account(&self, ledger: &mut Ledger<'_>) -> Result<(), Diagnostics> {
        let old = inventory(&self.sides.old)?;
        let new = inventory(&self.sides.new)?;
        let working = inventory(self.working)?;
        let names: BTreeSet<_> =
            old.hosts().iter().chain(new.hosts()).map(|host| &host.name).collect();
        for name in names {
            match (old.get(name), new.get(name)) {
                (Some(old), Some(new)) if old.facts == new.facts || working.get(name).is_some() => {
                }
                _ => ledger.add_gap(Gap::NewHost, name),
            }
        }
        for path in &self.changed {
            ledger.close(path, Evidence::Compared);
        }
        Ok(())
    }
}

fn inventory(side: &Outside) -> Result<Arc<Inventory>, Diagnostics> {
    Ok(located(|sources| side.inventory(sources))?.expect("it has a path of facts"))
}

/// The caller does not have the files of a revision, so each location becomes a note.
pub(super) fn located<T>(
    read: impl FnOnce(&SourceMap) -> Result<T, Failure>,
) -> Result<T, Diagnostics> {
    let sources = SourceMap::default();
    read(&sources).map_err(|failure| with_notes(failure.into(), &sources))
}
