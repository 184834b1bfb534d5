//! One key of one host: the answer, and then the reasons.

use std::sync::Arc;

use maud::{Html, html};
use strata_hiera::{Explanation, LookupKey, Outcome, Query, StrategySource};
use strata_kind_puppet::Fleet;
use strata_site::model::reason::optional;
use strata_site::records::{self, list, record};
use strata_site::{Call, HostId, Location, Parameter, Row, State};
use strata_value::Value;

use super::doubts::Doubts;
use super::levels::Reasons;
use super::neighbors::neighbors;
use super::paging::Paging;
use super::{Context, STRATEGIES, View, environments, history, parameter, values};
use crate::html::{self, Colors, Page, count};
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};

/// The lines of a value on one page.
const LINES: usize = 1000;
/// The other values that the page lists.
const OTHERS: usize = 5;
const MAX_LOOKUPS: usize = 100;
const MAX_CALLS: usize = 10;

pub(super) struct KeyView<'c> {
    context: Context<'c>,
    host: HostId,
    key: LookupKey,
    root: String,
    state: State,
    locations: Vec<Location>,
    doubts: Doubts,
    /// The value as YAML.
    lines: Vec<(String, Option<Location>)>,
    paging: Paging,
    explanation: Explanation,
    reasons: Reasons<'c>,
    parameter: Option<Parameter>,
    calls: Vec<Call>,
    /// The call whose merge the page shows.
    merging_call: Option<Call>,
    lookups: Vec<TokenLookup>,
    /// A page does not keep the answer waiting for these.
    rows: Result<Arc<[Row]>, Problem>,
}

/// A key that a token in the value looks up.
struct TokenLookup {
    key: String,
    /// `None` if the outer value is a secret.
    state: Option<State>,
    location: Option<Location>,
}

impl TokenLookup {
    fn record(&self) -> Value {
        let mut fields =
            vec![("key", Value::string(&self.key)), ("location", optional(self.location.as_ref()))];
        fields.extend(self.state.iter().flat_map(records::state));
        record(fields)
    }
}

impl<'c> KeyView<'c> {
    pub(super) fn new(context: Context<'c>, host_name: &str, name: &str) -> Result<Self, Problem> {
        let site = context.site();
        let fleet = &site.fleet;
        let host = site.host(host_name)?;
        let no_key = || site.no_key(name, |close| Route::Key(host_name.to_owned(), close));
        let key = site.key(name).ok_or_else(no_key)?;
        let root = site.root_of(&key);
        let merge = context.merge(&key)?;
        let hiera = fleet.downcast::<Fleet>();
        let parameter = site.parameter(host, &root);

        let (state, locations) = fleet.lookup(host, &key, merge.as_ref())?;
        // The key of a file that has just been broken is in no file, but its page should say why.
        if state == State::Missing && !site.has_key(&root) && parameter.is_none() {
            return Err(no_key());
        }
        let rows = site
            .rows(&key, merge.clone(), site.hosts().collect())
            .map(|rows| values::listed_once(context, rows));
        // A page can fill in the other hosts later, but a program gets one answer.
        if context.is_api()
            && let Err(problem) = rows
        {
            return Err(problem);
        }
        let query = Query { merge: merge.as_ref(), ..Query::default() };
        let explanation = match hiera {
            Some(fleet) => fleet.explain_without_uris(host, &key, &query),
            None => fleet.explain(host, &key, &query),
        };

        let all_lines = state.value().map_or_default(html::yaml_lines);
        let paging = Paging::new(context, all_lines.len(), LINES)?;
        Ok(Self {
            lines: html::located_lines(site, host, &all_lines[paging.range()]),
            doubts: Doubts::of(site, host, &key, merge.as_ref()),
            lookups: token_lookups(site, host, &key, &explanation),
            reasons: Reasons::new(site, host, &key, &explanation),
            parameter,
            calls: hiera.map_or_default(|it| it.calls(host, &key)),
            merging_call: site.fleet.merging_call(&key).filter(|_| context.get("merge").is_none()),
            rows,
            host,
            context,
            key,
            root,
            state,
            locations,
            paging,
            explanation,
        })
    }

    fn route(&self, key: &str) -> Route {
        Route::Key(self.context.site().name(self.host).to_owned(), key.to_owned())
    }

    fn strategy_location(&self) -> Option<Location> {
        if let Some(call) = &self.merging_call {
            return Some(call.location.clone());
        }
        let StrategySource::LookupOptions { origin, .. } = self.explanation.strategy_source else {
            return None;
        };
        self.context.site().fleet.locate(self.host, origin)
    }

    /// Says in one line where the value comes from.
    fn summary(&self) -> Html {
        let site = self.context.site();
        let strategy = self.explanation.strategy;
        let levels_that = |is_wanted: fn(&Outcome) -> bool| {
            self.explanation.levels.iter().filter(move |level| is_wanted(&level.outcome))
        };
        let mut used =
            levels_that(|outcome| matches!(outcome, Outcome::Won(_) | Outcome::Merged(_)));
        let first = if self.state.value().is_some() { used.next() } else { None };
        let merged = used.count();
        let shadowed = levels_that(|outcome| matches!(outcome, Outcome::Shadowed(_))).count();
        html! {
            "on " a href=(Route::Host(site.name(self.host).into())) { (site.name(self.host)) }
            @if self.doubts.has_variants() {
                ", different for each play or role"
            } @else if let Some(first) = first {
                @if strategy == "first" || merged == 0 {
                    ", from the level " b { (first.name) }
                } @else {
                    ", merged " b { (strategy) } " from " (count(merged + 1, site.place_noun()))
                }
                @if shadowed > 0 { ", which shadows " (count(shadowed, "other value")) }
            }
        }
    }

    fn answer(&self, colors: &mut Colors) -> Html {
        let site = self.context.site();
        let value = html! {
            @match &self.state {
                State::Value(_) => { (html::blame(site, &self.lines, colors)) (self.paging.links(self.context.address)) }
                State::Failed(error) => (html::error(site, error)),
                State::Missing => p.empty {
                    "No level of this " (self.context.site().noun()) " has the key."
                    @if let Some(default) = self.parameter.as_ref().and_then(|it| it.default.as_ref()) {
                        " The class takes its default: " code { (default) }
                    }
                },
                State::Unknown => div.empty {
                    @let flags = Vec::from_iter(site.fleet.caveats(&[]).level_flags).join(" ");
                    @if flags.is_empty() {
                        p { (html::prose("The value is unknown: a merge or `convert_to` needs a private key or a type alias.")) }
                        p.soft { (html::prose("`strata lookup` can tell.")) }
                    } @else {
                        p { "The value is unknown: it depends on a level that Strata cannot run." }
                        p.soft { "To treat the level as empty, start the server with " code { (flags) } "." }
                    }
                },
            }
        };
        self.doubts.answer(site, &self.state, &value)
    }

    /// The parameter and the options, which matter less than the answer.
    fn details(&self) -> Html {
        let site = self.context.site();
        let with_merge = |name| Address::from(self.route(self.key.as_str())).with("merge", name);
        let is_mergeable = site.fleet.about().has_classes
            && self.reasons.levels.iter().filter(|it| it.location.is_some()).count() > 1;
        html! {
            dl.about {
                (parameter::terms(site, self.parameter.as_ref()))
                @if !self.calls.is_empty() {
                    dt { "Read by" }
                    dd { @for call in self.calls.iter().take(MAX_CALLS) { div {
                        code { (call.function) } span.soft { (if call.is_exact { " in " } else { ", perhaps, in " }) }
                        (html::location(site, &call.location, false))
                        @if let Some(strategy) = call.strategy() { span.soft { ", merged " } (strategy) }
                    } }
                        @if self.calls.len() > MAX_CALLS { span.soft { "and " (count(self.calls.len() - MAX_CALLS, "more call")) } }
                    }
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
                        @if let Some(at) = site.fleet.locate(self.host, *origin) { (html::location(site, &at, false)) }
                    }
                }
            }
        }
    }

    fn lookups(&self) -> Html {
        let site = self.context.site();
        html! {
            @if !self.lookups.is_empty() {
                h2 { "Looked up on the way" }
                table.stacked.keys { tbody {
                    @for TokenLookup { key, state, location } in &self.lookups {
                        tr {
                            td {
                                // A token can name a key that no file has.
                                @if site.has_page_for(key) {
                                    a.mono data-row href=(self.route(key)) { (html::wrapping(key)) }
                                } @else {
                                    span.mono { (html::wrapping(key)) }
                                }
                            }
                            td { @if let Some(state) = state { (html::state(state)) } }
                            td { @if let Some(at) = location { (html::location(site, at, false)) } }
                        }
                    }
                } }
            }
        }
    }

    /// The most common results, and this host's. The errors of other hosts are only counted.
    fn others(&self) -> Vec<&Row> {
        let Ok(rows) = &self.rows else { return Vec::new() };
        let mut shown = Vec::new();
        for row in rows.iter() {
            let is_own = row.hosts.binary_search(&self.host).is_ok();
            if is_own || (shown.len() < OTHERS && row.state.error().is_none()) {
                shown.push(row);
            }
        }
        shown
    }
}

impl View for KeyView<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let name = self.key.as_str();
        // The levels come second on the page, but their order decides the colors.
        let mut colors = Colors::default();
        let reasons = self.reasons.html(self.state.value(), &mut colors);
        let findings = self.context.findings().filter(|it| it.key.as_ref() == Some(&self.root));
        let all = self.context.address.carry(Route::Values(name.into()), &["merge"]);
        let main = html! {
            h1.mono { (html::wrapping(name)) }
            p.sub { (self.summary()) (history::link(site, &self.root, &self.key, Some(self.host))) }
            (environments::choice(self.context, self.host, |host| Route::Key(host, name.to_owned())))
            (self.answer(&mut colors))
            (values::note_of_merge(self.context, self.merging_call.as_ref(), self.route(name)))
            // Code computes such a value, so no level can have it.
            @if self.state != State::Unknown || !self.doubts.is_unknown() {
                (self.details())
                (reasons)
            }
            (self.lookups())
            // A key that only a broken file had has no page for the other hosts.
            @if site.host_names.len() > 1 && (site.has_key(&self.root) || self.state == State::Unknown) {
                h2 { "On other " (site.noun()) "s" }
                @match &self.rows {
                    Ok(rows) => {
                        (values::table(self.context, &self.key, self.others().into_iter(), &self.state, Some(self.host), site.host_names.len()))
                        p.more { a href=(all) { "Who gets which value" } span.soft { " · " (values::summary(rows, site.noun())) } }
                    }
                    Err(problem) => (html::problem(problem)),
                }
            }
            (super::findings::excerpt(site, findings, &Route::Findings.with("key", &self.root)))
        };
        let title = format!("{name} on {}", site.name(self.host));
        Page::new(title, main).beside(neighbors(site, self.host, &self.root))
    }

    fn json(&self) -> Value {
        let site = self.context.site();
        let name = self.key.as_str();
        let value = self.state.value().filter(|_| !self.doubts.has_variants());
        let leaves = value.into_iter().flat_map(Value::leaves).map(|(path, leaf)| {
            let location = optional(site.fleet.locate(self.host, leaf.origin()).as_ref());
            record([("path", Value::string(path.to_string())), ("location", location)])
        });
        let calls = self.calls.iter().map(|call| {
            record([
                ("function", Value::string(&call.function)),
                ("merge", call.strategy().map_or(Value::NULL, Value::string)),
                ("exact", Value::bool(call.is_exact)),
                ("location", records::location(&call.location)),
            ])
        });
        let lookups = self.lookups.iter().map(TokenLookup::record);
        let merge = record([
            ("strategy", Value::string(self.explanation.strategy)),
            ("location", optional(self.strategy_location().as_ref())),
        ]);

        let mut fields =
            vec![("host", Value::string(site.name(self.host))), ("key", Value::string(name))];
        fields.extend(self.doubts.fields(site, &self.state));
        fields.extend([
            ("locations", records::locations(&self.locations)),
            ("leaves", list(leaves)),
            ("parameter", parameter::record_of(self.parameter.as_ref())),
            ("calls", list(calls)),
            ("merge", merge),
        ]);
        fields.extend(self.reasons.fields());
        let others =
            self.others().into_iter().map(|row| values::row_record(self.context, &self.key, row));
        fields.extend([("lookups", list(lookups)), ("others", list(others))]);
        record(fields)
    }
}

/// Lists each key that the tokens of `outer` look up, once.
fn token_lookups(
    site: &Snapshot,
    host: HostId,
    outer: &LookupKey,
    explanation: &Explanation,
) -> Vec<TokenLookup> {
    let mut lookups: Vec<TokenLookup> = Vec::new();
    for reference in &explanation.references {
        if lookups.len() == MAX_LOOKUPS {
            break;
        }
        if lookups.iter().any(|known| known.key == reference.key) {
            continue;
        }
        let key = site.key(&reference.key);
        lookups.push(TokenLookup {
            key: reference.key.clone(),
            state: key
                .and_then(|key| site.fleet.downcast::<Fleet>()?.lookup_within(host, outer, &key)),
            location: reference.found_at.and_then(|origin| site.fleet.locate(host, origin)),
        });
    }
    lookups
}
