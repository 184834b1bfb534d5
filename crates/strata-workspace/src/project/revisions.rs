//! Compares two revisions of a project, and names what that leaves out.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::PathExt as _;
use strata_files::{Changes, Files};
use strata_hiera::Facts;
use strata_manifest::Failure;
use strata_site::AnyFleet;
use strata_site::diff::{Gap, Ledger};
use strata_site::layered::{LayeredFleet, Project};
use strata_sources::Version as GitVersion;
use strata_value::Map;

use super::outside::Outside;
use super::saved::{SavedFacts, with_notes};
use super::{paths, reading};
use crate::host_files::HostFiles;
use crate::repository::real;
use crate::{Comparison, Settings, Sides, TreeOptions};

/// What a comparison of two revisions of a project needs.
#[derive(Clone)]
pub(crate) struct Revisions {
    pub project: Project,
    pub settings: Settings,
    pub tree: TreeOptions,
    pub host_files: HostFiles,
    pub outside: Arc<Outside>,
    /// The facts of `--fact`.
    pub overrides: Map,
}

impl Revisions {
    /// Without `is_wanted`, it compares all keys and the catalogs.
    pub(crate) fn compare(
        &self,
        root: &Path,
        versions: &[GitVersion; 2],
        hosts: &Arc<[Facts]>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let sides = Sides::of_versions(root, versions)?;
        if let Some(kind) = self.tree.guessed_kind() {
            return kind.compare_revisions(self, &sides, hosts, is_wanted);
        }
        let files = sides.files();
        let saved = SavedFacts::of(&self.outside, &files, &sides.changes);
        let open = |side: usize, hosts: &Arc<[Facts]>| {
            let outside = saved.as_ref().map_or(&self.outside, |saved| &saved.sides[side]);
            self.open(&files[side], outside, hosts, &sides.names[side])
        };
        let mut fleets = [open(0, hosts)?, open(1, hosts)?];
        let saved = saved.as_ref().filter(|_| fleets.iter().any(|fleet| fleet.lists_hosts()));
        for (side, fleet) in fleets.iter_mut().enumerate() {
            let Some(saved) = saved else { break };
            let own = saved.hosts(side, hosts, &self.overrides);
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
        self.host_files.account([&*files[0], &*files[1]], &sides.changes, &mut ledger);
        self.add_unseen(&sides.changes, &mut ledger);
        let diff = old.diff_in(&new, ledger, is_wanted);
        sides.check()?;
        Ok(Comparison { diff, fleets: [old, new], pair: None })
    }

    /// Fails if a module was not fetched. That says nothing about the hosts, so it is not their failure.
    fn open(
        &self,
        files: &Arc<dyn Files>,
        outside: &Arc<Outside>,
        hosts: &Arc<[Facts]>,
        side: &str,
    ) -> Result<Arc<LayeredFleet>, Diagnostics> {
        // The change may be that the site file names another manifest.
        let named = self.settings.in_version(&**files).and_then(|it| it.project);
        let project = named.unwrap_or_else(|| self.project.clone());
        let fleet = LayeredFleet::new(&project, &reading(files, outside, &Arc::default()), hosts);
        let Some(errors) = fleet.errors() else { return Ok(Arc::new(fleet)) };
        if !Failure::of_operation(errors.clone()).needs_fetch() {
            return Ok(Arc::new(fleet));
        }
        let note =
            format!("in {side}; `strata fetch modules --revision NAME` fetches for a revision");
        Err(noted(with_notes(errors.clone(), fleet.source_map()), &note))
    }

    /// Names the parts of the project whose changes git cannot show.
    fn add_unseen(&self, Changes { root, absent, .. }: &Changes, ledger: &mut Ledger<'_>) {
        for directory in paths(&self.project).iter().map(real) {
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
