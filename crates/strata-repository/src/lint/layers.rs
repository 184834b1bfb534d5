//! Lints a site whose fleet is a table of layers.

use std::sync::Arc;

use crate::OpenSite;
use crate::{Repository, real};
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Files;
use strata_lookup::Facts;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::lint::{Report, Rule, Settings, withhold};

use super::filter::{Filter, confirm, confirm_fixes};
use super::since::Baseline;
use super::{Fixes, LintOptions, Linted, LintedHosts, check_staged, fix, note_missing_hosts};

/// Applies the rules of a kind to a fleet.
pub type Rules<'r> = &'r dyn Fn(&LayeredFleet, &Settings) -> Report;

pub(super) struct LayerLinter<'a> {
    pub site: &'a OpenSite,
    options: &'a LintOptions,
    rules: Rules<'a>,
    filter: Filter,
    settings: Settings,
    pub repository: Repository,
    hosts: LintedHosts,
    /// All hosts, if `--environment` keeps some out of `hosts`. A fix must be safe for them too.
    of_all_environments: Option<Vec<Facts>>,
    /// The reason why no finding of this run has a fix.
    doubt: Option<&'static str>,
}

/// The findings in one version of the files.
pub(super) struct CheckedLayers {
    /// If any finding has a fix, it has all hosts, also the unselected ones. Locations refer to its sources.
    pub fleet: LayeredFleet,
    pub report: Report,
    /// The number of findings that `--since` hides.
    older: usize,
}

pub fn lint(
    site: &OpenSite,
    options: &LintOptions,
    rules: Rules<'_>,
) -> Result<Linted, Diagnostics> {
    if options.upgrade {
        return Err(Diagnostic::error("usage", "`--upgrade` needs a Puppet environment").into());
    }
    let home = site.home()?;
    let mut inputs = site.description.inputs.clone();
    inputs.push(home.clone());
    let config = real(&inputs[0]);
    let filter = Filter::new(site, options, vec![config.clone()])?;
    let repository = site.repository()?;
    let hosts = LintedHosts::among(site.read_hosts(None)?, site)?;
    if hosts.all.is_empty() && hosts.selected.is_none() {
        note_missing_hosts(site, None)?;
    }

    let is_guessed = site.guess.is_some();
    let sparse = if options.staged { None } else { repository.sparse_notice(&inputs) };
    let doubt = if is_guessed {
        Some("Strata has only guessed which files are read together")
    } else if sparse.is_some() {
        Some("the sparse checkout leaves out files that may need it")
    } else if repository.check_site_file(&home, &site.settings).is_err() {
        Some("Strata has not read the site's own `strata.toml`, which may allow it")
    } else {
        None
    };
    let mut linter = LayerLinter {
        site,
        options,
        rules,
        settings: filter.settings(site, options),
        filter,
        repository,
        hosts,
        of_all_environments: site.kind().hosts_of_all_environments(site)?,
        doubt,
    };
    if let Some(name) = &options.since {
        let lint = |files: Arc<dyn Files>| {
            let CheckedLayers { fleet, report, .. } =
                linter.unfiltered(&files, &linter.hosts.as_in(&*files, site))?;
            Ok((report, Arc::clone(fleet.source_map())))
        };
        linter.filter.baseline = Some(Baseline::read(name, &linter.repository.root, &[], lint)?);
    }

    let is_fixing = options.fix || options.diff;
    let (fixes, CheckedLayers { fleet, mut report, older }) = if is_fixing && !options.staged {
        fix::plan_layers(&linter)?
    } else {
        (Fixes::default(), linter.check_chosen_files()?)
    };
    report.notices.extend(sparse);
    if is_fixing && is_guessed {
        advise_init(&mut report);
    }
    Ok(Linted {
        about: site.about(),
        sources: Arc::clone(fleet.source_map()),
        report,
        older,
        hosts: linter.hosts.checked().len(),
        config: Some(config),
        repository: linter.repository,
        fixes,
        // Layers are never quoted.
        is_ordinary: Box::new(|_, _| false),
    })
}

/// Says in the help of each finding how to get its fix, because the concise format has no notes.
fn advise_init(report: &mut Report) {
    for finding in &mut report.findings {
        if finding.code == Rule::Redundant.code() {
            let hint = "`--fix` leaves guessed files alone; run `strata init` to list them";
            finding.hint = Some(hint.to_owned());
        }
    }
}

impl LayerLinter<'_> {
    /// Checks the working tree, or the staged files.
    fn check_chosen_files(&self) -> Result<CheckedLayers, Diagnostics> {
        if !self.options.staged {
            return self.check(&self.site.working_tree());
        }
        check_staged(&self.repository, &[], |files| self.check(&files))
    }

    pub(super) fn check(&self, files: &Arc<dyn Files>) -> Result<CheckedLayers, Diagnostics> {
        let CheckedLayers { fleet, mut report, .. } = self.unfiltered(files, &self.hosts)?;
        if let Some(reason) = self.doubt {
            for finding in &mut report.findings {
                withhold(finding, reason);
            }
        }
        fix::withhold_outside(&mut report, fleet.source_map(), &self.repository);
        let older = self.filter.apply(&mut report, fleet.source_map());
        Ok(CheckedLayers { fleet, report, older })
    }

    /// Reads the hosts of [`CheckedLayers::fleet`] from other files.
    pub(super) fn read_all_hosts(
        &self,
        files: &Arc<dyn Files>,
    ) -> Result<LayeredFleet, Diagnostics> {
        let hosts = self.of_all_environments.as_deref().unwrap_or(&self.hosts.all);
        self.read(&crate::reading(files, &Arc::default()), hosts)
    }

    fn unfiltered(
        &self,
        files: &Arc<dyn Files>,
        hosts: &LintedHosts,
    ) -> Result<CheckedLayers, Diagnostics> {
        let reading = crate::reading(files, &Arc::default());
        let sources = &reading.sources;
        let mut fleet = self.read(&reading, &hosts.all)?;
        let mut report = self.lint(&fleet);
        if let Some(selected) = &hosts.selected {
            let mut of_selected = self.lint(&self.read(&reading, selected)?);
            confirm(&mut of_selected, sources, &report, sources);
            report = of_selected;
        }
        if let Some(all) = &self.of_all_environments
            && report.findings.iter().any(|finding| finding.fix.is_some())
        {
            fleet = self.read(&reading, all)?;
            confirm_fixes(&mut report, sources, &self.lint(&fleet), sources);
        }
        Ok(CheckedLayers { fleet, report, older: 0 })
    }

    fn read(&self, reading: &Reading, hosts: &[Facts]) -> Result<LayeredFleet, Diagnostics> {
        let site = self.site;
        // An older revision or the index may lack a host of the working tree.
        let mut hosts = hosts.to_vec();
        hosts.retain(|host| (site.description.checks.has_host_in)(site, host, &*reading.files));
        site.kind.layers(site, reading, &hosts.into())
    }

    fn lint(&self, fleet: &LayeredFleet) -> Report {
        (self.rules)(fleet, &self.settings)
    }
}
