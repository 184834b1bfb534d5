//! A layered manifest or a CCM document as a site.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::OldAndNew;
use strata_files::path::{self, PathExt as _};
use strata_lookup::Facts;
use strata_repository::lint::{LintOptions, Linted, layers};
use strata_repository::settings::{quoted, site_table};
use strata_repository::{
    Description, DiffRequest, Draft, Follower, HostSource, LayerChecks, OpenSite, Sides, SiteDiff,
    SiteKind, literals, real,
};
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::{AnyFleet, parallel};

use crate::compile::{check_prune, unique_name};
use crate::lint::refusals::listing_errors;
use crate::lint::{Depth, lint};
use crate::outside::project_reading;
use crate::project::SiteProject;
use crate::{EnvironmentFact, Project};

pub(crate) struct ProjectSite {
    pub project: SiteProject,
    /// The directory of its site file.
    pub home: PathBuf,
}

impl ProjectSite {
    /// Lists the manifest or the document, then the root module and the directory of the layers.
    pub(crate) fn inputs(&self) -> Vec<PathBuf> {
        let Some(file) = self.project.file().map(Path::new) else {
            return Vec::from_iter(self.configuration().map(PathBuf::from));
        };
        let mut paths = vec![file.to_owned()];
        if let Some(configuration) = self.configuration() {
            paths.extend([configuration.into(), file.with_file_name(".")]);
        }
        paths
    }

    /// The directory of the root module, unless it is a document.
    pub(crate) fn configuration(&self) -> Option<&str> {
        match &self.project {
            SiteProject::Named(Project::Manifest { configuration, .. })
            | SiteProject::WithoutLayers(configuration) => Some(configuration),
            SiteProject::Named(Project::Document { .. }) => None,
        }
    }
}

impl SiteKind for ProjectSite {
    fn description(&self) -> Description {
        Description {
            about: self.project.about(),
            inputs: self.inputs(),
            checks: LayerChecks::of(|fleet, settings| lint(fleet, settings, Depth::Values)),
            in_environments: Some(|settings, hosts| {
                let fact = EnvironmentFact::of(settings);
                parallel::map(hosts, |host| fact.applied_to(host.clone()))
            }),
        }
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        Ok(self.home.clone())
    }

    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        self.compare(site, sides, request)
    }

    fn compare_between(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        site.compare_pair_with(names, request, crate::diff::diff_pair)
    }

    fn layers(
        &self,
        site: &OpenSite,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(self.project.fleet(&project_reading(site, reading.clone()), hosts))
    }

    fn lint(&self, site: &OpenSite, options: &LintOptions) -> Result<Linted, Diagnostics> {
        check_prune(&site.settings, self.configuration())?;
        let is_for_all = !site.options.selects_hosts();
        let mut of_listing = Diagnostics::new();
        if options.catalogs && is_for_all && self.configuration().is_some() {
            of_listing = listing_errors(
                &site.facts_path()?,
                &site.read_hosts_quietly(None)?.0,
                &site.settings,
            );
        }
        let depth = if options.catalogs { Depth::Run(&of_listing) } else { Depth::Values };
        layers::lint(site, options, &|fleet, settings| lint(fleet, settings, depth))
    }

    fn reads(&self, site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
        let mut own = BTreeSet::from_iter(self.project.file().map(real));
        // Without hosts, a fleet still has all files that some level can name.
        if let Ok(fleet) = self.layers(site, &site.reading(), &Arc::default()) {
            own.extend(fleet.source_map().names().into_iter().map(real));
            own.extend(fleet.files().into_iter().map(real));
        }
        let layers = paths.iter().filter(|path| own.contains(*path)).cloned();
        layers.chain(literals::named_in_modules(site, paths)).collect()
    }

    fn draft(&self, site: &OpenSite) -> Result<Option<Draft>, Diagnostics> {
        let directory = &site.settings.directory;
        let relative = |path: &str| {
            path::join(
                ".",
                &Path::new(path).strip_prefix(directory).unwrap_or(path.as_ref()).slashed(),
            )
        };
        let file = self.project.file().map(relative);
        let name = format!(
            "# Hosts know the project by this name. Keep it, and give a copy another one.\nproject = {}",
            quoted(&unique_name(directory))
        );
        let (description, settings) = match (file, self.configuration().map(relative)) {
            (None, _) => ("a project without layers".to_owned(), name),
            (Some(file), Some(configuration)) => (
                format!("the layers of `{file}`, for the configuration in `{configuration}`"),
                format!(
                    "# The manifest that lists the layers.\ndata-hierarchy = {}\n\n\
                     # The directory of the root module.\nconfiguration = {}\n\n{name}",
                    quoted(&file),
                    quoted(&configuration),
                ),
            ),
            (Some(file), None) => (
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
}

impl HostSource for ProjectSite {
    fn read_hosts(
        &self,
        site: &OpenSite,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        site.saved_hosts(environment)
    }

    fn hint_for_hosts(&self, site: &OpenSite) -> Result<String, Diagnostics> {
        site.hint_for_facts("save `strata facts`")
    }
}

impl Follower for ProjectSite {}
