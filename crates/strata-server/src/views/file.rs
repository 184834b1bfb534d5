//! One data file: who reads it, and which of its values win.

use std::collections::BTreeMap;

use maud::{Html, html};
use strata_site::records::{self, list, number, record};
use strata_site::{AnyFile, Fate, HostId, Line, parallel};
use strata_value::Value;

use super::levels::layer_name;
use super::paging::Paging;
use super::selection::{HostSet, host_page};
use super::{Context, View};
use crate::Route;
use crate::findings::{Finding, lines_of};
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

/// Links to a line depend on it.
pub(crate) const LINES_PER_PAGE: usize = 500;

pub(super) const ONLY_FINDINGS: &str =
    "The file may have secrets, so this shows only some lines, without their values.";

pub(super) struct FileView<'c> {
    context: Context<'c>,
    data: Box<dyn AnyFile + 'c>,
    readers: Vec<HostId>,
    lines: Vec<Line>,
    /// The keys that start on each line.
    keys: BTreeMap<usize, Vec<(&'c str, Fate)>>,
    paging: Paging,
    /// The errors that keep the file from being read.
    errors: Vec<Finding>,
}

impl<'c> FileView<'c> {
    pub(super) fn new(context: Context<'c>, path: &str) -> Result<Self, Problem> {
        let file = context.site().file(path)?;
        let mut lines = file.lines(|| context.site().code_secrets());
        let last = lines.iter().map(|line| line.number).max().unwrap_or(0);
        let paging = Paging::new(context, last, LINES_PER_PAGE)?;
        let is_shown = |line: usize| paging.range().contains(&(line - 1));
        lines.retain(|line| is_shown(line.number));

        // Fates cost a pass over the hosts for each key, so only those of this page are counted.
        let shown: Vec<_> = file.keys().into_iter().filter(|(_, line)| is_shown(*line)).collect();
        let fates = parallel::map(&shown, |(key, line)| file.fate(key, *line));
        let mut keys = BTreeMap::<_, Vec<_>>::new();
        for (&(key, line), fate) in shown.iter().zip(fates) {
            keys.entry(line).or_default().push((key, fate));
        }

        let messages = file.messages();
        let errors = if messages.diagnostics().has_errors() {
            Finding::of_broken_file(&messages)
        } else {
            Vec::new()
        };
        Ok(Self { context, readers: file.readers(), data: file, lines, keys, paging, errors })
    }

    fn readers(&self) -> HostSet<'_> {
        HostSet {
            hosts: &self.readers,
            names: &self.context.site().host_names,
            list: Route::Hosts.with("file", self.data.path()),
        }
    }

    /// Says "wins", or "wins for 3, shadowed for 1". A line with several keys needs `is_named`.
    fn fate(&self, key: &str, fate: &Fate, is_named: bool) -> Html {
        let site = self.context.site();
        let shadowed: usize = fate.shadowed.values().sum();
        let counts = [
            ("wins", fate.won),
            ("merged", fate.merged),
            ("shadowed", shadowed),
            ("unknown", fate.unknown),
        ];
        let counts: Vec<_> = counts.into_iter().filter(|(_, hosts)| *hosts > 0).collect();
        let route = match self.readers[..] {
            [host] => Route::Key(site.name(host).into(), key.into()),
            _ => Route::Values(key.into()),
        };
        let is_mixed = counts.len() > 1;
        html! {
            @if !counts.is_empty() {
                a.fate.mixed[is_mixed].lost[!is_mixed && shadowed > 0] data-row href=(route) {
                    @if is_named { (key) " " }
                    @for (at, (word, hosts)) in counts.iter().enumerate() {
                        @if at > 0 { ", " }
                        (word) @if is_mixed { " for " (thousands(*hosts)) }
                    }
                    @if !site.has_facts() { " without facts" }
                }
            }
        }
    }

    fn summary(&self) -> Html {
        let site = self.context.site();
        let fates = self.keys.values().flatten();
        let failed = fates.map(|(_, fate)| fate.failed).max().unwrap_or(0);
        html! {
            (count(self.data.keys().len(), "key")) " on the level " b { (self.data.level().name) } ", read by "
            @if self.readers.is_empty() { (site.no_readers()) } @else { (self.readers().link(site, host_page)) }
            @if failed > 0 { "; broken files fail the lookups of " (thousands(failed)) }
        }
    }

    fn fates_on(&self, line: usize) -> Html {
        let keys = self.keys.get(&line).map_or(&[][..], Vec::as_slice);
        html! { @for (key, fate) in keys { (self.fate(key, fate, keys.len() > 1)) } }
    }
}

/// Shows the lines of a file, each with its number and with what is `beside` it.
pub(super) fn listing(path: &str, lines: &[Line], beside: impl Fn(usize) -> Html) -> Html {
    let is_yaml = [".yaml", ".yml", ".eyaml", ".json"].iter().any(|end| path.ends_with(end));
    html! {
        div.listing.mono {
            @for (position, Line { number, text }) in lines.iter().enumerate() {
                div id={ "L" (number) } {
                    a.line href={ "#L" (number) } tabindex="-1" { (number) }
                    span {
                        @if is_yaml { (html::colored(text)) } @else { (text) }
                        // A link may lead to one of the further lines of a secret, which are left out.
                        @for hidden in number + 1..lines.get(position + 1).map_or(0, |next| next.number) { span id={ "L" (hidden) } {} }
                    }
                    span.fates { (beside(*number)) }
                }
            }
        }
    }
}

pub(super) fn line_record(line: &Line) -> Value {
    record([("number", number(line.number)), ("text", Value::string(&line.text))])
}

impl View for FileView<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let path = self.data.path();
        let level = self.data.level();
        // The findings of a broken file would repeat its errors.
        let is_shown = |finding: &&Finding| {
            self.errors.is_empty() && finding.location().is_some_and(|at| at.file == path)
        };
        let findings = self.context.findings().filter(is_shown);
        let main = html! {
            h1.mono { (html::wrapping(path)) }
            p.sub { (self.summary()) }
            @for error in &self.errors { (html::finding(site, error)) }
            @if !self.lines.is_empty() {
                (listing(path, &self.lines, |line| self.fates_on(line)))
            } @else if !level.is_known {
                p.empty { "Strata cannot run " code { (level.function) } ", so it cannot tell which parts of this file are secret." }
            } @else if !self.errors.is_empty() {
                (listing(path, &lines_of(self.errors.iter()), |_| html! {}))
                p.empty { (ONLY_FINDINGS) }
            }
            (self.paging.links(self.context.address))
            (super::findings::excerpt(site, findings, &Route::Findings.with("file", path)))
        };
        Page::new(path, main)
    }

    fn json(&self) -> Value {
        let mut keys = Vec::new();
        for (line, on_line) in &self.keys {
            keys.extend(on_line.iter().map(|(key, fate)| key_record(key, *line, fate)));
        }
        let mut fields = vec![
            ("path", Value::string(self.data.path())),
            ("layer", Value::string(layer_name(self.data.level().layer))),
            ("level", Value::string(self.data.level().name)),
            ("hosts", self.readers().record(self.context)),
            ("errors", list(self.errors.iter().map(Finding::record))),
        ];
        fields.extend(self.paging.fields());
        fields.push(("keys", list(keys)));
        fields.push(("lines", list(self.lines.iter().map(line_record))));
        record(fields)
    }
}

fn key_record(key: &str, line: usize, fate: &Fate) -> Value {
    let shadowed = fate
        .shadowed
        .iter()
        .map(|(by, hosts)| record([("by", records::location(by)), ("hosts", number(*hosts))]));
    record([
        ("key", Value::string(key)),
        ("line", number(line)),
        ("won", number(fate.won)),
        ("merged", number(fate.merged)),
        ("shadowed", list(shadowed)),
        ("unknown", number(fate.unknown)),
        ("failed", number(fate.failed)),
    ])
}
