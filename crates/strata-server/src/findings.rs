//! The findings of `lint`, detached from the site that they were found in.

use std::collections::HashSet;

use strata_diagnostics::{
    Code, Diagnostic, Diagnostics, Format, Label, Report, Severity, SourceMap,
};
use strata_site::Location;
use strata_site::lint::Rule;

use crate::snapshot::Snapshot;

pub(crate) struct Finding {
    pub severity: Severity,
    pub code: Code,
    pub message: String,
    pub key: Option<String>,
    /// The primary location first, each with its label.
    pub places: Vec<(Location, String)>,
    pub notes: Vec<String>,
    pub hint: Option<String>,
    /// The record of `strata lint --format json`.
    pub json: String,
}

/// Lints each tree with its own hosts. Errors come first.
pub(crate) fn lint(Snapshot { checkout, .. }: &Snapshot) -> Vec<Finding> {
    let sites = match checkout.sites() {
        Ok(sites) => sites,
        Err(errors) => return Finding::of_report(&errors),
    };
    let mut all = Vec::new();
    for site in sites {
        let report = site.lint(&checkout.lint);
        let found = report.findings.iter().chain(report.notices.iter());
        all.extend(found.map(|it| Finding::new(it, site.sources())));
    }
    // Environments share the global layer and some modules.
    let mut seen = HashSet::new();
    all.retain(|finding| seen.insert(finding.json.clone()));
    all.sort_by_key(|finding| finding.severity);
    all
}

impl Finding {
    pub(crate) fn of_report(report: &Report) -> Vec<Self> {
        report.diagnostics().iter().map(|it| Self::new(it, report.sources())).collect()
    }

    pub(crate) fn new(diagnostic: &Diagnostic, sources: &SourceMap) -> Self {
        let place = |label: &Label| {
            Some((Location::at(label.span.start, sources)?, label.message.clone().into_owned()))
        };
        let mut json = String::new();
        Diagnostics::from(diagnostic.clone()).render(sources, Format::Json, false, &mut json);
        Self {
            severity: diagnostic.severity,
            code: diagnostic.code,
            message: diagnostic.message.clone(),
            key: diagnostic.path.clone(),
            places: diagnostic.primary.iter().chain(&diagnostic.labels).filter_map(place).collect(),
            notes: diagnostic.notes.clone(),
            hint: diagnostic.hint.clone(),
            json,
        }
    }

    /// A notice has no rule, and goes by its code.
    pub(crate) fn rule(&self) -> &'static str {
        Rule::ALL.iter().find(|rule| rule.code() == self.code).map_or(self.code, |rule| rule.name())
    }

    pub(crate) fn location(&self) -> Option<&Location> {
        self.places.first().map(|(location, _)| location)
    }

    pub(crate) fn record(&self) -> strata_value::Value {
        strata_value::json::parse(&self.json).expect("the renderer writes JSON")
    }
}
