//! Narrows the list of sites by `--environment`, `--node`, `--where` and keys.
//!
//! Each name goes to the sites that have such a host. A name that no site has goes to the first one, which may
//! answer for any name, or else reports it.

use strata_diagnostics::{Diagnostic, Diagnostics, ambiguous_name, full_name};
use strata_lookup::Facts;
use strata_repository::diff::label_among;
use strata_repository::hosts::has_host;
use strata_repository::{OpenSite, Select, Settings};
use strata_site::{Sample, Selection, host_label, host_name};

use crate::find::is_meant;
use crate::{Options, Sites, Workspace};

impl Sites {
    /// Finds the selected sites that have one of some keys, or else the first.
    ///
    /// Scripts look up Puppet's keys for one host, and must not wait for a search. So that asks only the first site.
    pub fn with_keys(
        settings: &Settings,
        options: &Options,
        keys: &[String],
    ) -> Result<Self, Diagnostics> {
        let names = &options.select.names;
        let is_enough = |site: &OpenSite| {
            let is_of_class = site.about().has_classes && keys.iter().any(|key| key.contains("::"));
            options.facts.is_some() || is_of_class && !names.is_empty() && has_facts_of(site, names)
        };
        Self::all(settings, options, &is_enough)?.selected_by(options, keys)
    }

    pub(super) fn selected_by(
        mut self,
        given: &Options,
        keys: &[String],
    ) -> Result<Self, Diagnostics> {
        if let Some(name) = given.tree.environment.as_deref().filter(|_| self.selected.len() > 1) {
            self.keep(self.selected.iter().map(|site| site.takes_environment(name)).collect());
        }
        if given.select.is_given() && self.selected.len() > 1 {
            let hosts = self.hosts_with(keys, &given.select.names);
            let names = self.names_by_site(&given.select.names, &hosts)?;
            let mut are_selected = Vec::new();
            for ((site, names), hosts) in self.selected.iter_mut().zip(names).zip(&hosts) {
                let has_name = given.select.names.is_empty() || !names.is_empty();
                site.select(Select { names, ..given.select.clone() });
                are_selected.push(has_name && site.meets_condition(hosts));
            }
            self.keep(are_selected);
        }
        if !keys.is_empty() && self.selected.len() > 1 {
            self.keep(self.may_have_one_of(keys));
        }

        // The options that say how to read a site may have gone to one that is left out.
        let first = &mut self.selected[0];
        if !is_meant(first, given) {
            *first = first
                .with_all_of(&Options { select: first.given.select.clone(), ..given.clone() })?;
        }
        self.tell_guess();
        Ok(self)
    }

    /// If no site is wanted, the first one stays, and says why.
    fn keep(&mut self, mut are_wanted: Vec<bool>) {
        are_wanted[0] |= !are_wanted.contains(&true);
        let mut are_wanted = are_wanted.into_iter();
        self.left_out.extend(self.selected.extract_if(.., |_| are_wanted.next() == Some(false)));
    }

    /// Marks the sites that have one of the keys. If none has, the first one and those that fail must say why.
    fn may_have_one_of(&self, keys: &[String]) -> Vec<bool> {
        let have_one: Vec<_> = self.selected.iter().map(|site| site.has_one_of(keys)).collect();
        if have_one.contains(&true) {
            return have_one;
        }
        let mut may_have_one: Vec<_> = self.selected.iter().map(Workspace::has_failure).collect();
        may_have_one[0] = true;
        may_have_one
    }

    /// Lists the hosts or the samples of each site. A site that fails has none.
    fn hosts(&self) -> Vec<Vec<Facts>> {
        let of_site = |site: &Workspace| match site.read_hosts_quietly(None)?.0 {
            hosts if hosts.is_empty() => {
                Ok(site.kind().samples(site)?.iter().map(Sample::host).collect())
            }
            hosts => Ok::<_, Diagnostics>(hosts),
        };
        self.selected.iter().map(|site| of_site(site).unwrap_or_default()).collect()
    }

    /// Like [`Self::hosts`], but only the sites with one of the keys have any, if they have all the names.
    ///
    /// So `live` is the stack `shop:live` for `var.size`, even beside an environment `live`.
    fn hosts_with(&self, keys: &[String], names: &[String]) -> Vec<Vec<Facts>> {
        let all = self.hosts();
        if keys.is_empty() {
            return all;
        }
        let mut with_key = Vec::new();
        for (site, hosts) in self.selected.iter().zip(&all) {
            with_key.push(if site.has_one_of(keys) { hosts.clone() } else { Vec::new() });
        }
        let candidates = with_key.concat();
        if names.iter().all(|name| label_among(&candidates, name).is_some()) {
            with_key
        } else {
            all
        }
    }

    /// Hands each name or glob to the sites that have such a host.
    fn names_by_site(
        &self,
        wanted: &[String],
        hosts: &[Vec<Facts>],
    ) -> Result<Vec<Vec<String>>, Diagnostics> {
        let labels: Vec<Vec<&str>> = hosts
            .iter()
            .map(|all| all.iter().map(|host| host_label(host_name(host))).collect())
            .collect();
        let all_labels = labels.concat();
        let mut by_site = vec![Vec::new(); hosts.len()];
        for name in wanted {
            let mut full = full_name(host_label(name), all_labels.iter().copied());
            if self.selected[0].about().has_facts {
                // `db` is `db.example.com`, even beside a stack `infra/db`.
                full = full.or_else(|| full_name(name, labels[0].iter().copied()));
            }
            if full.is_none()
                && let Some(error) = ambiguous_name("site-selection", name, &all_labels)
            {
                return Err(error.into());
            }
            let pattern = [full.unwrap_or(name).to_owned()];
            let selection = Selection::new(&pattern, None, self.selected[0].sources())?;
            let has_it = |own: &[&str]| match full {
                Some(full) => own.contains(&full),
                None => selection.any_of_names(own, None, |_| None).is_ok(),
            };
            let owners: Vec<_> = (0..hosts.len()).filter(|at| has_it(&labels[*at])).collect();
            for at in if owners.is_empty() { vec![0] } else { owners } {
                by_site[at].push(name.clone());
            }
        }
        Ok(by_site)
    }

    /// Replaces the notes of several guesses with one line.
    fn tell_guess(&mut self) {
        let guesses: Vec<_> = self.selected.iter().filter_map(|site| site.guess.clone()).collect();
        if let [others @ .., last] = &guesses[..]
            && !others.is_empty()
        {
            let message =
                format!("guessed {}, and {last}; `strata init` saves this", others.join(", "));
            for site in &mut self.selected {
                site.leave_guess_to_others();
            }
            self.selected[0].add_warnings([Diagnostic::info("site-found", message).into()]);
        }
    }
}

impl Workspace {
    /// Opens the first site of a repository, or the one whose hosts have all these names.
    pub fn with_hosts(
        settings: &Settings,
        options: &Options,
        names: &[String],
    ) -> Result<Self, Diagnostics> {
        let is_enough = |site: &OpenSite| options.facts.is_some() || has_facts_of(site, names);
        let mut sites = Sites::all(settings, options, &is_enough)?;
        if sites.selected.len() > 1 {
            let by_site = sites.names_by_site(names, &sites.hosts())?;
            if let Some(at @ 1..) = by_site.iter().position(|own| own.len() == names.len()) {
                return sites.selected[at].with_all_of(options);
            }
        }
        Ok(sites.selected.swap_remove(0))
    }

    /// Whether a selected host has the root of one of some keys. A site that fails has none.
    pub fn has_one_of(&self, keys: &[String]) -> bool {
        // The question must leave no warning, and no hosts that later options would change.
        let Ok(fleet) = self.snapshot().fleet() else { return false };
        let mut keys = keys.iter().filter_map(|key| fleet.typed_key(key).ok());
        keys.any(|key| fleet.has_root_of(&key))
    }

    fn has_failure(&self) -> bool {
        let Ok(fleet) = self.snapshot().fleet() else { return true };
        (0..).zip(fleet.names()).any(|(host, _)| fleet.failure(host).is_some())
    }

    /// Opens this site again, with options that it must all take.
    fn with_all_of(&self, given: &Options) -> Result<Self, Diagnostics> {
        let mut given = given.clone();
        given.tree.kind = Some(self.kind_name());
        let mut site = Self::find(&self.settings, &given)?;
        site.label.clone_from(&self.label);
        site.shares_label = self.shares_label;
        Ok(site)
    }

    /// Whether a table of the user's own site file, such as `[[stack]]`, describes the site.
    pub(crate) fn is_listed_in_site_file(&self) -> bool {
        self.label.is_none() && self.guess.is_none() && !self.about().has_facts
    }

    /// With one Hiera tree, any name is an environment.
    fn takes_environment(&self, name: &str) -> bool {
        let takes_any =
            self.about().default_environment.is_some() && !self.options.tree.has_environments();
        self.given.tree.environment.is_some() && (takes_any || self.has_environment(name))
    }

    pub(crate) fn has_environment(&self, name: &str) -> bool {
        let is_host = || self.host_names().is_ok_and(|all| all.iter().any(|host| host == name));
        self.kind().environments(self).iter().any(|environment| environment == name)
            || !self.about().has_facts && is_host()
    }

    /// A condition that fails for some host counts as met, so that the site reports the error.
    fn meets_condition(&self, hosts: &[Facts]) -> bool {
        if self.options.select.condition.is_none() {
            return true;
        }
        let Ok(selection) = self.selection() else { return true };
        let names: Vec<_> = hosts.iter().map(host_name).collect();
        let facts = |at: usize| Some(hosts[at].clone());
        let environment = self.default_environment();
        if environment.is_none() && selection.require_environment(hosts.len(), facts).is_err() {
            return false;
        }
        let met = || selection.any_of_names(&names, environment, facts);
        selection.is_about(hosts) && !met().is_ok_and(|selected| selected.is_empty())
    }
}

fn has_facts_of(site: &OpenSite, names: &[String]) -> bool {
    names.iter().all(|name| site.facts_path().is_ok_and(|facts| has_host(&facts, name)))
}
