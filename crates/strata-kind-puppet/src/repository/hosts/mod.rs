//! The hosts of a Hiera tree: those with saved or fetched facts, or else those of a list, or else samples.

pub(super) mod fetched;
mod list;
mod list_pair;
mod one;
mod samples;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, count};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_repository::hosts::{OneHost, SiteHosts, environment_of};
use strata_repository::{HostSource, OpenSite, SampleHosts};
use strata_site::Sample;

use super::{HieraSite, PuppetSite, layout};
use crate::samples::HOST_LIST;
pub(super) use list_pair::ListPair;
pub(super) use samples::samples_of;

impl HostSource for HieraSite {
    fn read_hosts(
        &self,
        site: &OpenSite,
        environment: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let mut notes = Diagnostics::new();
        match self.within(site).fetched_hosts(&mut notes)? {
            Some(hosts) => Ok((hosts, notes)),
            None => site.saved_hosts(environment),
        }
    }

    fn hint_for_hosts(&self, site: &OpenSite) -> Result<String, Diagnostics> {
        let fetch =
            if self.within(site).is_own_module() { "" } else { "run `strata fetch hosts`, or " };
        site.hint_for_facts(&format!("{fetch}save `facter --json`"))
    }

    fn one_host(&self, site: &OpenSite, option: &str) -> Result<OneHost, Diagnostics> {
        let site = self.within(site);
        let (host, warnings) = match site.host_with_facts(option)? {
            Some(found) => found,
            None => site.host_by_name(None)?,
        };
        Ok((site.without_unknowns(host), warnings))
    }

    /// These are the environments that have a `hiera.yaml`, if there is a directory of them.
    fn environments(&self, _: &OpenSite) -> Vec<String> {
        self.setup.environments().map_or_default(|base| layout::trees_in(&base.slashed()))
    }

    fn environments_in_data(&self, _: &OpenSite) -> BTreeSet<String> {
        if self.setup.has_environments() {
            return BTreeSet::new();
        }
        let samples = samples_of(&[&self.version], &self.setup.in_environment(None));
        samples.into_iter().flatten().filter_map(|sample| sample.environment).collect()
    }

    fn usable_hosts(&self, site: &OpenSite, hosts: Vec<Facts>) -> Result<SiteHosts, Diagnostics> {
        self.within(site).with_trees(hosts)
    }

    fn fetched_hosts_path(&self, site: &OpenSite) -> Option<PathBuf> {
        self.within(site).fetched_hosts_path()
    }

    fn samples(&self, site: &OpenSite) -> Result<Vec<Sample>, Diagnostics> {
        self.within(site).samples()
    }

    fn hosts_of_samples(
        &self,
        site: &OpenSite,
        samples: &[Sample],
    ) -> Result<SampleHosts, Diagnostics> {
        let site = self.within(site);
        let note = if site.has_host_list() {
            format!("the hosts are those of `{HOST_LIST}`")
        } else {
            "there are no facts, so the hosts are samples".to_owned()
        };
        Ok(SampleHosts { all: site.hosts_of_samples(samples)?, note })
    }
}

impl PuppetSite<'_> {
    /// Whether the site is a Puppet module in its own repository, which has no hosts to fetch.
    pub fn is_own_module(&self) -> bool {
        let tree = self.version.tree(self.setup, None);
        tree.is_ok_and(|tree| crate::is_own_module(&tree))
    }

    /// Lists the environments of all hosts or samples. There are none if those cannot be read.
    pub(super) fn environments_with_hosts(&self) -> BTreeSet<String> {
        let Ok(SiteHosts { all, samples, new, .. }) = self.hosts() else { return BTreeSet::new() };
        let samples: Vec<_> = samples.iter().map(Sample::host).collect();
        all.iter().chain(&samples).chain(new).map(|host| environment_of(host).to_owned()).collect()
    }

    /// Leaves out the hosts whose environment is missing, with a warning.
    fn with_trees(&self, mut hosts: Vec<Facts>) -> Result<SiteHosts, Diagnostics> {
        let mut missing = Diagnostics::new();
        let mut missing_environments = Vec::new();
        let mut left_out = Vec::new();
        let mut names = BTreeSet::new();
        if self.setup.has_several_trees() {
            names.extend(hosts.iter().map(|host| environment_of(host).to_owned()));
        }
        for name in names {
            if let Err(errors) = layout::check_environment(self.setup, &name) {
                let before = left_out.len();
                left_out.extend(hosts.extract_if(.., |host| environment_of(host) == name));
                let note = format!("{} left out", count(left_out.len() - before, "host"));
                missing.extend(errors.into_iter().map(|error| error.note(&note)));
                missing_environments.push(name);
            }
        }
        if hosts.is_empty() && !missing.is_empty() {
            return Err(missing);
        }
        for error in missing {
            let warning = Diagnostic::warning(error.code, error.message);
            self.warn(Diagnostic { notes: error.notes, ..warning }.into());
        }
        Ok(SiteHosts {
            all: hosts.into(),
            samples: Arc::default(),
            new: None,
            missing_environments,
            left_out: left_out.into(),
        })
    }
}
