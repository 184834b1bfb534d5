//! The findings of `lint`.

use std::collections::BTreeMap;

use http::StatusCode;
use maud::{Html, html};
use strata_diagnostics::Severity;
use strata_site::lint::Rule;
use strata_site::model::spreadsheet::Cell;
use strata_site::records::{list, record};
use strata_value::Value;
use strata_workspace::with_site;

use super::paging::Paging;
use super::{Context, View};
use crate::csv::Table;
use crate::findings::{Finding, counts};
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};

const ROWS: usize = 50;
/// The most findings on the page of a key or a file.
const EXCERPT: usize = 5;
const SEVERITIES: [Severity; 3] = [Severity::Error, Severity::Warning, Severity::Note];

pub(super) struct FindingList<'c> {
    context: Context<'c>,
    /// Each with the position of its site. Only the API has those of other sites.
    found: Vec<(usize, &'c Finding)>,
    paging: Paging,
}

/// One entry of the side column.
struct RuleCount {
    rule: &'static str,
    /// The highest among the rule's findings.
    severity: Severity,
    findings: usize,
}

impl<'c> FindingList<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let mut all = Vec::new();
        for position in context.answering_sites().iter().map(|edition| edition.position) {
            let state = &context.edition.states[position];
            if let Some(error) = state.error.as_ref().filter(|_| context.is_api()) {
                return Err(error.clone().with_status(StatusCode::SERVICE_UNAVAILABLE));
            }
            if !state.is_linted {
                return Err(Problem::pending("Strata is checking the data"));
            }
            all.extend(
                state.findings.iter().flat_map(|own| own.iter()).map(|finding| (position, finding)),
            );
        }
        all.sort_by_key(|(_, finding)| finding.severity);
        let mut rules: Vec<_> = Rule::ALL.iter().map(|rule| rule.name()).collect();
        // A notice can be chosen by its code, as long as the site has one.
        rules.extend(all.iter().map(|(_, it)| it.rule).filter(|it| Rule::named(it).is_none()));
        rules.dedup();
        let rule = context.address.word("rule", &rules)?;
        let severity = context.address.word("severity", &SEVERITIES.map(Severity::name))?;
        let words = context.words();

        let mut found = Vec::new();
        for (position, finding) in all {
            let file = finding.location().map(|at| at.file.as_str());
            if passes(rule, Some(finding.rule))
                && passes(severity, Some(finding.severity.name()))
                && passes(context.get("file"), file)
                && passes(context.get("key"), finding.key.as_deref())
                && words.matches(&[file.unwrap_or_default(), &finding.message].join(" "))
            {
                found.push((position, finding));
            }
        }
        Ok(Self { context, paging: Paging::new(context, found.len(), ROWS)?, found })
    }

    /// Counts all findings by rule, whatever the filters. Errors come first.
    fn rule_counts(&self) -> Vec<RuleCount> {
        let mut by_rule = BTreeMap::new();
        for &Finding { rule, severity, .. } in self.context.findings() {
            let entry = by_rule.entry(rule).or_insert(RuleCount { rule, severity, findings: 0 });
            entry.severity = entry.severity.min(severity);
            entry.findings += 1;
        }
        let mut counts: Vec<_> = by_rule.into_values().collect();
        counts.sort_by_key(|count| count.severity);
        counts
    }

    /// Says "2 errors, 1 note".
    fn summary(&self) -> String {
        let edition = self.context.edition;
        let all = self.context.findings().count();
        match in_words(self.found.iter().map(|(_, finding)| *finding)) {
            Some(words) => words,
            None if all > 0 => format!("the filter leaves out {}", count(all, "finding")),
            None if edition.error.is_some() => "not checked".to_owned(),
            None if edition.states.len() > 1 => format!("none in {}", edition.site.title()),
            None => "no findings".to_owned(),
        }
    }

    /// Links to the findings of each other site that has some, or may.
    fn other_sites(&self) -> Html {
        html! {
            @for other in self.context.edition.of_other_sites() {
                @let words = match in_words(other.findings.iter().flat_map(|all| all.iter())) {
                    _ if other.error.is_some() => Some("cannot be read".to_owned()),
                    None if !other.is_linted => Some("not checked yet".to_owned()),
                    words => words,
                };
                @if let Some(words) = words {
                    p.elsewhere { a href={ (other.prefix()) (Route::Findings) } { (other.site.title()) } ": " (words) }
                }
            }
        }
    }

    fn side(&self) -> Html {
        let rules = self.rule_counts();
        let current = |rule| (self.context.get("rule") == rule).then_some("page");
        html! {
            nav.neighbors aria-label="Rules" {
                a href=(Route::Findings) aria-current=[current(None)] {
                    span { "All rules" } " " span.soft { (thousands(self.context.findings().count())) }
                }
                @for group in rules.chunk_by(|a, b| a.severity == b.severity) {
                    h2 { (group[0].severity.name()) "s" }
                    @for RuleCount { rule, findings, .. } in group {
                        a href=(Route::Findings.with("rule", rule)) aria-current=[current(Some(rule))] {
                            span { (rule) } " " span.soft { (thousands(*findings)) }
                        }
                    }
                }
            }
        }
    }
}

impl View for FindingList<'_> {
    fn page(&self) -> Page {
        let context = self.context;
        let site = context.site();
        let main = html! {
            h1 { "Findings" }
            p.sub {
                (self.summary())
                @if let Some(path) = context.get("file") {
                    " in "
                    @if site.has_page_of_file(path) { (html::file_link(path)) } @else { code { (path) } }
                }
                @if let Some(key) = context.get("key") { " about " code { (key) } }
                @if let Some(rule) = context.get("rule").and_then(Rule::named) { " · " (html::prose(rule.summary())) }
                " · " (context.csv_link())
            }
            (self.other_sites())
            (html::filter(context.address, &[("q", "Filter by message or file")]))
            @for (_, finding) in &self.found[self.paging.range()] { (html::finding(site, finding)) }
            (self.paging.links(context.address))
        };
        Page::new("Findings", main).beside(self.side())
    }

    fn json(&self) -> Value {
        let with_its_site = |(position, finding): &(usize, &Finding)| {
            with_site(&finding.record(), &self.context.edition.states[*position].site.checkout.site)
        };
        let findings = list(self.found[self.paging.range()].iter().map(with_its_site));
        record(self.paging.fields().into_iter().chain([("findings", findings)]))
    }

    fn table(&self) -> Option<Table> {
        let headings = ["severity", "rule", "location", "message", "notes", "help"];
        let mut table = Table::new("findings", headings);
        for (_, finding) in &self.found {
            let labeled = finding.locations.iter().filter(|(_, label)| !label.is_empty());
            let mut notes: Vec<_> = labeled.map(|(at, label)| format!("{at}: {label}")).collect();
            notes.extend(finding.notes.iter().cloned());
            table.push([
                finding.severity.name().into(),
                finding.rule.into(),
                Cell::joined(finding.location()),
                finding.message.as_str().into(),
                notes.join("; ").as_str().into(),
                Cell::joined(&finding.hint),
            ]);
        }
        Some(table)
    }
}

fn in_words<'f>(findings: impl Iterator<Item = &'f Finding>) -> Option<String> {
    let counts: Vec<_> = counts(findings).into_iter().map(|(_, words)| words).collect();
    if counts.is_empty() { None } else { Some(counts.join(", ")) }
}

fn passes(filter: Option<&str>, value: Option<&str>) -> bool {
    filter.is_none() || filter == value
}

/// Shows the first few of some findings. `all` is the page that has the rest.
pub(super) fn excerpt<'f>(
    site: &Snapshot,
    findings: impl Iterator<Item = &'f Finding> + Clone,
    all: &Address,
) -> Html {
    let total = findings.clone().count();
    html! {
        @if total > 0 { h2 { "Findings" } }
        @for finding in findings.take(EXCERPT) { (html::finding(site, finding)) }
        @if total > EXCERPT { p.more { a href=(all) { "All " (count(total, "finding")) } } }
    }
}
