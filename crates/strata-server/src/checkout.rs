//! One state of a site, for a server that answers from several threads.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::SystemTime;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_hiera::Facts;
use strata_kind_puppet::Fleet;
use strata_kind_puppet::repository::PuppetSite;
use strata_repository::hosts::new_host::{NewHost, in_environment};
use strata_repository::{DiffRequest, OpenSite, reading, real, revision_error, unlocated};
use strata_site::diff::Diff;
use strata_site::layers::LayeredFleet;
use strata_site::secrets::Audience;
use strata_site::{AnyFleet, lint};
use strata_sources::RevisionError;
use strata_value::Value;

/// A site with its selected hosts, which later changes leave alone.
#[derive(Clone)]
pub struct Checkout {
    /// Tells this site from others, so that a client can recognize its server.
    pub id: String,
    /// The hosts or the samples, in the order to show them.
    pub hosts: Arc<[Facts]>,
    /// All real hosts, if [`Self::hosts`] is a selection. Without them, `lint` would call their data unused.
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
        paths.extend(site.kind().inputs());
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

    /// Returns the hosts with what they get.
    pub fn fleet(&self) -> Result<Arc<dyn AnyFleet>, Report> {
        if let Some(fleet) = &self.fleet {
            return Ok(fleet.clone());
        }
        let fleet = self.layers(&self.hosts)?;
        match fleet.errors() {
            Some(errors) => Err(Report::new(errors.clone(), fleet.source_map())),
            None => Ok(Arc::new(fleet)),
        }
    }

    /// Lints each tree or the project with all of its hosts. Each report comes with the files of its locations.
    ///
    /// `shown` is the result of [`Self::fleet`].
    pub(crate) fn findings(
        &self,
        shown: &dyn AnyFleet,
    ) -> Result<Vec<(lint::Report, Arc<SourceMap>)>, Report> {
        if let Some(fleet) = &self.fleet {
            let puppet = PuppetSite::of(&self.site).map_err(unlocated)?;
            return puppet.findings(fleet, &self.all_hosts).map_err(unlocated);
        }
        let fleet = match shown.downcast::<LayeredFleet>() {
            Some(fleet) if self.hosts.len() == self.all_hosts.len() => fleet,
            _ => &self.layers(&self.all_hosts)?,
        };
        let report = self.site.kind().lint_layers(fleet, &self.site.settings.lint);
        Ok(vec![(report, Arc::clone(fleet.source_map()))])
    }

    /// Returns the same site with a further host, which comes last and has the name `shown`.
    pub(crate) fn with_new_host(&self, new: &NewHost, shown: &str) -> Result<Self, Report> {
        let samples = &self.site.hosts().map_err(unlocated)?.samples;
        self.with_host(new.among(&self.all_hosts, samples).map_err(unlocated)?.with_name(shown))
    }

    /// Returns the same site with a copy of a host in one of its environments.
    pub(crate) fn with_host_in(
        &self,
        environment: &str,
        host: &Facts,
        shown: &str,
    ) -> Result<Self, Report> {
        self.with_host(in_environment(host, environment).with_name(shown))
    }

    fn with_host(&self, host: Facts) -> Result<Self, Report> {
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

    /// Compares two revisions. Without `to`, the new side is the working tree.
    pub(crate) fn compare(&self, from: &str, to: Option<&str>) -> Result<Diff, Report> {
        if self.repository.is_none() {
            return Err(unlocated(revision_error(&RevisionError::NoRepository(".".into()))));
        }
        let revisions: Vec<_> = [from].into_iter().chain(to).map(String::from).collect();
        let request = DiffRequest {
            revisions: &revisions,
            hosts: Some(&self.hosts),
            ..DiffRequest::new(Audience::Published)
        };
        Ok(self.site.diff(&request).map_err(unlocated)?.diff)
    }

    /// Its sources end with the fleet, however often the site is read again.
    fn layers(&self, hosts: &Arc<[Facts]>) -> Result<LayeredFleet, Report> {
        let reading = reading(&self.site.working_tree(), &Arc::default());
        self.site.kind().layers(&self.site, &reading, hosts).map_err(unlocated)
    }
}
