//! Lints one state of the files, and keeps the findings that the arguments ask for.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap};
use strata_files::{Disk, Files};
use strata_hiera::{Facts, Tree};
use strata_site::Site;
use strata_site::lint::{self, Rule, Settings};

use super::Args;
use super::since::Baseline;
use crate::fleet::NO_FACTS;
use crate::report::Report;
use crate::repository::{Repository, existing, real};
use crate::{site, tree};

pub(super) struct Linter<'a> {
    pub(super) args: &'a Args,
    pub(super) hosts: Vec<Facts>,
    /// The hosts of `--node` and `--where`.
    pub(super) selected: Option<Vec<Facts>>,
    pub(super) repository: Repository,
    settings: Settings,
    /// The PATH arguments, resolved.
    paths: Vec<PathBuf>,
    /// The hiera.yaml of the environment and of the global layer.
    pub(super) configs: Vec<PathBuf>,
    baseline: Option<Baseline>,
}

pub(super) struct Checked {
    pub(super) site: Site,
    pub(super) report: lint::Report,
}

impl<'a> Linter<'a> {
    pub(super) fn new(
        args: &'a Args,
        site: &site::Site,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let tree = tree::open(&args.fleet.tree, None, Arc::new(Disk::unconfined()))?;
        tree::check_assumed(&args.fleet.tree, [&tree])?;
        let paths = args.paths.iter().map(|path| existing(path)).collect::<Result<_, _>>()?;
        let layout = tree.layout();
        let configs: Vec<_> = layout.environment.iter().chain(&layout.global).cloned().collect();
        let home = &tree::home(&args.fleet.tree)?;
        let repository = Repository::around(home, site)?;
        if args.fix && !args.diff {
            repository.check_site_file(home, site)?;
        }
        let hosts = hosts(args, &tree, report, sources)?;
        let selected =
            args.fleet.select.is_given().then(|| args.fleet.selected(hosts.clone(), sources));
        let settings = settings(args, site);
        let linter = Self {
            args,
            hosts,
            selected: selected.transpose()?,
            repository,
            settings,
            paths,
            configs: configs.iter().map(real).collect(),
            baseline: None,
        };
        let baseline =
            args.since.as_ref().map(|name| Baseline::read(name, &linter, &layout.module_path));
        Ok(Self { baseline: baseline.transpose()?, ..linter })
    }

    pub(super) fn unfiltered(&self, files: Arc<dyn Files>) -> Result<Checked, Diagnostics> {
        let lint = |hosts: &[Facts], files| {
            let site = Site::new(tree::open(&self.args.fleet.tree, None, files)?, hosts);
            Ok(Checked { report: site.lint(&self.settings), site })
        };
        let Some(selected) = &self.selected else { return lint(&self.hosts, files) };
        let (mut checked, whole) = (lint(selected, Arc::clone(&files))?, lint(&self.hosts, files)?);
        checked.confirm(&whole);
        Ok(checked)
    }

    pub(super) fn check(&self, files: Arc<dyn Files>) -> Result<Checked, Diagnostics> {
        let Checked { site, mut report } = self.unfiltered(files)?;
        let mut baseline = self.baseline.clone();
        report.findings.retain_mut(|finding| {
            let file = file_of(finding, &site);
            if finding.fix.is_some() && !real(&file).starts_with(&self.repository.root) {
                finding.fix = None;
            }
            let is_old = baseline.as_mut().is_some_and(|baseline| baseline.take(finding, &file));
            // A broken hiera.yaml hides other findings, so no filter may hide it.
            let is_fatal = finding.severity == Severity::Error
                && (report.files == 0 || self.configs.contains(&real(&file)));
            is_fatal || !is_old && self.is_wanted(finding, &file)
        });
        Ok(Checked { site, report })
    }

    fn is_wanted(&self, finding: &Diagnostic, file: &str) -> bool {
        // A link counts both where it is and where it leads.
        let is_named = || {
            let places =
                Path::new(file).ancestors().take_while(|place| place.file_name().is_some());
            places.map(real).any(|place| self.paths.iter().any(|path| place.starts_with(path)))
        };
        !self.args.ignore.iter().any(|rule| rule.code() == finding.code)
            && (self.paths.is_empty() || file.is_empty() || is_named())
    }
}

impl Checked {
    /// Drops the findings that hold only because hosts are left out, such as that of an unread file.
    fn confirm(&mut self, whole: &Self) {
        let identity = |finding: &Diagnostic, site: &Site| {
            let place = finding.primary.as_ref().and_then(|it| site.sources().resolve(it.span));
            (finding.code, place.map(|(file, range)| (file.name().to_owned(), range.start)))
        };
        let findings = whole.report.findings.iter();
        let has_fix: HashMap<_, _> =
            findings.map(|it| (identity(it, &whole.site), it.fix.is_some())).collect();
        self.report.findings.retain_mut(|finding| {
            let has_fix = has_fix.get(&identity(finding, &self.site));
            finding.fix.take_if(|_| has_fix != Some(&true));
            // An error needs only one host.
            has_fix.is_some() || finding.severity == Severity::Error
        });
    }
}

fn hosts(
    args: &Args,
    tree: &Tree,
    report: &Report,
    sources: &SourceMap,
) -> Result<Vec<Facts>, Diagnostics> {
    let environment = tree.environment().filter(|_| args.fleet.tree.has_environments());
    let hosts = args.fleet.read_hosts(environment, report, sources)?;
    if hosts.is_empty() && args.fleet.select.is_given() {
        return Err(args.fleet.no_hosts()?.into());
    } else if hosts.is_empty() {
        let of = environment.map(|name| format!(" for `{name}`")).unwrap_or_default();
        let note =
            Diagnostic::info(NO_FACTS, format!("no facts{of}, so checks per host are skipped"))
                .note("if a host is left out, the data that only it reads looks unused")
                .hint(args.fleet.facts_hint()?);
        report.show(&note.into(), sources);
    }
    Ok(hosts)
}

/// Some ignored rules still run: `syntax` for hiera.yaml, and all that `unused-allow` asks about.
fn settings(args: &Args, site: &site::Site) -> Settings {
    let mut settings = site.lint.clone();
    settings.ignore.clear();
    if !args.select.contains(&Rule::UnusedAllow) {
        settings.ignore.extend(args.ignore.iter().filter(|rule| **rule != Rule::Syntax));
    }
    settings
}

/// Returns the name of a finding's file, which is empty if it has no location.
pub(super) fn file_of(finding: &Diagnostic, site: &Site) -> String {
    let file = finding.primary.as_ref().and_then(|label| site.sources().file_at(label.span.start));
    file.map(|file| file.name().to_owned()).unwrap_or_default()
}
