//! Two hosts or two revisions, side by side.

use std::sync::Arc;

use maud::{Markup, html};
use strata_site::diff::outline::{FittedNotes, Item, SharedDoubt};
use strata_site::diff::{Change, Diff, Edit, Group, WHOLE_HOST};
use strata_site::records::{self, list, number, record};
use strata_site::{HostId, State};
use strata_value::Value;

use super::compare_cells::{self, UNMANAGED, is_of_member};
use super::compare_form::form;
use super::compare_rows::{self, Row};
use super::facts::{fact, fact_name};
use super::paging::{ITEMS, Paging};
use super::selection::{HostSet, host_page};
use super::{Context, View};
use crate::csv::{Cell, Table};
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::{Address, Route};

const HEAD: &str = "HEAD";

pub(super) struct Comparison<'c> {
    context: Context<'c>,
    /// `None` for revisions.
    hosts: Option<[HostId; 2]>,
    /// `None` until both hosts are named.
    diff: Option<Arc<Diff>>,
    /// The changes of this page of the API. A page for people has the rows of the outline instead.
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

/// Where a change is in a diff.
#[derive(Clone)]
struct Position {
    group: usize,
    change: usize,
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
        if !context.is_api() {
            let sections = diff.as_deref().map(compare_rows::sections).unwrap_or_default();
            let paging = Paging::new(context, compare_rows::rows(&sections, &words).len(), ITEMS)?;
            drop(sections);
            return Ok(Self { context, hosts, diff, shown: Vec::new(), paging });
        }
        let groups = diff.as_deref().map(all_groups).unwrap_or_default();
        let mut found = Vec::new();
        for (group, (_, members)) in groups.iter().enumerate() {
            for (at, change) in members.changes.iter().enumerate() {
                if compare_rows::matches(change, &words) {
                    found.push(Position { group, change: at });
                }
            }
        }
        let paging = Paging::new(context, found.len(), ITEMS)?;
        Ok(Self { context, hosts, diff, shown: found[paging.range()].to_vec(), paging })
    }

    /// Lists the groups of this page, each with its changes.
    fn groups(&self) -> Vec<(Part, HostSet<'_>, Vec<&Change>)> {
        let Some(diff) = &self.diff else { return Vec::new() };
        let all = all_groups(diff);
        let mut groups = Vec::new();
        for run in self.shown.chunk_by(|a, b| a.group == b.group) {
            let (part, group) = all[run[0].group];
            let list = self.list_of_group(run[0].group);
            let changes = run.iter().map(|position| &group.changes[position.change]).collect();
            groups.push((part, HostSet { hosts: &group.hosts, list }, changes));
        }
        groups
    }

    /// Addresses count from 1.
    fn list_of_group(&self, position: usize) -> Address {
        self.context.address.carry(Route::Hosts, &["from", "to"]).with("group", position + 1)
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
        let [changed, may_change] = diff.affected_hosts();
        html! {
            p.verdict {
                @match (self.hosts, changed) {
                    (Some(_), _) if self.paging.total == 0 && !diff.is_conclusive() => "the hosts may differ",
                    (Some(_), _) if self.paging.total == 0 => "no differences",
                    (Some(_), _) => (count(self.paging.total, "difference")),
                    (None, 0) if !self.context.site().has_facts() && !diff.has_samples => "hosts may change: no difference for a host without facts",
                    (None, 0) if may_change > 0 => { (thousands(may_change)) " of " (count(diff.hosts, diff.noun())) " may change" }
                    (None, 0) if !diff.is_conclusive() => { "hosts may change: no difference in their " (if diff.has_catalogs { "catalogs" } else { "data" }) }
                    (None, 0) => { "no host changes " span.soft { "(" (thousands(diff.hosts)) " compared)" } }
                    (None, hosts) => { (thousands(hosts)) " of " (count(diff.hosts, diff.noun())) @if hosts == 1 { " changes" } @else { " change" } }
                }
                @if changed > 0 && may_change > 0 { ", " (thousands(may_change)) " may" }
                @if !diff.unknown.is_empty() { span.soft { " · cannot compare " (count(diff.unknown.len(), "key")) " whose value is unknown" } }
                @if self.paging.total > 0 { span.soft { " · " (self.context.csv_link()) } }
            }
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
    fn row(&self, items: &[Item<'_>], example: HostId) -> Markup {
        let changes: Vec<_> = items.iter().map(|it| it.change).collect();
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
                    @if let Some(doubt) = items[0].doubt() { div.soft { "may change: " (html::prose(&doubt)) } }
                    @else if edit.doubt.is_some() { div.soft { "may change" } }
                    @for (verb, names) in changes[0].refreshes.by_verb() {
                        div.soft { (verb) @for name in names { " " code { (html::wrapping(name)) } } }
                    }
                }
                (compare_cells::cells(site, &changes, self.names(), is_current, self.unmanages(edit)))
            }
        }
    }
}

fn shared_doubt(doubt: &SharedDoubt<'_>) -> Markup {
    html! {
        tr {
            td colspan="3" {
                "not certain: " (html::prose(&doubt.explanation()))
                @if !doubt.vague.is_empty() {
                    details {
                        summary.soft { (count(doubt.vague.len(), "change")) " without values" }
                        @for change in doubt.vague.iter().take(ITEMS) {
                            div {
                                @if change.edit.key == WHOLE_HOST { "the host" } @else { code { (html::wrapping(&change.edit.path)) } }
                                (html::locations(None, change.new_locations.union(&change.old_locations)))
                            }
                        }
                        @if doubt.vague.len() > ITEMS { p.soft { "The CSV file has the rest." } }
                    }
                }
            }
        }
    }
}

fn notes(diff: &Diff) -> Markup {
    let FittedNotes { shown, rest, .. } = FittedNotes::new(diff.closing_notes(), |_| 1);
    html! {
        @for note in &shown { p.soft { (html::prose(&note.text)) } }
        @if !rest.is_empty() {
            details {
                summary.soft { (count(rest.len(), "more note")) }
                @for note in &rest { p.soft { (html::prose(&note.text)) } }
            }
        }
    }
}

impl View for Comparison<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let page = form(self.context);
        let Some(diff) = &self.diff else { return page };
        let sections = compare_rows::sections(diff);
        let rows = compare_rows::rows(&sections, &self.context.words());
        let groups = all_groups(diff).len();
        let main = html! {
            (page.main)
            (self.summary(diff))
            @for run in rows[self.paging.range()].chunk_by(|a, b| self.hosts.is_some() || a.0 == b.0) {
                @let section = &sections[run[0].0];
                @let set = HostSet { hosts: &section.hosts, list: self.list_of_group(groups + run[0].0) };
                @if let Some(remainder) = section.remainder {
                    h2.group {
                        (html::prose(remainder.title())) " " span.soft { (html::prose(&remainder.subject)) }
                        @if !set.hosts.is_empty() { "· read by " (set.link(site, host_page)) " " (set.examples(site, host_page)) }
                    }
                } @else if self.hosts.is_none() {
                    h2.group {
                        (set.link(site, host_page)) " " (set.examples(site, host_page))
                        @if let Some(remark) = section.outlook.remark() { span.soft { " · " (remark) } }
                    }
                }
                table.stacked.changes {
                    thead { tr { th { (if diff.has_catalogs { "Key or resource" } else { "Key" }) } @for name in self.names() { th { (name) } } } }
                    @if let Some(hosts) = self.hosts {
                        @if self.context.get("q").is_none() { tbody { (self.facts(hosts)) } }
                    }
                    tbody {
                        @for (_, row) in run {
                            @match row {
                                Row::Changes(items) => (self.row(items, set.hosts.first().copied().unwrap_or_default())),
                                Row::Doubt(doubt) => (shared_doubt(doubt)),
                            }
                        }
                    }
                }
            }
            (self.paging.links(self.context.address))
            (notes(diff))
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
                        fields.push((
                            "certain",
                            Value::bool(
                                changes[0].edit.doubt.is_none() && changes[0].assumes.is_empty(),
                            ),
                        ));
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

/// Finds the hosts that an address names by a number. The sections of the page count after the groups of the API.
pub(super) fn hosts_of_group(diff: &Diff, number: usize) -> Option<Vec<HostId>> {
    let groups = all_groups(diff);
    match groups.get(number - 1) {
        Some((_, group)) => Some(group.hosts.clone()),
        None => Some(compare_rows::sections(diff).get(number - 1 - groups.len())?.hosts.to_vec()),
    }
}

/// Lists the groups in the order of the API.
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
