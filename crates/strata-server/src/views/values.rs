//! One key over all hosts: who gets which value.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::Arc;

use maud::{Html, html};
use strata_hiera::LookupKey;
use strata_site::model::spreadsheet::Cell;
use strata_site::records::{self, list, number, record};
use strata_site::{Call, HostId, Parameter, Row, State};
use strata_value::Value;

use super::doubts::Doubts;
use super::paging::Paging;
use super::selection::{FILTERS, HostSet, by_name_and_facts, filter};
use super::{Context, OWN_MERGE, View, history, parameter};
use crate::Route;
use crate::csv::Table;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

const ROWS: usize = 50;

pub(super) struct ValueList<'c> {
    context: Context<'c>,
    name: &'c str,
    key: LookupKey,
    root: String,
    hosts: usize,
    merging_call: Option<Call>,
    parameter: Option<Parameter>,
    rows: Arc<[Row]>,
    paging: Paging,
}

impl<'c> ValueList<'c> {
    pub(super) fn new(context: Context<'c>, name: &'c str) -> Result<Self, Problem> {
        let site = context.site();
        let key = site.key(name).ok_or_else(|| site.no_key(name, Route::Values))?;
        let root = site.root_of(&key);
        let hosts = by_name_and_facts(context)?;
        let total = hosts.len();
        let rows = listed_once(context, site.rows(&key, context.merge(&key)?, hosts)?);
        let parameter = site.parameter(0, &root);
        // If every lookup fails, the key may be in a broken file, and the page should say why.
        if !site.has_key(&root)
            && parameter.is_none()
            && rows.iter().any(|row| row.state == State::Missing)
            && rows.iter().all(|row| row.state != State::Unknown)
        {
            return Err(site.no_key(name, Route::Values));
        }
        let paging = Paging::new(context, rows.len(), ROWS)?;
        Ok(Self {
            context,
            name,
            root,
            hosts: total,
            merging_call: site.fleet.merging_call(&key),
            key,
            parameter,
            rows,
            paging,
        })
    }
}

impl View for ValueList<'_> {
    fn page(&self) -> Page {
        let context = self.context;
        let rows = &self.rows[self.paging.range()];
        let summary = html! {
            (summary(&self.rows, context.site().noun()))
            @if let Some(nodes) = context.get("node") { ", among " code { (nodes) } }
            @if context.get("merge") == Some(OWN_MERGE) { ", without the merge of the code" }
            @else if let Some(strategy) = context.get("merge") { ", merged " b { (strategy) } }
            @else if let Some(call) = &self.merging_call {
                ", merged " b { (call.strategy().unwrap_or_default()) } " by " (html::location(context.site(), &call.location, false))
            }
            (history::link(context.site(), &self.root, &self.key, None)) " · " (context.csv_link())
        };
        // The other rows show how they differ from the most common value.
        let has_samples = context.site().fleet.has_samples();
        let is_known =
            |row: &&Row| row.state.value().is_some() && (has_samples || row.depends_on.is_empty());
        let first = rows.iter().find(is_known).map(|row| &row.state);
        let findings = context.findings().filter(|it| it.key.as_ref() == Some(&self.root));
        let page = form(context, self.name, &summary);
        let main = html! {
            (page.main)
            (note_of_merge(context, self.merging_call.as_ref(), Route::Values(self.name.into())))
            @if self.parameter.is_some() { dl.about.above { (parameter::terms(context.site(), self.parameter.as_ref())) } }
            (table(context, &self.key, rows.iter(), first.unwrap_or(&State::Missing), None, self.hosts))
            (self.paging.links(context.address))
            (super::findings::excerpt(context.site(), findings, &Route::Findings.with("key", &self.root)))
        };
        Page { main, ..page }
    }

    fn json(&self) -> Value {
        let rows = self.rows[self.paging.range()].iter();
        let values = list(rows.map(|row| row_record(self.context, &self.key, row)));
        let fields = [("key", Value::string(self.name)), ("hosts", number(self.hosts))].into_iter();
        let rest =
            [("values", values), ("parameter", parameter::record_of(self.parameter.as_ref()))];
        record(fields.chain(self.paging.fields()).chain(rest))
    }

    fn table(&self) -> Option<Table> {
        let mut table = Table::new("values", ["host", "value", "from", "may differ by"]);
        for row in self.rows.iter() {
            let [value, remark] =
                Doubts::of_row(self.context.site(), row, &self.key).cells(&row.state);
            for host in &row.hosts {
                let name = self.context.site().name(*host);
                table.push([
                    name.into(),
                    value.clone(),
                    Cell::joined(&row.locations),
                    remark.clone(),
                ]);
            }
        }
        Some(table)
    }
}

/// Says that a page shows what the code gets, and links to what a plain `lookup` gives.
pub(super) fn note_of_merge(context: Context<'_>, call: Option<&Call>, route: Route) -> Html {
    html! {
        @if let Some(call) = call.filter(|_| context.get("merge").is_none()) {
            p.soft {
                "This is the value that " code { (call.function) } " gets in "
                (html::location(context.site(), &call.location, false))
                (html::prose(". `strata lookup` shows it with `--merge code`, and otherwise "))
                a href=(route.with("merge", OWN_MERGE)) { "without that merge" } "."
            }
        }
    }
}

pub(super) fn form(context: Context<'_>, key: &str, summary: &Html) -> Page {
    let main = html! {
        h1.mono { (html::wrapping(key)) }
        p.sub { (summary) }
        (filter(context))
    };
    Page::new(key, main)
}

/// Samples have further rows for a value, by the variables that put it in doubt. A page joins those.
pub(super) fn listed_once(context: Context<'_>, rows: Arc<[Row]>) -> Arc<[Row]> {
    let has_samples = context.site().fleet.has_samples();
    if context.is_api() || !has_samples || rows.iter().all(|row| row.depends_on.is_empty()) {
        return rows;
    }
    let mut positions = HashMap::new();
    let mut joined: Vec<Row> = Vec::new();
    for row in rows.iter() {
        let at = *positions.entry(&row.state).or_insert(joined.len());
        let Some(first) = joined.get_mut(at) else {
            joined.push(row.clone());
            continue;
        };
        first.hosts.extend(&row.hosts);
        first.hosts.sort_unstable();
        first.locations.extend(row.locations.iter().cloned());
        first.depends_on.extend(row.depends_on.iter().cloned());
    }
    joined.sort_by_key(|row| Reverse(row.hosts.len()));
    joined.into()
}

/// Says "2 values on 9 of 10 hosts; the lookup fails on 1".
pub(super) fn summary(rows: &[Row], noun: &str) -> String {
    let mut values = 0;
    let mut all = 0;
    let mut with_value = 0;
    let mut failed = 0;
    for row in rows {
        all += row.hosts.len();
        match row.state {
            State::Value(_) => {
                values += 1;
                with_value += row.hosts.len();
            }
            State::Failed(_) => failed += row.hosts.len(),
            State::Missing | State::Unknown => {}
        }
    }
    let text =
        format!("{} on {} of {}", count(values, "value"), thousands(with_value), count(all, noun));
    if failed == 0 { text } else { format!("{text}; the lookup fails on {}", thousands(failed)) }
}

/// Shows maps and lists by their difference from `base`. The row of the host `own` stands out.
pub(super) fn table<'r>(
    context: Context<'_>,
    key: &LookupKey,
    rows: impl Iterator<Item = &'r Row>,
    base: &State,
    own: Option<HostId>,
    total: usize,
) -> Html {
    let site = context.site();
    let page_of =
        |host| context.address.carry(Route::Key(host, key.as_str().to_owned()), &["merge"]);
    html! {
        table.stacked.values { tbody {
            @for row in rows {
                @let set = hosts_of(context, key, row);
                @let is_own = own.is_some_and(|host| row.hosts.binary_search(&host).is_ok());
                tr {
                    td { (html::bar(row.hosts.len(), total, is_own || own.is_none())) }
                    td {
                        @let doubts = Doubts::of_row(context.site(), row, key);
                        @let edits = if doubts.is_unknown() { None } else { html::edits(base, &row.state) };
                        (doubts.html(site, &row.state, &html! {
                            @match (edits, row.state.value()) {
                                (Some(edits), _) => (edits),
                                (None, Some(it)) if is_own && it.depth() > 0 => span.soft { "the value above" },
                                (None, Some(value)) => (html::folded(value)),
                                (None, None) => (html::state(&row.state)),
                            }
                        }))
                        @let error = row.state.error().and_then(|error| error.location.as_ref());
                        @if !is_own { (html::locations(site, row.locations.iter().chain(error))) }
                    }
                    td {
                        @if is_own { b { "this " (site.noun()) } }
                        @if is_own && row.hosts.len() > 1 {
                            " and " a data-row href=(set.list) { (thousands(row.hosts.len() - 1)) " more" }
                        } @else if !is_own {
                            (set.link(site, page_of))
                            @if own.is_none() { (set.examples(site, page_of)) }
                        }
                    }
                }
            }
        } }
    }
}

pub(super) fn row_record(context: Context<'_>, key: &LookupKey, row: &Row) -> Value {
    let mut fields = Doubts::of_row(context.site(), row, key).fields(context.site(), &row.state);
    fields.push(("locations", records::locations(&row.locations)));
    fields.push(("hosts", hosts_of(context, key, row).record(context)));
    record(fields)
}

/// A value does not fit into an address, so the list names it by one of its hosts.
fn hosts_of<'r>(context: Context<'r>, key: &LookupKey, row: &'r Row) -> HostSet<'r> {
    let site = context.site();
    let list = context.address.carry(Route::Hosts, &[&FILTERS[..], &["merge"]].concat());
    let list = list.with("key", key.as_str()).with("like", site.name(row.hosts[0]));
    HostSet { hosts: &row.hosts, names: &site.host_names, list }
}
