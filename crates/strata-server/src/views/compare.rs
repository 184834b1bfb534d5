//! Two hosts or two revisions, side by side.

use std::collections::BTreeSet;
use std::sync::Arc;

use maud::{Markup, html};
use strata_site::diff::{Change, Diff, Edit, Kind, WHOLE_HOST};
use strata_site::records::{self, list, number, record};
use strata_site::{HostId, Location, State};
use strata_value::Value;

use super::hosts::{fact, fact_name};
use super::paging::{ITEMS, Paging};
use super::selection::{HostSet, host_page};
use super::{Context, View};
use crate::Route;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

const HEAD: &str = "HEAD";
/// The most lines of one value.
const LINES: usize = 12;

pub(super) struct Comparison<'c> {
    context: Context<'c>,
    /// `None` for revisions.
    hosts: Option<[HostId; 2]>,
    /// `None` until both hosts are named.
    diff: Option<Arc<Diff>>,
    /// The changes of this page, as positions in the groups and in a group's changes.
    shown: Vec<(usize, usize)>,
    paging: Paging,
}

impl<'c> Comparison<'c> {
    pub(super) fn of_hosts(context: Context<'c>) -> Result<Self, Problem> {
        let (site, words) = (context.site(), context.words());
        let hosts = match (context.get("a"), context.get("b")) {
            (Some(a), Some(b)) => [site.host(a)?, site.host(b)?],
            _ if context.is_api => {
                return Err(Problem::invalid("`a` or `b` is missing", "name two hosts"));
            }
            _ => return Self::new(context, None, None),
        };
        let diff = site.fleet.diff_hosts(hosts, |key| words.matches(key));
        Self::new(context, Some(hosts), Some(Arc::new(diff)))
    }

    pub(super) fn of_revisions(context: Context<'c>) -> Result<Self, Problem> {
        Self::new(context, None, Some(revisions(context)?))
    }

    fn new(
        context: Context<'c>,
        hosts: Option<[HostId; 2]>,
        diff: Option<Arc<Diff>>,
    ) -> Result<Self, Problem> {
        let (words, mut found) = (context.words(), Vec::new());
        for (at, group) in diff.iter().flat_map(|diff| diff.groups.iter().enumerate()) {
            let is_wanted = |edit: &Edit| edit.key == WHOLE_HOST || words.matches(&edit.key);
            let changes = group.changes.iter().enumerate().filter(|(_, it)| is_wanted(&it.edit));
            found.extend(changes.map(|(nth, _)| (at, nth)));
        }
        let paging = Paging::new(context, found.len(), ITEMS)?;
        Ok(Self { context, hosts, diff, shown: found[paging.range()].to_vec(), paging })
    }

    /// Lists the groups of this page, each with its changes.
    fn groups(&self) -> impl Iterator<Item = (HostSet<'_>, Vec<&Change>)> {
        self.shown.chunk_by(|a, b| a.0 == b.0).filter_map(|run| {
            let group = &self.diff.as_ref()?.groups[run[0].0];
            let list = self
                .context
                .address
                .carry(Route::Hosts, &["from", "to"])
                .with("group", run[0].0 + 1);
            let changes = run.iter().map(|(_, nth)| &group.changes[*nth]).collect();
            Some((HostSet { hosts: &group.hosts, list }, changes))
        })
    }

    fn names(&self) -> [&str; 2] {
        let context = self.context;
        match self.hosts {
            Some(hosts) => hosts.map(|host| context.site().name(host)),
            None => {
                [context.get("from").unwrap_or(HEAD), context.get("to").unwrap_or("working tree")]
            }
        }
    }

    fn summary(&self, diff: &Diff) -> Markup {
        html! {
            p.verdict {
                @match (self.hosts, diff.changed) {
                    (Some(_), _) if self.paging.total == 0 => "no differences",
                    (Some(_), _) => (count(self.paging.total, "difference")),
                    (None, 0) if !diff.is_complete() => "hosts may change: no difference in their data",
                    (None, 0) => { "no host changes " span.soft { "(" (thousands(diff.hosts)) " compared)" } }
                    (None, hosts) => { (thousands(hosts)) " of " (count(diff.hosts, "host")) @if hosts == 1 { " changes" } @else { " change" } }
                }
                @if !diff.unknown.is_empty() { span.soft { " · cannot compare " (count(diff.unknown.len(), "key")) " whose value is unknown" } }
            }
            @for note in diff.notes() { p.soft { (note.message) } }
        }
    }

    /// The facts that differ, which explain the rest.
    fn facts(&self, hosts: [HostId; 2]) -> Markup {
        let fleet = &self.context.site().fleet;
        html! {
            @for name in fleet.variables() {
                @let [a, b] = hosts.map(|host| fleet.variable(host, name));
                @if a != b && a.as_ref().and_then(Value::as_str) != Some(self.names()[0]) {
                    tr { td.soft { "fact " (fact_name(name)) } @for (host, value) in self.names().into_iter().zip([a, b]) {
                        td data-side=(host) { (fact(name, value.as_ref())) }
                    } }
                }
            }
        }
    }

    fn change(
        &self,
        Change { edit, old_locations, new_locations, .. }: &Change,
        first: HostId,
    ) -> Markup {
        let site = self.context.site();
        let is_current = [self.hosts.is_some(), self.context.get("to").is_none()];
        let texts =
            [&edit.old, &edit.new].map(|it| it.value().map(html::yaml_lines).unwrap_or_default());
        // A long value starts one line before the first difference.
        let same = texts[0].iter().zip(&texts[1]).take_while(|(a, b)| a.0 == b.0).count();
        let skipped = if same + 2 > LINES { same - 1 } else { 0 };
        let cell = |at: usize, state: &State, locations: &BTreeSet<Location>| {
            html! {
                td data-side=(self.names()[at]) {
                    @match (state, edit.kind) {
                        (State::Value(_), _) => pre {
                            @if skipped > 0 { "…\n" }
                            @for (line, _) in texts[at].iter().skip(skipped).take(LINES) { (line) "\n" }
                            @if texts[at].len() > skipped + LINES { "…" }
                        },
                        (State::Failed(_), _) => (html::state(state)),
                        (_, Kind::Reordered) if at == 1 => span.soft { "in another order" },
                        _ => span.soft { "–" },
                    }
                    @let error = state.error().and_then(|error| error.location.as_ref());
                    (html::locations(is_current[at].then_some(site), locations.iter().chain(error)))
                }
            }
        };
        let host = self.hosts.map_or(first, |hosts| hosts[usize::from(edit.new != State::Missing)]);
        html! {
            tr {
                td {
                    @if site.has_key(&edit.key) {
                        a.mono data-row href=(Route::Key(site.name(host).into(), edit.key.clone())) { (html::wrapping(&edit.path)) }
                    } @else if edit.key == WHOLE_HOST { "all keys" } @else { code { (html::wrapping(&edit.path)) } }
                    @if matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved) { code.soft { "[]" } }
                }
                (cell(0, &edit.old, old_locations))
                (cell(1, &edit.new, new_locations))
            }
        }
    }
}

impl View for Comparison<'_> {
    fn page(&self) -> Page {
        let (site, page) = (self.context.site(), form(self.context));
        let Some(diff) = &self.diff else { return page };
        let main = html! {
            (page.main)
            (self.summary(diff))
            @for (set, changes) in self.groups() {
                @if self.hosts.is_none() { h2.group { (set.link(site, host_page)) " " (set.examples(site, host_page)) } }
                table.stacked.changes {
                    thead { tr { th { "Key" } @for name in self.names() { th { (name) } } } }
                    @if let Some(hosts) = self.hosts.filter(|_| self.context.get("q").is_none()) { tbody { (self.facts(hosts)) } }
                    tbody { @for change in changes { (self.change(change, set.hosts[0])) } }
                }
            }
            (self.paging.links(self.context.address))
        };
        Page { title: self.names().join(" and "), main, ..page }
    }

    fn json(&self) -> Value {
        let records =
            |changes: Vec<&Change>| list(changes.into_iter().map(records::change).map(record));
        let diff = self.diff.as_deref();
        let unknown = diff.into_iter().flat_map(|diff| &diff.unknown).map(Value::string);
        let mut fields = Vec::from(self.paging.fields());
        fields.push(("unknown", list(unknown)));
        if self.hosts.is_some() {
            fields.push((
                "changes",
                records(self.groups().flat_map(|(_, changes)| changes).collect()),
            ));
        } else if let Some(diff) = diff {
            let groups = self.groups().map(|(set, changes)| {
                record([("hosts", set.record(self.context.site())), ("changes", records(changes))])
            });
            fields.extend([
                ("hosts", number(diff.hosts)),
                ("changed", number(diff.changed)),
                ("groups", list(groups)),
            ]);
            fields.extend(strata_site::records::omissions(diff));
        }
        record(fields)
    }
}

/// By default, the last commit is compared with the working tree.
pub(super) fn revisions(context: Context<'_>) -> Result<Arc<Diff>, Problem> {
    context.site().compare(context.get("from").unwrap_or(HEAD), context.get("to"))
}

pub(super) fn form(context: Context<'_>) -> Page {
    let is_hosts = context.address.route == Route::CompareHosts;
    let sides = if is_hosts {
        [("a", "One host"), ("b", "Another host")]
    } else {
        [("from", "From: HEAD"), ("to", "To: the working tree")]
    };
    let tabs = [("Two hosts", Route::CompareHosts), ("Two revisions", Route::CompareRevisions)];
    let main = html! {
        h1 { "Compare" }
        nav.tabs aria-label="What to compare" {
            @for (name, route) in tabs {
                a href=(route) aria-current=[(route == context.address.route).then_some("page")] { (name) }
            }
        }
        (html::filter(context.address, &[sides[0], sides[1], ("q", "Filter the keys")]))
    };
    let page = Page::new("Compare", main);
    let Some(history) = context.site().history.as_ref().filter(|_| !is_hosts) else { return page };
    let current = |to| (context.get("to") == to).then_some("page");
    page.beside(html! {
        nav.neighbors aria-label="Recent changes" {
            a href=(Route::CompareRevisions) aria-current=[current(None).filter(|_| context.get("from").is_none())] { "Not committed yet" }
            h2 { "Commits" }
            // The last one may have no parent.
            @for commit in history.commits.iter().rev().skip(1).rev() {
                @let address = Route::CompareRevisions.with("from", format_args!("{}~", commit.id)).with("to", &commit.id);
                a href=(address) aria-current=[current(Some(&commit.id))] { span { (commit.subject) } " " span.soft.mono { (commit.id) } }
            }
        }
    })
}
