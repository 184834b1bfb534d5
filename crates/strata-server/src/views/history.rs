//! Who changed a key, and when: the last commits of its lines, in each file that sets it.

use std::sync::Arc;

use maud::{Html, html};
use strata_hiera::LookupKey;
use strata_site::records::{self, list, record};
use strata_site::{HostId, Location};
use strata_sources::{Blame, Commit};
use strata_value::Value;

use super::paging::Paging;
use super::{Context, View};
use crate::html::{self, Page};
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};

/// Each file takes a few runs of git.
const FILES: usize = 10;

pub(super) struct KeyHistory<'c> {
    context: Context<'c>,
    key: &'c str,
    host: Option<HostId>,
    /// The places of this page.
    places: Vec<Location>,
    /// For each place.
    blames: Arc<[Blame]>,
    paging: Paging,
}

impl<'c> KeyHistory<'c> {
    pub(super) fn new(context: Context<'c>, key: &'c str) -> Result<Self, Problem> {
        let site = context.site();
        if !site.has_key(key) {
            return Err(site.no_key(key, Route::History));
        }
        let host = context.get("host").map(|name| site.host(name)).transpose()?;
        let mut places = site.fleet.definitions(key);
        if let Some(host) = host {
            // The host's files come in the order of its levels.
            let levels = site.fleet.levels(host);
            let files: Vec<_> =
                levels.iter().flat_map(|it| &it.places).filter_map(|it| it.file.as_ref()).collect();
            let position = |place: &Location| files.iter().position(|file| **file == place.file);
            places.retain(|place| position(place).is_some());
            places.sort_by_key(position);
        }
        let paging = Paging::new(context, places.len(), FILES)?;
        let places = places[paging.range()].to_vec();
        Ok(Self { context, key, host, blames: site.blames(places.clone())?, places, paging })
    }

    fn changes(&self, blame: &Blame) -> Html {
        let uncommitted = Address::from(Route::CompareRevisions).with("q", self.key);
        html! {
            ul.rows {
                @if !blame.is_tracked { li.soft { "The repository does not have this file." } }
                @if blame.has_uncommitted { li { a data-row href=(uncommitted) { "Not committed yet" } } }
                @for commit in &blame.commits {
                    li {
                        (by_line(commit)) " "
                        @if commit.has_parent {
                            a data-row href=(comparison(commit).with("q", self.key)) { (commit.subject) }
                        } @else {
                            (commit.subject)
                            @if blame.is_shallow { span.soft { " – or an older commit, which this shallow clone lacks" } }
                        }
                    }
                }
            }
        }
    }
}

impl View for KeyHistory<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let main = html! {
            h1.mono { (html::wrapping(self.key)) }
            p.sub {
                "The last change of each of its lines, in "
                @if let Some(host) = self.host {
                    "the files of " a href=(Route::Key(site.name(host).into(), self.key.into())) { (site.name(host)) }
                    " · " a href=(Route::History(self.key.into())) { "in all files" }
                } @else {
                    "all files · " a href=(Route::Values(self.key.into())) { "who gets which value" }
                }
            }
            @for (place, blame) in self.places.iter().zip(&*self.blames) {
                h2 { (html::location(site, place, true)) }
                (self.changes(blame))
            }
            @if self.places.is_empty() { p.empty { "No data file sets it." } }
            (self.paging.links(self.context.address))
        };
        Page::new(format!("History of {}", self.key), main)
    }

    fn json(&self) -> Value {
        let commit = |commit: &Commit| {
            let Commit { id, author, date, subject, .. } = commit;
            let fields = [("id", id), ("author", author), ("date", date), ("subject", subject)];
            record(fields.map(|(name, text)| (name, Value::string(text))))
        };
        let places = self.places.iter().zip(&*self.blames).map(|(place, blame)| {
            record([
                ("location", records::location(place)),
                ("tracked", Value::bool(blame.is_tracked)),
                ("uncommitted", Value::bool(blame.has_uncommitted)),
                ("shallow", Value::bool(blame.is_shallow)),
                ("commits", list(blame.commits.iter().map(commit))),
            ])
        });
        let fields = [("key", Value::string(self.key))].into_iter().chain(self.paging.fields());
        record(fields.chain([("places", list(places))]))
    }
}

/// Continues a line with the link to the history of a root `key`, if it can have one. The page is about `path`.
pub(super) fn link(site: &Snapshot, key: &str, path: &LookupKey, host: Option<HostId>) -> Html {
    let subject = if site.fleet.own_key(path).segments().is_empty() { "it" } else { key };
    let name = host.map_or_default(|host| site.name(host));
    html! {
        @if site.checkout.repository.is_some() && site.has_key(key) {
            " · " a href=(Route::History(key.into()).with("host", name)) { "who changed " (subject) }
        }
    }
}

/// Says when and by whom a commit was made.
pub(super) fn by_line(commit: &Commit) -> Html {
    html! { span.soft.by { time { (commit.date) } " " (commit.author) " " span.mono { (commit.id) } } }
}

/// Returns the comparison of a commit with its parent.
pub(super) fn comparison(commit: &Commit) -> Address {
    Route::CompareRevisions.with("from", format!("{}~", commit.id)).with("to", &commit.id)
}
