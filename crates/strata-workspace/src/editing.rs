//! The questions of an editor, which asks about one file after each [change](Workspace::apply).

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_kind_puppet::Site;
use strata_site::AnyFleet;
use strata_site::layers::LayeredFleet;
use strata_site::lint::{self, Rule};

use crate::{Workspace, real};

impl Workspace {
    /// The files as the site sees them: with unsaved texts, and with fetched modules in their places.
    pub fn files(&self) -> &dyn Files {
        &*self.version.files
    }

    /// Returns the [real] path at which an editor finds one of [`Self::files`]. For a fetched module, that is in the cache.
    pub fn on_disk(&self, path: &str) -> PathBuf {
        real(self.mounts.on_disk(path).as_deref().unwrap_or(path))
    }

    /// Like [`Self::inputs`], with the modules that are installed elsewhere or may be fetched.
    pub fn inputs_with_modules(&self) -> Vec<PathBuf> {
        let mut paths = self.inputs();
        if let Ok(tree) = self.version.tree(&self.options.tree, None) {
            paths.extend(
                tree.layout().module_path.iter().map(PathBuf::from).filter(|it| it.exists()),
            );
            paths.extend(self.options.tree.cache.as_ref().map(strata_fetch::Cache::records));
        }
        paths
    }

    /// Returns the Hiera tree of one environment with its code and its hosts, as `lint` sees it.
    pub fn site(&self) -> Result<&Site, Diagnostics> {
        if let Some((site, _)) = self.site.get() {
            return Ok(site);
        }
        let tree = self.version.tree(&self.options.tree, None)?;
        let environment = tree.environment().filter(|_| self.options.tree.has_environments());
        let (hosts, _) = self.read_hosts_quietly(environment)?;
        Ok(&self.site.get_or_init(|| (self.version.builder.site(tree, &hosts), hosts)).0)
    }

    /// Returns the findings of `lint` in one file. After an [edit](Self::apply), this is much faster than `lint`.
    ///
    /// A Terraform module is checked even if no stack uses it. Locations refer to [`Self::sources`].
    pub fn findings_in(&self, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        self.kind().findings_in(self, path)
    }

    /// Makes the fix of one of [those findings](Self::findings_in) in memory, unless `lint --fix` would refuse it.
    pub fn fix(&self, finding: &Diagnostic) -> Option<lint::Change> {
        finding.fix.as_ref()?;
        let site = self.site().ok()?;
        let is_a_guess = matches!(&self.options.tree.search, Some(Ok(it)) if it.is_a_guess());
        let is_sparse =
            self.repository().ok()?.sparse_notice(&self.inputs_with_modules()).is_some();
        if is_a_guess || is_sparse {
            return None;
        }
        strata_kind_puppet::lint::changes(site, std::slice::from_ref(finding)).pop()
    }

    /// Returns the hosts that a file or a directory may concern, with their values.
    ///
    /// If a configuration has errors outside its variables, the fleet has those variables and no resources.
    pub fn fleet_around(&self, path: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        self.kind().fleet_around(self, path)
    }

    /// Returns the hosts or the stacks whose root module is a [real] directory, if it is one.
    pub fn fleet_of_root(&self, directory: &str) -> Option<Arc<dyn AnyFleet>> {
        let roots = self.root_modules_of(directory.as_ref());
        roots.iter().find(|it| real(it).slashed() == directory)?;
        self.fleet_around(directory.as_ref()).ok()
    }

    /// Lists the directories of the root modules whose variables a layer or a variable file sets.
    pub fn root_modules_of(&self, file: &Path) -> Vec<String> {
        self.kind().root_modules_of(self, file)
    }

    /// Lists the directories from which calls lead to all modules of HCL.
    pub fn first_modules(&self) -> Vec<String> {
        self.kind().first_modules(self)
    }

    /// Lists the files of the HCL module in a directory.
    pub fn module_files(&self, directory: &str) -> Vec<String> {
        let names = self.kind().module_files(self, directory);
        names.iter().map(|name| path::join(directory, name)).collect()
    }

    /// Returns the directory of the module that a call in `directory` names, if its files are here.
    pub fn called_directory(&self, directory: &str, call: &str, source: &str) -> Option<String> {
        self.kind().called_directory(self, directory, call, source)
    }

    /// Reads the layers of the hosts that a path may concern.
    pub(crate) fn layers_around(&self, path: &Path) -> Result<Arc<LayeredFleet>, Diagnostics> {
        if let Some(hosts) = self.kind().hosts_around(self, path)? {
            return Ok(Arc::new(self.kind().layers(self, &self.reading(), &hosts.into())?));
        }
        if let Some(fleet) = self.layered.get() {
            return Ok(Arc::clone(fleet));
        }
        let fleet = self.kind().layers(self, &self.reading(), &self.hosts()?.all)?;
        Ok(Arc::clone(self.layered.get_or_init(|| Arc::new(fleet))))
    }

    pub(crate) fn findings_in_layer(&self, fleet: &LayeredFleet, path: &Path) -> Vec<Diagnostic> {
        let mut findings = self.kind().lint_layers(fleet, &self.settings.lint).findings;
        // Without the rest of the configuration, every variable looks unused.
        findings.retain(|it| it.code != Rule::UnusedKey.code());
        self.only_in(path, findings)
    }

    /// Keeps the findings in one file.
    pub(crate) fn only_in(&self, path: &Path, mut findings: Vec<Diagnostic>) -> Vec<Diagnostic> {
        let identity = self.files().identity(&path.slashed());
        findings.retain(|finding| self.is_in(finding, &identity));
        findings
    }

    pub(crate) fn is_in(&self, finding: &Diagnostic, identity: &str) -> bool {
        let file = finding.primary.as_ref().and_then(|it| self.sources().file_at(it.span.start));
        file.is_some_and(|file| self.files().identity(file.name()) == identity)
    }
}
