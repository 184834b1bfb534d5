//! One state of a site, for a server that answers from several threads.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::SystemTime;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::{Diagnostics, Report};
use strata_hiera::{Facts, Layer};
use strata_kind_puppet::Fleet;
use strata_kind_puppet::repository::PuppetSite;
use strata_repository::hosts::new_host::NewHost;
use strata_repository::lint::{LintOptions, Linted};
use strata_repository::{OpenSite, reading, real, unlocated};
use strata_site::{AnyFleet, HostId};
use strata_value::Value;

/// A site with its selected hosts, which later changes leave alone.
#[derive(Clone)]
pub struct Checkout {
    /// Tells this site from others, so that a client can recognize its server.
    pub id: String,
    /// The hosts or the samples, in the order to show them.
    pub hosts: Arc<[Facts]>,
    /// All real hosts, of which [`Self::hosts`] may be a selection.
    pub all_hosts: Arc<[Facts]>,
    /// The environments that have a tree of their own. It is empty if all hosts share one tree.
    pub(crate) environments: Vec<String>,
    /// The top directory of the git work tree, for comparing revisions.
    pub(crate) repository: Option<PathBuf>,
    /// When `strata fetch` brought the hosts. `None` if they come from elsewhere.
    pub(crate) fetched: Option<SystemTime>,
    pub(crate) site: Arc<OpenSite>,
    /// The fleet of a Hiera tree, which the site updates after a change. Other fleets are read on the server's threads.
    fleet: Option<Arc<Fleet>>,
}

impl Checkout {
    /// Takes the current state of a site.
    pub fn of(site: &OpenSite) -> Result<Self, Report> {
        Self::read(site).map_err(|errors| Report::new(errors, site.sources()))
    }

    /// Digests the options that decide the values, so that it is the same from every working directory.
    pub fn id_of(site: &OpenSite) -> Result<String, Diagnostics> {
        let options = &site.options;
        let tree = &options.tree;
        let mut paths = vec![site.facts_path()?, site.home()?];
        paths.extend_from_slice(&site.description.inputs);
        paths.extend(site.kind().installed(site).into_iter().map(PathBuf::from));
        let named = [
            &tree.config,
            &tree.global_config,
            &tree.confdir,
            &tree.datadir,
            &tree.manifest,
            &options.classified,
            &options.scope,
        ];
        paths.extend(named.into_iter().flatten().cloned());
        let paths: Vec<_> = paths.iter().map(real).collect();
        let select = (&options.select, &options.like, Value::map(options.overrides.clone()));
        let parts = (paths, select, site.kind().dialect(), &tree.environment, &tree.assume_missing);
        Ok(hex::encode(&Sha256::digest(format!("{parts:?}"))[..16]))
    }

    fn read(site: &OpenSite) -> Result<Self, Diagnostics> {
        let all_hosts = Arc::clone(&site.hosts()?.all);
        let puppet = PuppetSite::of(site).ok();
        let fleet = puppet.map(|puppet| puppet.fleet()).transpose()?;
        let has_several_trees = site.options.tree.has_several_trees();
        Ok(Self {
            id: Self::id_of(site)?,
            hosts: match &fleet {
                Some(fleet) => fleet.hosts().into(),
                None => site.real_hosts()?,
            },
            all_hosts,
            environments: if has_several_trees {
                site.kind().environments(site)
            } else {
                Vec::new()
            },
            repository: Some(site.repository()?.root).filter(|root| root.join(".git").exists()),
            fetched: puppet.and_then(|puppet| puppet.time_of_fetch()),
            site: Arc::new(site.snapshot()),
            fleet,
        })
    }

    /// For a site that cannot be read.
    pub(crate) fn without_hosts(site: &OpenSite) -> Self {
        Self {
            id: String::new(),
            hosts: Arc::default(),
            all_hosts: Arc::default(),
            environments: Vec::new(),
            repository: None,
            fetched: None,
            site: Arc::new(site.snapshot()),
            fleet: None,
        }
    }

    /// Returns the hosts with what they get.
    pub fn fleet(&self) -> Result<Arc<dyn AnyFleet>, Report> {
        if let Some(fleet) = &self.fleet {
            return Ok(fleet.clone());
        }
        // Its sources end with the fleet, however often the site is read again.
        let reading = reading(&self.site.working_tree(), &Arc::default());
        let fleet =
            self.site.kind().layers(&self.site, &reading, &self.hosts).map_err(unlocated)?;
        match fleet.errors() {
            Some(errors) => Err(Report::new(errors.clone(), fleet.source_map())),
            None => Ok(Arc::new(fleet)),
        }
    }

    /// Fails if a `hiera.yaml` of the site itself is invalid.
    pub(crate) fn check_hierarchies(&self) -> Result<(), Report> {
        for tree in self.fleet.iter().flat_map(|fleet| fleet.trees()) {
            for layer in [Layer::Global, Layer::Environment] {
                tree.levels(&layer).map_err(|errors| Report::new(errors, tree.sources()))?;
            }
        }
        Ok(())
    }

    /// Lists the directories in which a Hiera tree looks for modules and data.
    pub(crate) fn directories_of_trees(&self) -> Vec<PathBuf> {
        let mut paths = Vec::new();
        let Some(fleet) = &self.fleet else { return paths };
        for (tree, hosts) in fleet.trees().zip(fleet.hosts_of_trees()) {
            paths.extend(tree.layout().module_path.iter().map(PathBuf::from));
            for resolved in fleet.levels_of(hosts[0]) {
                let (datadir, _) = resolved.level.datadir();
                paths.extend(fixed_start(datadir).map(PathBuf::from));
            }
        }
        paths
    }

    /// Returns the most specific file of Puppet data that a host reads.
    pub(crate) fn first_file(&self, host: HostId) -> Option<String> {
        let fleet = self.fleet.as_ref()?;
        let mut levels = fleet.levels_of(host);
        levels.retain(|it| !it.level.layer().is_module());
        // A file of secrets may come first, but all hosts read it.
        levels.sort_by_key(|it| it.level.tokens().variables.is_empty());
        levels.into_iter().flat_map(|it| it.paths).find(|path| fleet.file(path).is_some())
    }

    /// Runs `strata lint`. A site with several trees has a result for each environment with hosts.
    pub(crate) fn lint(&self) -> Result<Vec<Linted>, Report> {
        let site = self.site.apart();
        let results = match (PuppetSite::of(&site), &self.fleet) {
            (Ok(puppet), Some(fleet)) if !self.environments.is_empty() => {
                let names = fleet.trees().filter_map(|tree| tree.environment());
                names.map(|name| puppet.lint_environment(name)).collect()
            }
            _ => site.lint(&LintOptions::default()).map(|linted| vec![linted]),
        };
        results.map_err(|errors| Report::new(errors, site.sources()))
    }

    /// Like [`Self::with_host`], for a described host, which gets the name `shown`.
    pub(crate) fn with_new_host(&self, new: &NewHost, shown: &str) -> Result<Self, Report> {
        let samples = &self.site.hosts().map_err(unlocated)?.samples;
        self.with_host(new.among(&self.all_hosts, samples).map_err(unlocated)?.with_name(shown))
    }

    /// Returns the same site with a further host, which comes last.
    pub(crate) fn with_host(&self, host: Facts) -> Result<Self, Report> {
        let hosts: Arc<[Facts]> = self.hosts.iter().cloned().chain([host]).collect();
        let fleet = match PuppetSite::of(&self.site) {
            Ok(puppet) => Some(Arc::new(puppet.quiet_fleet(&hosts).map_err(unlocated)?)),
            Err(_) => None,
        };
        Ok(Self { hosts, fleet, ..self.clone() })
    }

    /// Returns a fleet of one host, as if it were in another environment.
    pub(crate) fn fleet_in(&self, environment: &str, host: Facts) -> Result<Fleet, Report> {
        PuppetSite::of(&self.site)
            .and_then(|puppet| puppet.fleet_in(environment, host))
            .map_err(unlocated)
    }
}

/// Returns the directories before the first token, which are the same for all hosts.
///
/// For `data/zone-%{facts.zone}`, that is `data`.
fn fixed_start(datadir: &str) -> Option<&str> {
    let fixed = match datadir.split_once("%{") {
        Some((before_token, _)) => before_token.rsplit_once('/')?.0,
        None => datadir,
    };
    if fixed.is_empty() { None } else { Some(fixed) }
}
