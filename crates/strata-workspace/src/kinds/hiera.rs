//! A Hiera tree, with any Puppet code beside it.

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_site::AnyFleet;

use super::SiteKind;
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::{TreeOptions, Workspace, real};

pub(super) struct Hiera;

impl SiteKind for Hiera {
    fn name(&self) -> &'static str {
        "hiera"
    }

    fn title(&self) -> &'static str {
        "the Hiera tree"
    }

    fn claims(&self, tree: &TreeOptions) -> bool {
        tree.project.is_none()
    }

    /// Those are the files that some level can name, and all in the environments and the modules.
    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let mut directories = Vec::from_iter(site.options.tree.environments().map(real));
        if let Ok(tree) = site.version.tree(&site.options.tree, None) {
            let modules = strata_site::module_directories(&tree);
            directories.extend(modules.into_values().map(real));
        }
        let is_read = |path: &&PathBuf| {
            directories.iter().any(|it| path.starts_with(it))
                || site.site().is_ok_and(|it| !it.paths_of(&path.slashed()).is_empty())
        };
        paths.iter().filter(is_read).cloned().collect()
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
