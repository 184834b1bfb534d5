//! [`HostSource`]: where the hosts of a kind come from.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_lookup::Facts;
use strata_site::Sample;

use super::{OneHost, SiteHosts};
use crate::OpenSite;

/// The hosts of a site. The last part is only for a kind that [makes up samples](strata_site::About::has_samples).
pub trait HostSource {
    /// Reads the hosts, with the messages about their files or about a guess. An `environment` may spare it some.
    fn read_hosts(
        &self,
        site: &OpenSite,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics>;

    /// Says how to get hosts.
    fn hint_for_hosts(&self, site: &OpenSite) -> Result<String, Diagnostics>;

    /// Returns the host that has at most a name, and the facts of the command line.
    fn host_without_facts(&self, site: &OpenSite) -> Result<OneHost, Diagnostics> {
        let mut host = Facts::default();
        if let Some(name) = site.options.select.name() {
            site.check_name(name)?;
            host = host.with_name(name);
        }
        site.completed_one(host, Diagnostics::new())
    }

    // Environments.

    /// Whether a fact gives each host its environment, so that `--environment` only selects hosts.
    fn has_environment_fact(&self) -> bool {
        false
    }

    /// Puts hosts into the environments that their complete facts name.
    fn assign_environments(&self, _site: &OpenSite, _hosts: &mut Vec<Facts>) {}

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

    // In the place of facts.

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
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        Err(site.no_hosts()?.into())
    }

    /// Returns the selected ones of those hosts.
    fn selected_samples(
        &self,
        site: &OpenSite,
        samples: &[Sample],
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        site.selected(&self.hosts_of_samples(site, samples)?)
    }

    /// Whether a name that is not among the `known` ones is a host all the same.
    fn answers_for(&self, _site: &OpenSite, _name: &str, _known: &[String]) -> bool {
        false
    }

    /// Turns a sample into a host whose unknown variables are undefined.
    fn without_unknowns(&self, _site: &OpenSite, host: Facts) -> Facts {
        host.without_unknowns()
    }
}
