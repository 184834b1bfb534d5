//! A layered manifest or a CCM document.

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::Facts;
use strata_site::AnyFleet;
use strata_site::layered;

use super::{SiteKind, literals};
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::{TreeOptions, Workspace, real};

pub(super) struct Project;

impl SiteKind for Project {
    fn name(&self) -> &'static str {
        "project"
    }

    fn title(&self) -> &'static str {
        "the project"
    }

    fn claims(&self, tree: &TreeOptions) -> bool {
        tree.project.is_some()
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let project = files_of(site);
        let mut own = vec![real(project.file())];
        // Without hosts, a fleet still has all files that some level can name.
        if let Ok(fleet) = site.layered_fleet(project, &Arc::default()) {
            own.extend(fleet.files().into_iter().map(real));
        }
        let layers = paths.iter().filter(|path| own.contains(path)).cloned();
        layers.chain(literals::named_in_modules(site, paths)).collect()
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Ok(Box::new(site.layered_fleet(files_of(site), hosts)?))
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        if options.upgrade {
            return Err(Diagnostic::error("usage", "`--upgrade` needs a Puppet environment").into());
        }
        crate::lint::project::lint(site, files_of(site), options)
    }
}

fn files_of(site: &Workspace) -> &layered::Project {
    site.project().expect("this kind claims only projects")
}
