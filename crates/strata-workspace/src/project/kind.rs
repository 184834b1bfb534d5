//! A layered manifest or a CCM document as a site.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{self, PathExt as _};
use strata_kind_project::lint::Depth;
use strata_kind_project::{ABOUT as ABOUT_PROJECT, OpenProject, Project};
use strata_lookup::Facts;
use strata_manifest::{Lock, outline};
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::{About, AnyFleet};

use super::{EnvironmentFact, search};
use crate::compare::Wanted;
use crate::kinds::{Draft, Kind, Search, SiteKind, literals};
use crate::lint::{LintOptions, Linted, LintedSite, layers, listing_errors};
use crate::settings::{quoted, site_table};
use crate::{DiffRequest, Settings, SiteDiff, TreeOptions, Workspace, real};

pub(crate) const KIND: Kind = Kind {
    about: ABOUT_PROJECT,
    signs: "layered project or CCM document that a `strata.toml` names",
    options: "--data-hierarchy --fact --facts --like",
    instead_of_options: "it is only for a Hiera tree; remove it, or name a tree with `--config`",
    is_guessed: false,
    find,
};

#[derive(Debug)]
pub(crate) struct ProjectSite {
    pub project: Project,
    /// The directory of its site file.
    home: PathBuf,
}

fn find(search: &Search<'_>, tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    let (project, home) = match (&tree.data_hierarchy, search.settings.project()) {
        (Some(manifest), _) => search::of_manifest(manifest, search.settings)?,
        (None, Some(project)) => (project.clone(), search.settings.home().to_owned()),
        (None, None) => return Ok(None),
    };
    Ok(Some(tree.with_site(ProjectSite { project, home })))
}

impl ProjectSite {
    /// The directory of the root module, unless it is a document.
    pub(super) fn configuration(&self) -> Option<&str> {
        if let Project::Manifest { configuration, .. } = &self.project {
            Some(configuration)
        } else {
            None
        }
    }
}

impl SiteKind for ProjectSite {
    fn environment_fact<'s>(&self, settings: &'s Settings) -> Option<&'s EnvironmentFact> {
        Some(settings.environment_fact())
    }

    fn about(&self) -> &'static About {
        self.project.about()
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        Ok(self.home.clone())
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Ok(SiteDiff::of(self.compare(site, request, keys)?, site, request))
    }

    fn layers(
        &self,
        site: &Workspace,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(self.project.fleet(&site.project_reading(reading.clone()), hosts))
    }

    fn lint_layers(
        &self,
        fleet: &LayeredFleet,
        settings: &strata_site::lint::Settings,
    ) -> strata_site::lint::Report {
        strata_kind_project::lint::lint(fleet, settings, Depth::Values)
    }

    fn hint_for_hosts(&self, site: &Workspace) -> Result<String, Diagnostics> {
        site.hint_for_facts("save `strata facts`")
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        let is_for_all = !site.options.select.is_given() && site.options.like.is_none();
        let mut of_listing = Diagnostics::new();
        if options.catalogs && is_for_all && self.configuration().is_some() {
            of_listing = listing_errors(
                &site.facts_path()?,
                &site.read_hosts_quietly(None)?.0,
                &site.settings,
            );
        }
        layers::lint(site, options, &of_listing)
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let mut own = BTreeSet::from([real(self.project.file())]);
        // Without hosts, a fleet still has all files that some level can name.
        if let Ok(fleet) = self.layers(site, &site.reading(), &Arc::default()) {
            own.extend(fleet.source_map().names().into_iter().map(real));
            own.extend(fleet.files().into_iter().map(real));
        }
        let layers = paths.iter().filter(|path| own.contains(*path)).cloned();
        layers.chain(literals::named_in_modules(site, paths)).collect()
    }

    fn inputs(&self) -> Vec<PathBuf> {
        let file = Path::new(self.project.file());
        let mut paths = vec![file.to_owned()];
        if let Some(configuration) = self.configuration() {
            paths.extend([configuration.into(), file.with_file_name(".")]);
        }
        paths
    }

    fn draft(&self, site: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        let directory = site.settings.directory();
        let relative = |path: &str| {
            path::join(
                ".",
                &Path::new(path).strip_prefix(directory).unwrap_or(path.as_ref()).slashed(),
            )
        };
        let file = relative(self.project.file());
        let (description, settings) = match self.configuration().map(relative) {
            Some(configuration) => (
                format!("the layers of `{file}`, for the configuration in `{configuration}`"),
                format!(
                    "# The manifest that lists the layers.\ndata-hierarchy = {}\n\n\
                     # The directory of the root module.\nconfiguration = {}",
                    quoted(&file),
                    quoted(&configuration)
                ),
            ),
            None => (
                format!("the CCM document `{file}`"),
                format!("# The CCM document.\ndocument = {}", quoted(&file)),
            ),
        };
        Ok(Some(Draft {
            description,
            tables: site_table(&settings, directory, "legacy_*"),
            is_main: true,
        }))
    }

    fn fleet_around(
        &self,
        site: &Workspace,
        path: &Path,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        Ok(self.with_variables_only(site, site.layers_around(path)?))
    }

    fn findings_in(&self, site: &Workspace, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        let fleet = site.layers_around(path)?;
        let is_code =
            path.file_name().is_some_and(|it| outline::is_module_file(&it.to_string_lossy()));
        Ok(if is_code && self.configuration().is_some() {
            site.findings_with_catalogs(&fleet, path)
        } else {
            site.findings_in_layer(&self.with_variables_only(site, fleet), path)
        })
    }

    fn first_modules(&self, _: &Workspace) -> Vec<String> {
        Vec::from_iter(self.configuration().map(String::from))
    }

    fn called_directory(
        &self,
        site: &Workspace,
        directory: &str,
        _: &str,
        source: &str,
    ) -> Option<String> {
        let Some((repository, inner)) = outline::repository_of(source) else {
            return Some(path::join(directory, source));
        };
        let Lock { commits, .. } = OpenProject::lock(
            &site.project_reading(site.reading()),
            self.configuration()?.as_ref(),
        )
        .ok()?;
        let tree = site.options.tree.cache.as_ref()?.tree(commits.get(&repository)?)?;
        Some(path::join(&tree.slashed(), &inner))
    }
}
