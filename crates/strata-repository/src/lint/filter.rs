//! Narrows the findings of any kind to those that the command line asks for: by rule, path, age and host.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity, SourceMap};
use strata_site::lint::{Rule, Settings, file_and_offset, has_rule, location, withhold};

use super::since::Baseline;
use super::{Checked, LintOptions};
use crate::{OpenSite, Repository, existing, real};

pub struct Filter {
    /// The rules that the options or the site file leave out.
    ignored: Vec<Rule>,
    /// The PATH arguments, resolved.
    pub paths: Vec<PathBuf>,
    /// The files that list the levels.
    pub configs: Vec<PathBuf>,
    pub baseline: Option<Baseline>,
    /// See [`LintOptions::excuses_older`].
    excuses_older: bool,
}

impl Filter {
    pub fn new(
        site: &OpenSite,
        options: &LintOptions,
        configs: Vec<PathBuf>,
    ) -> Result<Self, Diagnostics> {
        let paths = options.paths.iter().map(|path| existing(path)).collect::<Result<_, _>>()?;
        let mut ignored = options.ignore.clone();
        // `select` wins over the site file.
        if options.select.is_empty() {
            ignored.extend(&site.settings.lint.ignore);
        } else {
            ignored.extend(Rule::ALL.iter().filter(|rule| !options.select.contains(rule)));
        }
        Ok(Self { ignored, paths, configs, baseline: None, excuses_older: options.excuses_older })
    }

    /// Returns the settings for the rules. Some ignored rules still run, and [`Self::apply`] drops their findings:
    /// `syntax`, which tells of a broken hiera.yaml, and all rules if `unused-allow` is selected.
    pub fn settings(&self, site: &OpenSite, options: &LintOptions) -> Settings {
        let mut settings = site.settings.lint.clone();
        settings.has_all_environments = site.options.tree.has_environments();
        settings.select.clone_from(&options.select);
        settings.fixes_layers = true;
        settings.ignore.clear();
        if !options.select.contains(&Rule::UnusedAllow) {
            settings.ignore.extend(self.ignored.iter().filter(|rule| **rule != Rule::Syntax));
        }
        settings
    }

    /// Drops the unwanted findings, and the fixes of files outside the repository.
    pub fn apply<Site>(&self, checked: &mut Checked<Site>, repository: &Repository) {
        let Checked { sources, report, older, .. } = checked;
        let mut baseline = self.baseline.clone();
        report.findings.retain_mut(|finding| {
            let file = file_of(finding, sources);
            if finding.fix.is_some() && !real(&file).starts_with(&repository.root) {
                withhold(finding, "the file is outside the repository");
            }
            let is_old = baseline.as_mut().is_some_and(|baseline| baseline.take(finding, &file));
            // A broken hiera.yaml hides other findings, so no filter may hide it.
            let is_fatal = finding.severity == Severity::Error
                && (report.files == 0 || self.configs.contains(&real(&file)));
            let is_wanted = self.is_wanted(finding, &file);
            *older += usize::from(is_old && is_wanted && !is_fatal);
            if is_fatal && is_old && self.excuses_older {
                finding.severity = Severity::Warning;
                finding.notes.push("this error is not new, but it may hide others".to_owned());
            }
            is_fatal || !is_old && is_wanted
        });
        report.notices.extend(self.baseline.iter().filter_map(Baseline::notice));
    }

    fn is_wanted(&self, finding: &Diagnostic, file: &str) -> bool {
        // A link counts both where it is and where it leads.
        let is_named = || {
            let places =
                Path::new(file).ancestors().take_while(|place| place.file_name().is_some());
            places.map(real).any(|place| self.paths.iter().any(|path| place.starts_with(path)))
        };
        !has_rule(finding, &self.ignored)
            && (self.paths.is_empty() || file.is_empty() || is_named())
    }
}

impl<Site> Checked<Site> {
    /// Drops the findings that hold only because this run has left out some hosts, such as that of an unread file.
    pub fn confirm(&mut self, of_all_hosts: &Self) {
        self.confirm_fixes(of_all_hosts);
        let sources = &of_all_hosts.sources;
        let confirmed: HashSet<_> =
            of_all_hosts.report.findings.iter().map(|finding| identity(finding, sources)).collect();
        self.report.findings.retain(|finding| {
            // One host is enough to prove an error, so errors need no confirmation.
            confirmed.contains(&identity(finding, &self.sources))
                || finding.severity == Severity::Error
                || finding.code == Rule::FailingHost.code()
        });
    }

    /// Withholds the fixes that the run with all hosts does not have.
    pub(super) fn confirm_fixes(&mut self, of_all_hosts: &Self) {
        let Self { report, sources, .. } = of_all_hosts;
        let fixable = report.findings.iter().filter(|finding| finding.fix.is_some());
        let fixable: HashSet<_> = fixable.map(|finding| identity(finding, sources)).collect();
        for finding in &mut self.report.findings {
            if !fixable.contains(&identity(finding, &self.sources)) {
                withhold(finding, "it is not proved safe for the other hosts");
            }
        }
    }
}

/// Identifies a finding in two reports by its rule, its file and its offset.
fn identity(finding: &Diagnostic, sources: &SourceMap) -> (Code, Option<(String, usize)>) {
    (finding.code, file_and_offset(finding, sources))
}

/// Returns the name of a finding's file, which is empty if it has no location.
pub(super) fn file_of(finding: &Diagnostic, sources: &SourceMap) -> String {
    sources.file_at(location(finding).start).map_or_default(|file| file.name().to_owned())
}
