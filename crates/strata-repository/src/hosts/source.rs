//! [`HostSource`]: where the hosts of a kind come from.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_lookup::Facts;
use strata_site::Sample;

use super::{OneHost, SiteHosts};
use crate::OpenSite;

/// The result of [`HostSource::hosts_of_samples`].
pub struct SampleHosts {
    pub all: Arc<[Facts]>,
    /// Says where they come from, for the error if a selection matches none.
    pub note: String,
}

/// Supplies the hosts of a site. The last three methods are only for a kind that has a substitute for missing facts.
pub trait HostSource {
    /// Reads the hosts, with the messages about their files or about a guess. It may skip those outside the `environment`.
    fn read_hosts(
        &self,
        site: &OpenSite,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics>;

    /// Says how to get hosts.
    fn hint_for_hosts(&self, site: &OpenSite) -> Result<String, Diagnostics>;

    /// Returns the one host that the options describe. It is never a sample: a variable that it lacks is undefined.
    ///
    /// `option` is the option that needs a single host, for the error if several are selected.
    fn one_host(&self, site: &OpenSite, option: &str) -> Result<OneHost, Diagnostics> {
        if let Some((host, warnings)) = site.host_with_facts(option)? {
            return Ok((host.without_unknowns(), warnings));
        }
        let mut host = Facts::default();
        if let Some(name) = site.options.select.name() {
            site.check_name(name, |_| false)?;
            host = host.with_name(name);
        }
        site.completed_one(host, Diagnostics::new())
    }

    // Environments.

    /// Lists the names that `--environment` can have.
    fn environments(&self, site: &OpenSite) -> Vec<String> {
        let hosts = site.hosts().into_iter().flat_map(|hosts| hosts.all.iter());
        let names: BTreeSet<_> = hosts.filter_map(|host| host.environment.clone()).collect();
        names.into_iter().collect()
    }

    /// If `--environment` takes any name, lists those that the data tells apart.
    fn environments_in_data(&self, _site: &OpenSite) -> BTreeSet<String> {
        BTreeSet::new()
    }

    /// Lists all hosts, if `--environment` keeps some of them out of [`Self::read_hosts`].
    fn hosts_of_all_environments(
        &self,
        _site: &OpenSite,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        Ok(None)
    }

    /// Leaves out the hosts whose environment is missing.
    fn usable_hosts(&self, _site: &OpenSite, hosts: Vec<Facts>) -> Result<SiteHosts, Diagnostics> {
        Ok(SiteHosts { all: hosts.into(), ..SiteHosts::default() })
    }

    // Substitutes for facts.

    /// Returns the file of the hosts that `strata fetch` has brought, if they are the ones in use.
    fn fetched_hosts_path(&self, _site: &OpenSite) -> Option<PathBuf> {
        None
    }

    /// Makes up hosts from the names in the site's files.
    fn samples(&self, _site: &OpenSite) -> Result<Vec<Sample>, Diagnostics> {
        Ok(Vec::new())
    }

    /// Returns the hosts of some samples, with what the command line adds.
    fn hosts_of_samples(
        &self,
        site: &OpenSite,
        _samples: &[Sample],
    ) -> Result<SampleHosts, Diagnostics> {
        Err(site.no_hosts()?.into())
    }
}
