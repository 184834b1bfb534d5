//! Answers the questions of all kinds for a Hiera tree.

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::PathExt as _;
use strata_files::{DecryptSops, OldAndNew};
use strata_hiera::{Dialect, Facts};
use strata_repository::lint::{LintOptions, Linted};
use strata_repository::lookup::{HostAnswers, LookupRequest};
use strata_repository::{
    Description, DiffRequest, Draft, OpenSite, Sides, SiteDiff, SiteKind, real,
};
use strata_secrets::HieraEyaml;
use strata_site::AnyFleet;

use super::{HieraSite, PuppetSite, Version, draft, layout, lint, lookup};
use crate::{Builder, Fleet};

impl SiteKind for HieraSite {
    fn description(&self) -> Description {
        Description::of(Fleet::ABOUT)
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        layout::home(&self.setup)
    }

    fn beside(&self, name: &str) -> Result<PathBuf, Diagnostics> {
        layout::beside_tree(&self.setup, name)
    }

    fn installed(&self, site: &OpenSite) -> Vec<String> {
        let mut environments = vec![None];
        if self.setup.has_several_trees() {
            environments =
                self.within(site).environments_with_hosts().into_iter().map(Some).collect();
        }
        let mut directories = Vec::new();
        for name in environments {
            // The command opens the tree again, and reports its errors.
            if let Ok(tree) = self.version.tree(&self.setup, name.as_deref()) {
                directories.extend_from_slice(&tree.layout().module_path);
            }
        }
        directories
    }

    /// A tree reads the files that some level can name, and all in its environments and its modules.
    fn reads(&self, site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
        let mut own = Vec::from_iter(self.setup.environments().map(real));
        if let Ok(tree) = self.version.tree(&self.setup, None) {
            own.extend(crate::module_directories(&tree).into_values().map(real));
            own.extend(tree.layout().environment.iter().chain(&tree.layout().global).map(real));
        }
        let is_read = |path: &&PathBuf| {
            own.iter().any(|directory| path.starts_with(directory))
                || self
                    .within(site)
                    .index()
                    .is_ok_and(|index| !index.paths_of(&path.slashed()).is_empty())
        };
        paths.iter().filter(is_read).cloned().collect()
    }

    fn draft(&self, site: &OpenSite) -> Result<Option<Draft>, Diagnostics> {
        draft::of(self.within(site))
    }

    fn fleet(
        &self,
        site: &OpenSite,
        hosts: Option<&Arc<[Facts]>>,
        sops: Option<&Arc<dyn DecryptSops>>,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        let site = self.within(site);
        let Some(hosts) = hosts else { return Ok(site.fleet()?) };
        if sops.is_none() {
            return Ok(Arc::new(site.noted_fleet(hosts)?));
        }
        let builder = Arc::new(Builder::with_decrypt(Arc::new(HieraEyaml::new())));
        let version = &Version { builder, ..self.version.clone() };
        Ok(Arc::new(PuppetSite { version, ..site }.noted_fleet(hosts)?))
    }

    fn look_up(
        &self,
        site: &OpenSite,
        host: &Facts,
        request: &LookupRequest,
    ) -> Result<HostAnswers, Diagnostics> {
        lookup::look_up(self.within(site), host, request)
    }

    fn dialect(&self) -> Dialect {
        self.setup.dialect()
    }

    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        self.within(site).compare_revisions(sides, request)
    }

    fn compare_between(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        self.within(site).compare_between(names, request)
    }

    fn lint(&self, site: &OpenSite, options: &LintOptions) -> Result<Linted, Diagnostics> {
        lint::lint(self.within(site), options)
    }
}
