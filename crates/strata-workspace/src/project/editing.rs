//! What an editor gets to see of a layered project while its code is being typed.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_files::path::PathExt as _;
use strata_files::{Contents, Entries, FileError, Files};
use strata_kind_project::lint::Depth;
use strata_manifest::outline::is_module_file;
use strata_site::AnyFleet as _;
use strata_site::layers::LayeredFleet;
use strata_site::lint::Rule;
use strata_syntax::ast::Block;
use strata_syntax::parse_body;

use super::kind::ProjectSite;
use crate::Workspace;

/// With more hosts, their catalogs would delay the findings in a file of HCL.
const MAX_EVALUATED_HOSTS: usize = 200;

impl ProjectSite {
    /// If a configuration has errors, reads only its variables. So a half-typed resource does not hide their values.
    pub(super) fn with_variables_only(
        &self,
        site: &Workspace,
        whole: Arc<LayeredFleet>,
    ) -> Arc<LayeredFleet> {
        if whole.errors().is_none() || self.configuration().is_none() {
            return whole;
        }
        let mut reading = site.reading();
        reading.files = Arc::new(VariablesOnly(reading.files));
        Arc::new(self.project.fleet(&site.project_reading(reading), &whole.hosts().into()))
    }
}

impl Workspace {
    /// Whether the [fleet](Self::fleet_around) of a layered project has only its variables.
    pub(crate) fn has_invalid_configuration(&self) -> bool {
        self.site_of_kind().and_then(ProjectSite::configuration).is_some()
            && self.layers_around(Path::new(".")).is_ok_and(|it| it.errors().is_some())
    }

    /// Adds a note at the top of the file if it leaves out any evaluation.
    pub(super) fn findings_with_catalogs(
        &self,
        fleet: &LayeredFleet,
        path: &Path,
    ) -> Vec<Diagnostic> {
        let is_too_large = fleet.hosts().len() > MAX_EVALUATED_HOSTS;
        let mut report = if is_too_large {
            strata_kind_project::lint::lint(fleet, &self.settings.lint, Depth::Values)
        } else {
            strata_kind_project::lint::lint(
                fleet,
                &self.settings.lint,
                Depth::CatalogsWithoutValues,
            )
        };
        let reason = if is_too_large {
            format!("an editor evaluates at most {MAX_EVALUATED_HOSTS} hosts")
        } else if !report.notices.is_empty() {
            "the evaluation depends on an encrypted value".to_owned()
        } else {
            return self.only_in(path, report.findings);
        };
        let top = self.sources().add_private(path.slashed(), "".into()).span(0..0);
        let note = Diagnostic::info(Rule::FailingHost.code(), "this file is not fully checked");
        report.findings.push(note.at(top, "").note(reason).hint("run `strata validate`"));
        self.only_in(path, report.findings)
    }
}

/// Each block `variable` keeps its place and its errors. All other bytes become spaces.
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
            text.bytes().map(|it| if it == b'\n' { it } else { b' ' }).collect();
        let tree = parse_body(text);
        // After a missing `}`, a variable seems to be inside another block.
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
