//! The list of hosts. Every count of hosts on another page links here.

use std::collections::BTreeSet;
use std::ops::Range;

use maud::{Html, html};
use strata_kind_puppet::repository::age_in_words;
use strata_site::HostId;
use strata_site::model::spreadsheet::Cell;
use strata_site::records::{self, list, record};
use strata_site::secrets::scalar_text;
use strata_value::Value;

use super::compare::Part;
use super::facts::{fact, fact_name};
use super::paging::{ITEMS, Paging};
use super::selection::{by_name_and_facts, filter};
use super::{Context, View, environments};
use crate::csv::{Table, cell_of_fact};
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::{Address, Route};

/// The most facts that the table shows.
const COLUMNS: usize = 5;

pub(super) struct HostList<'c> {
    context: Context<'c>,
    shown: Vec<HostId>,
    /// The hosts of a comparison that the working tree lacks. They come last.
    gone: Vec<String>,
    paging: Paging,
}

impl<'c> HostList<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let mut hosts = by_name_and_facts(context)?;
        // Each further filter gives a set in ascending order, and a host must be in all of them.
        for set in [readers(context)?, by_value(context)?].into_iter().flatten() {
            hosts.retain(|host| set.binary_search(host).is_ok());
        }
        let mut gone = Vec::new();
        if let Some(names) = changed(context)? {
            let site = context.site();
            let words = context.words();
            let present: BTreeSet<_> =
                names.iter().filter_map(|name| site.find_host(name)).collect();
            hosts.retain(|host| present.contains(host));
            gone = names;
            gone.retain(|name| site.find_host(name).is_none() && words.matches(name));
        }
        let paging = Paging::new(context, hosts.len() + gone.len(), ITEMS)?;
        let Range { start, end } = paging.range();
        let count = hosts.len();
        let shown = hosts[start.min(count)..end.min(count)].to_vec();
        let gone = gone[start.saturating_sub(count)..end.saturating_sub(count)].to_vec();
        Ok(Self { context, shown, gone, paging })
    }

    /// Chooses the facts that most hosts have, that are short, and that say more than the name.
    fn columns(&self) -> Vec<&'c str> {
        let mut columns = Vec::new();
        // The name of a sample has its facts.
        if self.context.site().fleet.has_samples() {
            return columns;
        }
        for variable in self.context.site().fleet.variables() {
            let useful = self.shown.iter().filter(|host| self.is_useful(**host, variable)).count();
            if 2 * useful > self.shown.len() {
                columns.push(variable);
            }
        }
        columns.truncate(COLUMNS);
        columns
    }

    fn is_useful(&self, host: HostId, variable: &str) -> bool {
        let site = self.context.site();
        let Some(value) = site.fleet.variable(host, variable) else { return false };
        // The files of an environment are all that there is to say about it.
        (value.as_seq().is_none() || site.fleet.about().host_variables.contains(&variable))
            && value.as_str() != Some(site.name(host))
    }

    /// In a list of the hosts that share a value, a name leads to that value.
    fn page_of(&self, host: HostId) -> Address {
        let name = self.context.site().name(host).to_owned();
        let route = match self.context.get("key") {
            Some(key) => Route::Key(name, key.to_owned()),
            None => Route::Host(name),
        };
        self.context.address.carry(route, &["merge"])
    }
}

impl View for HostList<'_> {
    fn page(&self) -> Page {
        let context = self.context;
        let site = context.site();
        let columns = self.columns();
        let has_samples = site.fleet.has_samples();
        let has_environments = site.has_several_environments();
        let summary = html! {
            @if self.paging.total < site.host_names.len() { (thousands(self.paging.total)) " of " }
            (count(site.host_names.len().max(self.paging.total), site.fleet.noun())) (criteria(context))
            @if let Some(age) = site.checkout.fetched.and_then(|it| it.elapsed().ok()) { ", fetched " (age_in_words(age)) " ago" }
            " · " a href=(Route::Keys) { (count(site.keys.len(), "key")) }
            " in " a href=(Route::Files) { (count(site.files.len(), "file")) }
            @if site.host_names.len() > 1 { " · " a href=(Route::Table) { "how they differ" } }
            @if site.takes_new_hosts() { " · " a href=(Route::NewHost) { "try a new host" } }
            " · " (context.csv_link())
        };
        let page = form(context, &summary);
        let main = html! {
            (page.main)
            (environments::tabs(context))
            @if !self.shown.is_empty() {
                table.hosts {
                    thead { tr {
                        th { (site.capital_noun()) }
                        @if has_environments { th { "environment" } }
                        @for name in &columns { th { (fact_name(name)) } }
                        @if has_samples { th { "Most specific file" } th { "Keys" } }
                    } }
                    tbody {
                        @for host in &self.shown {
                            tr {
                                td { a data-row href=(self.page_of(*host)) { (site.name(*host)) } }
                                @if has_environments { td { (fact(site, *host, "environment", Some(&Value::string(site.environment(*host))))) } }
                                @for name in &columns { td { (fact(site, *host, name, site.fleet.variable(*host, name).as_ref())) } }
                                @if has_samples {
                                    td { @if let Some(path) = self.context.site().checkout.first_file(*host) { (html::file_link(&path)) } }
                                    td { (thousands(site.fleet.keys_of(*host).len())) }
                                }
                            }
                        }
                    }
                }
            }
            @if !self.gone.is_empty() {
                h2 { "Only in the revisions" }
                ul.rows { @for name in &self.gone { li { (name) } } }
            }
            (self.paging.links(context.address))
        };
        Page { main, ..page }
    }

    fn json(&self) -> Value {
        let site = self.context.site();
        let variables = site.fleet.variables();
        let hosts = self
            .shown
            .iter()
            .map(|host| record(records::host(&*site.fleet, *host, site.name(*host), &variables)));
        let gone = self
            .gone
            .iter()
            .map(|name| record([("name", Value::string(name)), ("gone", Value::bool(true))]));
        record(self.paging.fields().into_iter().chain([("hosts", list(hosts.chain(gone)))]))
    }

    fn table(&self) -> Option<Table> {
        let site = self.context.site();
        let variables = site.fleet.variables();
        let has_samples = site.fleet.has_samples();
        let mut headings = vec!["host", "environment"];
        headings.extend(variables.iter().map(|name| fact_name(name)));
        if has_samples {
            headings.extend(["most specific file", "keys"]);
        }
        let mut table = Table::new("hosts", headings.iter().copied());
        for &host in &self.shown {
            let mut row = vec![
                site.name(host).into(),
                site.fleet.host_environment(host).unwrap_or_default().into(),
            ];
            row.extend(variables.iter().map(|name| cell_of_fact(site.fleet.variable(host, name))));
            if has_samples {
                row.push(Cell::joined(site.checkout.first_file(host)));
                row.push(Cell::count(site.fleet.keys_of(host).len()));
            }
            table.push(row);
        }
        for name in &self.gone {
            let mut row = vec![Cell::from(name.as_str())];
            row.resize(headings.len(), Cell::default());
            table.push(row);
        }
        Some(table)
    }
}

pub(super) fn form(context: Context<'_>, summary: &Html) -> Page {
    let title = context.site().capital_noun() + "s";
    Page::new(&title, html! { h1 { (title) } p.sub { (summary) } (filter(context)) })
}

/// The hosts that read `file`.
fn readers(context: Context<'_>) -> Result<Option<Vec<HostId>>, Problem> {
    let Some(path) = context.get("file") else { return Ok(None) };
    Ok(Some(context.site().file(path)?.readers()))
}

/// The hosts that get the same value of `key` as the host in `like`, or whose value `has` a member.
fn by_value(context: Context<'_>) -> Result<Option<Vec<HostId>>, Problem> {
    let site = context.site();
    let name = match (context.get("key"), context.get("like").or(context.get("has"))) {
        (Some(name), Some(_)) => name,
        (None, None) => return Ok(None),
        _ => return Err(Problem::invalid("`key` goes with `like` or `has`", "give two of them")),
    };
    let model = context.get("like").map(|name| site.host(name)).transpose()?;
    let key = site.key(name).ok_or_else(|| site.no_key(name, Route::Values))?;
    let rows = site.rows(&key, context.merge(&key)?, site.hosts().collect())?;
    let mut hosts = Vec::new();
    for row in &*super::values::listed_once(context, rows) {
        let mut leaves = row.state.value().into_iter().flat_map(Value::leaves);
        let has_member = |text| leaves.any(|(_, leaf)| scalar_text(leaf).as_deref() == Some(text));
        if model.is_none_or(|host| row.hosts.binary_search(&host).is_ok())
            && context.get("has").is_none_or(has_member)
        {
            hosts.extend(&row.hosts);
        }
    }
    hosts.sort_unstable();
    Ok(Some(hosts))
}

/// Names the hosts of a `group` in the comparison of `from` and `to`, or else all that change.
fn changed(context: Context<'_>) -> Result<Option<Vec<String>>, Problem> {
    if ["from", "to", "group"].iter().all(|name| context.get(name).is_none()) {
        return Ok(None);
    }
    let result = super::compare::review(context)?.of(context.edition)?;
    let mut hosts = BTreeSet::<HostId>::new();
    if let Some(number) = context.address.number("group", usize::MAX)? {
        // The group may be gone after a change, which leaves the list empty.
        let sets = super::compare::host_sets(&result.diff);
        hosts.extend(sets.get(number - 1).into_iter().flat_map(|set| set.iter()));
    } else {
        for (part, group) in super::compare::all_groups(&result.diff) {
            if part != Part::NoEffect {
                hosts.extend(&group.hosts);
            }
        }
    }
    Ok(Some(hosts.into_iter().map(|host| result.names[host as usize].clone()).collect()))
}

/// Names the filters that have no field.
fn criteria(context: Context<'_>) -> Html {
    html! {
        @if let Some(nodes) = context.get("node") { ", named " code { (nodes) } }
        @if let Some(path) = context.get("file") { ", reading " (html::file_link(path)) }
        @if let Some((key, host)) = context.get("key").zip(context.get("like")) {
            ", with the same " a.mono href=(Route::Values(key.into())) { (key) } " as " (host)
        }
        @if let Some((key, member)) = context.get("key").zip(context.get("has")) {
            ", with " code { (member) } " in " a.mono href=(Route::Values(key.into())) { (key) }
        }
        @if context.get("from").or(context.get("group")).is_some() {
            ", with " a href=(context.address.carry(Route::CompareRevisions, &["from", "to"])) { "these changes" }
        }
    }
}
