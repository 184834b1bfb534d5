//! Compares two revisions of a layered project or a CCM document, for `strata diff`.
//!
//! It opens the project in each revision, adds the gaps that concern the site as a whole, and calls [`diff`](super::diff).

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::PathExt as _;
use strata_files::{Changes, DiffSide, OldAndNew};
use strata_lookup::Facts;
use strata_manifest::Failure;
use strata_repository::{
    DiffRequest, OpenSite, Settings, Sides, SiteDiff, reading, real, with_notes,
};
use strata_site::AnyFleet;
use strata_site::diff::{Gap, Ledger};
use strata_site::layers::{LayeredFleet, Reading};

use crate::compile::changed_identity;
use crate::diff::gaps;
use crate::outside::Outside;
use crate::project::SiteProject;
use crate::site::ProjectSite;
use crate::{Project, ProjectReading};

impl ProjectSite {
    pub(crate) fn compare(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        // Each side has its own hosts, unless those of the working tree stand for both.
        let own = site.hosts_of_revisions(sides)?;
        let working = Outside::of(site);
        let open = |side: DiffSide| {
            if let Some(own) = &own {
                // The function `hosts` must list the hosts of the same side.
                let outside = Arc::new(working.in_version(&own.files[side]));
                return self.open(site, sides, side, &outside, &own.hosts[side]);
            }
            self.open(site, sides, side, &working, &site.real_hosts()?)
        };
        let fleets = OldAndNew { old: open(DiffSide::Old)?, new: open(DiffSide::New)? };
        let mut ledger = sides.ledger(&(&*fleets.new as &dyn AnyFleet).names(), request);
        if let Some(own) = &own {
            own.enter_in(&mut ledger, fleets.as_ref().map(|fleet| &**fleet as &dyn AnyFleet));
        }
        site.account_for_host_files(sides, None, &mut ledger)?;
        // Hosts record what they manage under the project's name, so a new name changes what a prune takes.
        // A CCM manifest has no such name.
        if self.configuration().is_some()
            && let Some(setting) =
                changed_identity(sides.settings.as_ref().map(Option::as_ref), &self.home)
        {
            ledger.add_gap(gaps::LEFTOVERS, setting);
        }
        self.add_unseen(&sides.changes, &mut ledger);
        let mut diff = super::diff(fleets.as_ref().map(Arc::as_ref), ledger, request.wanted_keys());
        site.excuse_files_of_other_hosts(&mut diff)?;
        Ok(SiteDiff::of_fleets(diff, fleets))
    }

    /// Reads the project in one revision. A module that was not fetched fails the whole diff, and not each host.
    fn open(
        &self,
        opened: &OpenSite,
        sides: &Sides,
        side: DiffSide,
        outside: &Arc<Outside>,
        hosts: &Arc<[Facts]>,
    ) -> Result<Arc<LayeredFleet>, Diagnostics> {
        let project = self.project_of_revision(opened, sides.settings[side].as_ref());
        let reading = ProjectReading {
            site: Reading {
                secrets: Some(opened.settings.secrets().clone()),
                ..reading(&sides.files()[side], &Arc::default())
            },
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
        let mut noted = Diagnostics::new();
        for error in with_notes(errors.clone(), fleet.source_map()) {
            noted.push(error.note(&note));
        }
        Err(noted)
    }

    /// Returns the project that the site file of a revision names. The two revisions may name different manifests, or none.
    fn project_of_revision(&self, site: &OpenSite, settings: Option<&Settings>) -> SiteProject {
        let Some(settings) = settings else { return self.project.clone() };
        if let Some(project) = Project::named_in(settings) {
            return SiteProject::Named(project.clone());
        }
        // Unless the command line names a manifest, this revision had only the root module.
        match self.configuration() {
            Some(root_module) if site.options.tree.data_hierarchy.is_none() => {
                SiteProject::WithoutLayers(root_module.to_owned())
            }
            _ => self.project.clone(),
        }
    }

    /// Names the parts of the project whose changes git cannot show.
    fn add_unseen(&self, Changes { root, absent, .. }: &Changes, ledger: &mut Ledger<'_>) {
        for directory in self.inputs().iter().map(real) {
            if !directory.starts_with(root) {
                ledger.add_gap(Gap::UNTRACKED, directory.slashed());
            }
            for submodule in absent.iter().map(Path::new) {
                if directory.starts_with(submodule) || submodule.starts_with(&directory) {
                    let name = submodule.strip_prefix(root).unwrap_or(submodule);
                    ledger.add_gap(Gap::SUBMODULE, name.slashed());
                }
            }
        }
    }
}
