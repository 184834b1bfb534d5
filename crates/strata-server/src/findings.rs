//! The findings of `lint`, detached from the site that they were found in.

use std::collections::{BTreeMap, HashSet};

use strata_diagnostics::{Diagnostic, Diagnostics, Format, Report, Severity, SourceMap, count};
use strata_repository::lint::Linted;
use strata_site::lint::Rule;
use strata_site::{Line, Location};

use crate::Checkout;
use crate::problem::Problem;

pub(crate) struct Finding {
    pub severity: Severity,
    /// The name of its rule. A notice has no rule, and goes by its code.
    pub rule: &'static str,
    pub message: String,
    pub key: Option<String>,
    /// The primary location first, each with its label.
    pub locations: Vec<(Location, String)>,
    /// The line of the primary location, without its values.
    pub line: Option<Line>,
    pub notes: Vec<String>,
    pub hint: Option<String>,
    /// The record of `strata lint --format json`.
    pub json: String,
}

/// Lints a site. Errors come first.
pub(crate) fn lint(checkout: &Checkout) -> Vec<Finding> {
    let results = match checkout.lint() {
        Ok(results) => results,
        Err(errors) => return Finding::of_report(&errors),
    };
    let mut all = Vec::new();
    for Linted { report, sources, .. } in results {
        let found = report.findings.iter().chain(report.notices.iter());
        all.extend(found.map(|it| Finding::new(it, &sources)));
    }
    // Environments share the global layer and some modules.
    let mut seen = HashSet::new();
    all.retain(|finding| seen.insert(finding.json.clone()));
    all.sort_by_key(|finding| finding.severity);
    all
}

/// Turns a panic into a finding, because a failure must not look like a site without findings.
pub(crate) fn despite_panic(lint: impl FnOnce() -> Vec<Finding>) -> Vec<Finding> {
    Problem::catch(|| Ok(lint()))
        .unwrap_or_else(|problem| vec![Finding::new(&problem.error, &SourceMap::default())])
}

/// Counts some findings, as "2 errors" and "1 note".
pub(crate) fn counts<'f>(findings: impl Iterator<Item = &'f Finding>) -> Vec<(Severity, String)> {
    let mut by_severity = BTreeMap::<Severity, usize>::new();
    for finding in findings {
        *by_severity.entry(finding.severity).or_default() += 1;
    }
    let counts = by_severity.into_iter();
    counts.map(|(severity, number)| (severity, count(number, severity.name()))).collect()
}

/// Lists the lines of some findings in one file, in their order there.
pub(crate) fn lines_of<'f>(findings: impl Iterator<Item = &'f Finding>) -> Vec<Line> {
    let lines = findings.filter_map(|finding| finding.line.as_ref());
    let by_number: BTreeMap<_, _> = lines.map(|line| (line.number, &line.text)).collect();
    by_number.into_iter().map(|(number, text)| Line { number, text: text.clone() }).collect()
}

/// Returns the line of a message, as far as the message itself may show it.
fn line_of(diagnostic: &Diagnostic, sources: &SourceMap) -> Option<Line> {
    let start = diagnostic.primary.as_ref()?.span.start;
    let number = Location::at(start, sources)?.line;
    let text = sources.file_at(start)?.masked_line(number).filter(|_| !diagnostic.hide_source);
    Some(Line { number, text: text.unwrap_or_else(|| "…".to_owned()) })
}

impl Finding {
    /// Takes the messages of a file that cannot be read. `lint` reports them under the rule `syntax`.
    pub(crate) fn of_broken_file(report: &Report) -> Vec<Self> {
        let mut findings = Self::of_report(report);
        for finding in &mut findings {
            finding.rule = Rule::Syntax.name();
        }
        findings
    }

    fn of_report(report: &Report) -> Vec<Self> {
        report.diagnostics().iter().map(|it| Self::new(it, report.sources())).collect()
    }

    fn new(diagnostic: &Diagnostic, sources: &SourceMap) -> Self {
        let mut locations = Vec::new();
        for label in diagnostic.primary.iter().chain(&diagnostic.labels) {
            if let Some(location) = Location::at(label.span.start, sources) {
                locations.push((location, label.message.to_string()));
            }
        }
        let mut json = String::new();
        Diagnostics::from(diagnostic.clone()).render(sources, Format::Json, false, &mut json);
        Self {
            severity: diagnostic.severity,
            rule: Rule::named(diagnostic.code).map_or(diagnostic.code, Rule::name),
            message: diagnostic.message.clone(),
            key: diagnostic.path.clone(),
            locations,
            line: line_of(diagnostic, sources),
            notes: diagnostic.notes.clone(),
            hint: diagnostic.hint.clone(),
            json,
        }
    }

    pub(crate) fn location(&self) -> Option<&Location> {
        self.locations.first().map(|(location, _)| location)
    }

    pub(crate) fn record(&self) -> strata_value::Value {
        strata_value::json::parse(&self.json).expect("the renderer writes JSON")
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_panic_in_lint_is_a_finding() {
        let findings = super::despite_panic(|| panic!("hunter2"));
        assert_eq!(findings[0].rule, "internal");
        assert!(!findings[0].json.contains("hunter2"));
    }
}
