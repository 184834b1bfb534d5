//! Gives a site without facts its hosts: [samples](crate::samples), with `--fact` and `--scope` applied.
//!
//! They come from `strata-hosts.yaml` if that exists, and otherwise from the names in the repository.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_repository::hosts::new_host::shaped_like;
use strata_repository::hosts::{NO_FACTS, SiteHosts, natural_order, sample_named};
use strata_site::{DEFAULT_ENVIRONMENT, Sample, host_label};
use strata_value::Map;

use super::list::ListedHost;
use crate::Fleet;
use crate::repository::{PuppetSite, TreeSetup, Version, layout};
use crate::samples::{self};

/// Makes the samples that any of the versions names.
pub(crate) fn samples_of(
    versions: &[&Version],
    options: &TreeSetup,
) -> Result<Vec<Sample>, Diagnostics> {
    let in_environment = |name: Option<&str>| {
        let trees = versions.iter().map(|version| version.tree(options, name));
        Ok::<_, Diagnostics>(samples::of_trees(&trees.collect::<Result<Vec<_>, _>>()?))
    };
    let mut all = Vec::new();
    if options.has_several_trees() {
        for name in layout::environments(options)? {
            let samples = in_environment(Some(&name))?;
            all.extend(samples.into_iter().map(|sample| sample.in_environment(&name)));
        }
    } else {
        all = in_environment(None)?;
    }
    all.sort_by_cached_key(|sample| natural_order(&sample.label));
    Ok(all)
}

impl PuppetSite<'_> {
    /// Makes the samples of the working tree: the hosts of its list, or else those that its files name.
    pub(crate) fn samples(&self) -> Result<Vec<Sample>, Diagnostics> {
        match self.host_list(self.version)? {
            Some(list) => Ok(list.iter().map(ListedHost::sample).collect()),
            None => samples_of(&[self.version], self.setup),
        }
    }

    /// Returns listed hosts. As for hosts with facts, the classifier and the command line apply to each.
    pub(crate) fn hosts_of_list(
        &self,
        samples: &[Sample],
        warnings: &mut Diagnostics,
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        // If the options describe a new host, `--fact` is only for that host.
        let name = self.options.select.name();
        let is_for_new = self.options.like.is_some()
            || name.is_some_and(|name| sample_named(samples, name).is_none());
        let overrides = if is_for_new { Map::default() } else { self.typed_overrides() };
        let hosts = samples.iter().map(|sample| host_with(&overrides, sample));
        Ok(self.classified(hosts.collect(), warnings)?.into())
    }

    /// Returns the hosts of some samples, with what the command line adds.
    pub(crate) fn hosts_of_samples(&self, samples: &[Sample]) -> Result<Arc<[Facts]>, Diagnostics> {
        let mut warnings = Diagnostics::new();
        let hosts = if self.has_host_list() {
            self.hosts_of_list(samples, &mut warnings)?
        } else {
            self.with_scope(self.samples_with_overrides(samples), &mut warnings)?.into()
        };
        self.warn(warnings);
        Ok(hosts)
    }

    /// Applies `--fact` to the samples from the names in the repository.
    fn samples_with_overrides(&self, samples: &[Sample]) -> Vec<Facts> {
        let name = self.options.select.name();
        let has_sample = |name| samples.iter().any(|sample| sample.label == host_label(name));
        let is_for_new = self.options.like.is_some() || name.is_some_and(|name| !has_sample(name));
        let overrides = if is_for_new { &Map::default() } else { &self.options.overrides };
        // Drop the samples that `--fact` contradicts, unless one is named: with `--fact role=db`, the label `role=web` would be wrong.
        let fits = |sample: &&Sample| name.is_some() || !sample.contradicts(overrides);
        let typed = if is_for_new { Map::default() } else { self.typed_overrides() };
        samples.iter().filter(fits).map(|sample| host_with(&typed, sample)).collect()
    }

    /// Returns a note that the hosts are samples. `message` says so for a site without a list of hosts.
    pub(crate) fn samples_note(&self, message: &str) -> Result<Diagnostic, Diagnostics> {
        let path = self.host_list_path().unwrap_or_default();
        let path = path.slashed();
        if self.has_host_list() {
            let message = format!(
                "the hosts are those of `{path}`, and their other facts are typical or unknown"
            );
            let hint = "add the facts that matter to that file, or run `strata fetch hosts`";
            return Ok(Diagnostic::info(NO_FACTS, message).hint(hint));
        }
        if self.is_own_module() {
            return self.no_facts_note(message.to_owned());
        }
        let hint = format!("list your hosts in `{path}`, or run `strata fetch hosts`");
        Ok(Diagnostic::info(NO_FACTS, message).hint(hint))
    }

    /// Says how to get from samples to real hosts.
    pub(crate) fn note_samples(&self, fleet: &Fleet) -> Result<(), Diagnostics> {
        let SiteHosts { all, new, .. } = self.hosts()?;
        if all.is_empty() && new.is_none() {
            let message =
                "there are no facts, so the hosts are samples from the names in the repository";
            let mut note = self.samples_note(message)?;
            if self.environment().is_none()
                && !self.has_host_list()
                && fleet.chooses_files_by_environment()
            {
                note = note.note(format!(
                    "they are in `{DEFAULT_ENVIRONMENT}` unless their name has an environment; for another, pass `--environment`"
                ));
            }
            self.warn(note.into());
        }
        Ok(())
    }
}

/// Returns the host of a sample with the facts of `--fact`, which get the types of those that they replace.
pub(super) fn host_with(overrides: &Map, sample: &Sample) -> Facts {
    let own = sample.host();
    if overrides.is_empty() {
        return own;
    }
    sample.clone().with_facts(&shaped_like(overrides, &[own])).host()
}
