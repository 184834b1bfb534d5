//! Answers an editor's questions about a Hiera tree.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_repository::{Editor, OpenSite, real};
use strata_site::{AnyFleet, lint};

use super::{HieraSite, PuppetSite};

impl Editor for HieraSite {
    fn fleet_around(&self, site: &OpenSite, _: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        site.fleet()
    }

    fn findings_in(&self, site: &OpenSite, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        let site = self.within(site);
        if site.host_list_path().is_some_and(|list| real(list) == real(path)) {
            return Ok(site.host_list(site.version).err().into_iter().flatten().collect());
        }
        let identity = site.files().identity(&path.slashed());
        let settings = &site.settings.lint;
        let tree = site.index()?;
        let of_data = tree.paths_of(&identity).first().copied();
        Ok(match of_data.or_else(|| Some(tree.code_index().place_of(&identity)?.path)) {
            Some(name) => tree.lint_file(name, settings),
            None if identity.ends_with("/hiera.yaml") => {
                site.only_in(path, tree.lint(settings).findings)
            }
            None => Vec::new(),
        })
    }
}

impl PuppetSite<'_> {
    /// Returns the [real] path at which an editor finds a file. For a fetched module, that is in the cache.
    pub fn on_disk(&self, path: &str) -> PathBuf {
        real(self.state.mounts.on_disk(path).as_deref().unwrap_or(path))
    }

    /// Lists the directories to watch for modules: the module path, and the cache's records, which change when modules are fetched.
    pub fn module_inputs(&self) -> Vec<PathBuf> {
        let Ok(tree) = self.version.tree(self.setup, None) else { return Vec::new() };
        let mut paths: Vec<_> = tree.layout().module_path.iter().map(PathBuf::from).collect();
        paths.retain(|path| path.exists());
        paths.extend(self.setup.cache().map(|cache| cache.records()));
        paths
    }

    /// Computes the change that fixes a finding, without writing it.
    /// Returns `None` where `lint --fix` would refuse: if the hierarchy is a guess, or the checkout is sparse.
    pub fn fix(&self, finding: &Diagnostic) -> Option<lint::Change> {
        finding.fix.as_ref()?;
        let inputs = [self.inputs(), self.module_inputs()].concat();
        if self.setup.is_a_guess() || self.repository().ok()?.sparse_notice(&inputs).is_some() {
            return None;
        }
        crate::lint::changes(self.index().ok()?, std::slice::from_ref(finding)).pop()
    }
}
