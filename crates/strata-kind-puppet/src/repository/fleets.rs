//! Opens the trees and the fleets of the working tree, for commands, the explorer and the editor.
//!
//! A *quiet* method adds no warnings to the site.

use std::borrow::Cow;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_hiera::{Dialect, Facts, Tree};
use strata_repository::lint::{LintOptions, Linted};
use strata_site::host_name;

use super::{Index, PuppetSite, Version, layout};
use crate::{Fleet, Site};

impl<'s> PuppetSite<'s> {
    /// Opens the tree of one host. It has no key to decrypt with.
    pub fn tree(&self, host: &Facts) -> Result<Tree, Diagnostics> {
        let tree = self.quiet_tree(host)?;
        self.note_relocation([&tree]);
        Ok(tree)
    }

    /// Returns a fleet of one host, which can mark the secrets in the results of [`Self::tree`].
    ///
    /// Call it before the lookups, so that they find the same version of each file.
    pub fn fleet_of_one(&self, host: &Facts) -> Result<Fleet, Diagnostics> {
        Ok(self.version.builder.fleet_of_one(self.quiet_tree(host)?, host.clone()))
    }

    /// Like [`Self::fleet_of_one`], but [only for the host's catalog](crate::Builder::fleet_for_catalog).
    pub fn fleet_for_catalog(&self, host: &Facts) -> Result<Fleet, Diagnostics> {
        let fleet = self.version.builder.fleet_for_catalog(self.quiet_tree(host)?, host.clone());
        Ok(fleet.with_systems(&self.setup.systems))
    }

    /// Returns the selected hosts with their trees. If the site has no facts, they are [samples](crate::samples).
    pub fn fleet(&self) -> Result<Arc<Fleet>, Diagnostics> {
        if let Some(fleet) = self.state.fleet.get() {
            return Ok(Arc::clone(fleet));
        }
        let fleet = self.noted_fleet(&self.selected_hosts()?)?;
        Ok(Arc::clone(self.state.fleet.get_or_init(|| Arc::new(fleet))))
    }

    /// Like [`Self::fleet`], but instead of samples it has one host without facts.
    pub fn fleet_or_stand_in(&self) -> Result<Arc<Fleet>, Diagnostics> {
        if !self.hosts()?.all.is_empty() {
            return self.fleet();
        }
        let mut host = Facts::default();
        host.name = self.options.select.name().map(str::to_owned);
        Ok(Arc::new(self.checked_fleet(&[host].into())?))
    }

    /// Returns the tree of one environment with its code and its hosts, as `lint` sees it.
    pub fn index(&self) -> Result<&'s Site, Diagnostics> {
        if let Some(index) = self.state.index.get() {
            return Ok(&index.site);
        }
        let tree = self.version.tree(self.setup, None)?;
        let environment = tree.environment().filter(|_| self.setup.has_environments());
        let (hosts, _) = self.read_hosts_quietly(environment)?;
        let index = || {
            Arc::new(Index { site: self.version.builder.site(tree, &hosts), hosts: hosts.into() })
        };
        Ok(&self.state.index.get_or_init(index).site)
    }

    /// Returns a fleet of any hosts, without warnings.
    pub fn quiet_fleet(&self, hosts: &Arc<[Facts]>) -> Result<Fleet, Diagnostics> {
        self.version.fleet(self.setup, hosts)
    }

    /// Returns a fleet of one host, as if it were in another environment.
    pub fn fleet_in(&self, environment: &str, host: Facts) -> Result<Fleet, Diagnostics> {
        let tree = self.version.tree(&self.setup.in_environment(Some(environment)), None)?;
        Ok(self.version.builder.fleet_of_one(tree, host))
    }

    /// Lints one of several environments, as `--environment` would.
    pub fn lint_environment(&self, name: &str) -> Result<Linted, Diagnostics> {
        let setup = &self.setup.in_environment(Some(name));
        super::lint::lint(PuppetSite { setup, ..*self }, &LintOptions::default())
    }

    fn quiet_tree(&self, host: &Facts) -> Result<Tree, Diagnostics> {
        self.check_environment_of(host)?;
        let mut options = Cow::Borrowed(self.setup);
        // Puppet 8 fails on an undefined variable. Without facts, those are normal, so a guessed Puppet 8 becomes 7.
        if options.dialect.is_none()
            && options.dialect() == Dialect::Puppet8
            && self.lacks_facts()
            && !host.is_sample()
        {
            options.to_mut().dialect = Some(Dialect::Puppet7);
        }
        let mut tree = self.version.tree(&options, host.environment.as_deref())?;
        // A host of a site must get what it gets in the fleet. Outside a checkout and without
        // any facts, a lookup takes `datadir` as Puppet does, and warns if it is missing.
        let has_facts =
            !host.values.is_empty() || self.facts_path().is_ok_and(|path| path.exists());
        if has_facts || self.setup.is_found_in_checkout() {
            tree = tree.in_checkout();
        }
        layout::check_assumed(self.setup, [&tree])?;
        Ok(tree)
    }

    /// Fails if the host's facts choose an environment that is missing, such as a deleted branch.
    fn check_environment_of(&self, host: &Facts) -> Result<(), Diagnostics> {
        let Some(name) = &host.environment else { return Ok(()) };
        if !self.setup.has_several_trees() {
            return Ok(());
        }
        layout::check_environment(self.setup, name).map_err(|errors| {
            let note = format!("the name comes from the facts of `{}`", host_name(host));
            let hint = "choose another environment with `--environment`";
            errors.into_iter().map(|error| error.note(&note).hint(hint)).collect()
        })
    }

    /// Says so if a tree reads its data from the checkout instead of the `datadir` that it names.
    fn note_relocation<'t>(&self, trees: impl IntoIterator<Item = &'t Tree>) {
        if let Some(note) = trees.into_iter().find_map(Tree::relocation_note)
            && self.setup.datadir.is_none()
        {
            self.warn(note.into());
        }
    }

    /// Derives the fleet from the previous one, if only facts have changed.
    fn updated_fleet(&self, hosts: &Arc<[Facts]>) -> Option<Fleet> {
        let Version { files, store, .. } = self.version;
        let has_environments = self.setup.has_several_trees();
        self.state.fleet_of_old_hosts.as_ref()?.with_hosts(hosts, has_environments, files, store)
    }

    /// Like [`Self::checked_fleet`], with a note if the hosts are samples.
    pub(crate) fn noted_fleet(&self, hosts: &Arc<[Facts]>) -> Result<Fleet, Diagnostics> {
        let fleet = self.checked_fleet(hosts)?;
        self.note_samples(&fleet)?;
        Ok(fleet)
    }

    /// Opens a fleet, checks the options against it, and adds its warnings to the site.
    fn checked_fleet(&self, hosts: &Arc<[Facts]>) -> Result<Fleet, Diagnostics> {
        let fleet = match self.updated_fleet(hosts) {
            Some(fleet) => fleet,
            None => self.version.fleet(self.setup, hosts)?,
        };
        layout::check_assumed(self.setup, fleet.trees())?;
        self.note_relocation(fleet.trees());
        self.add_warnings(fleet.warnings());
        Ok(fleet)
    }
}
