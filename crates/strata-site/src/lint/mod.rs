//! Finds what is wrong in a site's data. Start with [`Site::lint`].
//!
//! A finding is a [`Diagnostic`] with the code of its [`Rule`]. Its `path` is the root key that it is
//! about, if any. A rule reports only what the files prove, and is silent about the unknown.

mod allow;
mod dead;
mod documents;
mod fix;
mod keys;
mod levels;
mod missing_value;
mod options;
mod overlap;
mod rule;
mod surprise;
mod tokens;
mod unreachable;
mod values;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, Span};
use strata_hiera::Layer;

use crate::data_file::span;
use crate::keys::IndexedKey;
use crate::{Site, parallel};
pub use fix::doubt::withhold;
pub use fix::{Change, changes};
pub use rule::Rule;

/// Selects the findings to report.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Settings {
    /// The rules that are switched off.
    pub ignore: Vec<Rule>,
    /// Keys that a rule leaves alone. For a finding that has no key, the glob matches its file.
    pub allow: Vec<(Rule, globset::GlobMatcher)>,
    /// The directory that the globs for files start in. It is empty for the working directory.
    pub directory: String,
    /// Whether the caller confirms each finding in all environments that read its file. Otherwise, a
    /// file outside the environment gets no fixes.
    pub has_all_environments: bool,
    /// Whether a sparse checkout leaves out files of the site. If so, only duplicate keys get fixes.
    pub is_sparse: bool,
}

/// The result of [`Site::lint`]. Locations refer to [`Site::sources`].
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Report {
    /// Sorted by file name and position.
    pub findings: Vec<Diagnostic>,
    /// Messages about things that could not be checked.
    pub notices: Diagnostics,
    /// The number of data files that were checked.
    pub files: usize,
}

impl Site {
    /// Checks the data against the hierarchy, the Puppet code and the hosts.
    pub fn lint(&self, settings: &Settings) -> Report {
        let mut report = Report::default();
        levels::check(self, &mut report);
        if self.hierarchy.invalid_layers.iter().all(Layer::is_module) {
            self.check_data(settings, &mut report);
        }
        let mut findings = std::mem::take(&mut report.findings);
        findings.retain(|finding| self.is_wanted(finding, settings));
        report.findings = allow::apply(self, settings, overlap::join(self, findings));
        for finding in &mut report.findings {
            fix::doubt::check(self, settings, finding);
        }
        self.secrets().hide_excerpts(&mut report.findings);
        report.findings.sort_by_cached_key(|finding| {
            let place = self.sources().resolve(location(finding));
            place.map(|(file, range)| (file.name().to_owned(), range.start))
        });
        report
    }

    /// Returns those findings of [`Self::lint`] that are in one data file.
    pub fn lint_file(&self, path: &str, settings: &Settings) -> Vec<Diagnostic> {
        let Some(file) = self.hierarchy.by_path.get(path) else { return Vec::new() };
        let base = self.hierarchy.files[*file].text.base();
        let mut findings = self.lint(settings).findings;
        findings.retain(|it| {
            self.sources().file_at(location(it).start).is_some_and(|it| it.base() == base)
        });
        findings
    }

    fn check_data(&self, settings: &Settings, report: &mut Report) {
        type Check<'c> = &'c (dyn Fn(&Site, &mut Report) + Sync);
        let checks: [Check<'_>; 6] = [
            &missing_value::check,
            &|site, report| keys::check(site, settings, report),
            &documents::check,
            &tokens::check,
            &options::check,
            &unreachable::check,
        ];
        let parts = parallel::map(&checks, |check| {
            let mut part = Report::default();
            check(self, &mut part);
            part
        });
        for part in parts {
            report.findings.extend(part.findings);
            report.notices.extend(part.notices);
        }
        report
            .findings
            .extend(parallel::map(&self.keys.all, |key| self.check_key(key)).into_iter().flatten());
        report.files = self.hierarchy.files_in_use().count();
    }

    fn check_key(&self, key: &IndexedKey) -> Vec<Diagnostic> {
        if let Some(finding) = tokens::too_many(self, key) {
            return vec![finding];
        }
        let inputs = self.inputs(key);
        let cohorts = self.cohorts(key, &inputs, []);
        let mut findings = values::check(self, key, &cohorts);
        findings.extend(dead::check(self, key, &cohorts));
        // A value that a merge drops is reported as that.
        if findings.iter().any(|finding| finding.code == Rule::MergeConflict.code()) {
            findings.retain(|finding| finding.code != Rule::NeverWins.code());
        }
        findings
    }

    /// In other people's modules, only errors are worth the user's time.
    fn is_wanted(&self, finding: &Diagnostic, settings: &Settings) -> bool {
        let file = self.sources().file_at(location(finding).start);
        let is_third_party = file.is_some_and(|file| self.is_third_party(file.name()));
        (finding.severity == Severity::Error || !is_third_party)
            && !settings.ignore.iter().any(|rule| rule.code() == finding.code)
    }

    /// Whether the data and options of a key's module are unknown.
    fn lacks_module_of(&self, key: &str) -> bool {
        key.split_once("::").is_some_and(|(module, _)| {
            self.lacks_module(module)
                || self
                    .hierarchy
                    .invalid_layers
                    .iter()
                    .any(|layer| matches!(layer, Layer::Module(name) if name == module))
        })
    }
}

fn location(finding: &Diagnostic) -> Span {
    finding.primary.as_ref().map_or(Span::NONE, |label| label.span)
}
