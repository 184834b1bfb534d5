//! What an editor gets to see of a layered project while its code is being typed.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_fetch::Cache;
use strata_files::path::{self, PathExt as _};
use strata_files::{Contents, Entries, FileError, Files};
use strata_manifest::Lock;
use strata_manifest::outline::{is_module_file, repository_of};
use strata_repository::{Editor, HclModules, OpenSite};
use strata_site::AnyFleet;
use strata_site::layers::LayeredFleet;
use strata_site::lint::Rule;
use strata_syntax::ast::Block;
use strata_syntax::parse_body;

use crate::OpenProject;
use crate::lint::{Depth, lint};
use crate::outside::project_reading;
use crate::site::ProjectSite;

/// With more hosts, their catalogs would delay the findings in a file of HCL.
const MAX_EVALUATED_HOSTS: usize = 200;

impl Editor for ProjectSite {
    fn fleet_around(&self, site: &OpenSite, path: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        Ok(self.with_variables_only(site, site.layers_around(path)?))
    }

    fn findings_in(&self, site: &OpenSite, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        let fleet = site.layers_around(path)?;
        let is_code = path.file_name().is_some_and(|name| is_module_file(&name.to_string_lossy()));
        Ok(if is_code && self.configuration().is_some() {
            findings_with_catalogs(site, &fleet, path)
        } else {
            site.findings_in_layer(&self.with_variables_only(site, fleet), path)
        })
    }

    fn modules(&self) -> Option<&dyn HclModules> {
        self.configuration().map(|_| self as &dyn HclModules)
    }
}

impl HclModules for ProjectSite {
    fn first_modules(&self, _: &OpenSite) -> Vec<String> {
        Vec::from_iter(self.configuration().map(String::from))
    }

    fn called_directory(
        &self,
        site: &OpenSite,
        directory: &str,
        _: &str,
        source: &str,
    ) -> Option<String> {
        let Some((repository, inner)) = repository_of(source) else {
            return Some(path::join(directory, source));
        };
        let Lock { commits, .. } = OpenProject::lock(
            &project_reading(site, site.reading()),
            self.configuration()?.as_ref(),
        )
        .ok()?;
        let tree = Cache::new(site.options.tree.cache.as_ref()?).tree(commits.get(&repository)?)?;
        Some(path::join(&tree.slashed(), &inner))
    }

    fn files_of(&self, site: &OpenSite, directory: &str) -> Vec<String> {
        let names = site.files().list(directory, Entries::Files).ok().flatten();
        names.into_iter().flatten().filter(|name| is_module_file(name)).collect()
    }

    fn fleet_for(
        &self,
        site: &OpenSite,
        directory: &str,
    ) -> Result<Option<Arc<LayeredFleet>>, Diagnostics> {
        let fleet = site.layers_around(directory.as_ref())?;
        Ok(fleet.errors().is_none().then_some(fleet))
    }
}

impl ProjectSite {
    /// If a configuration has errors, reads only its variables. So a half-typed resource does not hide their values.
    fn with_variables_only(&self, site: &OpenSite, whole: Arc<LayeredFleet>) -> Arc<LayeredFleet> {
        if whole.errors().is_none() || self.configuration().is_none() {
            return whole;
        }
        let mut reading = site.reading();
        reading.files = Arc::new(VariablesOnly(reading.files));
        Arc::new(self.project.fleet(&project_reading(site, reading), &whole.hosts().into()))
    }
}

/// Lints a file of HCL, with the catalogs of the hosts. Adds a note at the top of the file if it leaves out any evaluation.
fn findings_with_catalogs(site: &OpenSite, fleet: &LayeredFleet, path: &Path) -> Vec<Diagnostic> {
    let is_too_large = fleet.hosts().len() > MAX_EVALUATED_HOSTS;
    let mut report = if is_too_large {
        lint(fleet, &site.settings.lint, Depth::Values)
    } else {
        lint(fleet, &site.settings.lint, Depth::CatalogsWithoutValues)
    };
    let reason = if is_too_large {
        format!("an editor evaluates at most {MAX_EVALUATED_HOSTS} hosts")
    } else if !report.notices.is_empty() {
        "the evaluation depends on an encrypted value".to_owned()
    } else {
        return site.only_in(path, report.findings);
    };
    let top = site.sources().add_private(path.slashed(), "".into()).span(0..0);
    let note = Diagnostic::info(Rule::FailingHost.code(), "this file is not fully checked");
    report.findings.push(note.at(top, "").note(reason).hint("run `strata validate`"));
    site.only_in(path, report.findings)
}

/// Files whose HCL has only its `variable` blocks. Each keeps its place and its errors, because all other bytes become spaces.
struct VariablesOnly(Arc<dyn Files>);

impl Files for VariablesOnly {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let Some(contents) = self.0.read(path, limit)? else { return Ok(None) };
        let name = path.rsplit('/').next().unwrap_or(path);
        let is_native = is_module_file(name) && !name.to_ascii_lowercase().ends_with("json");
        let Some(text) = str::from_utf8(&contents).ok().filter(|_| is_native) else {
            return Ok(Some(contents));
        };
        let mut kept: Vec<u8> =
            text.bytes().map(|byte| if byte == b'\n' { byte } else { b' ' }).collect();
        let tree = parse_body(text);
        // Search at any depth, because after a missing `}` a variable seems to be inside another block.
        for block in tree.root().descendants().filter_map(Block::cast) {
            if block.block_type() == "variable" {
                kept[block.range()].copy_from_slice(text[block.range()].as_bytes());
            }
        }
        Ok(Some(kept.into()))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.0.list(directory, entries)
    }

    fn identity(&self, path: &str) -> String {
        self.0.identity(path)
    }

    fn is_secret(&self, path: &str) -> bool {
        self.0.is_secret(path)
    }
}
