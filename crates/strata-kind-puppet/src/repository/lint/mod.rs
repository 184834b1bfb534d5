//! Lints one environment of a Hiera tree, and confirms its findings with the other hosts and environments.

mod environments;
mod fix;

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{Files, OldAndNew};
use strata_hiera::{Dialect, Facts};
use strata_repository::lint::filter::{Filter, confirm};
use strata_repository::lint::fix::withhold_outside;
use strata_repository::lint::since::Baseline;
use strata_repository::lint::{
    Fixes, LintOptions, Linted, LintedHosts, check_staged, note_missing_hosts,
};
use strata_repository::{Repository, real};
use strata_secrets::HieraEyaml;
use strata_site::lint::{self, Settings};

use super::modules::Modules;
use super::{PuppetSite, TreeSetup, Version, layout};
use crate::{Fleet, Site, samples};
use environments::{files_of, unchecked_notice};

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
    /// What no check of this run can see.
    notices: Vec<Diagnostic>,
}

/// The findings in one version of the files.
struct Checked {
    site: Site,
    report: lint::Report,
    /// The number of findings that `--since` hides.
    older: usize,
}

/// Checks one environment against its Puppet code and its hosts.
pub(super) fn lint(site: PuppetSite<'_>, options: &LintOptions) -> Result<Linted, Diagnostics> {
    let linter = Linter::new(site, options)?;
    let (fixes, Checked { site, report, older }) = if linter.is_fixing() {
        fix::plan(&linter)?
    } else {
        (Fixes::default(), linter.check_chosen_files()?)
    };
    Ok(Linted {
        about: Fleet::ABOUT,
        sources: Arc::clone(site.sources()),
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
                let error = Diagnostic::error(
                    "usage",
                    "`--fix` needs to know which hierarchy the hosts read",
                );
                return Err(error
                    .hint("if it is this one, run `strata init`; otherwise pass `--config`")
                    .into());
            }
        }
        let environment = tree.environment().filter(|_| trees.has_environments());
        let hosts = hosts(site, environment, options.catalogs || options.upgrade)?;

        let mut directories: Vec<_> = layout.module_path.iter().map(PathBuf::from).collect();
        directories.push(home.clone());
        let sparse = repository.sparse_notice(&directories).filter(|_| !options.staged);
        let mut settings = filter.settings(&site, options);
        settings.is_sparse = sparse.is_some();
        settings.is_fixing = options.fix || options.diff;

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
                let version = Version::of(Modules::new(site.setup).beside(files));
                let Checked { site, report, .. } = linter.unfiltered(&version, &hosts)?;
                Ok((report, Arc::clone(site.sources())))
            };
            linter.filter.baseline =
                Some(Baseline::read(name, &linter.repository.root, &linter.module_path, lint)?);
        }
        Ok(linter)
    }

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
        confirm(&mut checked.report, checked.site.sources(), &whole.report, whole.site.sources());
        Ok(checked)
    }

    fn open(
        &self,
        options: &TreeSetup,
        hosts: &[Facts],
        version: &Version,
    ) -> Result<Site, Diagnostics> {
        let mut tree = version.tree(options, None)?;
        if self.is_fixing() {
            // An encrypted value can look up the key that is about to be removed.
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
        Ok(Checked { report: site.lint_with_catalogs(&fleet, &self.settings), site, older: 0 })
    }

    fn preview_upgrade(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let hosts = self.hosts.checked();
        let mut trees = self.site.setup.clone();
        trees.dialect = Some(Dialect::Puppet8);
        let new = self.fleet(&trees, hosts, version)?;
        trees.dialect = Some(Dialect::Puppet7);
        let old = self.fleet(&trees, hosts, version)?;
        let site = self.open(&trees, hosts, version)?;
        Ok(Checked {
            report: site.lint_upgrade(OldAndNew { old: &old, new: &new }, &self.settings),
            site,
            older: 0,
        })
    }

    /// Without hosts, it has those of the working tree's list, or else the samples of that version.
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
        Checked { report: site.lint(&self.settings), site, older: 0 }
    }

    const fn is_fixing(&self) -> bool {
        self.options.fix || self.options.diff
    }

    /// Checks the working tree, or the staged files.
    fn check_chosen_files(&self) -> Result<Checked, Diagnostics> {
        if !self.options.staged {
            return self.check(self.site.version);
        }
        check_staged(&self.repository, &self.module_path, |files| {
            self.check(&Version::of(Modules::new(self.site.setup).beside(files)))
        })
    }

    /// Opening every environment takes long. So unless data is about to be removed, this takes the files
    /// inside the environment's directory as its own.
    fn confirm_in_others(
        &self,
        checked: &mut Checked,
        version: &Version,
    ) -> Result<(), Diagnostics> {
        for (name, hosts) in &self.others {
            let mut dead = checked.files_with_dead_data();
            dead.retain(|file| self.is_fixing() || !file.starts_with(&self.home));
            if dead.is_empty() {
                break;
            }
            // Without hosts, a finding must hold for any host.
            let hosts = hosts
                .get_or_init(|| self.site.read_hosts_quietly(Some(name)).unwrap_or_default().0);
            let options = self.site.setup.in_environment(Some(name));
            let site = self.open(&options, hosts, version)?;
            if !files_of(&site).is_disjoint(&dead) {
                checked.confirm_in(&self.lint(site), name);
            }
        }
        Ok(())
    }

    fn check(&self, version: &Version) -> Result<Checked, Diagnostics> {
        let Checked { site, mut report, .. } = self.unfiltered(version, &self.hosts)?;
        withhold_outside(&mut report, site.sources(), &self.repository);
        report.notices.extend(self.notices.iter().cloned());
        report.notices.extend(site.unfetched_facts());
        let older = self.filter.apply(&mut report, site.sources());
        crate::lint::join_variables(&mut report.findings);
        Ok(Checked { site, report, older })
    }
}

/// Reads the hosts, and says what a run does without any.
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
