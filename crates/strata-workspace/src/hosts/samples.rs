//! Makes sample hosts for a site without facts.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_hiera::Facts;
use strata_kind_puppet::samples;
use strata_site::{Sample, host_label};
use strata_value::Map;

use super::list::ListedHost;
use super::natural_order;
use super::site::sample_named;
use crate::version::Version;
use crate::{TreeOptions, Workspace, layout};

/// Makes the samples that any of the versions names.
pub(crate) fn samples_of(
    versions: &[&Version],
    options: &TreeOptions,
) -> Result<Vec<Sample>, Diagnostics> {
    let in_environment = |name: Option<&str>| {
        let trees = versions.iter().map(|version| version.tree(options, name));
        Ok::<_, Diagnostics>(samples::of_trees(&trees.collect::<Result<Vec<_>, _>>()?))
    };
    let mut all = Vec::new();
    if options.has_several_trees() {
        for name in layout::environments(options)? {
            all.extend(in_environment(Some(&name))?.into_iter().map(|it| it.in_environment(&name)));
        }
    } else {
        all = in_environment(None)?;
    }
    all.sort_by_cached_key(|sample| natural_order(sample.label()));
    Ok(all)
}

impl Workspace {
    /// Makes the samples of the working tree: the hosts of its list, or else those that its files name.
    pub(crate) fn samples(&self) -> Result<Vec<Sample>, Diagnostics> {
        // Only Hiera's paths and Puppet's code name hosts.
        if !self.about().has_samples {
            return Ok(Vec::new());
        }
        match self.host_list(&self.version)? {
            Some(list) => Ok(list.iter().map(ListedHost::sample).collect()),
            None => samples_of(&[&self.version], &self.options.tree),
        }
    }

    /// Returns listed hosts. As for hosts with facts, the classifier and the command line apply to each.
    pub(crate) fn hosts_of_list(
        &self,
        samples: &[Sample],
        warnings: &mut Diagnostics,
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        let name = self.options.select.name();
        let is_for_new = self.options.like.is_some()
            || name.is_some_and(|name| sample_named(samples, name).is_none());
        let overrides = if is_for_new { &Map::default() } else { &self.options.overrides };
        let hosts = samples.iter().map(|sample| sample.clone().with_facts(overrides).host());
        Ok(self.classified(hosts.collect(), warnings)?.into())
    }

    /// Returns the hosts of some samples, with what the command line adds.
    pub(crate) fn hosts_of_samples(&self, samples: &[Sample]) -> Result<Arc<[Facts]>, Diagnostics> {
        if self.has_host_list() {
            let mut warnings = Diagnostics::new();
            let hosts = self.hosts_of_list(samples, &mut warnings)?;
            self.warn(warnings);
            return Ok(hosts);
        }
        let is_for_new = self.options.like.is_some()
            || self
                .options
                .select
                .name()
                .is_some_and(|name| samples.iter().all(|it| it.label() != host_label(name)));
        let overrides = if is_for_new { &Map::default() } else { &self.options.overrides };
        // With `--fact role=db`, `role=web` would have a wrong name.
        let fits =
            |it: &&Sample| self.options.select.name().is_some() || !it.contradicts(overrides);
        let hosts =
            samples.iter().filter(fits).map(|it| it.clone().with_facts(overrides).host()).collect();
        let mut warnings = Diagnostics::new();
        let hosts = self.with_scope(hosts, &mut warnings)?;
        self.warn(warnings);
        Ok(hosts.into())
    }
}
