//! Compares two revisions of a project, and names what that leaves out.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::Changes;
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_site::diff::{Gap, Ledger};
use strata_site::layered::{LayeredFleet, Project};
use strata_site::{AnyFleet, host_name};
use strata_sources::Version as GitVersion;

use super::{paths, reading};
use crate::host_files::HostFiles;
use crate::repository::real;
use crate::terraform::Chosen;
use crate::terraform::site::StackSite;
use crate::{Comparison, Settings, Sides};

/// What a comparison of two revisions of a project needs.
#[derive(Clone)]
pub(crate) struct Revisions {
    pub project: Project,
    pub settings: Settings,
    pub host_files: HostFiles,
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
        if let Project::Stacks(_) = self.project {
            let site = StackSite::around(&self.settings);
            let names: Vec<_> = hosts.iter().map(host_name).collect();
            let diff =
                site.compare(&sides, Chosen::Exactly(&names), &|_| true, &Arc::default())?.diff;
            let fleet = |files| {
                Arc::new(LayeredFleet::new(&self.project, &reading(&files, &Arc::default()), hosts))
            };
            let [old, new] = sides.files().map(fleet);
            return Ok(Comparison { diff, fleets: [old, new], pair: None });
        }
        let [old, new] = sides.files().map(|files| {
            // The change may be that the site file names another manifest.
            let named = self.settings.in_version(&*files).and_then(|it| it.project);
            let project = named.unwrap_or_else(|| self.project.clone());
            Arc::new(LayeredFleet::new(&project, &reading(&files, &Arc::default()), hosts))
        });
        let mut ledger = Ledger::of_changes(&sides.changes, &(&*new as &dyn AnyFleet).names());
        let [old_files, new_files] = sides.files();
        self.host_files.account([&*old_files, &*new_files], &sides.changes, &mut ledger);
        self.add_unseen(&sides.changes, &mut ledger);
        let diff = old.diff_in(&new, ledger, is_wanted);
        sides.check()?;
        Ok(Comparison { diff, fleets: [old, new], pair: None })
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
