//! Sets of hosts: the one that a query selects, and the way to show one in short.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use maud::{Html, html};
use strata_diagnostics::{Report, SourceMap};
use strata_site::records::{list, number, record};
use strata_site::{HostId, Selection};
use strata_value::Value;

use super::Context;
use crate::html::count;
use crate::limits::CONDITION_TIME;
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};

/// The parameters of [`by_name_and_facts`].
pub(super) const FILTERS: [&str; 3] = ["q", "node", "where"];

/// The most names to show for a set.
const NAMED: usize = 3;

/// Some hosts, and the page that lists them.
pub(super) struct HostSet<'h> {
    pub hosts: &'h [HostId],
    /// The names of all hosts of the site, or of a diff. A diff may have some that the site lacks.
    pub names: &'h [String],
    pub list: Address,
}

impl HostSet<'_> {
    /// `route` gives the page of a single host.
    pub(super) fn link(&self, site: &Snapshot, route: impl Fn(String) -> Address) -> Html {
        html! {
            @if let [host] = self.hosts {
                (host_link(site, &self.names[*host as usize], route, true))
            } @else {
                a data-row href=(self.list) { (count(self.hosts.len(), site.noun())) }
            }
        }
    }

    /// Links to the first few, unless [`Self::link`] names the only one.
    pub(super) fn examples(&self, site: &Snapshot, route: impl Fn(String) -> Address) -> Html {
        html! {
            @if self.hosts.len() > 1 {
                span.examples {
                    @for name in self.all_names().take(NAMED) { (host_link(site, name, &route, false)) " " }
                    @if self.hosts.len() > NAMED { "…" }
                }
            }
        }
    }

    pub(super) fn record(&self, context: Context<'_>) -> Value {
        let first = self.all_names().take(NAMED).map(Value::string);
        let all = context.path_of_page(format_args!("/api{}", self.list));
        record([("count", number(self.hosts.len())), ("first", list(first)), ("all", all)])
    }

    pub(super) fn all_names(&self) -> impl Iterator<Item = &str> {
        self.hosts.iter().map(|host| self.names[*host as usize].as_str())
    }
}

/// Only a host of the working tree has a page.
fn host_link(site: &Snapshot, name: &str, route: impl Fn(String) -> Address, is_row: bool) -> Html {
    html! {
        @if site.find_host(name).is_some() {
            a data-row[is_row] href=(route(name.to_owned())) { (name) }
        } @else {
            span.gone { (name) }
        }
    }
}

pub(super) fn host_page(name: String) -> Address {
    Route::Host(name).into()
}

/// Returns the fields for [`by_name_and_facts`].
pub(super) fn filter(context: Context<'_>) -> Html {
    let site = context.site();
    let by_name = format!("Filter the {}s by name", site.noun());
    let condition = format!("Where, such as {}", site.fleet.about().condition_example);
    crate::html::filter(context.address, &[("q", &by_name), ("where", &condition)])
}

/// Applies `q`, and `node` and `where` as the command line does. The hosts are in ascending order.
pub(super) fn by_name_and_facts(context: Context<'_>) -> Result<Vec<HostId>, Problem> {
    let words = context.words();
    let mut hosts = by_node_and_where(context)?;
    hosts.retain(|host| words.matches(context.site().name(*host)));
    Ok(hosts)
}

/// Like [`by_name_and_facts`], for a page on which `q` filters something else.
pub(super) fn by_node_and_where(context: Context<'_>) -> Result<Vec<HostId>, Problem> {
    let site = context.site();
    let nodes = context.get("node").unwrap_or_default().split_whitespace();
    let nodes: Vec<_> = nodes.map(str::to_owned).collect();
    let (sources, deadline) = (SourceMap::default(), Instant::now() + CONDITION_TIME);
    let is_late = AtomicBool::new(false);
    let facts = |at: usize| {
        is_late.fetch_or(Instant::now() > deadline, Ordering::Relaxed);
        let mut host =
            (!is_late.load(Ordering::Relaxed)).then(|| site.fleet.hosts()[at].clone())?;
        if host.environment.is_none() {
            host.environment = site.fleet.host_environment(at as HostId).map(str::to_owned);
        }
        Some(host)
    };
    let selected = Selection::new(&nodes, context.get("where"), &sources)
        .and_then(|selection| selection.of_names(&site.fleet.names(), None, facts));
    if is_late.into_inner() {
        let message = format!("the condition takes more than {} seconds", CONDITION_TIME.as_secs());
        let (status, hint) =
            (http::StatusCode::BAD_REQUEST, "simplify it, or use the command line");
        return Err(Problem::new(status, "serve-limit", message, hint));
    }
    let selected = selected.map_err(|errors| Report::new(errors, &sources))?;
    Ok(selected.into_iter().map(|at| at as HostId).collect())
}
