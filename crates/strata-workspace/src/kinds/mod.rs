//! A repository is a list of sites, and each site is of one kind.
//!
//! `find` makes the list, `select` narrows it by the options, and `account` joins what the diffs of all sites have read.
//! A command asks each [`Workspace`] the same question, and its [`SiteKind`] answers. CONTRIBUTING.md has the recipe for a kind.

mod account;
mod find;
mod listing;
pub(crate) mod literals;
mod select;

use std::any::Any;
use std::collections::BTreeSet;
use std::fmt::Debug;
use std::panic::RefUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Entries;
use strata_hiera::Facts;
use strata_kind_project::Project;
use strata_manifest::outline::is_module_file;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::{About, AnyFleet, lint};

use crate::compare::Wanted;
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::lookup::{HostLookup, LookupOptions};
use crate::project::EnvironmentFact;
use crate::{DiffRequest, Settings, SiteDiff, TreeOptions, Workspace, hiera, real};
pub use find::Sites;
pub(crate) use find::{Search, no_site};
pub(crate) use listing::{Directory, Listing};

/// An earlier kind claims its files first.
const KINDS: &[Kind] = &[
    crate::project::KIND,
    crate::hiera::KIND,
    crate::terraform::KIND,
    crate::plain::KIND,
    crate::ansible::KIND,
];

/// How to find a site of one kind.
pub(crate) struct Kind {
    pub about: &'static About,
    /// What Strata looks for, to say that there is none.
    pub signs: &'static str,
    /// The [options](crate::Options::given) that it takes, with spaces between them.
    pub options: &'static str,
    /// The help for any other option.
    pub instead_of_options: &'static str,
    /// Whether a search finds it without a site file.
    pub is_guessed: bool,
    /// Returns the options with the [site](TreeOptions::site) that it has found.
    pub find: fn(&Search<'_>, TreeOptions) -> Result<Option<TreeOptions>, Diagnostics>,
}

/// A site that was found. The defaults are for one whose fleet is a [`LayeredFleet`].
pub(crate) trait SiteKind: Any + Debug + RefUnwindSafe + Send + Sync {
    fn about(&self) -> &'static About;

    /// The directory that has its facts and its tests.
    fn home(&self, tree: &TreeOptions) -> Result<PathBuf, Diagnostics>;

    /// Compares two revisions. Without `keys`, it compares all keys and the catalogs.
    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics>;

    /// Reads the layers of some hosts.
    fn layers(
        &self,
        _site: &Workspace,
        _reading: &Reading,
        _hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Err(Diagnostic::error("usage", format!("{} has no layers", self.about().title)).into())
    }

    /// Checks the values in a fleet from [`Self::layers`].
    fn lint_layers(&self, _fleet: &LayeredFleet, _settings: &lint::Settings) -> lint::Report {
        lint::Report::default()
    }

    /// If the kind [has no facts](About::has_facts), lists its hosts, with a note about what was guessed.
    fn own_hosts(&self, _site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        Ok(Default::default())
    }

    /// Lists all hosts, if `--environment` keeps some of them out of [`Self::own_hosts`].
    fn hosts_of_all_environments(
        &self,
        _site: &Workspace,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        Ok(None)
    }

    /// Says how to get hosts.
    fn hint_for_hosts(&self, site: &Workspace) -> Result<String, Diagnostics>;

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Ok(Box::new(site.checked_layers(&site.reading(), hosts)?))
    }

    fn compare_hosts(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        names: [&str; 2],
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Ok(SiteDiff::of(site.compare_layers_of(names, keys, request.paths)?, site, request))
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        crate::lint::layers::lint(site, options, &Diagnostics::new())
    }

    /// Calls `ask` with one host.
    fn look_up(
        &self,
        site: &Workspace,
        host: &Facts,
        options: LookupOptions,
        ask: &mut dyn FnMut(&dyn HostLookup),
    ) -> Result<(), Diagnostics> {
        ask(&site.project_of_one(host.clone(), options.sops)?);
        Ok(())
    }

    /// Returns the fact that gives a host its environment, if this kind has one.
    fn environment_fact<'s>(&self, _settings: &'s Settings) -> Option<&'s EnvironmentFact> {
        None
    }

    /// Selects the [real] paths that the site may read. No later kind is guessed from them.
    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let hosts = site.hosts().map(|it| Arc::clone(&it.all)).unwrap_or_default();
        let Ok(fleet) = self.layers(site, &site.reading(), &hosts) else { return Vec::new() };
        let own: BTreeSet<_> = fleet.files().into_iter().map(real).collect();
        paths.iter().filter(|path| own.contains(*path)).cloned().collect()
    }

    /// Lists the files and directories that it reads, besides its home. The first is its main one.
    fn inputs(&self) -> Vec<PathBuf> {
        Vec::new()
    }

    /// Describes a guess for a new site file in the site's directory.
    fn draft(&self, _site: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        Ok(None)
    }

    // The rest is for an editor. `Workspace` has a method with each name, except for `hosts_around`.

    /// Lists the hosts that a file or a directory may concern. `None` is all of them.
    fn hosts_around(
        &self,
        _site: &Workspace,
        _path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        Ok(None)
    }

    fn fleet_around(
        &self,
        site: &Workspace,
        path: &Path,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        Ok(site.layers_around(path)?)
    }

    fn findings_in(&self, site: &Workspace, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        Ok(site.findings_in_layer(&*site.layers_around(path)?, path))
    }

    fn root_modules_of(&self, site: &Workspace, _file: &Path) -> Vec<String> {
        self.first_modules(site)
    }

    fn first_modules(&self, _site: &Workspace) -> Vec<String> {
        Vec::new()
    }

    /// Lists the names, without the directory.
    fn module_files(&self, site: &Workspace, directory: &str) -> Vec<String> {
        let names = site.files().list(directory, Entries::Files).ok().flatten();
        names.into_iter().flatten().filter(|name| is_module_file(name)).collect()
    }

    fn called_directory(
        &self,
        site: &Workspace,
        directory: &str,
        call: &str,
        source: &str,
    ) -> Option<String> {
        strata_terraform::called_directory(site.files(), directory, call, source)
    }
}

/// A guess, for `strata init` to save.
pub(crate) struct Draft {
    /// For example "2 stacks of Terraform".
    pub description: String,
    /// Its part of the site file.
    pub tables: String,
    /// Whether that is the table `[site]`, of which a file has only one.
    pub is_main: bool,
}

impl TreeOptions {
    /// Options that no search has completed describe a Hiera tree.
    pub(crate) fn site(&self) -> &dyn SiteKind {
        self.site.as_deref().unwrap_or(&hiera::Hiera)
    }

    #[must_use]
    pub(crate) fn with_site(self, site: impl SiteKind) -> Self {
        Self { site: Some(Arc::new(site)), ..self }
    }
}

impl Workspace {
    /// Describes the kind of the site.
    pub fn about(&self) -> &'static About {
        self.kind().about()
    }

    /// Returns the site as a [`Project`], if it is one.
    pub fn project(&self) -> Option<&Project> {
        self.site_of_kind().map(|site: &crate::project::kind::ProjectSite| &site.project)
    }

    /// Whether a file may be one of the site's data.
    pub fn reads(&self, file: &Path) -> bool {
        !self.kind().reads(self, &[real(file)]).is_empty()
    }

    /// Whether a file lists the site's layers, as a manifest or a document does.
    pub fn is_main_file(&self, file: &Path) -> bool {
        self.kind().inputs().first().is_some_and(|main| real(main) == real(file))
    }

    /// Checks the site's data against its code and its hosts.
    pub fn lint(&self, options: &LintOptions) -> Result<Linted<LintedSite>, Diagnostics> {
        self.settings.clone().for_lint()?;
        self.kind().lint(self, options)
    }

    pub(crate) fn kind(&self) -> &dyn SiteKind {
        self.options.tree.site()
    }

    /// Returns the site, for the code of its own kind.
    pub(crate) fn site_of_kind<K: SiteKind>(&self) -> Option<&K> {
        (self.kind() as &dyn Any).downcast_ref()
    }
}
