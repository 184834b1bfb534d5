//! A layered manifest or a CCM document.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::Facts;
use strata_site::AnyFleet;
use strata_site::layered;

use super::SiteKind;
use crate::Workspace;
use crate::lint::{LintOptions, Linted, LintedSite};

pub(super) struct Project;

impl SiteKind for Project {
    fn name(&self) -> &'static str {
        "project"
    }

    fn title(&self) -> &'static str {
        "the project"
    }

    fn claims(&self, site: &Workspace) -> bool {
        site.project().is_some()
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
