//! The list of hosts. Every count of hosts on another page links here.

use maud::{Markup, html};
use strata_site::HostId;
use strata_site::records::{self, list, record};
use strata_value::{Key, Map, Value};

use super::paging::{ITEMS, Paging};
use super::selection::{FIELDS, by_name_and_facts};
use super::{Context, View};
use crate::Route;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::snapshot::Snapshot;

/// The most facts that the table shows.
const COLUMNS: usize = 5;

pub(super) struct Hosts<'c> {
    context: Context<'c>,
    shown: Vec<HostId>,
    paging: Paging,
}

impl<'c> Hosts<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let mut hosts = by_name_and_facts(context)?;
        let readers = context.get("file").map(|path| context.site().file(path)).transpose()?;
        let sets = [readers.map(|file| file.readers()), alike(context)?, changed(context)?];
        for set in sets.into_iter().flatten() {
            hosts.retain(|host| set.binary_search(host).is_ok());
        }
        let paging = Paging::new(context, hosts.len(), ITEMS)?;
        Ok(Self { context, shown: hosts[paging.range()].to_vec(), paging })
    }

    /// Chooses the facts that most hosts have, that are short, and that say more than the name.
    fn columns(&self) -> Vec<&'c str> {
        let site = self.context.site();
        let mut names = site.fleet.variables();
        names.retain(|name| {
            let tells = |host: &&HostId| {
                let value = site.fleet.variable(**host, name);
                value.is_some_and(|it| {
                    it.as_seq().is_none() && it.as_str() != Some(site.name(**host))
                })
            };
            2 * self.shown.iter().filter(tells).count() > self.shown.len()
        });
        names.truncate(COLUMNS);
        names
    }
}

impl View for Hosts<'_> {
    fn page(&self) -> Page {
        let (context, site, columns) = (self.context, self.context.site(), self.columns());
        let has_environments = site.environments.len() > 1;
        let summary = html! {
            @if self.paging.total < site.names.len() { (thousands(self.paging.total)) " of " }
            (count(site.names.len(), "host")) (criteria(context))
        };
        let page = form(context, &summary);
        let main = html! {
            (page.main)
            @if site.checkout.hosts.is_empty() {
                p.sub { (html::prose("This site has no facts. To see its hosts, save `facter --json` of each as `facts/HOST.json`.")) }
            }
            @if !self.shown.is_empty() {
                table.hosts {
                    thead { tr {
                        th { "Host" }
                        @if has_environments { th { "environment" } }
                        @for name in &columns { th { (fact_name(name)) } }
                    } }
                    tbody {
                        @for host in &self.shown {
                            @let name = site.name(*host).to_owned();
                            tr {
                                td {
                                    @let route = context.get("key").map_or(Route::Host(name.clone()), |key| Route::Key(name.clone(), key.into()));
                                    a data-row href=(context.address.carry(route, &["merge"])) { (name) }
                                }
                                @if has_environments { td { (fact("environment", Some(&Value::string(site.environment(*host))))) } }
                                @for name in &columns { td { (fact(name, site.fleet.variable(*host, name).as_ref())) } }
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
}

pub(super) fn form(context: Context<'_>, summary: &Markup) -> Page {
    Page::new(
        "Hosts",
        html! { h1 { "Hosts" } p.sub { (summary) } (html::filter(context.address, &FIELDS)) },
    )
}

/// Returns `name`, `environment` and `facts`.
pub(super) fn host_fields(
    site: &Snapshot,
    host: HostId,
    variables: &[&str],
) -> [records::Field; 3] {
    let fact = |name: &&str| {
        let value = site.fleet.variable(host, name);
        (Key::new(name), value.as_ref().map_or(Value::NULL, records::writable))
    };
    [
        ("name", Value::string(site.name(host))),
        ("environment", Value::string(site.environment(host))),
        ("facts", Value::map(variables.iter().map(fact).collect::<Map>())),
    ]
}

pub(super) fn fact_name(variable: &str) -> &str {
    let name = variable.trim_start_matches("::");
    name.strip_prefix("facts.").unwrap_or(name)
}

/// Shows a fact. A string links to the hosts that have the same.
pub(super) fn fact(variable: &str, value: Option<&Value>) -> Markup {
    let Some(value) = value else { return html! { span.soft { "–" } } };
    let name = fact_name(variable);
    let is_identifier = |part: &str| {
        part.starts_with(|c: char| c.is_ascii_alphabetic())
            && part.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
    };
    let scope = if name == "environment" || name.starts_with("trusted.") { "" } else { "facts." };
    let condition = format!("{scope}{} == {}", name.replace('.', "?."), records::json(value));
    let strings =
        value.as_seq().and_then(|all| all.iter().map(Value::as_str).collect::<Option<Vec<_>>>());
    html! {
        @match (value.as_str(), strings) {
            (Some(text), _) if !text.is_empty() && name.split('.').all(is_identifier) => {
                a href=(Route::Hosts.with("where", condition)) { (text) }
            }
            (_, Some(strings)) if !strings.is_empty() => (strings.join(", ")),
            _ => (html::brief(value)),
        }
    }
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
    let rows = site.rows(&key, context.merge()?, site.hosts().collect())?;
    Ok(rows.iter().map(|row| &row.hosts).find(|hosts| hosts.binary_search(&host).is_ok()).cloned())
}

/// The hosts of a `group` in the comparison of `from` and `to`.
fn changed(context: Context<'_>) -> Result<Option<Vec<HostId>>, Problem> {
    if ["from", "to", "group"].iter().all(|name| context.get(name).is_none()) {
        return Ok(None);
    }
    let diff = super::compare::revisions(context)?;
    let groups = match context.address.number("group", usize::MAX)? {
        Some(number) => diff.groups.get(number - 1..number).unwrap_or_default(),
        None => &diff.groups,
    };
    let mut hosts: Vec<_> = groups.iter().flat_map(|group| &group.hosts).copied().collect();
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
