//! Runs `strata lint` for each kind whose fleet is a table of layers, which is all but Puppet.
//!
//! The kind supplies the [`Rules`]. This file reads the hosts, chooses the files, and handles `--since` and `--fix`.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Files;
use strata_lookup::Facts;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::lint::{Change, Report, Rule, Settings, withhold};

use super::filter::Filter;
use super::fix::{self, Drafts};
use super::mentions::Mentions;
use super::since::Baseline;
use super::{Checked, Fixes, LintOptions, Linted, LintedHosts, check_staged, note_missing_hosts};
use crate::{OpenSite, Repository, real};

/// Applies the rules of a kind to a fleet.
pub type Rules<'r> = &'r dyn Fn(&LayeredFleet, &Settings) -> Report;

struct LayerLinter<'a> {
    site: &'a OpenSite,
    rules: Rules<'a>,
    filter: Filter,
    settings: Settings,
    repository: Repository,
    hosts: LintedHosts,
    /// All hosts, if `--environment` keeps some out of `hosts`. A fix must be safe for them too.
    of_all_environments: Option<Vec<Facts>>,
    /// The reason why no finding of this run has a fix.
    doubt: Option<&'static str>,
}

/// If any finding has a fix, the fleet has all hosts, also the unselected ones.
type CheckedLayers = Checked<LayeredFleet>;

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
        rules,
        settings: filter.settings(site, options),
        filter,
        repository,
        hosts,
        of_all_environments: site.kind().hosts_of_all_environments(site)?,
        doubt,
    };
    if let Some(name) = &options.since {
        let lint =
            |files: Arc<dyn Files>| linter.unfiltered(&files, &linter.hosts.as_in(&*files, site));
        linter.filter.baseline = Some(Baseline::read(name, &linter.repository.root, &[], lint)?);
    }

    let (fixes, Checked { sources, mut report, older, .. }) = if options.staged {
        (Fixes::default(), check_staged(&linter.repository, &[], |files| linter.check(&files))?)
    } else if options.makes_fixes() {
        linter.fix()?
    } else {
        (Fixes::default(), linter.check(&site.working_tree())?)
    };
    report.notices.extend(sparse);
    if options.makes_fixes() && is_guessed {
        advise_init(&mut report);
    }
    Ok(Linted {
        about: site.about(),
        sources,
        report,
        older,
        hosts: linter.hosts.checked().len(),
        config: Some(config),
        repository: linter.repository,
        fixes,
        // A report never quotes the values of layers, so none counts as ordinary.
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
    /// Fixes the layers in memory, and returns the findings that remain.
    fn fix(&self) -> Result<(Fixes, CheckedLayers), Diagnostics> {
        let drafts = Drafts::of(self.site.working_tree());
        let files: Arc<dyn Files> = drafts.clone();
        let mut checked = self.check(&files)?;
        let mut read: BTreeSet<_> = checked.site.by_file.keys().map(real).collect();
        read.extend(checked.sources.names().into_iter().map(real));
        let is_own_code = self.site.description.checks.is_own_code;
        let is_own = |path: &Path| read.contains(path) || is_own_code(path);
        let mentions = Mentions::new(self.site, &self.repository, &is_own);
        let changes_of = |Checked { site: fleet, report, .. }: &CheckedLayers| {
            fleet.changes(&report.findings, &|changes| self.read_all_hosts(&files, changes))
        };
        let planned =
            fix::in_rounds(&drafts, &mut checked, mentions, changes_of, |_| self.check(&files))?;
        Ok((Fixes { has_hcl: checked.site.table.rules.has_hcl_layers, ..planned }, checked))
    }

    /// Reads all hosts as if the files had some changes, to prove that those change no value.
    fn read_all_hosts(&self, files: &Arc<dyn Files>, changes: &[&Change]) -> Option<LayeredFleet> {
        let trial = Drafts::of(Arc::clone(files));
        for change in changes {
            trial.read(&change.path, u64::MAX).ok()??;
            trial.apply(change);
        }
        let trial: Arc<dyn Files> = trial;
        let hosts = self.of_all_environments.as_deref().unwrap_or(&self.hosts.all);
        self.read(&crate::reading(&trial, &Arc::default()), hosts).ok()
    }

    fn check(&self, files: &Arc<dyn Files>) -> Result<CheckedLayers, Diagnostics> {
        let mut checked = self.unfiltered(files, &self.hosts)?;
        if let Some(reason) = self.doubt {
            for finding in &mut checked.report.findings {
                withhold(finding, reason);
            }
        }
        self.filter.apply(&mut checked, &self.repository);
        Ok(checked)
    }

    /// Lints the selected hosts, and keeps the findings and fixes that also hold for the other hosts.
    fn unfiltered(
        &self,
        files: &Arc<dyn Files>,
        hosts: &LintedHosts,
    ) -> Result<CheckedLayers, Diagnostics> {
        let reading = crate::reading(files, &Arc::default());
        let mut checked = self.lint(&reading, &hosts.all)?;
        if let Some(selected) = &hosts.selected {
            let mut of_selected = self.lint(&reading, selected)?;
            of_selected.confirm(&checked);
            checked.report = of_selected.report;
        }
        if let Some(all) = &self.of_all_environments
            && checked.report.findings.iter().any(|finding| finding.fix.is_some())
        {
            let of_all = self.lint(&reading, all)?;
            checked.confirm_fixes(&of_all);
            checked.site = of_all.site;
        }
        Ok(checked)
    }

    fn read(&self, reading: &Reading, hosts: &[Facts]) -> Result<LayeredFleet, Diagnostics> {
        let site = self.site;
        // An older revision or the index may lack a host of the working tree.
        let mut hosts = hosts.to_vec();
        hosts.retain(|host| (site.description.checks.has_host_in)(site, host, &*reading.files));
        site.kind.layers(site, reading, &hosts.into())
    }

    fn lint(&self, reading: &Reading, hosts: &[Facts]) -> Result<CheckedLayers, Diagnostics> {
        let fleet = self.read(reading, hosts)?;
        let report = (self.rules)(&fleet, &self.settings);
        Ok(Checked { sources: Arc::clone(fleet.source_map()), site: fleet, report, older: 0 })
    }
}
