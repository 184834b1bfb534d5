//! Finds keys, hosts and files by name. A host and a key together find that host's value.

use maud::html;
use strata_site::HostId;
use strata_site::records::{list, record};
use strata_value::Value;

use super::{Context, View, Words};
use crate::Route;
use crate::html::{self, Page};
use crate::limits::PAGE_ITEMS;
use crate::problem::Problem;
use crate::snapshot::Snapshot;

const KINDS: [&str; 3] = ["key", "host", "file"];
/// The matches of each kind, unless `limit` says otherwise.
const MATCHES: usize = 20;
/// The hosts whose keys are searched, if some words name a host and the others a key.
const HOSTS: usize = 3;
/// Each word is tried as a host.
const MAX_WORDS: usize = 6;

pub(super) struct Search<'c> {
    context: Context<'c>,
    matches: Vec<Match<'c>>,
}

struct Match<'c> {
    rank: Rank,
    kind: &'static str,
    name: &'c str,
    /// For a key, the host whose value the link leads to.
    host: Option<&'c str>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Whole,
    /// A word is one of the name's parts, such as `port` in `web::port`.
    Part,
    StartOfPart,
    Inside,
}

impl<'c> Search<'c> {
    pub(super) fn new(context: Context<'c>) -> Result<Self, Problem> {
        let (site, words) = (context.site(), context.words());
        let limit = context.address.number("limit", PAGE_ITEMS)?.unwrap_or(MATCHES);
        let only = context.address.word("kind", &KINDS)?;
        let host = context.get("host").map(|name| site.host(name)).transpose()?;
        let mut matches = Vec::new();
        if only.is_none_or(|kind| kind == "key") {
            matches.extend(host.map(|host| keys_of(site, host, &words, limit)).unwrap_or_default());
            matches.extend(keys_of_named_hosts(site, &words, limit));
        }
        for (kind, names) in KINDS.into_iter().zip([&site.keys, &site.names, &site.files]) {
            if only.is_none_or(|only| only == kind) {
                let mut found = best(kind, names.iter().map(String::as_str), &words, limit);
                found.retain(|it| {
                    kind != "key" || matches.iter().all(|known| known.name != it.name)
                });
                matches.extend(found);
            }
        }
        matches.sort_by_key(|it| it.rank);
        Ok(Self { context, matches })
    }
}

impl Match<'_> {
    fn route(&self) -> Route {
        let name = self.name.to_owned();
        match (self.kind, self.host) {
            ("host", _) => Route::Host(name),
            ("file", _) => Route::File(name),
            (_, Some(host)) => Route::Key(host.to_owned(), name),
            (_, None) => Route::Values(name),
        }
    }
}

impl View for Search<'_> {
    fn page(&self) -> Page {
        let main = html! {
            h1 { "Search" }
            p.sub { (html::prose("Type parts of a name. A host and a key together, such as `web01 port`, lead to that host's value.")) }
            (html::filter(self.context.address, &[("q", "A key, host or file")]))
            @if self.matches.is_empty() {
                @if self.context.get("q").is_some() { p.empty { "No key, host or file matches." } }
            } @else {
                table.list { tbody {
                    @for it in &self.matches {
                        tr {
                            td { a.mono data-row href=(it.route()) { (html::wrapping(it.name)) } }
                            td.soft { (it.kind) @if let Some(host) = it.host { " on " (host) } }
                        }
                    }
                } }
            }
        };
        Page::new("Search", main)
    }

    fn json(&self) -> Value {
        let matches = self.matches.iter().map(|it| {
            record([
                ("kind", Value::string(it.kind)),
                ("name", Value::string(it.name)),
                ("host", it.host.map_or(Value::NULL, Value::string)),
                ("page", Value::string(it.route().to_string())),
            ])
        });
        record([("matches", list(matches))])
    }
}

fn keys_of<'s>(site: &'s Snapshot, host: HostId, words: &Words, limit: usize) -> Vec<Match<'s>> {
    let keys = site.fleet.keys_of(host).into_iter().map(strata_hiera::LookupKey::as_str);
    let found = best("key", keys, words, limit).into_iter();
    found.map(|it| Match { host: Some(site.name(host)), ..it }).collect()
}

fn keys_of_named_hosts<'s>(site: &'s Snapshot, words: &Words, limit: usize) -> Vec<Match<'s>> {
    let mut matches = Vec::new();
    for at in (0..words.0.len()).filter(|_| (2..=MAX_WORDS).contains(&words.0.len())) {
        let mut rest = words.0.clone();
        let (name, rest) = (Words(vec![rest.remove(at)]), Words(rest));
        for host in best("host", site.names.iter().map(String::as_str), &name, HOSTS) {
            let found = site.find_host(host.name).map(|id| keys_of(site, id, &rest, limit));
            let found = found.into_iter().flatten();
            matches.extend(found.map(|it| Match { rank: it.rank.max(host.rank), ..it }));
        }
    }
    matches.sort_by_key(|it| it.rank);
    matches.truncate(limit);
    matches
}

/// Returns the best matches. Among equals, shorter names come first.
fn best<'s>(
    kind: &'static str,
    names: impl Iterator<Item = &'s str>,
    words: &Words,
    limit: usize,
) -> Vec<Match<'s>> {
    let found = |name: &'s str| {
        let lower = name.to_lowercase();
        let ranks = words.0.iter().map(|word| rank(&lower, word));
        let worst = ranks.reduce(|a, b| a.zip(b).map(|(a, b)| a.max(b)))??;
        Some(Match { rank: worst, kind, name, host: None })
    };
    let mut matches: Vec<_> = names.filter(|name| words.matches(name)).filter_map(found).collect();
    matches.sort_by_key(|it| (it.rank, it.name.len()));
    matches.truncate(limit);
    matches
}

fn rank(name: &str, word: &str) -> Option<Rank> {
    let is_edge = |c: Option<char>| c.is_none_or(|c| !c.is_alphanumeric() && c != '_');
    let of_place = |(at, _)| match (
        is_edge(name[..at].chars().next_back()),
        is_edge(name[at + word.len()..].chars().next()),
    ) {
        _ if name == word => Rank::Whole,
        (true, true) => Rank::Part,
        (true, false) => Rank::StartOfPart,
        (false, _) => Rank::Inside,
    };
    name.match_indices(word).map(of_place).min()
}
