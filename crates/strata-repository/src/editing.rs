//! The questions of an editor, which asks about one file after each [change](OpenSite::follow).

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{self, PathExt as _};
use strata_lookup::Facts;
use strata_site::AnyFleet;
use strata_site::layers::LayeredFleet;
use strata_site::lint::Rule;

use crate::{OpenSite, real};

/// How a kind answers an editor. The defaults are for layers without code.
pub trait Editor {
    /// Lists the hosts that a file or a directory may concern. `None` is all of them.
    fn hosts_around(
        &self,
        _site: &OpenSite,
        _path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        Ok(None)
    }

    /// Returns those hosts with their values.
    fn fleet_around(&self, site: &OpenSite, path: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        Ok(site.layers_around(path)?)
    }

    /// Returns the findings of `lint` in one file. After a change, this is much faster than `lint`.
    fn findings_in(&self, site: &OpenSite, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        Ok(site.findings_in_layer(&*site.layers_around(path)?, path))
    }

    /// Returns the modules of HCL, if the site has any.
    fn modules(&self) -> Option<&dyn HclModules> {
        None
    }
}

/// The modules of a site that is written in HCL.
pub trait HclModules {
    /// Lists the directories from which calls lead to all modules.
    fn first_modules(&self, site: &OpenSite) -> Vec<String>;

    /// Lists the directories of the root modules whose variables a layer or a variable file sets.
    fn root_modules_of(&self, site: &OpenSite, _file: &Path) -> Vec<String> {
        self.first_modules(site)
    }

    /// Lists the names of a module's files.
    fn files_of(&self, site: &OpenSite, directory: &str) -> Vec<String>;

    /// Returns the directory of the module that a call in `directory` names, if its files are here.
    fn called_directory(
        &self,
        site: &OpenSite,
        directory: &str,
        call: &str,
        source: &str,
    ) -> Option<String>;

    /// Returns the hosts with which to evaluate the names of a module, or `None` if errors in the code prevent that.
    fn fleet_for(
        &self,
        site: &OpenSite,
        directory: &str,
    ) -> Result<Option<Arc<LayeredFleet>>, Diagnostics>;

    /// Returns the hosts of all root modules that read a variable file, if there are several such modules.
    fn fleet_of_shared_file(&self, _site: &OpenSite, _file: &str) -> Option<Arc<dyn AnyFleet>> {
        None
    }
}

impl OpenSite {
    /// See [`Editor::fleet_around`].
    pub fn fleet_around(&self, path: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        self.kind.fleet_around(self, path)
    }

    /// See [`Editor::findings_in`]. Locations refer to [`Self::sources`].
    pub fn findings_in(&self, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        self.kind.findings_in(self, path)
    }

    /// See [`HclModules::first_modules`].
    pub fn first_modules(&self) -> Vec<String> {
        self.kind.modules().map_or_default(|modules| modules.first_modules(self))
    }

    /// See [`HclModules::root_modules_of`].
    pub fn root_modules_of(&self, file: &Path) -> Vec<String> {
        self.kind.modules().map_or_default(|modules| modules.root_modules_of(self, file))
    }

    /// Returns the hosts or the stacks whose root module is a [real] directory, if it is one.
    pub fn fleet_of_root(&self, directory: &str) -> Option<Arc<dyn AnyFleet>> {
        let roots = self.root_modules_of(directory.as_ref());
        roots.iter().find(|root| real(root).slashed() == directory)?;
        self.fleet_around(directory.as_ref()).ok()
    }

    /// Lists the paths of the files of the HCL module in a directory.
    pub fn module_files(&self, directory: &str) -> Vec<String> {
        let Some(modules) = self.kind.modules() else { return Vec::new() };
        modules.files_of(self, directory).iter().map(|name| path::join(directory, name)).collect()
    }

    /// Reads the layers of the hosts that a path may concern.
    pub fn layers_around(&self, path: &Path) -> Result<Arc<LayeredFleet>, Diagnostics> {
        if let Some(hosts) = self.kind().hosts_around(self, path)? {
            return Ok(Arc::new(self.kind().layers(self, &self.reading(), &hosts.into())?));
        }
        if let Some(fleet) = self.layered.get() {
            return Ok(Arc::clone(fleet));
        }
        let fleet = self.kind().layers(self, &self.reading(), &self.hosts()?.all)?;
        Ok(Arc::clone(self.layered.get_or_init(|| Arc::new(fleet))))
    }

    pub fn findings_in_layer(&self, fleet: &LayeredFleet, path: &Path) -> Vec<Diagnostic> {
        let mut findings = (self.description.checks.check)(fleet, &self.settings.lint).findings;
        // Without the rest of the configuration, every variable looks unused.
        findings.retain(|finding| finding.code != Rule::UnusedKey.code());
        self.only_in(path, findings)
    }

    /// Keeps the findings in one file.
    pub fn only_in(&self, path: &Path, mut findings: Vec<Diagnostic>) -> Vec<Diagnostic> {
        let identity = self.files().identity(&path.slashed());
        findings.retain(|finding| self.is_in(finding, &identity));
        findings
    }

    /// Whether a finding is in the file with this `Files::identity`.
    pub fn is_in(&self, finding: &Diagnostic, identity: &str) -> bool {
        let file =
            finding.primary.as_ref().and_then(|label| self.sources().file_at(label.span.start));
        file.is_some_and(|file| self.files().identity(file.name()) == identity)
    }
}
