//! One key of one host: the answer, and then the reasons.

use std::sync::Arc;

use maud::{Markup, html};
use strata_hiera::{Explanation, LookupKey, Query, StrategySource};
use strata_site::records::{self, list, record};
use strata_site::{HostId, Location, Parameter, Row, State};
use strata_value::Value;

use super::levels::Reasons;
use super::paging::Paging;
use super::{Context, STRATEGIES, View, values};
use crate::html::{self, Colors, Page, count, thousands};
use crate::problem::Problem;
use crate::{Address, Route};

/// The lines of a value on one page.
const LINES: usize = 1000;
/// The other values that the page lists.
const OTHERS: usize = 5;
const MAX_LOOKUPS: usize = 100;
/// The keys on each side of this one that the side column lists.
const NEIGHBORS: usize = 20;

pub(super) struct Answer<'c> {
    context: Context<'c>,
    host: HostId,
    key: LookupKey,
    root: String,
    state: State,
    locations: Vec<Location>,
    /// The value as YAML.
    lines: Vec<(String, Option<Location>)>,
    paging: Paging,
    explanation: Explanation,
    reasons: Reasons<'c>,
    parameter: Option<Parameter>,
    /// The keys that tokens look up. A secret does not show their values.
    lookups: Vec<(String, Option<State>, Option<Location>)>,
    /// A page does not keep the answer waiting for these.
    rows: Result<Arc<[Row]>, Problem>,
}

impl<'c> Answer<'c> {
    pub(super) fn new(context: Context<'c>, host: &str, name: &str) -> Result<Self, Problem> {
        let (site, merge) = (context.site(), context.merge()?);
        let (fleet, id) = (&site.fleet, site.host(host)?);
        let no_key = || site.no_key(name, |close| Route::Key(host.to_owned(), close));
        let key = site.key(name).ok_or_else(no_key)?;
        let (root, (state, locations)) =
            (key.root().to_string(), fleet.lookup(id, &key, merge.as_ref())?);
        // The key of a file that has just been broken is in no file, but its page should say why.
        if state == State::Missing && !site.has_key(&root) {
            return Err(no_key());
        }
        let rows = site.rows(&key, merge.clone(), site.hosts().collect());
        if context.is_api {
            rows.clone()?;
        }
        let explanation =
            fleet.explain(id, &key, &Query { merge: merge.as_ref(), ..Query::default() });
        let lines = state.value().map(html::yaml_lines).unwrap_or_default();
        let paging = Paging::new(context, lines.len(), LINES)?;
        let lines =
            lines[paging.range()].iter().map(|(text, at)| (text.clone(), fleet.locate(id, *at)));
        let (mut lookups, is_secret) = (Vec::<(String, _, _)>::new(), fleet.is_secret(&key));
        for reference in &explanation.references {
            if lookups.len() < MAX_LOOKUPS && lookups.iter().all(|known| known.0 != reference.key) {
                let key = site.key(&reference.key).filter(|_| !is_secret);
                let state = key.map(|key| fleet.lookup(id, &key, None)).transpose()?;
                let location = reference.found_at.and_then(|origin| fleet.locate(id, origin));
                lookups.push((reference.key.clone(), state.map(|(state, _)| state), location));
            }
        }
        Ok(Self {
            lines: lines.collect(),
            reasons: Reasons::new(site, id, &root, &explanation),
            parameter: fleet.parameter(id, &root),
            rows,
            host: id,
            context,
            key,
            root,
            state,
            locations,
            paging,
            explanation,
            lookups,
        })
    }

    fn route(&self, key: &str) -> Route {
        Route::Key(self.context.site().name(self.host).to_owned(), key.to_owned())
    }

    fn strategy_location(&self) -> Option<Location> {
        let StrategySource::LookupOptions { origin, .. } = self.explanation.strategy_source else {
            return None;
        };
        self.context.site().fleet.locate(self.host, origin)
    }

    /// Says in one line where the value comes from.
    fn summary(&self) -> Markup {
        let (site, strategy) = (self.context.site(), self.explanation.strategy);
        let mut found = self.reasons.levels.iter().filter(|level| level.location.is_some());
        let (first, others) = (found.next(), found.count());
        html! {
            "on " a href=(Route::Host(site.name(self.host).into())) { (site.name(self.host)) }
            @if let Some(first) = first.filter(|_| self.state.value().is_some()) {
                @if strategy == "first" || others == 0 {
                    ", from the level " b { (first.name()) }
                    @if others > 0 { ", which shadows " (count(others, "other value")) }
                } @else {
                    ", merged " b { (strategy) } " from " (count(others + 1, "file"))
                }
            }
        }
    }

    fn answer(&self, colors: &mut Colors) -> Markup {
        let site = self.context.site();
        html! {
            @match &self.state {
                State::Value(_) => { (html::blame(site, &self.lines, colors)) (self.paging.links(self.context.address)) }
                State::Failed(error) => (html::error(site, error)),
                State::Missing => p.empty { "No level of this host has the key." },
                State::Unknown => div.empty {
                    @let flags = Vec::from_iter(site.fleet.unknown_level_flags()).join(" ");
                    @if flags.is_empty() {
                        p { (html::prose("The value is unknown: a merge or `convert_to` needs a private key or a type alias.")) }
                        p.soft { (html::prose("`strata lookup` can tell.")) }
                    } @else {
                        p { "The value is unknown: it depends on a level that Strata cannot run." }
                        p.soft { "To treat the level as empty, start the server with " code { (flags) } "." }
                    }
                },
            }
        }
    }

    /// The parameter and the options, which matter less than the answer.
    fn details(&self) -> Markup {
        let site = Some(&**self.context.site());
        let with_merge = |name| Address::from(self.route(self.key.as_str())).with("merge", name);
        let is_mergeable =
            self.reasons.levels.iter().filter(|it| it.location.is_some()).count() > 1;
        html! {
            dl.about {
                @if let Some(Parameter { ty, location, .. }) = &self.parameter {
                    dt { "Parameter" }
                    dd { code { (ty.as_deref().unwrap_or("Any")) } span.soft { " in " } (html::location(site, location, false)) }
                }
                dt { "Merge" }
                dd {
                    (self.explanation.strategy) " "
                    @match (self.strategy_location(), self.context.get("merge")) {
                        (_, Some(_)) => a.soft href=(with_merge("")) { "back to the key's own" },
                        (Some(at), None) => { span.soft { "by " } (html::location(site, &at, false)) }
                        (None, None) => span.soft { "by default" },
                    }
                    @if is_mergeable {
                        span.soft {
                            @for (at, name) in STRATEGIES.into_iter().filter(|it| *it != self.explanation.strategy).enumerate() {
                                (if at == 0 { " · show as " } else { ", " }) a href=(with_merge(name)) { (name) }
                            }
                        }
                    }
                }
                @if let Some((ty, origin)) = &self.explanation.convert_to {
                    dt { "Converted to" }
                    dd {
                        code { (ty) } span.soft { " by " }
                        @if let Some(at) = self.context.site().fleet.locate(self.host, *origin) { (html::location(site, &at, false)) }
                    }
                }
            }
        }
    }

    fn lookups(&self) -> Markup {
        html! {
            @if !self.lookups.is_empty() {
                h2 { "Looked up on the way" }
                table.stacked.keys { tbody {
                    @for (key, state, location) in &self.lookups {
                        tr {
                            td { a.mono data-row href=(self.route(key)) { (html::wrapping(key)) } }
                            td { @if let Some(state) = state { (html::state(state)) } }
                            td { @if let Some(at) = location { (html::location(Some(self.context.site()), at, false)) } }
                        }
                    }
                } }
            }
        }
    }

    /// The most common results, and this host's. The errors of other hosts are only counted.
    fn others(&self) -> impl Iterator<Item = &Row> {
        let is_own = |row: &Row| row.hosts.binary_search(&self.host).is_ok();
        let rows = self
            .rows
            .iter()
            .flat_map(|all| all.iter())
            .filter(move |row| row.state.error().is_none() || is_own(row));
        rows.enumerate().filter(move |(at, row)| *at < OTHERS || is_own(row)).map(|(_, row)| row)
    }

    fn side(&self) -> Markup {
        let site = self.context.site();
        let mut keys: Vec<_> =
            site.fleet.keys_of(self.host).iter().map(|it| in_class(it.as_str())).collect();
        keys.sort_unstable();
        let own = in_class(&self.root);
        let (at, after) =
            (keys.partition_point(|key| *key < own), keys.partition_point(|key| *key <= own));
        let shown = &keys[at.saturating_sub(NEIGHBORS)..keys.len().min(after + NEIGHBORS)];
        let links = [(keys[..at].last(), "prev"), (keys.get(after), "next")];
        let host = Route::Host(site.name(self.host).into());
        html! {
            nav.neighbors aria-label="Keys of this host" {
                a href=(host) { span { "All keys of this host" } " " span.soft { (thousands(keys.len())) } }
                @for group in shown.chunk_by(|a, b| a.0 == b.0) {
                    h2 { @if group[0].0.is_empty() { "without a class" } @else { (html::wrapping(group[0].0)) } }
                    @for key @ (_, name, whole) in group {
                        @let rel = links.iter().find(|link| link.0 == Some(key)).map(|link| link.1);
                        a href=(self.route(whole)) rel=[rel] aria-current=[(*key == own).then_some("page")] { (name) }
                    }
                }
            }
        }
    }
}

impl View for Answer<'_> {
    fn page(&self) -> Page {
        let (site, name) = (self.context.site(), self.key.as_str());
        // The levels come second on the page, but their order decides the colors.
        let mut colors = Colors::default();
        let reasons = self.reasons.html(&mut colors);
        let findings = self.context.findings().filter(|it| it.key.as_ref() == Some(&self.root));
        let all = self.context.address.carry(Route::Values(name.into()), &["merge"]);
        let main = html! {
            h1.mono { (html::wrapping(name)) }
            p.sub { (self.summary()) }
            (self.answer(&mut colors))
            (self.details())
            (reasons)
            (self.lookups())
            @if site.names.len() > 1 {
                h2 { "On other hosts" }
                @match &self.rows {
                    Ok(rows) => {
                        (values::table(self.context, name, self.others(), &self.state, Some(self.host), site.names.len()))
                        p.more { a href=(all) { "Who gets which value" } span.soft { " · " (values::summary(rows)) } }
                    }
                    Err(problem) => (html::problem(problem)),
                }
            }
            (super::findings::excerpt(site, findings, &Route::Findings.with("key", &self.root)))
        };
        Page::new(format!("{name} on {}", site.name(self.host)), main).beside(self.side())
    }

    fn json(&self) -> Value {
        let (site, name) = (self.context.site(), self.key.as_str());
        let located = |at: Option<Location>| at.as_ref().map_or(Value::NULL, records::location);
        let leaves = self.state.value().into_iter().flat_map(Value::leaves).map(|(path, leaf)| {
            let location = located(site.fleet.locate(self.host, leaf.origin()));
            record([("path", Value::string(path.to_string())), ("location", location)])
        });
        let parameter = self.parameter.as_ref().map(|Parameter { ty, location, .. }| {
            let ty = ty.as_ref().map_or(Value::NULL, Value::string);
            record([("type", ty), ("location", records::location(location))])
        });
        let lookups = self.lookups.iter().map(|(key, state, location)| {
            let fields = [("key", Value::string(key)), ("location", located(location.clone()))];
            record(fields.into_iter().chain(state.iter().flat_map(records::state)))
        });
        let strategy = Value::string(self.explanation.strategy);
        let mut fields =
            vec![("host", Value::string(site.name(self.host))), ("key", Value::string(name))];
        fields.extend(records::state(&self.state));
        fields.extend([
            ("locations", records::locations(&self.locations)),
            ("leaves", list(leaves)),
            ("parameter", parameter.unwrap_or(Value::NULL)),
            (
                "merge",
                record([("strategy", strategy), ("location", located(self.strategy_location()))]),
            ),
        ]);
        fields.extend(self.reasons.fields());
        let others = self.others().map(|row| values::row_record(self.context, name, row));
        fields.extend([("lookups", list(lookups)), ("others", list(others))]);
        record(fields)
    }
}

/// Returns a key's class, the rest of it, and the whole.
fn in_class(key: &str) -> (&str, &str, &str) {
    let (class, name) =
        key.rsplit_once("::").filter(|(_, name)| !name.is_empty()).unwrap_or(("", key));
    (class, name, key)
}
