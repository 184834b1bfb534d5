//! One host: its keys, its levels, and the facts that choose them.

use std::collections::BTreeSet;
use std::sync::Arc;

use maud::{Markup, html};
use strata_hiera::Layer;
use strata_site::records::{self, list, number, record};
use strata_site::samples::label;
use strata_site::{Error, HostId, LevelOfHost, Location, Place, State};
use strata_value::Value;

use super::facts::{fact, fact_name, host_fields};
use super::levels::layer_name;
use super::paging::{ITEMS, Paging};
use super::{Context, View, environments};
use crate::Route;
use crate::csv::{Cell, Table};
use crate::html::{self, Page, count, thousands};
use crate::new_host::is_description;
use crate::problem::Problem;
use crate::snapshot::NO_FACTS;

pub(super) struct HostView<'c> {
    context: Context<'c>,
    id: HostId,
    /// Before the filter.
    key_count: usize,
    /// The keys of this page, each with its result.
    keys: Vec<KeyRow<'c>>,
    paging: Paging,
    levels: Vec<LevelOfHost<'c>>,
    /// An error that makes all lookups fail.
    failure: Option<Arc<Error>>,
}

struct KeyRow<'c> {
    key: &'c str,
    state: State,
    locations: Vec<Location>,
    depends_on: BTreeSet<String>,
}

impl<'c> HostView<'c> {
    pub(super) fn new(context: Context<'c>, name: &str) -> Result<Self, Problem> {
        let fleet = &context.site().fleet;
        let id = context.site().host(name)?;
        let words = context.words();

        let mut found = fleet.keys_of(id);
        let key_count = found.len();
        found.retain(|key| words.matches(key.as_str()));
        let paging = Paging::new(context, found.len(), ITEMS)?;
        let mut keys = Vec::new();
        for &key in &found[paging.range()] {
            let merge = context.merge(key)?;
            let (state, locations) = fleet.lookup(id, key, merge.as_ref())?;
            let depends_on = context.site().depends_on(id, key, merge.as_ref());
            keys.push(KeyRow { key: key.as_str(), state, locations, depends_on });
        }
        let failure = fleet.failure(id);
        Ok(Self { context, id, key_count, keys, paging, levels: fleet.levels(id), failure })
    }

    fn side(&self) -> Markup {
        let fleet = &self.context.site().fleet;
        let (modules, own): (Vec<_>, Vec<_>) =
            self.levels.iter().partition(|it| it.level.layer.is_module());
        // Modules name many files that do not exist, and nobody misses those.
        let module_places = modules.iter().flat_map(|it| &it.places);
        let module_files: Vec<_> = module_places.filter(|it| it.file.is_some()).collect();
        // The heading has the name already.
        let own_name = Value::string(self.context.site().name(self.id));
        let noun = self.context.site().place_noun();
        let has_file = |level: &&LevelOfHost<'_>| level.places.iter().any(|it| it.file.is_some());
        let is_empty =
            |level: &&LevelOfHost<'_>| level.level.is_known && !level.is_open && !has_file(level);
        let mut variables = fleet.variables();
        variables.retain(|name| fleet.variable(self.id, name).as_ref() != Some(&own_name));
        // The levels below have the files of an environment.
        variables.retain(|name| *name != "facts.files" || fleet.about().has_facts);
        // `facts.os.family` and `::os.family` are one fact.
        let mut shown = BTreeSet::new();
        variables.retain(|name| {
            shown.insert((
                fact_name(name),
                fleet.variable(self.id, name).map(|it| records::json(&it)),
            ))
        });
        html! {
            @if !variables.is_empty() {
                h2 { "Facts in use" }
                dl.facts {
                    @for name in variables {
                        dt { (fact_name(name)) }
                        dd { (fact(self.context.site(), self.id, name, fleet.variable(self.id, name).as_ref())) }
                    }
                }
            }
            h2 { "Levels, highest first" }
            ol.stack {
                @for run in own.chunk_by(|a, b| is_empty(a) && is_empty(b)) {
                    @if let [level] = run {
                        li { (self.level(level)) }
                    } @else {
                        li { details {
                            summary.soft { (count(run.len(), "level")) " without a " (noun) }
                            @for level in run { div { (self.level(level)) } }
                        } }
                    }
                }
                @if !module_files.is_empty() {
                    li { details {
                        summary { "Modules, " (count(module_files.len(), "file")) }
                        @for place in module_files { (self.place(place)) }
                    } }
                }
            }
        }
    }

    fn level(&self, LevelOfHost { level, places, is_open, .. }: &LevelOfHost<'_>) -> Markup {
        let noun = self.context.site().place_noun();
        let (found, missing): (Vec<_>, Vec<_>) = places.iter().partition(|it| it.file.is_some());
        html! {
            (level.name) @if *level.layer == Layer::Global { span.soft { " (global)" } }
            @if !level.is_known { p.soft { "Strata cannot run " code { (level.function) } } }
            @else if *is_open { p.soft { "depends on unknown variables" } }
            @else if places.is_empty() { p.soft { "no " (noun) } }
            @if missing.len() > 1 {
                @for place in found { (self.place(place)) }
                details {
                    summary.soft { (count(missing.len(), "name")) " without a " (noun) }
                    @for place in missing { (self.place(place)) }
                }
            } @else {
                @for place in places { (self.place(place)) }
            }
        }
    }

    fn place(&self, Place { name, file, keys, .. }: &Place) -> Markup {
        html! {
            @if let Some(path) = file {
                p { a.mono href=(Route::File(path.clone())) { (html::wrapping(name)) } " " span.soft { (count(*keys, "key")) } }
            } @else {
                p.soft { span.mono { (html::wrapping(name)) } " " span { "no " (self.context.site().place_noun()) } }
            }
        }
    }
}

impl View for HostView<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let address = self.context.address;
        let name = site.name(self.id);
        let main = html! {
            h1 { (name) }
            p.sub {
                @if self.paging.total < self.key_count { (thousands(self.paging.total)) " of " }
                (count(self.key_count, "key")) @if site.fleet.about().has_classes { " in " (site.environment(self.id)) } " · "
                @if site.fleet.has_catalogs() { a href=(Route::Catalog(name.into())) { @if site.fleet.about().has_classes { "classes and " } "resources" } " · " }
                a href=(Route::CompareHosts.with("a", name)) { "compare with another " (site.noun()) }
                @if site.fleet.about().has_facts && !is_description(name) && name != NO_FACTS && !label(name).contains(' ') { " · " a href=(Route::NewHost.with("model", label(name))) { "a new host like this" } }
                " · " (self.context.csv_link())
            }
            (environments::choice(self.context, self.id, Route::Host))
            @if let Some(error) = &self.failure { (html::error(site, error)) }
            (html::filter(address, &[("q", "Filter the keys")]))
            @if !self.keys.is_empty() {
                table.stacked.keys {
                    thead { tr { th { "Key" } th { "Value" } th { "From" } } }
                    tbody {
                        @for KeyRow { key, state, locations, depends_on } in &self.keys {
                            tr {
                                td { a.mono data-row href=(Route::Key(name.into(), (*key).into())) { (html::wrapping(key)) } }
                                td { @if self.failure.is_none() { (html::state(state)) (html::depends_on(depends_on)) } }
                                td {
                                    @match &locations[..] {
                                        [one] => (html::location(Some(site), one, false)),
                                        [] => {}
                                        more => span.at { (count(more.len(), "file")) },
                                    }
                                }
                            }
                        }
                    }
                }
            }
            (self.paging.links(address))
        };
        Page::new(name, main).beside(self.side())
    }

    fn json(&self) -> Value {
        let site = self.context.site();
        let file = |place: &Place| {
            record([
                ("path", Value::string(&place.name)),
                ("exists", Value::bool(place.file.is_some())),
                ("keys", number(place.keys)),
            ])
        };
        let levels = self.levels.iter().map(|LevelOfHost { level, places, .. }| {
            record([
                ("layer", Value::string(layer_name(level.layer))),
                ("name", Value::string(level.name)),
                ("function", Value::string(level.function)),
                ("files", list(places.iter().map(file))),
            ])
        });
        let keys = self.keys.iter().map(|KeyRow { key, state, locations, depends_on }| {
            let fields =
                [("key", Value::string(*key)), ("locations", records::locations(locations))];
            record(
                fields
                    .into_iter()
                    .chain(records::state(state))
                    .chain(records::depends_on(depends_on)),
            )
        });
        let mut fields = Vec::from(host_fields(site, self.id, &site.fleet.variables()));
        fields.extend(self.paging.fields());
        fields.push(("error", self.failure.as_deref().map_or(Value::NULL, records::error)));
        fields.push(("levels", list(levels)));
        fields.push(("keys", list(keys)));
        record(fields)
    }

    fn table(&self) -> Option<Table> {
        let mut table = Table::new("host", ["key", "value", "from", "may differ by"]);
        for KeyRow { key, state, locations, depends_on } in &self.keys {
            table.push([
                (*key).into(),
                state.into(),
                Cell::joined(locations),
                Cell::joined(depends_on),
            ]);
        }
        Some(table)
    }
}
