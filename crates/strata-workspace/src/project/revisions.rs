//! Compares two revisions of a project, and names what that leaves out.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::PathExt as _;
use strata_files::{Changes, Files, OldAndNew};
use strata_hiera::Facts;
use strata_kind_project::{ProjectReading, lists_hosts};
use strata_manifest::Failure;
use strata_site::AnyFleet;
use strata_site::diff::{Gap, Ledger};
use strata_site::layers::LayeredFleet;

use super::kind::ProjectSite;
use super::outside::Outside;
use super::saved::{SavedFacts, with_notes};
use crate::compare::Wanted;
use crate::kinds::SiteKind as _;
use crate::repository::real;
use crate::{Comparison, DiffRequest, Workspace};

impl ProjectSite {
    pub(super) fn compare(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        is_wanted: Wanted<'_>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let sides = site.sides(request)?;
        let hosts = &request.hosts.cloned().map_or_else(|| site.real_hosts(), Ok)?;
        let outside = site.outside();
        let files = sides.files();
        let saved = SavedFacts::of(&outside, &files, &sides.changes);
        let open = |side: usize, hosts: &Arc<[Facts]>| {
            let outside = saved.as_ref().map_or(&outside, |saved| &saved.sides[side]);
            self.open(site, &files[side], outside, hosts, &sides.names[side])
        };
        let mut fleets = [open(0, hosts)?, open(1, hosts)?];
        let saved = saved.as_ref().filter(|_| fleets.iter().any(|fleet| lists_hosts(fleet)));
        for (side, fleet) in fleets.iter_mut().enumerate() {
            let Some(saved) = saved else { break };
            let own = saved.hosts(side, hosts, &site.options.overrides);
            let own = own.map_err(|errors| noted(errors, &format!("in {}", sides.names[side])))?;
            if !Arc::ptr_eq(&own, hosts) {
                *fleet = open(side, &own)?;
            }
        }
        let [old, new] = fleets;
        let mut ledger = Ledger::of_changes(&sides.changes, &(&*new as &dyn AnyFleet).names());
        if let Some(saved) = saved {
            saved.account(&mut ledger)?;
        }
        site.host_files()?.account([&*files[0], &*files[1]], &sides.changes, &mut ledger);
        self.add_unseen(&sides.changes, &mut ledger);
        let mut diff = strata_kind_project::diff(
            OldAndNew { old: &old, new: &new },
            ledger.only_at(request.paths),
            is_wanted,
        );
        if site.options.select.is_given() || site.hosts()?.new.is_some() {
            // They are probably for the other hosts.
            diff.unread.clear();
        }
        sides.check()?;
        Ok(Comparison { diff, fleets: [old, new], pair: None })
    }

    /// Fails if a module was not fetched. That says nothing about the hosts, so it is not their failure.
    fn open(
        &self,
        site: &Workspace,
        files: &Arc<dyn Files>,
        outside: &Arc<Outside>,
        hosts: &Arc<[Facts]>,
        revision: &str,
    ) -> Result<Arc<LayeredFleet>, Diagnostics> {
        // The change may be that the site file names another manifest.
        let named = site.settings.in_version(&**files).and_then(|it| it.project);
        let project = named.unwrap_or_else(|| self.project.clone());
        let reading = ProjectReading {
            site: crate::layers::reading(files, &Arc::default()),
            outside: Some(outside.clone()),
        };
        let fleet = project.fleet(&reading, hosts);
        let Some(errors) = fleet.errors() else { return Ok(Arc::new(fleet)) };
        if !Failure::of_operation(errors.clone()).needs_fetch() {
            return Ok(Arc::new(fleet));
        }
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
