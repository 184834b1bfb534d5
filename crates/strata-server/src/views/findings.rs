//! The findings of `lint`.

use std::collections::BTreeMap;

use maud::{Markup, html};
use strata_diagnostics::Severity;
use strata_site::lint::Rule;
use strata_site::records::{list, record};
use strata_value::Value;

use super::paging::Paging;
use super::{Context, View};
use crate::findings::Finding;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};

const ROWS: usize = 50;
/// The most findings on the page of a key or a file.
const EXCERPT: usize = 5;
const SEVERITIES: [Severity; 3] = [Severity::Error, Severity::Warning, Severity::Note];

pub(super) struct Findings<'c> {
    context: Context<'c>,
    found: Vec<&'c Finding>,
    paging: Paging,
}

impl<'c> Findings<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        if !context.state.is_linted {
            return Err(Problem::pending("Strata is checking the data"));
        }
        let mut rules: Vec<_> = Rule::ALL.iter().map(|rule| rule.name()).collect();
        rules.extend(context.findings().map(Finding::rule).filter(|it| Rule::named(it).is_none()));
        rules.dedup();
        let rule = context.address.word("rule", &rules)?;
        let severity = context.address.word("severity", &SEVERITIES.map(Severity::name))?;
        let (words, is) =
            (context.words(), |wanted: Option<&str>, it| wanted.is_none() || wanted == it);
        let is_wanted = |it: &&'c Finding| {
            let file = it.location().map(|at| at.file.as_str());
            is(rule, Some(it.rule()))
                && is(severity, Some(it.severity.name()))
                && is(context.get("file"), file)
                && is(context.get("key"), it.key.as_deref())
                && words.matches(&[file.unwrap_or_default(), &it.message].join(" "))
        };
        let found: Vec<_> = context.findings().filter(is_wanted).collect();
        Ok(Self { context, paging: Paging::new(context, found.len(), ROWS)?, found })
    }

    fn side(&self) -> Markup {
        let mut rules = BTreeMap::new();
        for finding in self.context.findings() {
            let (severity, count) = rules.entry(finding.rule()).or_insert((finding.severity, 0));
            (*severity, *count) = (finding.severity.min(*severity), *count + 1);
        }
        let mut rules = Vec::from_iter(rules);
        rules.sort_by_key(|(_, (severity, _))| *severity);
        let current = |rule| (self.context.get("rule") == rule).then_some("page");
        html! {
            nav.neighbors aria-label="Rules" {
                a href=(Route::Findings) aria-current=[current(None)] {
                    span { "All rules" } " " span.soft { (thousands(self.context.findings().count())) }
                }
                @for group in rules.chunk_by(|a, b| a.1.0 == b.1.0) {
                    h2 { (group[0].1.0.name()) "s" }
                    @for (rule, (_, number)) in group {
                        a href=(Route::Findings.with("rule", rule)) aria-current=[current(Some(rule))] {
                            span { (rule) } " " span.soft { (thousands(*number)) }
                        }
                    }
                }
            }
        }
    }
}

impl View for Findings<'_> {
    fn page(&self) -> Page {
        let (context, site) = (self.context, self.context.site());
        let counts = SEVERITIES.map(|severity| {
            let number = self.found.iter().filter(|it| it.severity == severity).count();
            (number > 0).then(|| count(number, severity.name()))
        });
        let counts = counts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        let main = html! {
            h1 { "Findings" }
            p.sub {
                @if counts.is_empty() { "no findings" } @else { (counts) }
                @if let Some(path) = context.get("file") { " in " (html::file_link(path)) }
                @if let Some(key) = context.get("key") { " about " code { (key) } }
                @if let Some(rule) = context.get("rule").and_then(Rule::named) { " · " (html::prose(rule.summary())) }
            }
            (html::filter(context.address, &[("q", "Filter by message or file")]))
            @for finding in &self.found[self.paging.range()] { (html::finding(site, finding)) }
            (self.paging.links(context.address))
        };
        Page::new("Findings", main).beside(self.side())
    }

    fn json(&self) -> Value {
        let findings = list(self.found[self.paging.range()].iter().map(|it| it.record()));
        record(self.paging.fields().into_iter().chain([("findings", findings)]))
    }
}

/// Shows the first few of some findings. `all` is the page that has the rest.
pub(super) fn excerpt<'f>(
    site: &Snapshot,
    findings: impl Iterator<Item = &'f Finding> + Clone,
    all: &Address,
) -> Markup {
    let total = findings.clone().count();
    html! {
        @if total > 0 { h2 { "Findings" } }
        @for finding in findings.take(EXCERPT) { (html::finding(site, finding)) }
        @if total > EXCERPT { p.more { a href=(all) { "All " (count(total, "finding")) } } }
    }
}
