//! A Hiera tree, with any Puppet code beside it.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_hiera::Facts;
use strata_site::AnyFleet;

use super::SiteKind;
use crate::Workspace;
use crate::lint::{LintOptions, Linted, LintedSite};

pub(super) struct Hiera;

impl SiteKind for Hiera {
    fn name(&self) -> &'static str {
        "hiera"
    }

    fn title(&self) -> &'static str {
        "the Hiera tree"
    }

    fn claims(&self, site: &Workspace) -> bool {
        site.project().is_none()
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Ok(Box::new(site.checked_fleet(hosts)?))
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        site.lint(options).map(Linted::into_any)
    }
}
