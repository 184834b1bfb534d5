//! One host: its values, its levels, and the facts that choose them.

use std::collections::BTreeSet;
use std::sync::Arc;

use maud::{Html, html};
use strata_hiera::Layer;
use strata_site::model::spreadsheet::Cell;
use strata_site::model::{PlannedResource, PlannedResources};
use strata_site::records::{self, list, number, record};
use strata_site::{Error, HostId, LevelOfHost, Location, Place, State, host_label};
use strata_value::Value;

use super::doubts::Doubts;
use super::facts::{fact, fact_name};
use super::levels::layer_name;
use super::paging::{ITEMS, Paging};
use super::tree::ValueTree;
use super::{Context, Form, View, environments};
use crate::Route;
use crate::csv::Table;
use crate::html::{self, Page, count, thousands};
use crate::new_host::is_description;
use crate::problem::Problem;
use crate::slow::Plan;

/// The lines of the tree on one page.
const TREE_LINES: usize = 300;

/// The most resources to list for a stack.
const MAX_RESOURCES: usize = 300;

pub(super) struct HostView<'c> {
    context: Context<'c>,
    id: HostId,
    /// For a program, the root keys of this page, each with its result.
    keys: Vec<KeyRow<'c>>,
    /// For people, all values.
    tree: Option<ValueTree<'c>>,
    /// For people, the resources of a stack.
    plan: Option<Result<Arc<Plan>, Problem>>,
    paging: Paging,
    levels: Vec<LevelOfHost<'c>>,
    /// An error that makes all lookups fail.
    failure: Option<Arc<Error>>,
}

struct KeyRow<'c> {
    key: &'c str,
    state: State,
    locations: Vec<Location>,
    doubts: Doubts,
}

impl<'c> HostView<'c> {
    pub(super) fn new(context: Context<'c>, name: &str) -> Result<Self, Problem> {
        let site = context.site();
        let fleet = &site.fleet;
        let id = site.host(name)?;
        let failure = fleet.failure(id);
        let levels = fleet.levels(id);
        let mut keys = Vec::new();
        if context.form != Form::Json {
            let plan = site.plan(id);
            // A page can fill in the resources later, but a download cannot.
            if let Some(Err(problem)) = plan.as_ref().filter(|_| context.is_api()) {
                return Err(problem.clone());
            }
            let tree = ValueTree::new(context, id)?;
            let paging = Paging::new(context, tree.line_count(), TREE_LINES)?;
            return Ok(Self { context, id, keys, tree: Some(tree), plan, paging, levels, failure });
        }

        let words = context.words();
        let mut found = fleet.keys_of(id);
        found.retain(|key| words.matches(key.as_str()));
        let paging = Paging::new(context, found.len(), ITEMS)?;
        for &key in &found[paging.range()] {
            let merge = context.merge(key)?;
            let (state, locations) = fleet.lookup(id, key, merge.as_ref())?;
            let doubts = Doubts::in_list(site, id, key, merge.as_ref());
            keys.push(KeyRow { key: key.as_str(), state, locations, doubts });
        }
        Ok(Self { context, id, keys, tree: None, plan: None, paging, levels, failure })
    }

    /// Lists the resources of a stack that pass the filter.
    fn found_resources(&self) -> Vec<&PlannedResource> {
        let words = self.context.words();
        let all = self.planned().into_iter().flat_map(|plan| &plan.resources);
        all.filter(|resource| words.matches(&resource.address)).collect()
    }

    fn planned(&self) -> Option<&PlannedResources> {
        match self.plan.as_ref()?.as_deref() {
            Ok(Ok(planned)) => Some(planned),
            _ => None,
        }
    }

    fn resources(&self) -> Html {
        let site = self.context.site();
        match self.plan.as_ref().map(|plan| plan.as_deref()) {
            Some(Err(problem)) => return html::problem(problem),
            // The page may show the error already.
            Some(Ok(Err(state))) if self.failure.is_none() => {
                return html! { h2 { "Resources" } (html::state(state)) };
            }
            _ => {}
        }
        let found = self.found_resources();
        let catalog = || Route::Catalog(site.name(self.id).into());
        html! {
            @if !found.is_empty() {
                h2 #resources { (count(found.len(), "resource")) }
                table.stacked.list { tbody {
                    @for PlannedResource { address, location, .. } in found.iter().take(MAX_RESOURCES) {
                        tr {
                            td { a.mono data-row href=(catalog().with("q", address)) { (html::wrapping_path(address)) } }
                            td { @if let Some(location) = location { (html::location(site, location, false)) } }
                        }
                    }
                } }
                @if found.len() > MAX_RESOURCES {
                    p.more.soft { "and " (thousands(found.len() - MAX_RESOURCES)) " more; the filter finds them" }
                }
            }
            @if let Some(plan) = self.planned() { (super::planned::gaps(plan)) }
        }
    }

    /// A stack has neither facts nor a hierarchy. It has a directory, and files that set its variables.
    fn side_of_stack(&self) -> Html {
        let site = self.context.site();
        let mut files: Vec<&Place> = Vec::new();
        for place in self.levels.iter().flat_map(|level| &level.places) {
            if files.iter().all(|known| known.name != place.name) {
                files.push(place);
            }
        }
        html! {
            h2 { "Definition" }
            dl.facts {
                @for name in site.fleet.variables() {
                    @if let Some(value) = site.fleet.variable(self.id, name) {
                        dt { (fact_name(name)) }
                        dd { (fact(site, self.id, name, Some(&value))) }
                    }
                }
            }
            h2 { "Files with values" }
            ol.stack { @for place in files { li { (html::file_link(&place.name)) } } }
        }
    }

    fn side(&self) -> Html {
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
        variables
            .retain(|name| *name != "facts.files" || !fleet.about().host_variables.contains(name));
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

    fn level(&self, LevelOfHost { level, places, is_open, .. }: &LevelOfHost<'_>) -> Html {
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

    fn place(&self, Place { name, file, keys, .. }: &Place) -> Html {
        let counts_keys = self.context.site().fleet.counts_root_keys();
        html! {
            @if let Some(path) = file {
                p { a.mono href=(Route::File(path.clone())) { (html::wrapping(name)) } @if counts_keys { " " span.soft { (count(*keys, "key")) } } }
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
        let tree = self.tree.as_ref().expect("a page has the tree");
        let main = html! {
            h1 { (html::wrapping(name)) }
            p.sub {
                @if tree.found_count < tree.leaf_count { (thousands(tree.found_count)) " of " }
                (count(tree.leaf_count, "value")) @if site.fleet.about().default_environment.is_some() { " in " (site.environment(self.id)) } " · "
                @if let Some(words) = site.fleet.contents() { a href=(Route::Catalog(name.into())) { (words) } " · " }
                a href=(Route::CompareHosts.with("a", name)) { "compare with another " (site.noun()) }
                @if site.takes_new_hosts() && !is_description(name) && !host_label(name).contains(' ') { " · " a href=(Route::NewHost.with("model", host_label(name))) { "a new host like this" } }
                " · " (self.context.csv_link())
            }
            (environments::choice(self.context, self.id, Route::Host))
            @if let Some(error) = &self.failure { (html::error(site, error)) }
            (html::filter(address, &[("q", "Filter the paths")]))
            (tree.html(self.context, self.id, self.paging.range()))
            (self.paging.links(address))
            (self.resources())
        };
        let column = if self.plan.is_some() { self.side_of_stack() } else { self.side() };
        Page::new(name, main).beside(column)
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
        let keys = self.keys.iter().map(|KeyRow { key, state, locations, doubts }| {
            let fields =
                [("key", Value::string(*key)), ("locations", records::locations(locations))];
            record(fields.into_iter().chain(doubts.fields(site, state)))
        });
        let mut fields = Vec::from(records::host(
            &*site.fleet,
            self.id,
            site.name(self.id),
            &site.fleet.variables(),
        ));
        fields.extend(self.paging.fields());
        fields.push(("error", self.failure.as_deref().map_or(Value::NULL, records::error)));
        fields.push(("levels", list(levels)));
        fields.push(("keys", list(keys)));
        record(fields)
    }

    fn table(&self) -> Option<Table> {
        let mut table = Table::new("host", ["key", "value", "from", "may differ by"]);
        self.tree.as_ref()?.add_rows(self.context, self.id, &mut table);
        for PlannedResource { address, location, arguments } in self.found_resources() {
            table.push([
                address.as_str().into(),
                arguments.into(),
                Cell::joined(location),
                Cell::default(),
            ]);
        }
        for gap in self.planned().into_iter().flat_map(|plan| &plan.gaps) {
            table.push([
                Cell::default(),
                Cell::from(&State::Unknown),
                Cell::default(),
                gap.as_str().into(),
            ]);
        }
        Some(table)
    }
}
