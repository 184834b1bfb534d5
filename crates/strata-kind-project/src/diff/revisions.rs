//! Compares two revisions of a project, and names what that leaves out.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::PathExt as _;
use strata_files::{Changes, DiffSide, OldAndNew};
use strata_lookup::Facts;
use strata_manifest::Failure;
use strata_repository::{
    DiffRequest, OpenSite, Sides, SiteDiff, SiteKind as _, reading, real, with_notes,
};
use strata_site::AnyFleet;
use strata_site::diff::{Gap, Ledger};
use strata_site::layers::LayeredFleet;

use super::saved::SavedFacts;
use crate::outside::Outside;
use crate::site::ProjectSite;
use crate::{Project, ProjectReading, lists_hosts};

impl ProjectSite {
    pub(crate) fn compare(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let hosts = &request.hosts.cloned().map_or_else(|| site.real_hosts(), Ok)?;
        let outside = Outside::of(site);
        let saved = SavedFacts::of(&outside, sides);
        let open = |side: DiffSide, hosts: &Arc<[Facts]>| {
            let outside = saved.as_ref().map_or(&outside, |saved| &saved.sides[side]);
            self.open(sides, side, outside, hosts)
        };
        let mut fleets =
            OldAndNew { old: open(DiffSide::Old, hosts)?, new: open(DiffSide::New, hosts)? };
        let saved = saved.as_ref().filter(|_| fleets.iter().any(|fleet| lists_hosts(fleet)));
        if let Some(saved) = saved {
            for side in DiffSide::BOTH {
                let own = saved.hosts(side, hosts, &site.options.overrides);
                let own =
                    own.map_err(|errors| noted(errors, &format!("in {}", sides.names[side])))?;
                if !Arc::ptr_eq(&own, hosts) {
                    fleets[side] = open(side, &own)?;
                }
            }
        }
        let mut ledger = sides.ledger(&(&*fleets.new as &dyn AnyFleet).names(), request);
        if let Some(saved) = saved {
            saved.account(&mut ledger)?;
        }
        site.account_for_host_files(sides, None, &mut ledger)?;
        self.add_unseen(&sides.changes, &mut ledger);
        let mut diff = super::diff(fleets.as_ref().map(Arc::as_ref), ledger, request.wanted_keys());
        if site.options.select.is_given() || site.hosts()?.new.is_some() {
            // They are probably for the other hosts.
            diff.unread.clear();
        }
        Ok(SiteDiff::of_fleets(diff, fleets))
    }

    /// Fails if a module was not fetched. That says nothing about the hosts, so it is not their failure.
    fn open(
        &self,
        sides: &Sides,
        side: DiffSide,
        outside: &Arc<Outside>,
        hosts: &Arc<[Facts]>,
    ) -> Result<Arc<LayeredFleet>, Diagnostics> {
        // The change may be that the site file names another manifest.
        let project =
            sides.settings[side].as_ref().and_then(Project::named_in).unwrap_or(&self.project);
        let reading = ProjectReading {
            site: reading(&sides.files()[side], &Arc::default()),
            outside: Some(outside.clone()),
        };
        let fleet = project.fleet(&reading, hosts);
        let Some(errors) = fleet.errors() else { return Ok(Arc::new(fleet)) };
        if !Failure::of_operation(errors.clone()).needs_fetch() {
            return Ok(Arc::new(fleet));
        }
        let revision = &sides.names[side];
        let note =
            format!("in {revision}; `strata fetch modules --revision NAME` fetches for a revision");
        Err(noted(with_notes(errors.clone(), fleet.source_map()), &note))
    }

    /// Names the parts of the project whose changes git cannot show.
    fn add_unseen(&self, Changes { root, absent, .. }: &Changes, ledger: &mut Ledger<'_>) {
        for directory in self.inputs().iter().map(real) {
            if !directory.starts_with(root) {
                ledger.add_gap(Gap::Untracked, directory.slashed());
            }
            for submodule in absent.iter().map(Path::new) {
                if directory.starts_with(submodule) || submodule.starts_with(&directory) {
                    let name = submodule.strip_prefix(root).unwrap_or(submodule);
                    ledger.add_gap(Gap::Submodule, name.slashed());
                }
            }
        }
    }
}

fn noted(errors: Diagnostics, note: &str) -> Diagnostics {
    let mut all = Diagnostics::new();
    all.extend(errors.into_iter().map(|error| error.note(note)));
    all
}
