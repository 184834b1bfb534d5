//! Finds keys, hosts and files by name, and values by their text. A host and a key together find that host's value.
//!
//! For `db port`, each word is also tried as a host, with the others as a key. That finds the key
//! `port` of the host `db1`.

use maud::{Markup, PreEscaped, html};
use strata_site::HostId;
use strata_site::records::{list, record};
use strata_site::search::{FoundValue, Rank};
use strata_value::Value;

use super::{Context, View, Words};
use crate::Route;
use crate::html::{self, Page, count};
use crate::limits::PAGE_ITEMS;
use crate::new_host::{self, is_description};
use crate::problem::Problem;
use crate::response::links_below;
use crate::snapshot::Snapshot;

/// The matches of each kind, unless `limit` says otherwise.
const MATCHES: usize = 20;
/// The hosts whose keys are searched, if some words name a host and the others a key.
const HOSTS: usize = 3;
/// Each word is tried as a host.
const MAX_WORDS: usize = 6;

const ABOUT: &str = "Type parts of a name or a value. A host and a key together, such as `web01 port`, \
    lead to that host's value. Facts, such as `role=web`, lead to a new host.";

pub(super) struct Search<'c> {
    context: Context<'c>,
    matches: Vec<Match<'c>>,
    /// A page does not keep the names waiting for these.
    values: Result<FoundValues, Problem>,
    /// The same search in each other site, with the start of a link to that.
    others: Vec<(&'c str, Self)>,
}

#[derive(Default)]
struct FoundValues {
    total: usize,
    shown: Vec<FoundValue>,
    unread_files: usize,
    unresolved_keys: usize,
}

struct Match<'c> {
    rank: Rank,
    kind: Kind,
    name: &'c str,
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
        Self::among(context, context.get("host").map(|name| context.site().host(name)).transpose()?)
    }

    /// Looks among the keys of `host` first.
    fn among(context: Context<'c>, host: Option<HostId>) -> Result<Self, Problem> {
        let site = context.site();
        let words = context.words();
        let text = context.get("q").unwrap_or_default();
        let limit = context.address.number("limit", PAGE_ITEMS)?.unwrap_or(MATCHES);
        let only = context.address.word("kind", &Kind::ALL.map(Kind::name))?;
        let is_wanted = |kind: Kind| only.is_none_or(|only| only == kind.name());

        let mut matches = Vec::new();
        if is_wanted(Kind::Key) {
            if let Some(host) = host {
                matches.extend(keys_of(site, host, &words, limit));
            }
            matches.extend(keys_of_named_hosts(site, &words, limit));
            // A key that leads to a host's value need not be listed again.
            let mut keys = best(Kind::Key, all(&site.keys), &words, limit);
            keys.retain(|key| matches.iter().all(|known| known.name != key.name));
            matches.extend(keys);
            // A path has a page too, and so has a parameter that no data sets.
            let is_path = || site.key(text).is_some_and(|key| site.fleet.has_value(&key));
            if !site.has_key(text) && (site.fleet.parameter(0, text).is_some() || is_path()) {
                matches.push(Match { rank: Rank::Whole, kind: Kind::Key, name: text, host: None });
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
            && site.fleet.about().has_facts
            && is_description(text)
            && new_host::parse(text).is_ok()
            && site.find_host(text).is_none()
        {
            matches.push(Match { rank: Rank::Inside, kind: Kind::NewHost, name: text, host: None });
        }
        let values = if is_wanted(Kind::Value) {
            FoundValues::new(context, &words, limit)
        } else {
            Ok(FoundValues::default())
        };
        let mut others = Vec::new();
        for (at, (start, edition)) in context.edition.all.iter().enumerate() {
            if at != context.edition.position {
                others.push((start.as_str(), Self::among(Context { edition, ..context }, None)?));
            }
        }
        // A program gets one answer.
        match values {
            Err(problem) if context.is_api() => Err(problem),
            values => Ok(Self { context, matches, values, others }),
        }
    }
}

impl Match<'_> {
    fn route(&self) -> Route {
        let name = self.name.to_owned();
        match (self.kind, self.host) {
            (Kind::Host | Kind::NewHost, _) => Route::Host(name),
            (Kind::File, _) => Route::File(name),
            (Kind::Key | Kind::Value, Some(host)) => Route::Key(host.to_owned(), name),
            (Kind::Key | Kind::Value, None) => Route::Values(name),
        }
    }
}

impl Search<'_> {
    fn is_empty(&self) -> bool {
        self.matches.is_empty() && self.values.as_ref().is_ok_and(|values| values.total == 0)
    }

    fn html(&self) -> Markup {
        html! {
            @if !self.matches.is_empty() {
                table.list { tbody {
                    @for it in &self.matches {
                        tr {
                            td { a.mono data-row href=(it.route()) { (html::wrapping(it.name)) } }
                            td.soft { (it.kind.name().replace('-', " ")) @if let Some(host) = it.host { " on " (host) } }
                        }
                    }
                } }
            }
            @match &self.values {
                Ok(values) => (values.html(self.context)),
                Err(problem) => (html::problem(problem)),
            }
        }
    }

    fn records(&self, start: &str) -> Vec<Value> {
        let fields = |kind: Kind, name: &str, host: Option<&str>, page: String| {
            vec![
                ("kind", Value::string(kind.name())),
                ("name", Value::string(name)),
                ("host", host.map_or(Value::NULL, Value::string)),
                ("page", Value::string(format!("{start}{page}"))),
            ]
        };
        let names =
            self.matches.iter().map(|it| fields(it.kind, it.name, it.host, it.route().to_string()));
        let values = self.values.iter().flat_map(|it| &it.shown).map(|it| {
            [fields(Kind::Value, &it.path, None, html::line_address(&it.location)), it.fields()]
                .concat()
        });
        names.chain(values).map(record).collect()
    }
}

impl View for Search<'_> {
    fn page(&self) -> Page {
        let others: Vec<_> = self.others.iter().filter(|(_, it)| !it.is_empty()).collect();
        let main = html! {
            h1 { "Search" }
            p.sub { (html::prose(ABOUT)) }
            (html::filter(self.context.address, &[("q", "A key, value, host or file")]))
            @if self.is_empty() && others.is_empty() && self.context.get("q").is_some() {
                p.empty { "No key, value, host or file matches. Secrets, facts and code are not searched." }
            }
            (self.html())
            @for (start, other) in others {
                h2 { "In " (other.context.site().title()) }
                (PreEscaped(links_below(&other.html().into_string(), start)))
            }
        };
        Page::new("Search", main)
    }

    fn json(&self) -> Value {
        let mut fields = vec![("matches", list(self.records("")))];
        if !self.others.is_empty() {
            fields.push((
                "in_other_sites",
                list(self.others.iter().flat_map(|(start, it)| it.records(start))),
            ));
        }
        record(fields)
    }
}

impl FoundValues {
    fn new(context: Context<'_>, words: &Words, limit: usize) -> Result<Self, Problem> {
        if words.all().is_empty() {
            return Ok(Self::default());
        }
        let index = context.site().values()?;
        let (total, shown) = index.find(words, limit);
        let unread_files = index.unread_files().len();
        Ok(Self { total, shown, unread_files, unresolved_keys: index.unresolved_keys().len() })
    }

    fn html(&self, context: Context<'_>) -> Markup {
        let site = context.site();
        let words = context.words();
        let more =
            context.address.clone().with("kind", Kind::Value.name()).with("limit", PAGE_ITEMS);
        html! {
            @if self.total > 0 {
                h2 { (count(self.total, "value")) }
                table.stacked.keys { tbody {
                    @for found @ FoundValue { key, printed_path: path, location, .. } in &self.shown {
                        tr {
                            td {
                                // No host may read the file.
                                @if site.has_key(key) { a.mono data-row href=(Route::Values(path.clone())) { (html::wrapping(path)) } }
                                @else { code { (html::wrapping(path)) } }
                            }
                            td { @if let Some(value) = found.excerpt(&words) { (html::brief(&value)) } }
                            td { (html::location(Some(site), location, false)) }
                        }
                    }
                } }
            }
            @if self.total > self.shown.len() && self.shown.len() < PAGE_ITEMS { p.more { a href=(more) { "More values" } } }
            @if self.unread_files > 0 { p.more.soft { "Strata cannot read " (count(self.unread_files, "file")) ", and did not search there." } }
            @if self.unresolved_keys > 0 { p.more.soft { "The tokens in " (count(self.unresolved_keys, "key")) " were not replaced, because the site has too many hosts." } }
        }
    }
}

fn keys_of<'s>(site: &'s Snapshot, host: HostId, words: &Words, limit: usize) -> Vec<Match<'s>> {
    let keys = site.fleet.keys_of(host).into_iter().map(strata_hiera::LookupKey::as_str);
    let found = best(Kind::Key, keys, words, limit).into_iter();
    found.map(|it| Match { host: Some(site.name(host)), ..it }).collect()
}

fn keys_of_named_hosts<'s>(site: &'s Snapshot, words: &Words, limit: usize) -> Vec<Match<'s>> {
    if !(2..=MAX_WORDS).contains(&words.all().len()) {
        return Vec::new();
    }
    let mut matches = Vec::new();
    for at in 0..words.all().len() {
        let mut others = words.all().to_vec();
        let host_word = Words::new(&others.remove(at));
        let key_words = Words::new(&others.join(" "));
        for host in best(Kind::Host, all(&site.host_names), &host_word, HOSTS) {
            let Some(id) = site.find_host(host.name) else { continue };
            for key in keys_of(site, id, &key_words, limit) {
                matches.push(Match { rank: key.rank.max(host.rank), ..key });
            }
        }
    }
    matches.sort_by_key(|it| it.rank);
    matches.truncate(limit);
    matches
}

fn best<'s>(
    kind: Kind,
    names: impl IntoIterator<Item = &'s str>,
    words: &Words,
    limit: usize,
) -> Vec<Match<'s>> {
    let found = words.best(names).into_iter().take(limit);
    found.map(|(rank, name)| Match { rank, kind, name, host: None }).collect()
}

fn all(names: &[String]) -> impl Iterator<Item = &str> {
    names.iter().map(String::as_str)
}
