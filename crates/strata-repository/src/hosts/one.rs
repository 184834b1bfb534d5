//! Finds the one host that the options describe.

use strata_diagnostics::{Diagnostic, Diagnostics, ambiguous_name, did_you_mean, one_line};
use strata_lookup::Facts;
use strata_site::{Selection, host_name};

use super::site::SELECTION;
use super::{has_host, host_names, is_fleet, is_one_host, only_host};
use crate::{OpenSite, Select};

/// A host, with the warnings about its files.
pub type OneHost = (Facts, Diagnostics);

impl OpenSite {
    /// Adjusts the options for a command that answers for one host. If they select several hosts, they still do.
    pub fn prefer_one_host(&mut self) -> Result<(), Diagnostics> {
        if !self.about().has_facts {
            if !self.options.select.is_given() && self.hosts()?.all.len() > 1 {
                self.options.select.names.push("*".to_owned());
            }
            return Ok(());
        }
        if self.options.like.is_some() {
            return Ok(());
        }
        if self.options.select.is_broad() {
            // If there is only one host or none to select from, `--node` is a name, even if it looks like a glob.
            self.options.select.is_literal = match &self.options.facts {
                Some(facts) => is_one_host(facts),
                None if self.facts_path()?.is_dir()
                    || self.kind.fetched_hosts_path(self).is_some() =>
                {
                    false
                }
                None => self.selected_hosts().is_err(),
            };
        } else if self.given.facts.is_none() && !self.options.select.is_given() {
            // `--fact` or `--scope` without `--node` describes a host that is not in the fleet.
            let is_ad_hoc = self.options.has_overrides();
            self.options.facts.take_if(|facts| is_ad_hoc && is_fleet(facts));
            self.options.select.names.extend(self.options.facts.as_deref().and_then(only_host));
        } else if let (None, Some(name)) = (&self.options.facts, self.options.select.name()) {
            // If the default directory has the named host, read its facts from there, as a glob for that host would.
            self.options.facts = self.facts_path().ok().filter(|path| has_host(path, name));
        }
        Ok(())
    }

    /// After [`Self::prefer_one_host`], selects all hosts if nothing names or describes one.
    pub fn fall_back_to_all_hosts(&mut self) {
        let options = &mut self.options;
        let has_host = options.select.is_given()
            || options.like.is_some()
            || options.has_overrides()
            || options
                .facts
                .as_deref()
                .is_some_and(|facts| !is_fleet(facts) || only_host(facts).is_some());
        if !has_host {
            options.select.names.push("*".to_owned());
        }
    }

    /// See [`HostSource::one_host`](crate::HostSource::one_host).
    pub fn one_host(&self, option: &str) -> Result<OneHost, Diagnostics> {
        self.kind.one_host(self, option)
    }

    /// Returns the one host of a selection or of `--facts`, or `None` if the options give at most a name. `option` is for the error.
    pub fn host_with_facts(&self, option: &str) -> Result<Option<OneHost>, Diagnostics> {
        let name = self.options.select.name();
        let mut warnings = Diagnostics::new();
        if self.options.select.is_broad() || self.needs_all_hosts() || !self.about().has_facts {
            let mut hosts = self.selected_hosts()?.to_vec();
            // The name of a Terragrunt unit also selects its variants, so prefer the host with exactly that name.
            if hosts.iter().any(|host| Some(host_name(host)) == name) {
                hosts.retain(|host| Some(host_name(host)) == name);
            }
            return Ok(Some((Select::the_only(hosts, option, self.about().noun)?, warnings)));
        }
        let Some(path) = &self.options.facts else { return Ok(None) };
        let host = self.reader().one_for_hiera(path, name, &mut warnings)?;
        self.completed_one(self.reader().completed(host), warnings).map(Some)
    }

    /// Adds what the classifier, `--scope` and `--fact` say about a host.
    pub fn completed_one(
        &self,
        host: Facts,
        mut warnings: Diagnostics,
    ) -> Result<OneHost, Diagnostics> {
        let host = self.completed(vec![host], &mut warnings)?.swap_remove(0);
        Ok((host, warnings))
    }

    /// Fails for a name without facts that is probably a typo. Such a host would silently get the defaults.
    ///
    /// `is_host` gets the known names. It returns true to accept `name` anyway, for example because the data names that host.
    pub fn check_name(
        &self,
        name: &str,
        is_host: impl FnOnce(&[String]) -> bool,
    ) -> Result<(), Diagnostics> {
        if name.contains('=') {
            // Only the names of samples have a `=`, so report it as a sample that does not exist.
            let names = self.host_names()?;
            let names: Vec<_> = names.iter().map(String::as_str).collect();
            return Err(self.selection()?.unmatched(name, &names).into());
        }
        match self.unclear_name(name).or_else(|| self.unmatched_node(name, is_host)) {
            Some(error) => Err(error.into()),
            None => Ok(()),
        }
    }

    /// Whether the options may describe a new host. Making one needs all hosts, for its model and for the types of its facts.
    fn needs_all_hosts(&self) -> bool {
        let (Some(name), Some(facts)) = (self.options.select.name(), &self.options.facts) else {
            return self.options.like.is_some();
        };
        let may_be_new =
            !self.options.overrides.is_empty() && is_fleet(facts) && !has_host(facts, name);
        self.options.like.is_some() || may_be_new
    }

    /// Returns an error for a glob that matches no sample, or a short name that fits several.
    fn unclear_name(&self, name: &str) -> Option<Diagnostic> {
        if Selection::is_glob(name) {
            let error =
                Diagnostic::error(SELECTION, format!("no host matches `{}`", one_line(name)));
            return Some(error.hint("`strata hosts` lists the names"));
        }
        let samples = self.kind.samples(self).unwrap_or_default();
        let labels: Vec<_> = samples.iter().map(|sample| sample.label.as_str()).collect();
        ambiguous_name(SELECTION, name, &labels).filter(|_| !self.options.has_overrides())
    }

    /// Returns an error if nothing describes the host of `--node`, which has neither facts nor a sample.
    fn unmatched_node(
        &self,
        name: &str,
        is_host: impl FnOnce(&[String]) -> bool,
    ) -> Option<Diagnostic> {
        // With `--fact`, the user describes a new host.
        let classified = self.options.classified.as_deref();
        if !self.options.overrides.is_empty()
            || classified.is_some_and(|files| has_host(files, name))
        {
            return None;
        }
        let (hosts, _) = self.read_hosts_quietly(None).ok()?;
        // In a site without facts, `--scope` takes the place of a facts file.
        if hosts.is_empty() && self.options.scope.is_some() {
            return None;
        }
        let mut known: Vec<_> = hosts.into_iter().filter_map(|host| host.name).collect();
        known.extend(classified.and_then(host_names).unwrap_or_default());
        let samples = self.kind.samples(self).ok()?;
        known.extend(
            samples
                .iter()
                .map(|sample| sample.label.as_str())
                .filter(|label| !label.contains(['=', ' ', ':']))
                .map(String::from),
        );
        if is_host(&known) {
            return None;
        }
        let message =
            format!("no facts, data file or node definition has the host `{}`", one_line(name));
        let hint = if known.is_empty() {
            "pass its facts with `--facts PATH` or `--fact NAME=VALUE`".to_owned()
        } else {
            nearest(name, &known)
        };
        let error = Diagnostic::error(SELECTION, message);
        Some(
            error
                .note("to describe a new host, add `--fact NAME=VALUE` or `--like HOST`")
                .hint(hint),
        )
    }
}

/// Returns the help for a name that is not among the known ones.
pub fn nearest(name: &str, known: &[String]) -> String {
    const MAX_LISTED: usize = 5;
    let names = || known.iter().map(String::as_str);
    // `wbe1` is near `web1.example.com` too.
    let by_start = || {
        let start =
            did_you_mean(name, names().filter_map(|candidate| candidate.split('.').next()))?;
        names().find(|candidate| candidate.split('.').next() == Some(start))
    };
    // The data may name a host only by its `hostname`, so suggest `web1` for `web1.example.com`.
    let short = names().find(|candidate| name.split('.').next() == Some(candidate));
    let nearest = short
        .or_else(|| did_you_mean(name, names()))
        .or_else(by_start)
        .or_else(|| names().find(|candidate| candidate.starts_with(name)));
    match nearest {
        Some(nearest) => format!("did you mean `{}`?", one_line(nearest)),
        None if known.len() <= MAX_LISTED => {
            one_line(&format!("the site has `{}`", known.join("`, `")))
        }
        None => "`strata hosts` lists the names".to_owned(),
    }
}
