//! Finds keys, hosts and files by name, and values by their text. A host and a key together find that host's value.
//!
//! For `db port`, each word is also tried as a host, with the others as a key. That finds the key
//! `port` of the host `db1`.

use std::borrow::Cow;

use maud::{Html, html};
use strata_site::records::{self, Field, list, record};
use strata_site::search::{FoundValue, Rank, ValueReach, find_keys, find_readers};
use strata_site::{HostId, Location, State};
use strata_value::Value;

use super::{Context, View, Words};
use crate::html::{self, Page, count};
use crate::limits::PAGE_ITEMS;
use crate::new_host::{self, is_description};
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};

/// The matches of each kind, unless `limit` says otherwise.
const MATCHES: usize = 20;
/// The hosts whose keys are searched, if some words name a host and the others a key.
const HOSTS: usize = 3;
/// Each word is tried as a host.
const MAX_WORDS: usize = 6;

const ABOUT: &str = "Type parts of a name or a value. A host and a path together, such as `web01 port`, \
    lead to that host's value. Facts, such as `role=web`, lead to a new host.";

pub(super) struct Search<'c> {
    context: Context<'c>,
    /// For its own site, and then for each other one.
    found: Vec<Found>,
    /// The other sites that cannot be read.
    unread_sites: Vec<String>,
}

/// The matches of one site, ready to be shown. It has only the fields for a page, or only those for the API.
#[derive(Default)]
struct Found {
    title: String,
    html: Option<Html>,
    records: Vec<Value>,
    readers: Vec<Value>,
    /// The files that could not be read.
    unread_files: Vec<String>,
}

/// What one site has.
struct SiteMatches<'c> {
    context: Context<'c>,
    matches: Vec<Match<'c>>,
    /// A page does not keep the names waiting for these.
    values: Result<FoundValues, Problem>,
    /// The lines that read the best keys.
    readers: Vec<(String, Location)>,
}

#[derive(Default)]
struct FoundValues {
    total: usize,
    shown: Vec<(FoundValue, ValueReach)>,
    unread_files: Vec<String>,
    unresolved_keys: usize,
}

struct Match<'c> {
    rank: Rank,
    kind: Kind,
    name: Cow<'c, str>,
    /// For a key, the host whose value the link leads to.
    host: Option<&'c str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Key,
    Host,
    File,
    Value,
    NewHost,
}

impl Kind {
    const ALL: [Self; 5] = [Self::Key, Self::Host, Self::File, Self::Value, Self::NewHost];

    fn name(self) -> &'static str {
        match self {
            Self::Key => "key",
            Self::Host => "host",
            Self::File => "file",
            Self::Value => "value",
            Self::NewHost => "new-host",
        }
    }
}

impl<'c> Search<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let host = context.get("host").map(|name| context.site().host(name)).transpose()?;
        let mut found = vec![SiteMatches::new(context, host)?.into_found()];
        let mut unread_sites = Vec::new();
        for edition in context.edition.of_other_sites() {
            if edition.error.is_some() {
                unread_sites.push(edition.site.title());
            } else {
                let matches = SiteMatches::new(Context { edition: &edition, ..context }, None)?;
                found.push(matches.into_found());
            }
        }
        Ok(Self { context, found, unread_sites })
    }

    fn not_searched(&self) -> impl Iterator<Item = &String> {
        self.unread_sites.iter().chain(self.found.iter().flat_map(|found| &found.unread_files))
    }
}

impl<'c> SiteMatches<'c> {
    /// Looks among the keys of `host` first.
    fn new(context: Context<'c>, host: Option<HostId>) -> Result<Self, Problem> {
        let site = context.site();
        let words = context.words();
        let text = context.get("q").unwrap_or_default();
        let limit = context.address.number("limit", PAGE_ITEMS)?.unwrap_or(MATCHES);
        let only = context.address.word("kind", &Kind::ALL.map(Kind::name))?;
        let is_wanted = |kind: Kind| only.is_none_or(|only| only == kind.name());

        let mut matches = Vec::new();
        let mut readers = Vec::new();
        if is_wanted(Kind::Key) {
            if let Some(host) = host {
                matches.extend(keys_of(site, host, &words, limit));
            }
            matches.extend(values_of_named_hosts(context, text, limit)?);
            let keys = find_keys(&*site.fleet, &words);
            if !words.all().is_empty() {
                let names: Vec<_> = keys.iter().map(|(_, name)| *name).collect();
                let found = find_readers(&*site.fleet, &words, &names).into_iter().take(limit);
                readers.extend(found.map(|(key, location)| (key.to_owned(), location)));
            }
            // A key that leads to a host's value need not be listed again.
            for (rank, name) in keys.into_iter().take(limit) {
                if matches.iter().all(|known| known.name != name) {
                    matches.push(Match::new(rank, Kind::Key, name));
                }
            }
            // A path has a page too, and so has a parameter that no data sets.
            let is_path = || site.key(text).is_some_and(|key| site.fleet.has_value(&key));
            if !site.has_key(text) && (site.fleet.parameter(0, text).is_some() || is_path()) {
                matches.push(Match::new(Rank::Whole, Kind::Key, text));
            }
        }
        if is_wanted(Kind::Host) {
            matches.extend(best(Kind::Host, all(&site.host_names), &words, limit));
        }
        if is_wanted(Kind::File) {
            matches.extend(best(Kind::File, all(&site.files), &words, limit));
        }
        // The sort is stable, so among equals, keys stay ahead of hosts and files.
        matches.sort_by_key(|it| it.rank);
        if is_wanted(Kind::NewHost)
            && site.takes_new_hosts()
            && is_description(text)
            && new_host::parse(text).is_ok()
            && site.find_host(text).is_none()
        {
            matches.push(Match::new(Rank::Inside, Kind::NewHost, text));
        }
        let values = if is_wanted(Kind::Value) {
            FoundValues::new(context, &words, limit)
        } else {
            Ok(FoundValues::default())
        };
        // A program gets one answer.
        match values {
            Err(problem) if context.is_api() => Err(problem),
            values => Ok(Self { context, matches, values, readers }),
        }
    }
}

impl<'c> Match<'c> {
    fn new(rank: Rank, kind: Kind, name: &'c str) -> Self {
        Self { rank, kind, name: name.into(), host: None }
    }

    fn route(&self) -> Route {
        let name = self.name.to_string();
        match (self.kind, self.host) {
            (Kind::Host | Kind::NewHost, _) => Route::Host(name),
            (Kind::File, _) => Route::File(name),
            (Kind::Key | Kind::Value, Some(host)) => Route::Key(host.to_owned(), name),
            (Kind::Key | Kind::Value, None) => Route::Values(name),
        }
    }
}

impl SiteMatches<'_> {
    fn into_found(self) -> Found {
        let unread_files = self.values.as_ref().map_or_default(|it| it.unread_files.clone());
        if self.context.is_api() {
            let reader = |(key, location): &(String, Location)| {
                record([("key", Value::string(key)), ("location", records::location(location))])
            };
            let readers = self.readers.iter().map(reader).collect();
            return Found { records: self.records(), readers, unread_files, ..Found::default() };
        }
        let html = if self.is_empty() {
            None
        } else {
            Some(html::in_site(self.context.edition, self.html()))
        };
        Found { title: self.context.site().title(), html, unread_files, ..Found::default() }
    }

    fn is_empty(&self) -> bool {
        self.matches.is_empty()
            && self.readers.is_empty()
            && self.values.as_ref().is_ok_and(|values| values.total == 0)
    }

    fn html(&self) -> Html {
        html! {
            @if !self.matches.is_empty() {
                table.list { tbody {
                    @for it in &self.matches {
                        tr {
                            td { a.mono data-row href=(it.route()) { (html::wrapping(&it.name)) } }
                            td.soft { (it.kind.name().replace('-', " ")) @if let Some(host) = it.host { " on " (host) } }
                        }
                    }
                } }
            }
            @match &self.values {
                Ok(values) => (values.html(self.context)),
                Err(problem) => (html::problem(problem)),
            }
            @if !self.readers.is_empty() {
                h2 { "Read in" }
                table.list { tbody { @for (key, location) in &self.readers {
                    tr { td { code { (key) } } td { (html::location(self.context.site(), location, true)) } }
                } } }
            }
        }
    }

    fn records(&self) -> Vec<Value> {
        let fields = |kind: Kind, name: &str, host: Option<&str>, page: String| -> Vec<Field> {
            vec![
                ("site", Value::string(self.context.site().title())),
                ("kind", Value::string(kind.name())),
                ("name", Value::string(name)),
                ("host", host.map_or(Value::NULL, Value::string)),
                ("page", self.context.path_of_page(page)),
            ]
        };
        let mut all = Vec::new();
        for found in &self.matches {
            let page = found.route().to_string();
            all.push(record(fields(found.kind, &found.name, found.host, page)));
        }
        for (found, reach) in self.values.iter().flat_map(|values| &values.shown) {
            let mut own =
                fields(Kind::Value, &found.path, None, html::line_address(&found.location));
            own.extend(found.fields().into_iter().chain(reach.fields()));
            all.push(record(own));
        }
        all
    }
}

impl View for Search<'_> {
    fn page(&self) -> Page {
        let is_empty = self.found.iter().all(|found| found.html.is_none());
        let main = html! {
            h1 { "Search" }
            p.sub { (html::prose(ABOUT)) }
            (html::filter(self.context.address, &[("q", "A key, value, host or file")]))
            @if is_empty && self.context.get("q").is_some() {
                p.empty { "No key, value, host or file matches. Secrets, facts and code are not searched." }
            }
            @for name in self.not_searched() { p.elsewhere.error { (name) " was not searched; its findings say why" } }
            @for (position, found) in self.found.iter().enumerate() {
                @if let Some(matches) = &found.html {
                    @if position > 0 { h2.group { "In " (found.title) } }
                    (matches)
                }
            }
        };
        Page::new("Search", main)
    }

    fn json(&self) -> Value {
        let (own, others) = self.found.split_first().expect("it has searched its own site");
        let mut fields = vec![("matches", list(own.records.clone()))];
        if !others.is_empty() {
            fields.push((
                "in_other_sites",
                list(others.iter().flat_map(|found| found.records.clone())),
            ));
        }
        if self.not_searched().next().is_some() {
            fields.push(("not_searched", list(self.not_searched().map(Value::string))));
        }
        fields.push(("readers", list(self.found.iter().flat_map(|found| found.readers.clone()))));
        record(fields)
    }
}

impl FoundValues {
    fn new(context: Context<'_>, words: &Words, limit: usize) -> Result<Self, Problem> {
        if words.all().is_empty() {
            return Ok(Self::default());
        }
        let index = context.site().values()?;
        let (total, found) = index.find(words, limit);
        let reaches = ValueReach::of_all(&*context.site().fleet, &found);
        let shown = found.into_iter().zip(reaches).collect();
        let unread_files = index.unread_files().iter().map(ToString::to_string).collect();
        Ok(Self { total, shown, unread_files, unresolved_keys: index.unresolved_keys().len() })
    }

    fn html(&self, context: Context<'_>) -> Html {
        let site = context.site();
        let words = context.words();
        let more =
            context.address.clone().with("kind", Kind::Value.name()).with("limit", PAGE_ITEMS);
        html! {
            @if self.total > 0 {
                h2 { (count(self.total, "value")) }
                table.stacked.keys { tbody {
                    @for (found @ FoundValue { key, printed_path: path, location, .. }, reach) in &self.shown {
                        tr {
                            td {
                                // No host may read the file.
                                @if site.has_key(key) { a.mono data-row href=(who_gets(found)) { (html::wrapping(path)) } }
                                @else { code { (html::wrapping(path)) } }
                            }
                            td { @if let Some(value) = found.excerpt(&words) { (html::brief(&value)) } p.soft { (reach.in_words(site.noun())) } }
                            td { (html::location(site, location, false)) }
                        }
                    }
                } }
            }
            @if self.total > self.shown.len() && self.shown.len() < PAGE_ITEMS { p.more { a href=(more) { "More values" } } }
            @if self.unresolved_keys > 0 { p.more.soft { "The tokens in " (count(self.unresolved_keys, "key")) " were not replaced, because the site has too many hosts." } }
        }
    }
}

fn keys_of<'s>(site: &'s Snapshot, host: HostId, words: &Words, limit: usize) -> Vec<Match<'s>> {
    let keys = site.fleet.keys_of(host).into_iter().map(strata_hiera::LookupKey::as_str);
    let mut found = best(Kind::Key, keys.clone(), words, limit);
    // The pages of a stack show its keys as paths, which start with `var`.
    if found.is_empty() {
        let by_path = keys.filter(|key| words.matches(&site.fleet.path_of_key(key))).take(limit);
        found.extend(by_path.map(|key| Match::new(Rank::Inside, Kind::Key, key)));
    }
    found.into_iter().map(|it| Match { host: Some(site.name(host)), ..it }).collect()
}

/// A merge may move a member of a list, so its position in one file would lead to another one.
fn who_gets(found: &FoundValue) -> Address {
    match (&found.list_path, found.literal()) {
        (Some(list), Some(text)) => Route::Hosts.with("key", list).with("has", text),
        (Some(list), None) => Route::Values(list.clone()).into(),
        (None, _) => Route::Values(found.printed_path.clone()).into(),
    }
}

/// Tries each word of a `text` as a host, and the others as one of its keys or paths.
fn values_of_named_hosts<'c>(
    context: Context<'c>,
    text: &str,
    limit: usize,
) -> Result<Vec<Match<'c>>, Problem> {
    let site = context.site();
    let words: Vec<_> = text.split_whitespace().collect();
    let mut matches = Vec::new();
    if !(2..=MAX_WORDS).contains(&words.len()) {
        return Ok(matches);
    }
    for at in 0..words.len() {
        let mut others = words.clone();
        let mut hosts =
            best(Kind::Host, all(&site.host_names), &Words::new(others.remove(at)), HOSTS);
        // `prod` does not mean `preprod`, even if only that has the value.
        let is_exact = hosts.first().is_some_and(|host| host.rank == Rank::Whole);
        if is_exact {
            hosts.truncate(1);
        }
        if hosts.is_empty() {
            continue;
        }
        let key_words = Words::new(&others.join(" "));
        let paths = match paths_with(site, &key_words, limit) {
            // The page shows that the values are pending, and is loaded again.
            Err(_) if !context.is_api() => Vec::new(),
            paths => paths?,
        };
        for host in hosts {
            let Some(id) = site.find_host(&host.name) else { continue };
            let mut found = keys_of(site, id, &key_words, limit);
            for (rank, path) in &paths {
                let Some(key) = site.key(path) else { continue };
                let (state, _) = site.fleet.lookup(id, &key, context.merge(&key)?.as_ref())?;
                let is_listed = found.iter().any(|known| {
                    known.name == *path || site.fleet.path_of_key(&known.name) == *path
                });
                let has_page = state != State::Missing || is_exact && site.fleet.has_value(&key);
                if has_page && !is_listed {
                    let name = path.clone().into();
                    found.push(Match {
                        rank: *rank,
                        kind: Kind::Key,
                        name,
                        host: Some(site.name(id)),
                    });
                }
            }
            matches.extend(
                found.into_iter().map(|key| Match { rank: key.rank.max(host.rank), ..key }),
            );
        }
    }
    matches.sort_by_key(|it| it.rank);
    matches.truncate(limit);
    Ok(matches)
}

/// Lists the text itself as a path, and the paths in the data that have the words.
fn paths_with(
    site: &Snapshot,
    words: &Words,
    limit: usize,
) -> Result<Vec<(Rank, String)>, Problem> {
    let mut paths = vec![(Rank::Whole, words.text().to_owned())];
    // Many files may have the same path.
    for found in site.values()?.find(words, PAGE_ITEMS).1 {
        let is_name = found.value.is_none() && found.list_path.is_none();
        if is_name
            && paths.len() < limit
            && paths.iter().all(|(_, path)| *path != found.printed_path)
        {
            paths.push((found.rank, found.printed_path));
        }
    }
    Ok(paths)
}

fn best<'s>(
    kind: Kind,
    names: impl IntoIterator<Item = &'s str>,
    words: &Words,
    limit: usize,
) -> Vec<Match<'s>> {
    let found = words.best(names).into_iter().take(limit);
    found.map(|(rank, name)| Match::new(rank, kind, name)).collect()
}

fn all(names: &[String]) -> impl Iterator<Item = &str> {
    names.iter().map(String::as_str)
}
