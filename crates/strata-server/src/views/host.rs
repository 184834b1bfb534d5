//! One host: its keys, its levels, and the facts that choose them.

use std::sync::Arc;

use maud::{Markup, html};
use strata_hiera::{Layer, LookupKey};
use strata_site::records::{self, list, number, record};
use strata_site::{Error, HostId, HostLevel, Location, State};
use strata_value::Value;

use super::hosts::{fact, fact_name, host_fields};
use super::paging::{ITEMS, Paging};
use super::{Context, View};
use crate::Route;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

pub(super) struct Host<'c> {
    context: Context<'c>,
    id: HostId,
    key_count: usize,
    keys: Vec<(&'c str, State, Vec<Location>)>,
    paging: Paging,
    levels: Vec<HostLevel<'c>>,
    /// An error that makes all lookups fail.
    failure: Option<Arc<Error>>,
}

impl<'c> Host<'c> {
    pub(super) fn new(context: Context<'c>, name: &str) -> Result<Self, Problem> {
        let (fleet, id, words) =
            (&context.site().fleet, context.site().host(name)?, context.words());
        let mut keys = fleet.keys_of(id);
        let key_count = keys.len();
        keys.retain(|key| words.matches(key.as_str()));
        let paging = Paging::new(context, keys.len(), ITEMS)?;
        let row = |key: &&'c LookupKey| {
            fleet.lookup(id, key, None).map(|(state, locations)| (key.as_str(), state, locations))
        };
        let keys = keys[paging.range()].iter().map(row).collect::<Result<_, _>>()?;
        let failure = fleet.failure(id);
        Ok(Self { context, id, key_count, keys, paging, levels: fleet.levels_of(id), failure })
    }

    fn side(&self) -> Markup {
        let fleet = &self.context.site().fleet;
        let (modules, own): (Vec<_>, Vec<_>) =
            self.levels.iter().partition(|it| it.level.layer().is_module());
        let files = modules.iter().flat_map(|it| &it.paths).filter(|it| fleet.file(it).is_some());
        let own_name = Value::string(self.context.site().name(self.id));
        let mut variables = fleet.variables();
        variables.retain(|name| fleet.variable(self.id, name).as_ref() != Some(&own_name));
        html! {
            @if !variables.is_empty() {
                h2 { "Facts in use" }
                dl.facts {
                    @for name in variables {
                        dt { (fact_name(name)) }
                        dd { (fact(name, fleet.variable(self.id, name).as_ref())) }
                    }
                }
            }
            h2 { "Levels, highest first" }
            ol.stack {
                @for HostLevel { level, paths, .. } in own {
                    li {
                        (level.name()) @if *level.layer() == Layer::Global { span.soft { " (global)" } }
                        @if level.reader().is_none() { p.soft { "Strata cannot run " code { (level.function().0) } } }
                        @else if paths.is_empty() { p.soft { "no file" } }
                        @for path in paths { (self.path(path)) }
                    }
                }
                @if files.clone().next().is_some() {
                    li { details {
                        summary { "Modules, " (count(files.clone().count(), "file")) }
                        @for path in files { (self.path(path)) }
                    } }
                }
            }
        }
    }

    fn path(&self, path: &str) -> Markup {
        html! {
            @if let Some(file) = self.context.site().fleet.file(path) {
                p { (html::file_link(file.path())) " " span.soft { (count(file.key_count(), "key")) } }
            } @else {
                p.soft { span.mono { (html::wrapping(path)) } " " span { "no file" } }
            }
        }
    }
}

impl View for Host<'_> {
    fn page(&self) -> Page {
        let (site, address) = (self.context.site(), self.context.address);
        let name = site.name(self.id);
        let main = html! {
            h1 { (name) }
            p.sub {
                @if self.paging.total < self.key_count { (thousands(self.paging.total)) " of " }
                (count(self.key_count, "key")) " in " (site.environment(self.id)) " · "
                a href=(Route::CompareHosts.with("a", name)) { "compare with another host" }
            }
            @if let Some(error) = &self.failure { (html::error(site, error)) }
            (html::filter(address, &[("q", "Filter the keys")]))
            @if !self.keys.is_empty() {
                table.stacked.keys {
                    thead { tr { th { "Key" } th { "Value" } th { "From" } } }
                    tbody {
                        @for (key, state, locations) in &self.keys {
                            tr {
                                td { a.mono data-row href=(Route::Key(name.into(), (*key).into())) { (html::wrapping(key)) } }
                                td { @if self.failure.is_none() { (html::state(state)) } }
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
        let file = |path: &String| {
            let keys = site.fleet.file(path).map(|file| number(file.key_count()));
            let exists = Value::bool(keys.is_some());
            record([
                ("path", Value::string(path)),
                ("exists", exists),
                ("keys", keys.unwrap_or(number(0))),
            ])
        };
        let levels = self.levels.iter().map(|HostLevel { level, paths, .. }| {
            record([
                ("layer", Value::string(super::levels::layer_name(level.layer()))),
                ("name", Value::string(level.name())),
                ("function", Value::string(level.function().0)),
                ("files", list(paths.iter().map(file))),
            ])
        });
        let keys = self.keys.iter().map(|(key, state, locations)| {
            let ends = [("key", Value::string(*key)), ("locations", records::locations(locations))];
            record(ends.into_iter().chain(records::state(state)))
        });
        let fields = host_fields(site, self.id, &site.fleet.variables()).into_iter();
        let error = ("error", self.failure.as_deref().map_or(Value::NULL, records::error));
        let lists = [error, ("levels", list(levels)), ("keys", list(keys))];
        record(fields.chain(self.paging.fields()).chain(lists))
    }
}
