//! One state of a site, for a server that answers from several threads.

use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::SystemTime;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_files::Files;
use strata_hiera::{Facts, Tree};
use strata_kind_puppet::{Fleet, Site};
use strata_site::diff::{Diff, DiffPaths};
use strata_site::layers::LayeredFleet;
use strata_site::secrets::Audience;
use strata_site::{AnyFleet, Sample, lint};
use strata_sources::RevisionError;
use strata_value::Value;

use crate::compare::unlocated;
use crate::hiera::{BothSides, TreeRevisions};
use crate::host_files::HostFiles;
use crate::hosts::new_host::in_environment;
use crate::hosts::{SiteHosts, environment_of};
use crate::modules::Modules;
use crate::repository::{real, revision_error};
use crate::sides::versions;
use crate::version::Version;
use crate::{DiffRequest, NewHost, Workspace, layout};

type Open = dyn Fn(Option<&str>, Arc<dyn Files>) -> Result<Tree, Report> + Send + Sync;

/// One state of a workspace: the hosts of its site, and the way to open its trees.
///
/// It can make its fleet, its findings and its comparisons on any thread.
pub struct Checkout {
    /// Tells this site from others, so that a client can recognize its server.
    pub id: String,
    /// The hosts or the samples, in the order to show them. Without any, the explorer shows one that has no facts.
    pub hosts: Arc<[Facts]>,
    /// All real hosts, if [`Self::hosts`] is a selection. Without them, `lint` would call their data unused.
    pub all_hosts: Arc<[Facts]>,
    /// The environments that have a tree of their own. It is empty if all hosts share one tree.
    pub environments: Vec<String>,
    /// The findings to report.
    pub lint: lint::Settings,
    /// The top directory of the git work tree, for comparing revisions.
    pub repository: Option<PathBuf>,
    /// When `strata fetch` brought the hosts. `None` if they come from elsewhere.
    pub fetched: Option<SystemTime>,
    samples: Arc<[Sample]>,
    version: Version,
    open: Arc<Open>,
    /// The workspace that it is a state of, if any. `open` fails unless that is a Hiera tree.
    site: Option<Arc<Workspace>>,
    fleet: OnceLock<Arc<Fleet>>,
    layered: OnceLock<Arc<LayeredFleet>>,
}

impl Checkout {
    /// `open` returns the tree of an environment, or the default one. It must read from the files
    /// that it is given, which are `files` or those of a revision.
    pub fn new(
        hosts: Arc<[Facts]>,
        files: Arc<dyn Files>,
        open: impl Fn(Option<&str>, Arc<dyn Files>) -> Result<Tree, Report> + Send + Sync + 'static,
    ) -> Self {
        Self {
            id: String::new(),
            all_hosts: Arc::clone(&hosts),
            hosts,
            environments: Vec::new(),
            lint: lint::Settings::default(),
            repository: None,
            fetched: None,
            samples: Arc::default(),
            version: Version::of(files),
            site: None,
            open: Arc::new(open),
            fleet: OnceLock::new(),
            layered: OnceLock::new(),
        }
    }

    /// Like [`Self::fleet`], for any kind of site.
    pub fn any_fleet(&self) -> Result<Arc<dyn AnyFleet>, Report> {
        let Some(site) = self.layered_site() else { return Ok(self.fleet()?) };
        if self.layered.get().is_none() {
            // Another thread may have been quicker.
            let _ = self.layered.set(layers(site, &self.hosts)?);
        }
        let fleet = self.layered.wait();
        match fleet.errors() {
            Some(errors) => Err(Report::new(errors.clone(), fleet.source_map())),
            None => Ok(fleet.clone()),
        }
    }

    /// Lints each tree or the project with all of its hosts. Each report comes with the files of its locations.
    pub fn findings(&self) -> Result<Vec<(lint::Report, Arc<SourceMap>)>, Report> {
        if let Some(site) = self.layered_site() {
            let known = self.layered.get().filter(|_| self.hosts.len() == self.all_hosts.len());
            let fleet = known.cloned().map_or_else(|| layers(site, &self.all_hosts), Ok)?;
            return Ok(vec![(
                site.kind().lint_layers(&fleet, &self.lint),
                Arc::clone(fleet.source_map()),
            )]);
        }
        // These sites share the parsed files and the code with the fleet.
        let sites = self.sites()?;
        Ok(sites.iter().map(|site| (site.lint(&self.lint), Arc::clone(site.sources()))).collect())
    }

    /// See [`Workspace::label`].
    pub fn label(&self) -> Option<&str> {
        self.site.as_ref()?.label()
    }

    fn layered_site(&self) -> Option<&Workspace> {
        self.site.as_deref().filter(|site| !site.about().has_samples)
    }

    /// Returns the hosts with their trees.
    pub fn fleet(&self) -> Result<Arc<Fleet>, Report> {
        if let Some(fleet) = self.fleet.get() {
            return Ok(Arc::clone(fleet));
        }
        let fleet = self.fleet_of(&self.version)?;
        Ok(Arc::clone(self.fleet.get_or_init(|| Arc::new(fleet))))
    }

    /// Returns the same site with a further host, which comes last and has the name `shown`.
    pub fn with_new_host(&self, new: &NewHost, shown: &str) -> Result<Self, Report> {
        let host = new.among(&self.all_hosts, &self.samples).map_err(unlocated)?;
        Ok(self.with_host(host.with_name(shown)))
    }

    /// Like [`Self::with_new_host`], for a copy of a host in one of the [environments](Self::environments).
    #[must_use]
    pub fn with_host_in(&self, environment: &str, host: &Facts, shown: &str) -> Self {
        self.with_host(in_environment(host, environment).with_name(shown))
    }

    fn with_host(&self, host: Facts) -> Self {
        Self {
            id: self.id.clone(),
            hosts: self.hosts.iter().cloned().chain([host]).collect(),
            all_hosts: Arc::clone(&self.all_hosts),
            environments: self.environments.clone(),
            lint: self.lint.clone(),
            repository: self.repository.clone(),
            fetched: self.fetched,
            samples: Arc::clone(&self.samples),
            version: self.version.clone(),
            open: Arc::clone(&self.open),
            site: self.site.clone(),
            fleet: OnceLock::new(),
            layered: OnceLock::new(),
        }
    }

    /// Returns a fleet of one host, as if it were in another environment.
    pub fn fleet_in(&self, environment: &str, host: Facts) -> Result<Fleet, Report> {
        Ok(self.version.builder.fleet_of_one(self.tree(&self.version, Some(environment))?, host))
    }

    /// Returns each tree of the fleet with all of its hosts, for `lint`. It parses no file again.
    pub fn sites(&self) -> Result<Vec<Site>, Report> {
        let mut sites = Vec::new();
        for tree in self.fleet()?.trees() {
            // If all hosts share one tree, their own environments do not matter.
            let environment = if self.environments.is_empty() { None } else { tree.environment() };
            let mut hosts = self.all_hosts.to_vec();
            hosts.retain(|host| environment.is_none_or(|it| it == environment_of(host)));
            sites.push(self.version.builder.site(self.tree(&self.version, environment)?, &hosts));
        }
        Ok(sites)
    }

    /// Compares two revisions. Without `to`, the new side is the working tree.
    ///
    /// A key that is a secret today is hidden too.
    pub fn compare(&self, from: &str, to: Option<&str>) -> Result<Diff, Report> {
        let Some(root) = &self.repository else {
            return Err(unlocated(revision_error(&RevisionError::NoRepository(".".into()))));
        };
        let fleet = self.any_fleet()?;
        let names: Vec<_> = [from].into_iter().chain(to).map(String::from).collect();
        let request = DiffRequest {
            revisions: &names,
            hosts: Some(&self.hosts),
            ..DiffRequest::new(Audience::Published)
        };
        let mut diff = match &self.site {
            Some(site) => site.review(&request).map_err(unlocated)?.diff,
            None => self.compare_own_trees(root, &names)?,
        };
        fleet.hide_secrets_in(&mut diff);
        Ok(diff)
    }

    /// Compares the trees of [`Self::new`].
    fn compare_own_trees(&self, root: &Path, names: &[String]) -> Result<Diff, Report> {
        let module_path: Vec<_> =
            self.fleet()?.trees().flat_map(|it| it.layout().module_path.clone()).collect();
        let revisions = TreeRevisions {
            is_selection: false,
            paths: DiffPaths::default(),
            is_gate: false,
            progress: None,
            module_path: &module_path,
            modules: &Modules::default(),
            options: None,
            host_files: &HostFiles::default(),
            open: &|[old, new]| {
                Ok(BothSides { fleets: [self.fleet_of(old)?, self.fleet_of(new)?], lists: None })
            },
        };
        Ok(revisions.compare(root, &versions(names, false, root).map_err(unlocated)?, None)?.diff)
    }

    fn tree(&self, version: &Version, environment: Option<&str>) -> Result<Tree, Report> {
        let tree = (self.open)(environment, Arc::clone(&version.files))?;
        Ok(tree.with_store(Arc::clone(&version.store)))
    }

    fn fleet_of(&self, version: &Version) -> Result<Fleet, Report> {
        let hosts = if self.hosts.is_empty() { &[Facts::default()].into() } else { &self.hosts };
        let fleet = if self.environments.is_empty() {
            version.builder.fleet(self.tree(version, None)?, hosts)
        } else {
            version.builder.fleet_of_environments(hosts, |name| self.tree(version, Some(name)))?
        };
        Ok(fleet.with_systems(self.site.as_ref().map_or(&[], |it| &it.options.tree.systems)))
    }
}

/// Its sources end with the fleet, however often the site is read again.
fn layers(site: &Workspace, hosts: &Arc<[Facts]>) -> Result<Arc<LayeredFleet>, Report> {
    let fleet = site.kind().layers(
        site,
        &crate::layers::reading(&site.version.files, &Arc::default()),
        hosts,
    );
    fleet.map(Arc::new).map_err(unlocated)
}

impl Workspace {
    /// Returns the current state, which later changes leave alone.
    pub fn checkout(&self) -> Result<Checkout, Report> {
        self.read_checkout().map_err(|errors| Report::new(errors, self.sources()))
    }

    /// Digests the options that decide the values, so that it is the same from every working directory.
    pub fn id(&self) -> Result<String, Diagnostics> {
        let options = &self.options.tree;
        let mut paths = vec![self.facts_path()?, self.home()?];
        paths.extend(options.datadir.iter().chain(&options.manifest).cloned());
        paths.extend(self.kind().inputs());
        paths.extend(self.options.classified.iter().chain(&self.options.scope).cloned());
        // A directory of environments need not have the default one.
        if let Ok(tree) = self.version.tree(options, None) {
            let layout = tree.layout();
            let configs = layout.global.iter().chain(&layout.environment);
            paths.extend(configs.chain(&layout.module_path).map(PathBuf::from));
        }
        let paths: Vec<_> = paths.iter().map(real).collect();
        let select =
            (&self.options.select, &self.options.like, Value::map(self.options.overrides.clone()));
        let parts =
            (paths, select, options.dialect(), &options.environment, &options.assume_missing);
        let digest = Sha256::digest(format!("{parts:?}"));
        Ok(hex::encode(&digest[..16]))
    }

    fn read_checkout(&self) -> Result<Checkout, Diagnostics> {
        let SiteHosts { all: all_hosts, samples, .. } = self.hosts()?;
        let fleet = if self.about().has_samples { Some(self.fleet()?) } else { None };

        let options = self.options.tree.clone();
        let open = move |environment: Option<&str>, files| {
            let mut options = options.clone();
            options.environment = environment.map(str::to_owned).or(options.environment);
            layout::open(&options, None, files).map_err(unlocated)
        };
        let has_several_trees = self.options.tree.has_several_trees();
        Ok(Checkout {
            id: self.id()?,
            hosts: match &fleet {
                Some(fleet) => fleet.hosts().into(),
                None => self.real_hosts()?,
            },
            all_hosts: Arc::clone(all_hosts),
            fetched: self.fetched_hosts_path().and_then(|_| *self.fetched.lock().ok()?),
            samples: Arc::clone(samples),
            environments: if has_several_trees { self.environments() } else { Vec::new() },
            lint: self.settings.lint.clone(),
            repository: Some(self.repository()?.root).filter(|root| root.join(".git").exists()),
            version: self.version.clone(),
            open: Arc::new(open),
            site: Some(Arc::new(self.snapshot())),
            fleet: fleet.map(OnceLock::from).unwrap_or_default(),
            layered: OnceLock::new(),
        })
    }
}
