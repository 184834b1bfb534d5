//! Two hosts or two revisions, side by side.

use std::ops::Range;
use std::sync::Arc;

use maud::{Markup, html};
use strata_site::diff::{Change, Diff, Edit, Group, Role, WHOLE_HOST};
use strata_site::records::{self, list, number, record};
use strata_site::{HostId, State};
use strata_value::Value;

use super::compare_cells::{self, UNMANAGED, is_of_member};
use super::compare_form::form;
use super::facts::{fact, fact_name};
use super::paging::{ITEMS, Paging};
use super::selection::{HostSet, host_page};
use super::{Context, View};
use crate::Route;
use crate::csv::{Cell, Table};
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

const HEAD: &str = "HEAD";

pub(super) struct Comparison<'c> {
    context: Context<'c>,
    /// `None` for revisions.
    hosts: Option<[HostId; 2]>,
    /// `None` until both hosts are named.
    diff: Option<Arc<Diff>>,
    /// The changes of this page.
    shown: Vec<Position>,
    paging: Paging,
}

/// The list of a diff that a group is in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Keys,
    Resources,
    NoEffect,
}

/// Where the changes of one row are in a diff. In the API, each change is a row.
#[derive(Clone)]
struct Position {
    group: usize,
    changes: Range<usize>,
}

impl<'c> Comparison<'c> {
    pub(super) fn of_hosts(context: Context<'c>) -> Result<Self, Problem> {
        let site = context.site();
        let words = context.words();
        let hosts = match (context.get("a"), context.get("b")) {
            (Some(a), Some(b)) => [site.host(a)?, site.host(b)?],
            _ if context.is_api() => {
                return Err(Problem::invalid("`a` or `b` is missing", "name two hosts"));
            }
            _ => return Self::new(context, None, None),
        };
        let diff = site.fleet.compare_hosts(hosts, &|key| words.matches(key));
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
        let words = context.words();
        let groups = diff.as_deref().map(all_groups).unwrap_or_default();
        let mut found = Vec::new();
        for (group, (_, members)) in groups.iter().enumerate() {
            let mut start = 0;
            for row in members.changes.chunk_by(|a, b| !context.is_api() && share_row(a, b)) {
                let edit = &row[0].edit;
                let is_repeated = edit.role == Role::Repeated && !context.is_api();
                // A change of the whole host concerns every key, so no filter hides it.
                if edit.key == WHOLE_HOST || words.matches(&edit.key) && !is_repeated {
                    found.push(Position { group, changes: start..start + row.len() });
                }
                start += row.len();
            }
        }
        let paging = Paging::new(context, found.len(), ITEMS)?;
        Ok(Self { context, hosts, diff, shown: found[paging.range()].to_vec(), paging })
    }

    /// Lists the groups of this page, each with its changes.
    fn groups(&self) -> Vec<(Part, HostSet<'_>, Vec<&Change>)> {
        let Some(diff) = &self.diff else { return Vec::new() };
        let all_hosts = self.context.address.carry(Route::Hosts, &["from", "to"]);
        let all = all_groups(diff);
        let mut groups = Vec::new();
        for run in self.shown.chunk_by(|a, b| a.group == b.group) {
            let (part, group) = all[run[0].group];
            // Addresses count from 1.
            let list = all_hosts.clone().with("group", run[0].group + 1);
            let changes =
                run.iter().flat_map(|position| &group.changes[position.changes.clone()]).collect();
            groups.push((part, HostSet { hosts: &group.hosts, list }, changes));
        }
        groups
    }

    /// The headings of the two sides.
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
                    (Some(_), _) if self.paging.total == 0 && !diff.is_conclusive() => "the hosts may differ",
                    (Some(_), _) if self.paging.total == 0 => "no differences",
                    (Some(_), _) => (count(self.paging.total, "difference")),
                    (None, 0) if !self.context.site().has_facts() && !diff.has_samples => "hosts may change: no difference for a host without facts",
                    (None, 0) if diff.may_change > 0 => { (thousands(diff.may_change)) " of " (count(diff.hosts, "host")) " may change" }
                    (None, 0) if !diff.is_conclusive() => { "hosts may change: no difference in their " (if diff.has_catalogs { "catalogs" } else { "data" }) }
                    (None, 0) => { "no host changes " span.soft { "(" (thousands(diff.hosts)) " compared)" } }
                    (None, hosts) => { (thousands(hosts)) " of " (count(diff.hosts, "host")) @if hosts == 1 { " changes" } @else { " change" } }
                }
                @if diff.changed > 0 && diff.may_change > 0 { ", " (thousands(diff.may_change)) " may" }
                @if !diff.unknown.is_empty() { span.soft { " · cannot compare " (count(diff.unknown.len(), "key")) " whose value is unknown" } }
                @if self.paging.total > 0 { span.soft { " · " (self.context.csv_link()) } }
            }
            @if !diff.possible.is_empty() {
                p.soft { "Depending on their unknown variables, more samples may get other values of " (count(diff.possible.len(), "key")) "." }
            }
            @for note in diff.notes() { p.soft { (note.message) } }
        }
    }

    /// The facts that differ, which explain the rest.
    fn facts(&self, hosts: [HostId; 2]) -> Markup {
        let fleet = &self.context.site().fleet;
        let [left_name, right_name] = self.names();
        html! {
            @for variable in fleet.variables() {
                @let [left, right] = hosts.map(|host| fleet.variable(host, variable));
                // The headings have the names already.
                @let is_name = left.as_ref().and_then(Value::as_str) == Some(left_name);
                @if left != right && !is_name {
                    tr {
                        td.soft { "fact " (fact_name(variable)) }
                        td data-side=(left_name) { (fact(self.context.site(), hosts[0], variable, left.as_ref())) }
                        td data-side=(right_name) { (fact(self.context.site(), hosts[1], variable, right.as_ref())) }
                    }
                }
            }
        }
    }

    /// Whether the edit says that a resource is no longer managed. Two hosts only differ.
    fn unmanages(&self, edit: &Edit) -> bool {
        self.hosts.is_none() && edit.is_of_resource() && edit.drops_resource()
    }

    /// Shows the changes of one row. `example` is a host that has them.
    fn row(&self, changes: &[&Change], example: HostId) -> Markup {
        let site = self.context.site();
        let edit = &changes[0].edit;
        let is_current = [self.hosts.is_some(), self.context.get("to").is_none()];
        // The link leads to a host that has the value.
        let host = match self.hosts {
            Some([left, _]) if changes.iter().all(|it| it.edit.new == State::Missing) => left,
            Some([_, right]) => right,
            None => example,
        };
        html! {
            tr {
                td {
                    @if site.has_key(&edit.key) {
                        a.mono data-row href=(Route::Key(site.name(host).into(), edit.key.clone())) { (html::wrapping(&edit.path)) }
                    } @else if edit.key == WHOLE_HOST {
                        (if edit.is_of_resource() { "the host" } else { "all keys" })
                    } @else {
                        code { (html::wrapping(&edit.path)) }
                    }
                    @if is_of_member(edit) { code.soft { "[]" } }
                    @if let Some(key) = &edit.cause { div.soft { "because of " code { (html::wrapping(key)) } } }
                    @if let Some(doubt) = &edit.doubt { div.soft { "may change: " (html::prose(doubt)) } }
                }
                (compare_cells::cells(site, changes, self.names(), is_current, self.unmanages(edit)))
            }
        }
    }
}

/// The members that one list gains and loses share a row.
fn share_row(Change { edit: a, .. }: &Change, Change { edit: b, .. }: &Change) -> bool {
    is_of_member(a)
        && is_of_member(b)
        && (&a.path, &a.cause, &a.doubt) == (&b.path, &b.cause, &b.doubt)
}

impl View for Comparison<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let page = form(self.context);
        let Some(diff) = &self.diff else { return page };
        let main = html! {
            (page.main)
            (self.summary(diff))
            @for (part, set, changes) in self.groups() {
                @if self.hosts.is_none() {
                    h2.group {
                        (set.link(site, host_page)) " " (set.examples(site, host_page))
                        @if part == Part::NoEffect { span.soft { " · no effect" } }
                    }
                }
                table.stacked.changes {
                    thead { tr { th { (if part == Part::Resources { "Resource" } else { "Key" }) } @for name in self.names() { th { (name) } } } }
                    @if let Some(hosts) = self.hosts {
                        @if self.context.get("q").is_none() { tbody { (self.facts(hosts)) } }
                    }
                    tbody { @for row in changes.chunk_by(|a, b| share_row(a, b)) { (self.row(row, set.hosts[0])) } }
                }
            }
            (self.paging.links(self.context.address))
        };
        Page { title: self.names().join(" and "), main, ..page }
    }

    fn json(&self) -> Value {
        let change_records =
            |changes: Vec<&Change>| list(changes.into_iter().map(records::change).map(record));
        let diff = self.diff.as_deref();
        let unknown = diff.into_iter().flat_map(|diff| &diff.unknown).map(Value::string);
        let mut fields = Vec::from(self.paging.fields());
        fields.push(("unknown", list(unknown)));
        if self.hosts.is_some() {
            let changes = self.groups().into_iter().flat_map(|(.., changes)| changes);
            fields.push(("changes", change_records(changes.collect())));
        } else if let Some(diff) = diff {
            let of_part = |wanted: Part| {
                let groups = self.groups().into_iter().filter(|(part, ..)| *part == wanted);
                list(groups.map(|(_, set, changes)| {
                    let mut fields = vec![("hosts", set.record(self.context.site()))];
                    if wanted == Part::Resources {
                        fields.push(("certain", Value::bool(changes[0].edit.doubt.is_none())));
                    }
                    fields.push(("changes", change_records(changes)));
                    record(fields)
                }))
            };
            fields.extend([
                ("hosts", number(diff.hosts)),
                ("changed", number(diff.changed)),
                ("groups", of_part(Part::Keys)),
            ]);
            if diff.has_catalogs || diff.has_samples {
                fields.push(("may_change", number(diff.may_change)));
            }
            if diff.has_catalogs {
                fields.extend([
                    ("resources", of_part(Part::Resources)),
                    ("no_effect", of_part(Part::NoEffect)),
                ]);
            }
            fields.extend(records::omissions(diff));
        }
        record(fields)
    }

    fn table(&self) -> Option<Table> {
        let site = self.context.site();
        let [old, new] = self.names();
        let mut table = Table::new("differences", ["path", "change", old, new, "remark", "hosts"]);
        for (part, set, changes) in self.groups() {
            let hosts = self.hosts.as_ref().map_or(set.hosts, |pair| pair);
            let hosts = hosts.iter().map(|host| site.name(*host)).collect::<Vec<_>>().join(", ");
            for Change { edit, .. } in changes {
                let remark = match (&edit.doubt, part) {
                    (Some(doubt), _) => format!("may change: {doubt}"),
                    (None, Part::NoEffect) => "no effect".to_owned(),
                    (None, _) if self.unmanages(edit) => UNMANAGED.to_owned(),
                    (None, _) => String::new(),
                };
                let kind = Cell::fact(Some(&records::kind(edit.kind)));
                let [old, new] = [&edit.old, &edit.new].map(Cell::from);
                table.push([
                    edit.path.as_str().into(),
                    kind,
                    old,
                    new,
                    Cell::Text(remark),
                    hosts.as_str().into(),
                ]);
            }
        }
        // A table without rows must not pass for "no changes".
        for note in self.diff.iter().flat_map(|diff| diff.notes()) {
            table.push(["", "", "", "", &note.message, ""].map(Cell::from));
        }
        for key in self.diff.iter().flat_map(|diff| &diff.unknown) {
            table.push([key, "", "", "", "unknown, and not compared", ""].map(Cell::from));
        }
        Some(table)
    }
}

/// Lists the groups in the order of the page, by which an address names one.
pub(super) fn all_groups(diff: &Diff) -> Vec<(Part, &Group)> {
    let parts = [
        (Part::Keys, &diff.groups),
        (Part::Resources, &diff.resources),
        (Part::NoEffect, &diff.no_effect),
    ];
    parts
        .into_iter()
        .flat_map(|(part, groups)| groups.iter().map(move |group| (part, group)))
        .collect()
}

/// By default, the last commit is compared with the working tree.
pub(super) fn revisions(context: Context<'_>) -> Result<Arc<Diff>, Problem> {
    context.site().compare(context.get("from").unwrap_or(HEAD), context.get("to"))
}
