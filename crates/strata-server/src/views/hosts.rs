//! The list of hosts. Every count of hosts on another page links here.

use maud::{Markup, html};
use strata_kind_puppet::repository::age_in_words;
use strata_site::HostId;
use strata_site::records::{list, record};
use strata_value::Value;

use super::compare::Part;
use super::facts::{fact, fact_name, host_fields};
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
    paging: Paging,
}

impl<'c> HostList<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let mut hosts = by_name_and_facts(context)?;
        // Each further filter gives a set in ascending order, and a host must be in all of them.
        let sets = [readers(context)?, alike(context)?, changed(context)?];
        for set in sets.into_iter().flatten() {
            hosts.retain(|host| set.binary_search(host).is_ok());
        }
        let paging = Paging::new(context, hosts.len(), ITEMS)?;
        Ok(Self { context, shown: hosts[paging.range()].to_vec(), paging })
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
        (value.as_seq().is_none() || !site.fleet.about().has_facts)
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
            (count(site.host_names.len(), site.fleet.noun())) (criteria(context))
            @if let Some(age) = site.checkout.fetched.and_then(|it| it.elapsed().ok()) { ", fetched " (age_in_words(age)) " ago" }
            " · " a href=(Route::Keys) { (count(site.keys.len(), "key")) }
            " in " a href=(Route::Files) { (count(site.files.len(), "file")) }
            @if site.host_names.len() > 1 { " · " a href=(Route::Table) { "how they differ" } }
            @if site.fleet.about().has_facts { " · " a href=(Route::NewHost) { "try a new host" } }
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
                                    td { @if let Some(path) = self.context.site().first_file(*host) { (html::file_link(&path)) } }
                                    td { (thousands(site.fleet.keys_of(*host).len())) }
                                }
                            }
                        }
                    }
                }
            }
            (self.paging.links(context.address))
        };
        Page { main, ..page }
    }

    fn json(&self) -> Value {
        let site = self.context.site();
        let variables = site.fleet.variables();
        let hosts = self.shown.iter().map(|host| record(host_fields(site, *host, &variables)));
        record(self.paging.fields().into_iter().chain([("hosts", list(hosts))]))
    }

    fn table(&self) -> Option<Table> {
        let site = self.context.site();
        let variables = site.fleet.variables();
        let headings =
            ["host", "environment"].into_iter().chain(variables.iter().map(|it| fact_name(it)));
        let mut table = Table::new("hosts", headings);
        for &host in &self.shown {
            let facts =
                variables.iter().map(|it| cell_of_fact(site.fleet.variable(host, it).as_ref()));
            table.push(
                [site.name(host).into(), site.environment(host).into()].into_iter().chain(facts),
            );
        }
        Some(table)
    }
}

pub(super) fn form(context: Context<'_>, summary: &Markup) -> Page {
    let title = context.site().capital_noun() + "s";
    Page::new(&title, html! { h1 { (title) } p.sub { (summary) } (filter(context)) })
}

/// The hosts that read `file`.
fn readers(context: Context<'_>) -> Result<Option<Vec<HostId>>, Problem> {
    let Some(path) = context.get("file") else { return Ok(None) };
    Ok(Some(context.site().file(path)?.readers()))
}

/// The hosts that get the same value of `key` as the host in `like`.
fn alike(context: Context<'_>) -> Result<Option<Vec<HostId>>, Problem> {
    let site = context.site();
    let (name, host) = match (context.get("key"), context.get("like")) {
        (Some(name), Some(host)) => (name, site.host(host)?),
        (None, None) => return Ok(None),
        _ => return Err(Problem::invalid("`key` and `like` need each other", "give both")),
    };
    let key = site.key(name).ok_or_else(|| site.no_key(name, Route::Values))?;
    let rows = site.rows(&key, context.merge(&key)?, site.hosts().collect())?;
    let rows = super::values::listed_once(context, rows);
    let row = rows.iter().find(|row| row.hosts.binary_search(&host).is_ok());
    Ok(row.map(|row| row.hosts.clone()))
}

/// The hosts of a `group` in the comparison of `from` and `to`.
fn changed(context: Context<'_>) -> Result<Option<Vec<HostId>>, Problem> {
    if ["from", "to", "group"].iter().all(|name| context.get(name).is_none()) {
        return Ok(None);
    }
    let diff = super::compare::revisions(context)?;
    if let Some(number) = context.address.number("group", usize::MAX)? {
        // The group may be gone after a change, which leaves the list empty.
        return Ok(Some(
            super::compare::host_sets(&diff).get(number - 1).map_or_default(|it| it.to_vec()),
        ));
    }
    let mut groups = super::compare::all_groups(&diff);
    groups.retain(|(part, _)| *part != Part::NoEffect);
    let mut hosts: Vec<_> = groups.iter().flat_map(|(_, group)| &group.hosts).copied().collect();
    hosts.sort_unstable();
    Ok(Some(hosts))
}

/// Names the filters that have no field.
fn criteria(context: Context<'_>) -> Markup {
    html! {
        @if let Some(nodes) = context.get("node") { ", named " code { (nodes) } }
        @if let Some(path) = context.get("file") { ", reading " (html::file_link(path)) }
        @if let Some((key, host)) = context.get("key").zip(context.get("like")) {
            ", with the same " a.mono href=(Route::Values(key.into())) { (key) } " as " (host)
        }
        @if context.get("from").or(context.get("group")).is_some() {
            ", with " a href=(context.address.carry(Route::CompareRevisions, &["from", "to"])) { "these changes" }
        }
    }
}
