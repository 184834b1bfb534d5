//! What the lint of every kind of site shares: the rules, their settings, `allow` comments and fixes.
//!
//! A finding is a [`Diagnostic`] with the code of its [`Rule`]. Its `path` is the root key that it is
//! about, if any. A rule reports only what the files prove, and is silent about the unknown.

pub mod allow;
pub mod dead;
pub mod fix;
mod rule;

use std::fmt::Display;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, Span};

pub use allow::Joined;
pub use fix::{Change, withhold};
pub use rule::Rule;

/// Selects the findings to report.
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct Settings {
    /// The rules that are switched off.
    pub ignore: Vec<Rule>,
    /// The rules that the user has asked for by name. Stacks report `redundant` only if it is one.
    pub select: Vec<Rule>,
    /// Whether the findings of a [`LayeredFleet`](crate::layers::LayeredFleet) get fixes. A Hiera tree always has them.
    pub fixes_layers: bool,
    /// Keys that a rule leaves alone. For a finding that has no key, the glob matches its file.
    pub allow: Vec<(Rule, globset::GlobMatcher)>,
    /// The directory that the globs for files start in. It is empty for the working directory.
    pub directory: String,
    /// Whether the caller confirms each finding in all environments that read its file. Otherwise, a
    /// file outside the environment gets no fixes.
    pub has_all_environments: bool,
    /// Whether a sparse checkout leaves out files of the site. If so, only duplicate keys get fixes.
    pub is_sparse: bool,
    /// Whether the caller applies all fixes, and has let the tree decrypt values to search them for tokens.
    pub is_fixing: bool,
    /// Guesses which values are secrets. No finding quotes such a value.
    pub secrets: Option<crate::secrets::Secrets>,
}

/// The result of checking a site. Locations refer to its sources.
#[derive(Debug, Default)]
pub struct Report {
    /// Sorted by file name and position.
    pub findings: Vec<Diagnostic>,
    /// Messages about things that could not be checked.
    pub notices: Diagnostics,
    /// The number of data files that were checked.
    pub files: usize,
    /// The number of root keys in the site's own data files. A key counts in each file that has it.
    pub values: usize,
    /// The number of those that were checked against the type of a parameter or a call.
    pub typed_values: usize,
    /// Whether the site needs modules that are not installed.
    pub lacks_modules: bool,
    /// The number of hosts whose catalogs were evaluated, if that was asked for.
    pub catalogs: Option<usize>,
    /// For an upgrade, the hosts by what it does to them, in words such as "would fail".
    pub hosts_by_verdict: Vec<(&'static str, Vec<String>)>,
}

impl Report {
    pub fn sort(&mut self, sources: &SourceMap) {
        self.findings.sort_by_cached_key(|finding| file_and_offset(finding, sources));
    }

    pub fn append(&mut self, other: Self) {
        self.findings.extend(other.findings);
        self.notices.extend(other.notices);
    }
}

/// Returns the span at which a finding is shown.
pub fn location(finding: &Diagnostic) -> Span {
    finding.primary.as_ref().map_or(Span::NONE, |label| label.span)
}

/// Returns the name of a finding's file, and its byte offset there.
pub fn file_and_offset(finding: &Diagnostic, sources: &SourceMap) -> Option<(String, usize)> {
    let (file, range) = sources.resolve(location(finding))?;
    Some((file.name().to_owned(), range.start))
}

/// Whether a finding is of one of the rules.
pub fn has_rule(finding: &Diagnostic, rules: &[Rule]) -> bool {
    rules.iter().any(|rule| rule.code() == finding.code)
}

/// Makes the hint that suggests a `close` name, if there is one.
pub fn did_you_mean_or(close: Option<impl Display>, otherwise: &str) -> String {
    close.map_or_else(|| otherwise.to_owned(), |close| format!("did you mean `{close}`?"))
}
