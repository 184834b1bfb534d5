//! The differences between two hosts or two revisions.

use std::borrow::Cow;
use std::sync::Arc;

use maud::{Html, html};
use strata_files::OldAndNew;
use strata_repository::SiteDiff;
use strata_site::HostId;
use strata_site::diff::layout::LayoutOptions;
use strata_site::diff::{Change, Diff, Group, Verdict, WHOLE_HOST};
use strata_site::paths::parts_of;
use strata_site::records::{self, Field, list, record};
use strata_site::search::Words;
use strata_value::{Value, written_path};
use strata_workspace::JoinedFields;

use super::compare_form::form;
use super::compare_page::ComparisonPage;
use super::paging::{ITEMS, Paging};
use super::selection::HostSet;
use super::{Context, View, compare_csv};
use crate::comparison::Review;
use crate::csv::Table;
use crate::html::{self, Page};
use crate::problem::Problem;
use crate::sites::Edition;
use crate::{Address, Route};

const HEAD: &str = "HEAD";

pub(super) struct Comparison<'c> {
    context: Context<'c>,
    /// `None` for revisions.
    hosts: Option<OldAndNew<HostId>>,
    /// A page has at most one, and none until both hosts are named. The API may have that of each site.
    diffs: Vec<(Edition, Arc<SiteDiff>)>,
    /// `None` for two hosts.
    review: Option<Arc<Review>>,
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

/// Where a change is among the diffs.
#[derive(Clone)]
struct Position {
    diff: usize,
    group: usize,
    change: usize,
}

impl<'c> Comparison<'c> {
    pub(super) fn of_hosts(context: Context<'c>) -> Result<Self, Problem> {
        let site = context.site();
        let hosts = match (context.get("a"), context.get("b")) {
            (Some(a), Some(b)) => OldAndNew { old: site.host(a)?, new: site.host(b)? },
            _ if context.is_api() => {
                return Err(Problem::invalid("`a` or `b` is missing", "name two hosts"));
            }
            _ => return Self::new(context, Vec::new()),
        };
        let diffs = vec![(context.edition.clone(), site.between(hosts)?)];
        Ok(Self { hosts: Some(hosts), ..Self::new(context, diffs)? })
    }

    pub(super) fn of_revisions(context: Context<'c>) -> Result<Self, Problem> {
        let review = review(context)?;
        let mut diffs = Vec::new();
        for edition in context.answering_sites() {
            match review.of(&edition) {
                Ok(result) => diffs.push((edition, result)),
                Err(problem)
                    if problem.is_untouched() && edition.position != context.edition.position => {}
                Err(problem) => return Err(problem),
            }
        }
        Ok(Self { review: Some(review), ..Self::new(context, diffs)? })
    }

    fn new(context: Context<'c>, diffs: Vec<(Edition, Arc<SiteDiff>)>) -> Result<Self, Problem> {
        let words = context.words();
        let mut found = Vec::new();
        for (diff, (_, result)) in diffs.iter().enumerate() {
            for (group, (_, members)) in all_groups(&result.diff).iter().enumerate() {
                for (at, change) in members.changes.iter().enumerate() {
                    if matches(change, &words) {
                        found.push(Position { diff, group, change: at });
                    }
                }
            }
        }
        let paging = Paging::new(context, found.len(), ITEMS)?;
        let shown = found[paging.range()].to_vec();
        Ok(Self { context, hosts: None, diffs, review: None, shown, paging })
    }

    /// The headings of the two sides.
    fn names(&self) -> [&str; 2] {
        let context = self.context;
        match self.hosts {
            Some(hosts) => hosts.map(|host| context.site().name(host)).into_array(),
            None => {
                [context.get("from").unwrap_or(HEAD), context.get("to").unwrap_or("working tree")]
            }
        }
    }

    /// Returns the fields of one site, with the changes of this page.
    fn fields_of(&self, position: usize) -> Vec<Field> {
        let (edition, result) = &self.diffs[position];
        let context = Context { edition, ..self.context };
        let diff = &result.diff;
        let all = all_groups(diff);
        let own: Vec<_> = self.shown.iter().filter(|shown| shown.diff == position).collect();
        let change_record =
            |at: &&Position| record(records::change(&all[at.group].1.changes[at.change]));

        let names: Vec<_> = result.names.iter().map(String::as_str).collect();
        let mut fields = records::summary(diff, &names);
        if self.hosts.is_some() {
            fields.push(("changes", list(own.iter().map(change_record))));
            return fields;
        }
        let groups_of = |wanted: Part| {
            let mut groups = Vec::new();
            for run in own.chunk_by(|a, b| a.group == b.group) {
                let (part, group) = all[run[0].group];
                if part != wanted {
                    continue;
                }
                let address = list_of_set(context, run[0].group);
                let set = HostSet { hosts: &group.hosts, names: &result.names, list: address };
                let mut fields = vec![("hosts", set.record(context))];
                fields.extend(records::certainty(group));
                fields.push(("changes", list(run.iter().map(change_record))));
                groups.push(record(fields));
            }
            list(groups)
        };
        fields.push(("groups", groups_of(Part::Keys)));
        if diff.has_catalogs {
            fields.push(("resources", groups_of(Part::Resources)));
            fields.push(("no_effect", groups_of(Part::NoEffect)));
        }
        fields
    }

    /// Returns the first line of a site's diff.
    fn headline(&self, edition: &Edition, result: &SiteDiff) -> String {
        let options = result.layout_options(&edition.site.checkout.site, self.hosts.is_some());
        result.diff.layout(&LayoutOptions { is_wanted: &|_| false, ..options }).headline
    }

    /// A change is one to the whole repository, so this names the other sites that are not clear.
    fn other_sites(&self) -> Html {
        let Some(review) = &self.review else { return html! {} };
        let page = self.context.address.carry(Route::CompareRevisions, &["from", "to"]);
        html! {
            @for other in self.context.edition.of_other_sites() {
                @let link = html! { a href={ (other.prefix()) (page) } { (other.site.title()) } ": " };
                @match review.of(&other) {
                    Ok(result) if result.diff.verdict() == Verdict::Clear => {}
                    Ok(result) => p.elsewhere.error[result.diff.has_new_errors()] { (link) (html::prose(&self.headline(&other, &result))) },
                    Err(problem) if problem.is_untouched() => {}
                    Err(problem) => p.elsewhere.error { (link) "not compared: " (html::prose(&problem.error.message)) },
                }
            }
        }
    }
}

impl View for Comparison<'_> {
    fn page(&self) -> Page {
        let page = form(self.context);
        let Some((_, result)) = self.diffs.first() else { return page };
        let changes = ComparisonPage { context: self.context, result, hosts: self.hosts };
        Page {
            title: self.names().join(" and "),
            main: html! { (page.main) (changes.html(&self.other_sites())) },
            ..page
        }
    }

    fn json(&self) -> Value {
        let mut fields = JoinedFields::default();
        fields.add(None, self.paging.fields());
        let worst = self.diffs.iter().min_by_key(|(_, result)| result.diff.rank());
        if let Some((edition, result)) = worst {
            let verdict = match result.diff.verdict() {
                Verdict::Clear => "clear",
                Verdict::Incomplete => "incomplete",
                Verdict::Differs => "differs",
            };
            let headline = self.headline(edition, result);
            fields.add(
                None,
                [("verdict", Value::string(verdict)), ("headline", Value::string(headline))],
            );
        }
        for (position, (edition, _)) in self.diffs.iter().enumerate() {
            let site = &*edition.site.checkout.site;
            let named = if self.hosts.is_none() { Some(site) } else { None };
            fields.add(named, self.fields_of(position));
            fields.add(None, [("sites", list([site.record()]))]);
        }
        fields.into_record()
    }

    fn table(&self) -> Option<Table> {
        let (_, result) = self.diffs.first()?;
        Some(compare_csv::table(self.context, result, self.names()))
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

/// Whether a change has the words in its path, in a path inside its values, or in the key that causes it.
pub(super) fn matches(change: &Change, words: &Words) -> bool {
    let edit = &change.edit;
    // A change of the whole host concerns every key, so no filter hides it.
    if edit.key == WHOLE_HOST {
        return true;
    }
    let printed = edit.printed_path(true);
    if words.matches(&printed) || words.matches(&edit.path) || words.matches(&edit.key) {
        return true;
    }
    let mut values = edit.old.value().into_iter().chain(edit.new.value());
    edit.cause.as_ref().is_some_and(|key| words.matches(key))
        || values.any(|value| has_path(&printed, value, words))
}

/// Whether a path into a value has the words. A member of a list goes by its name, also if it is the whole value.
fn has_path(start: &str, value: &Value, words: &Words) -> bool {
    let name = written_path::name_of(value).and_then(|entry| entry.value.as_str());
    words.matches(start)
        || name.is_some_and(|name| words.matches(&format!("{start}[{name}]")))
        || parts_of(value).into_iter().any(|(name, part)| has_path(&name.after(start), part, words))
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
pub(super) fn review(context: Context<'_>) -> Result<Arc<Review>, Problem> {
    context.edition.review(context.get("from").unwrap_or(HEAD), context.get("to"))
}
