//! Finds keys, hosts and files by name. A host and a key together find that host's value.
//!
//! A name matches if it contains every word. Each word gets the [`Rank`] of its best place in the
//! name, and the name gets that of its worst word. For `port`, the order is `port`, `web::port`,
//! `web::ports` and `web::support`.
//!
//! For `db port`, each word is also tried as a host, with the others as a key. That finds the key
//! `port` of the host `db1`.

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
}

impl Kind {
    const ALL: [Self; 3] = [Self::Key, Self::Host, Self::File];

    fn name(self) -> &'static str {
        match self {
            Self::Key => "key",
            Self::Host => "host",
            Self::File => "file",
        }
    }
}

/// How well a word fits a name, best first.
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
        let site = context.site();
        let words = context.words();
        let limit = context.address.number("limit", PAGE_ITEMS)?.unwrap_or(MATCHES);
        let only = context.address.word("kind", &Kind::ALL.map(Kind::name))?;
        let is_wanted = |kind: Kind| only.is_none_or(|only| only == kind.name());
        let host = context.get("host").map(|name| site.host(name)).transpose()?;

        let mut matches = Vec::new();
        if is_wanted(Kind::Key) {
            if let Some(host) = host {
                matches.extend(keys_of(site, host, &words, limit));
            }
            matches.extend(keys_of_named_hosts(site, &words, limit));
            // A key that leads to a host's value need not be listed again.
            let mut keys = best(Kind::Key, &site.keys, &words, limit);
            keys.retain(|key| matches.iter().all(|known| known.name != key.name));
            matches.extend(keys);
        }
        if is_wanted(Kind::Host) {
            matches.extend(best(Kind::Host, &site.host_names, &words, limit));
        }
        if is_wanted(Kind::File) {
            matches.extend(best(Kind::File, &site.files, &words, limit));
        }
        // The sort is stable, so among equals, keys stay ahead of hosts and files.
        matches.sort_by_key(|it| it.rank);
        Ok(Self { context, matches })
    }
}

impl Match<'_> {
    fn route(&self) -> Route {
        let name = self.name.to_owned();
        match (self.kind, self.host) {
            (Kind::Host, _) => Route::Host(name),
            (Kind::File, _) => Route::File(name),
            (Kind::Key, Some(host)) => Route::Key(host.to_owned(), name),
            (Kind::Key, None) => Route::Values(name),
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
                            td.soft { (it.kind.name()) @if let Some(host) = it.host { " on " (host) } }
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
                ("kind", Value::string(it.kind.name())),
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
    let found = best(Kind::Key, keys, words, limit).into_iter();
    found.map(|it| Match { host: Some(site.name(host)), ..it }).collect()
}

fn keys_of_named_hosts<'s>(site: &'s Snapshot, words: &Words, limit: usize) -> Vec<Match<'s>> {
    if !(2..=MAX_WORDS).contains(&words.0.len()) {
        return Vec::new();
    }
    let mut matches = Vec::new();
    for at in 0..words.0.len() {
        let mut key_words = Words(words.0.clone());
        let host_word = Words(vec![key_words.0.remove(at)]);
        for host in best(Kind::Host, &site.host_names, &host_word, HOSTS) {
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

/// Returns the best matches. Among equals, shorter names come first.
fn best<'s, N: AsRef<str> + ?Sized + 's>(
    kind: Kind,
    names: impl IntoIterator<Item = &'s N>,
    words: &Words,
    limit: usize,
) -> Vec<Match<'s>> {
    let mut matches = Vec::new();
    for name in names {
        let name = name.as_ref();
        if let Some(rank) = rank_of_name(name, words) {
            matches.push(Match { rank, kind, name, host: None });
        }
    }
    matches.sort_by_key(|it| (it.rank, it.name.len()));
    matches.truncate(limit);
    matches
}

/// Returns `None` if the name lacks a word, or if there are no words.
fn rank_of_name(name: &str, words: &Words) -> Option<Rank> {
    let name = name.to_lowercase();
    let mut worst = None;
    for word in &words.0 {
        let places = name.match_indices(word.as_str());
        let best =
            places.map(|(start, _)| rank_of_place(&name, start, start + word.len())).min()?;
        worst = worst.max(Some(best));
    }
    worst
}

fn rank_of_place(name: &str, start: usize, end: usize) -> Rank {
    if start == 0 && end == name.len() {
        return Rank::Whole;
    }
    let is_word_character = |c: char| c.is_alphanumeric() || c == '_';
    if name[..start].ends_with(is_word_character) {
        Rank::Inside
    } else if name[end..].starts_with(is_word_character) {
        Rank::StartOfPart
    } else {
        Rank::Part
    }
}
