//! The differences between two hosts or two revisions.

use std::borrow::Cow;
use std::sync::Arc;

use maud::html;
use strata_site::HostId;
use strata_site::diff::{Change, Diff, Edit, Group, WHOLE_HOST};
use strata_site::model::spreadsheet::Cell;
use strata_site::records::{self, list, number, record};
use strata_site::search::Words;
use strata_value::Value;

use super::compare_form::form;
use super::compare_page::ComparisonPage;
use super::paging::{ITEMS, Paging};
use super::selection::HostSet;
use super::{Context, View};
use crate::csv::{Table, cell_of_fact};
use crate::html::Page;
use crate::problem::Problem;
use crate::{Address, Route};

const HEAD: &str = "HEAD";

pub(super) struct Comparison<'c> {
    context: Context<'c>,
    /// `None` for revisions.
    hosts: Option<[HostId; 2]>,
    /// `None` until both hosts are named.
    diff: Option<Arc<Diff>>,
    /// The changes of this page of the API. A page for people has the lines of a layout instead.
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
        let diff = if context.is_api() {
            site.fleet.compare_hosts(hosts.into(), Some(&|key| words.matches(key)))
        } else {
            site.fleet.compare_hosts(hosts.into(), None)
        };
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
        let groups = diff.as_deref().map_or_default(all_groups);
        let mut found = Vec::new();
        for (group, (_, members)) in groups.iter().enumerate() {
            for (at, change) in members.changes.iter().enumerate() {
                if matches(change, &words) {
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
            let list = list_of_set(self.context, run[0].group);
            let changes = run.iter().map(|position| &group.changes[position.change]).collect();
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

    /// Whether the edit says that a resource is no longer managed. Two hosts only differ.
    fn unmanages(&self, edit: &Edit) -> bool {
        self.hosts.is_none() && edit.is_of_resource() && edit.drops_resource()
    }
}

impl View for Comparison<'_> {
    fn page(&self) -> Page {
        let page = form(self.context);
        let Some(diff) = &self.diff else { return page };
        let changes =
            ComparisonPage { context: self.context, diff, hosts: self.hosts, names: self.names() };
        Page {
            title: self.names().join(" and "),
            main: html! { (page.main) (changes.html()) },
            ..page
        }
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
                    (None, _) if self.unmanages(edit) => "no longer managed".to_owned(),
                    (None, _) => String::new(),
                };
                let kind = cell_of_fact(Some(&records::kind(edit.kind)));
                let [old, new] = [&edit.old, &edit.new].map(Cell::from);
                table.push([
                    edit.path.as_str().into(),
                    kind,
                    old,
                    new,
                    Cell::from(remark.as_str()),
                    hosts.as_str().into(),
                ]);
            }
        }
        // A table without rows must not pass for "no changes".
        for note in self.diff.iter().flat_map(|diff| diff.notes()) {
            table.push(["", "", "", "", &note.message, ""].map(Cell::from));
        }
        for file in self.diff.iter().flat_map(|diff| &diff.not_read) {
            table.push([file, "", "", "", "not read", ""].map(Cell::from));
        }
        for key in self.diff.iter().flat_map(|diff| &diff.unknown) {
            table.push([key, "", "", "", "unknown, and not compared", ""].map(Cell::from));
        }
        Some(table)
    }
}

/// Lists the sets of hosts that an address can name by a number, from 1. Those of a page follow the groups of the API.
pub(super) fn host_sets(diff: &Diff) -> Vec<Cow<'_, [HostId]>> {
    let mut sets: Vec<_> =
        all_groups(diff).iter().map(|(_, it)| Cow::Borrowed(&it.hosts[..])).collect();
    sets.extend(diff.outline(false).sections.into_iter().map(|it| it.hosts));
    sets
}

pub(super) fn list_of_set(context: Context<'_>, position: usize) -> Address {
    context.address.carry(Route::Hosts, &["from", "to"]).with("group", position + 1)
}

/// A change of the whole host concerns every key, so no filter hides it.
pub(super) fn matches(change: &Change, words: &Words) -> bool {
    change.edit.key == WHOLE_HOST || words.matches(&change.edit.key)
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
