//! Keeps the findings that the options ask for.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity, SourceMap};
use strata_site::lint::{self, Report, Rule, Settings};

use super::LintOptions;
use super::since::Baseline;
use crate::OpenSite;
use crate::{existing, real};

pub struct Filter {
    /// The rules that the options or the site file leave out.
    ignored: Vec<Rule>,
    /// The PATH arguments, resolved.
    pub paths: Vec<PathBuf>,
    /// The files that list the levels.
    pub configs: Vec<PathBuf>,
    pub baseline: Option<Baseline>,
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

    /// Some ignored rules still run: `syntax` for hiera.yaml, and all that `unused-allow` asks about.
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

    /// Returns the number of findings that `--since` hides.
    pub fn apply(&self, report: &mut Report, sources: &SourceMap) -> usize {
        let mut older = 0;
        let mut baseline = self.baseline.clone();
        report.findings.retain_mut(|finding| {
            let file = file_of(finding, sources);
            let is_old = baseline.as_mut().is_some_and(|baseline| baseline.take(finding, &file));
            // A broken hiera.yaml hides other findings, so no filter may hide it.
            let is_fatal = finding.severity == Severity::Error
                && (report.files == 0 || self.configs.contains(&real(&file)));
            let is_wanted = self.is_wanted(finding, &file);
            older += usize::from(is_old && is_wanted && !is_fatal);
            if is_fatal && is_old && self.excuses_older {
                finding.severity = Severity::Warning;
                finding.notes.push("this error is not new, but it may hide others".to_owned());
            }
            is_fatal || !is_old && is_wanted
        });
        report.notices.extend(self.baseline.iter().filter_map(Baseline::notice));
        older
    }

    fn is_wanted(&self, finding: &Diagnostic, file: &str) -> bool {
        // A link counts both where it is and where it leads.
        let is_named = || {
            let places =
                Path::new(file).ancestors().take_while(|place| place.file_name().is_some());
            places.map(real).any(|place| self.paths.iter().any(|path| place.starts_with(path)))
        };
        !self.ignored.iter().any(|rule| rule.code() == finding.code)
            && (self.paths.is_empty() || file.is_empty() || is_named())
    }
}

/// Drops the findings that hold only because hosts are left out, such as that of an unread file.
pub fn confirm(
    report: &mut Report,
    sources: &SourceMap,
    whole: &Report,
    whole_sources: &SourceMap,
) {
    confirm_fixes(report, sources, whole, whole_sources);
    let confirmed: HashSet<_> =
        whole.findings.iter().map(|finding| identity(finding, whole_sources)).collect();
    report.findings.retain(|finding| {
        // An error needs only one host.
        confirmed.contains(&identity(finding, sources))
            || finding.severity == Severity::Error
            || finding.code == Rule::FailingHost.code()
    });
}

/// Withholds the fixes that the report for all hosts does not have.
pub(super) fn confirm_fixes(
    report: &mut Report,
    sources: &SourceMap,
    whole: &Report,
    whole_sources: &SourceMap,
) {
    let fixable = whole.findings.iter().filter(|finding| finding.fix.is_some());
    let fixable: HashSet<_> = fixable.map(|finding| identity(finding, whole_sources)).collect();
    for finding in &mut report.findings {
        if !fixable.contains(&identity(finding, sources)) {
            lint::withhold(finding, "it is not proved safe for the other hosts");
        }
    }
}

/// Identifies a finding in two reports by its rule, its file and its offset.
fn identity(finding: &Diagnostic, sources: &SourceMap) -> (Code, Option<(String, usize)>) {
    let place = finding.primary.as_ref().and_then(|label| sources.resolve(label.span));
    (finding.code, place.map(|(file, range)| (file.name().to_owned(), range.start)))
}

/// Returns the name of a finding's file, which is empty if it has no location.
pub(super) fn file_of(finding: &Diagnostic, sources: &SourceMap) -> String {
    let file = finding.primary.as_ref().and_then(|label| sources.file_at(label.span.start));
    file.map_or_default(|file| file.name().to_owned())
}
