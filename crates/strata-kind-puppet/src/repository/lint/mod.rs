//! Runs `strata lint` on one environment of a Hiera tree. The rules themselves are in [`crate::lint`].
//!
//! This file reads the hosts, chooses the files, and confirms the findings with the other hosts and environments.

mod environments;
mod fix;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{Files, OldAndNew};
use strata_hiera::{Dialect, Facts};
use strata_repository::lint::filter::Filter;
use strata_repository::lint::since::Baseline;
use strata_repository::lint::{
    Fixes, LintOptions, Linted, LintedHosts, check_staged, note_missing_hosts,
};
use strata_repository::{Repository, real};
use strata_secrets::HieraEyaml;
use strata_site::lint::{Report, Settings};

use super::modules::Modules;
use super::{PuppetSite, TreeSetup, Version, layout};
use crate::{Fleet, Site, samples};
use environments::{confirm_in, files_of, files_with_dead_data, unchecked_notice};

struct Linter<'a> {
    site: PuppetSite<'a>,
    options: &'a LintOptions,
    filter: Filter,
    hosts: LintedHosts,
    repository: Repository,
    settings: Settings,
    module_path: Vec<String>,
    /// The directory of the environment.
    home: PathBuf,
    /// The other environments. Their hosts are read on first use.
    others: Vec<(String, OnceLock<Vec<Facts>>)>,
    /// The notices about what this run leaves out, such as the other environments.
    notices: Vec<Diagnostic>,
}

type Checked = strata_repository::lint::Checked<Site>;

/// Checks one environment against its Puppet code and its hosts.
pub(super) fn lint(site: PuppetSite<'_>, options: &LintOptions) -> Result<Linted, Diagnostics> {
    let linter = Linter::new(site, options)?;
    let (fixes, Checked { site, sources, report, older }) = if options.makes_fixes() {
        fix::plan(&linter)?
    } else if options.staged {
        let check = |files| linter.check(&linter.version_of(files));
        (Fixes::default(), check_staged(&linter.repository, &linter.module_path, check)?)
    } else {
        (Fixes::default(), linter.check(site.version)?)
    };
    Ok(Linted {
        about: Fleet::ABOUT,
        sources,
        report,
        older,
        hosts: linter.hosts.checked().len(),
        config: linter.filter.configs.first().cloned(),
        repository: linter.repository,
        fixes,
        is_ordinary: Box::new(move |finding, names| site.has_ordinary_values(finding, names)),
    })
}

impl<'a> Linter<'a> {
    fn new(site: PuppetSite<'a>, options: &'a LintOptions) -> Result<Self, Diagnostics> {
        let trees = site.setup;
        let tree = site.version.tree(trees, None)?;
        layout::check_assumed(trees, [&tree])?;
        let layout = tree.layout();
        let configs = layout.environment.iter().chain(&layout.global).map(real).collect();
        let filter = Filter::new(&site, options, configs)?;
        let home = site.home()?;
        let repository = site.repository()?;
        if options.fix && !options.diff {
            repository.check_site_file(&home, &site.settings)?;
            if trees.is_a_guess() {
                let message = "`--fix` needs to know which hierarchy the hosts read";
                let hint = "if it is this one, run `strata init`; otherwise pass `--config`";
                return Err(Diagnostic::error("usage", message).hint(hint).into());
            }
        }
        let environment = tree.environment().filter(|_| trees.has_environments());
        let hosts = hosts(site, environment, options.catalogs || options.upgrade)?;

        let mut directories: Vec<_> = layout.module_path.iter().map(PathBuf::from).collect();
        directories.push(home.clone());
        let sparse = repository.sparse_notice(&directories).filter(|_| !options.staged);
        let mut settings = filter.settings(&site, options);
        settings.is_sparse = sparse.is_some();
        settings.is_fixing = options.makes_fixes();

        let mut others = layout::environments(trees)?;
        others.retain(|name| Some(name.as_str()) != tree.environment());
        let mut notices = Vec::from_iter(sparse);
        notices.extend(unchecked_notice(trees, &others, &filter.paths)?);
        let mut linter = Self {
            site,
            options,
            filter,
            hosts,
            repository,
            settings,
            module_path: layout.module_path.clone(),
            home: real(home),
            others: others.into_iter().map(|name| (name, OnceLock::new())).collect(),
            notices,
        };
        if let Some(name) = &options.since {
            let lint = |files: Arc<dyn Files>| {
                let hosts = linter.hosts.as_in(&*files, &site);
                linter.unfiltered(&linter.version_of(files), &hosts)
            };
            linter.filter.baseline =
                Some(Baseline::read(name, &linter.repository.root, &linter.module_path, lint)?);
        }
        Ok(linter)
    }

    /// Puts the installed modules beside the files of a revision, or the staged ones.
    fn version_of(&self, files: Arc<dyn Files>) -> Version {
        Version::of(Modules::new(self.site.setup).beside(files))
    }

    /// Lints the selected hosts, and keeps what also holds for the other hosts and environments.
    fn unfiltered(&self, version: &Version, hosts: &LintedHosts) -> Result<Checked, Diagnostics> {
        let trees = self.site.setup;
        if self.options.upgrade {
            return self.preview_upgrade(version);
        }
        let mut whole = if hosts.all.is_empty() && hosts.selected.is_some() {
            self.lint(self.open(trees, &[], version)?)
        } else {
            self.lint_hosts(trees, &hosts.all, version)?
        };
        self.confirm_in_others(&mut whole, version)?;
        let Some(selected) = &hosts.selected else { return Ok(whole) };
        let mut checked = self.lint_hosts(trees, selected, version)?;
        checked.confirm(&whole);
        Ok(checked)
    }

    fn open(
        &self,
        options: &TreeSetup,
        hosts: &[Facts],
        version: &Version,
    ) -> Result<Site, Diagnostics> {
        let mut tree = version.tree(options, None)?;
        if self.options.makes_fixes() {
            // Decrypt before a fix, because an encrypted value can look up the key that is about to be removed.
            tree = tree.with_decrypt(Arc::new(HieraEyaml::new()));
        }
        Ok(version.builder.site(tree, hosts))
    }

    fn lint_hosts(
        &self,
        trees: &TreeSetup,
        hosts: &Arc<[Facts]>,
        version: &Version,
    ) -> Result<Checked, Diagnostics> {
        let site = self.open(trees, hosts, version)?;
        if !self.options.catalogs {
            return Ok(self.lint(site));
        }
        let fleet = self.fleet(trees, hosts, version)?;
        Ok(checked(site.lint_with_catalogs(&fleet, &self.settings), site))
    }

    fn preview_upgrade(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let hosts = self.hosts.checked();
        let mut trees = self.site.setup.clone();
        trees.dialect = Some(Dialect::Puppet8);
        let new = self.fleet(&trees, hosts, version)?;
        trees.dialect = Some(Dialect::Puppet7);
        let old = self.fleet(&trees, hosts, version)?;
        let site = self.open(&trees, hosts, version)?;
        Ok(checked(site.lint_upgrade(OldAndNew { old: &old, new: &new }, &self.settings), site))
    }

    /// Makes the fleet whose catalogs are checked. Without `hosts`, it takes the working tree's list of hosts, or else samples.
    fn fleet(
        &self,
        trees: &TreeSetup,
        hosts: &Arc<[Facts]>,
        version: &Version,
    ) -> Result<Fleet, Diagnostics> {
        let tree = version.tree(trees, None)?;
        let hosts = if !hosts.is_empty() {
            hosts
        } else if self.site.has_host_list() {
            &self.site.hosts_of_samples(&self.site.samples()?)?
        } else {
            &self.site.hosts_of_samples(&samples::of_trees(std::slice::from_ref(&tree)))?
        };
        Ok(version.builder.fleet(tree, hosts).with_systems(&trees.systems))
    }

    fn lint(&self, site: Site) -> Checked {
        checked(site.lint(&self.settings), site)
    }

    /// Keeps a finding about dead data only if each other environment that reads its file agrees.
    ///
    /// Opening every environment takes long. So unless data is about to be removed, this assumes that no other
    /// environment reads the files inside this one's directory.
    fn confirm_in_others(
        &self,
        checked: &mut Checked,
        version: &Version,
    ) -> Result<(), Diagnostics> {
        for (name, hosts) in &self.others {
            let mut dead = files_with_dead_data(checked);
            dead.retain(|file| self.options.makes_fixes() || !file.starts_with(&self.home));
            if dead.is_empty() {
                break;
            }
            // Hosts that cannot be read count as none. That is safe: without hosts, a finding must hold for any host.
            let hosts = hosts
                .get_or_init(|| self.site.read_hosts_quietly(Some(name)).unwrap_or_default().0);
            let options = self.site.setup.in_environment(Some(name));
            let site = self.open(&options, hosts, version)?;
            if !files_of(&site).is_disjoint(&dead) {
                confirm_in(checked, &self.lint(site), name);
            }
        }
        Ok(())
    }

    fn check(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let mut checked = self.unfiltered(version, &self.hosts)?;
        checked.report.notices.extend(self.notices.iter().cloned());
        checked.report.notices.extend(checked.site.unfetched_facts());
        self.filter.apply(&mut checked, &self.repository);
        crate::lint::join_variables(&mut checked.report.findings);
        Ok(checked)
    }
}

fn checked(report: Report, site: Site) -> Checked {
    Checked { sources: Arc::clone(site.sources()), site, report, older: 0 }
}

/// Reads the hosts, and says what a run does without any. `takes_samples` is whether the run then compiles samples instead.
fn hosts(
    site: PuppetSite<'_>,
    environment: Option<&str>,
    takes_samples: bool,
) -> Result<LintedHosts, Diagnostics> {
    let hosts = site.read_hosts(environment)?;
    // Report an invalid list, even if this run does not need its hosts.
    site.host_list(site.version)?;
    let skips_hosts = hosts.is_empty() && !site.options.selects_hosts();
    if hosts.is_empty() && takes_samples {
        let message = "there are no facts, so the catalogs are those of samples";
        site.warn(site.samples_note(message)?.into());
    } else if skips_hosts && site.has_host_list() {
        let message = "the listed hosts have only some facts, so checks per host are skipped";
        let note = site.no_facts_note(message.to_owned())?;
        site.warn(note.hint("`strata lint --catalogs` compiles them").into());
    } else if skips_hosts {
        note_missing_hosts(&site, environment)?;
    }
    LintedHosts::among(hosts, &site)
}
