//! Prepares a diff of two revisions, environments or hosts of a Hiera tree, which [`crate::diff`] then computes.
//!
//! It gives both sides the same hosts, and opens a [`Fleet`] for each. It also starts the [`Ledger`], which records
//! what was compared and what was left out.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_repository::diff::label_among;
use strata_repository::hosts::{RevisionHosts, environment_of};
use strata_repository::{DiffRequest, Sides, SiteDiff, real};
use strata_site::diff::{Gap, Ledger};
use strata_site::{DEFAULT_ENVIRONMENT, HostId, host_label};
use strata_value::Map;

use super::hosts::{ListPair, samples_of};
use super::modules::{Modules, on_control_branch};
use super::{PuppetSite, Version, layout, moved};
use crate::Fleet;
use crate::diff::gaps;
use crate::samples::unlisted;

/// The hosts of two revisions, in the same order.
struct PairedHosts {
    hosts: OldAndNew<Arc<[Facts]>>,
    /// The lists of hosts, if each side has its own.
    lists: Option<ListPair>,
    /// The saved facts, if each side has its own.
    saved: Option<RevisionHosts>,
}

impl PuppetSite<'_> {
    pub(super) fn compare_revisions(
        &self,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        // Each side gets the modules of its own Puppetfile, and their files are among the changes.
        let mut changes = (*sides.changes).clone();
        let versions =
            Version::pair(Modules::new(self.setup).beside_both(&sides.revisions, &mut changes));
        let PairedHosts { hosts, lists, saved } = self.pair_hosts(sides, versions.as_ref())?;
        let fleets_of = |hosts: &OldAndNew<Arc<[Facts]>>| -> Result<_, Diagnostics> {
            Ok(OldAndNew {
                old: versions.old.fleet(&versions.old.adapted_setup(self.setup), &hosts.old)?,
                new: versions.new.fleet(&versions.new.adapted_setup(self.setup), &hosts.new)?,
            }
            .map(|fleet| self.with_guesses(fleet)))
        };
        let mut fleets = fleets_of(&hosts)?;
        if lists.is_some() && !self.options.selects_hosts() {
            let further = self.unlisted_hosts(fleets.as_ref(), &changes.changed);
            if !further.is_empty() {
                let all =
                    hosts.as_ref().map(|listed| listed.iter().chain(&further).cloned().collect());
                fleets = fleets_of(&all)?;
            }
        }

        let mut ledger = Ledger::of_changes(&changes, &fleets.new.names())
            .only_at(request.paths)
            .for_gate(request.is_gate)
            .with_progress(request.progress);
        self.account_for_hosts(hosts.new.len(), lists, &mut ledger)?;
        if let Some(saved) = saved {
            saved.enter_in(&mut ledger, fleets.as_ref().map(Fleet::any));
        }
        self.account_for_host_files(sides, self.host_list_path(), &mut ledger)?;
        for (old, new) in fleets.old.trees().zip(fleets.new.trees()) {
            for item in moved::between(versions.as_ref(), OldAndNew { old, new }, self.setup) {
                ledger.add_gap(Gap::LAYOUT, item);
            }
        }
        // Both sides have the modules of the current branch, but r10k would give each its own.
        if sides.may_be_other_branch() {
            for line in fleets.iter().flat_map(Fleet::trees).flat_map(on_control_branch) {
                ledger.add_gap(gaps::PUPPETFILE, line);
            }
        }

        let mut diff = fleets.old.review(&fleets.new, ledger, request.wanted_keys());
        diff.about = Fleet::ABOUT;
        self.excuse_files_of_other_hosts(&mut diff)?;
        self.check_sides(fleets.as_ref())?;
        Ok(SiteDiff::of_fleets(diff, fleets.map(Arc::new)))
    }

    /// Compares two hosts, or else the selected hosts in two environments.
    pub(super) fn compare_between(
        &self,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        if let Some(pair) = request.pair {
            return self.compare_pair(pair, names, request);
        }
        let mut hosts: Arc<[_]> = self.read_hosts(self.own_environment())?.into();
        let samples = if hosts.is_empty() { self.samples()? } else { Vec::new() };
        let new_host = self.new_host(&hosts, &samples)?;
        if hosts.is_empty() {
            hosts = self.hosts_of_samples(&samples)?;
        }
        let hosts: Arc<[_]> = new_host.iter().chain(&*hosts).cloned().collect();
        // If neither name is a host, try them as environments. If both fail as such, the error is about hosts.
        if names.iter().all(|name| label_among(&hosts, name).is_none()) {
            let selected = match &new_host {
                Some(host) => [host.clone()].into(),
                None => self.selected(&hosts)?,
            };
            let OldAndNew { old, new } =
                names.map(|name| self.in_environment(name, &hosts, &selected));
            if old.is_ok() || new.is_ok() {
                let fleets =
                    OldAndNew { old: old?, new: new? }.map(|fleet| self.with_guesses(fleet));
                let ledger = Ledger::of_hosts(&fleets.new.names()).only_at(request.paths);
                let diff = fleets.old.compare(&fleets.new, ledger, request.wanted_keys(), None);
                self.check_sides(fleets.as_ref())?;
                return Ok(SiteDiff::of_fleets(diff, fleets.map(Arc::new)));
            }
        }
        self.compare_pair(&self.pair(names, &hosts, new_host.is_some())?, names, request)
    }

    fn compare_pair(
        &self,
        pair: &Arc<[Facts]>,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let fleet = self.with_guesses(self.version.fleet(self.setup, pair)?);
        let ids = OldAndNew { old: 0, new: 1 };
        let diff = fleet.diff_hosts(ids, request.wanted_keys(), request.paths);
        self.check_sides(OldAndNew::same(&fleet))?;
        Ok(SiteDiff::of_pair(diff, Arc::new(fleet), names))
    }

    fn with_guesses(&self, fleet: Fleet) -> Fleet {
        Fleet { guesses: self.settings.guesses().cloned(), ..fleet }
    }

    fn pair_hosts(
        &self,
        sides: &Sides,
        versions: OldAndNew<&Version>,
    ) -> Result<PairedHosts, Diagnostics> {
        if let Some(saved) = self.hosts_of_revisions(sides)? {
            return Ok(PairedHosts { hosts: saved.hosts.clone(), lists: None, saved: Some(saved) });
        }
        let site = self.hosts()?;
        let hosts = if !site.all.is_empty() || site.new.is_some() {
            self.selected_hosts()?
        } else if let Some(lists) = self.list_pair(versions)? {
            return Ok(PairedHosts { hosts: lists.hosts.clone(), lists: Some(lists), saved: None });
        } else {
            // The samples come from both sides, because a file that is gone has hosts too.
            self.selected_samples(&samples_of(&versions.into_array(), self.setup)?)?
        };
        Ok(PairedHosts { hosts: OldAndNew::same(hosts), lists: None, saved: None })
    }

    /// Makes up hosts for the parts of a change that no listed host has.
    fn unlisted_hosts(&self, fleets: OldAndNew<&Fleet>, changed: &[String]) -> Vec<Facts> {
        let names = fleets.new.names();
        let mut hosts = Vec::new();
        for (old, new) in fleets.old.parts.iter().zip(&fleets.new.parts) {
            let certnames: Vec<_> =
                new.ids.iter().map(|id| host_label(names[*id as usize])).collect();
            let sites = OldAndNew { old: &old.site, new: &new.site };
            for mut sample in unlisted::of_change(sites, &certnames, changed) {
                if self.setup.has_several_trees()
                    && let Some(name) = new.site.tree.environment()
                {
                    sample = sample.in_environment(name);
                }
                hosts.push(sample.host());
            }
        }
        hosts
    }

    /// Tells a ledger with this many hosts whether the site has more, and what the lists say about them.
    fn account_for_hosts(
        &self,
        count: usize,
        lists: Option<ListPair>,
        ledger: &mut Ledger<'_>,
    ) -> Result<(), Diagnostics> {
        let all = &self.hosts()?.all;
        if count < all.len() {
            ledger.leave_out_hosts();
        }
        if let Some(lists) = lists {
            lists.enter_in(ledger);
            // The lists' entries in the ledger cover all that `strata-hosts.yaml` changes, so the file itself needs no mention.
            if let Some(path) = self.host_list_path() {
                ledger.close_harmless(&real(path).slashed());
            }
        } else if all.is_empty() && self.has_host_list() {
            // The caller has chosen the hosts, from the list of the working tree.
            for id in 0..count as HostId {
                ledger.set_listed_facts(id, OldAndNew::from_fn(|_| Some(Map::default())));
            }
        }
        Ok(())
    }

    /// Checks the options against both sides, and takes the warnings of the new one.
    fn check_sides(&self, fleets: OldAndNew<&Fleet>) -> Result<(), Diagnostics> {
        layout::check_assumed(self.setup, fleets.old.trees().chain(fleets.new.trees()))?;
        self.add_warnings(fleets.new.warnings());
        if fleets.new.has_samples() {
            self.note_samples(fleets.new)?;
        }
        Ok(())
    }

    /// Puts the selected hosts into one environment. With one tree, the facts or the data must know it.
    fn in_environment(
        &self,
        name: &str,
        all: &[Facts],
        selected: &Arc<[Facts]>,
    ) -> Result<Fleet, Diagnostics> {
        let options = self.setup.in_environment(Some(name));
        let fleet = self.version.fleet(&options, selected)?;
        let is_of_hosts =
            name == DEFAULT_ENVIRONMENT || all.iter().any(|host| environment_of(host) == name);
        if options.has_environments() || is_of_hosts || fleet.has_environment_data() {
            return Ok(fleet);
        }
        let message = format!("the environment `{name}` has neither hosts nor data");
        let hint =
            "set `--environmentpath`; if environments are git branches, compare them as revisions";
        Err(Diagnostic::error("site-selection", message).hint(hint).into())
    }
}
