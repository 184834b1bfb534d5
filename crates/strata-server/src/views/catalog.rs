//! The classes and resources of one host.

use maud::{Html, html};
use strata_kind_puppet::Fleet;
use strata_kind_puppet::catalog::forms::{self, Secrets};
use strata_kind_puppet::catalog::{Content, HostCatalog, Resource, reason_of};
use strata_site::model::reason::Reason;
use strata_site::records::{self, list, record};
use strata_site::{Error, HostId, Location, State};
use strata_value::{Key, Value};

use super::paging::Paging;
use super::{Context, View, empty_catalog, rendered};
use crate::Route;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;
use crate::snapshot::Snapshot;

pub(super) const RESOURCES: usize = 100;
/// The resources of a page for people, which folds them by class.
const FOLDED_RESOURCES: usize = 1000;
/// The most characters of an attribute on a page.
const WIDTH: usize = 300;
/// A page with more resources folds them.
pub(super) const MAX_UNFOLDED: usize = 10;

pub(super) struct CatalogView<'c> {
    context: Context<'c>,
    fleet: &'c Fleet,
    host: HostId,
    /// The error is a [`State::Failed`].
    catalog: Result<HostCatalog, State>,
    /// The positions of the resources of this page.
    shown: Vec<usize>,
    paging: Paging,
}

impl<'c> CatalogView<'c> {
    pub(super) fn new(
        context: Context<'c>,
        fleet: &'c Fleet,
        host: HostId,
    ) -> Result<Self, Problem> {
        let catalog = fleet.catalog_or_failure(host);
        let words = context.words();
        let resources = catalog.iter().flat_map(|it| &it.catalog.resources).enumerate();
        let mut found: Vec<_> =
            resources.filter(|(_, it)| words.matches(&it.reference())).map(|(at, _)| at).collect();
        if let Ok(catalog) = &catalog
            && !context.is_api()
        {
            found.sort_by_cached_key(|at| class_of(catalog, *at));
        }
        let paging = Paging::new(
            context,
            found.len(),
            if context.is_api() { RESOURCES } else { FOLDED_RESOURCES },
        )?;
        Ok(Self { context, fleet, host, catalog, shown: found[paging.range()].to_vec(), paging })
    }

    fn resources<'s>(&self, catalog: &'s HostCatalog) -> Vec<&'s Resource> {
        self.shown.iter().map(|at| &catalog.catalog.resources[*at]).collect()
    }

    fn place(&self, location: Option<Location>) -> Html {
        html! { @if let Some(at) = location { (html::location(self.context.site(), &at, false)) } }
    }

    fn resource(&self, catalog: &HostCatalog, resource: &Resource) -> Html {
        let site = self.context.site();
        let is_open = self.shown.len() <= MAX_UNFOLDED;
        let lines = |name: &str, content: &Content| {
            rendered::row(site, self.host, name, &catalog.explain_lines(content), is_open)
        };
        // A `Concat` has a `Concat_file`, which shows the file.
        let has_file = resource.ty != "Concat" && resource.parameter("content").is_none();
        let file =
            if has_file { catalog.file_of(self.fleet.tree(self.host), resource) } else { None };
        let title = html! {
            span {
                b.mono { (html::wrapping(&resource.reference())) }
                @if let Some(ensure) = resource.parameter("ensure").and_then(Value::as_str) { span.soft { " " (ensure) } }
                @if resource.is_exported { span.soft { " exported" } }
                @if let Some(cause) = &resource.condition { span.soft { " maybe: " (html::prose(&reason_of(cause))) } }
            }
        };
        let rows = html! {
            @for entry in &resource.parameters {
                @if let Some(content) = catalog.lines_of(&entry.value) {
                    (lines(&entry.key.to_string(), &content))
                } @else {
                    (attribute(site, self.host, entry.key, &forms::line(&entry.value), catalog.reasons(&entry.value)))
                }
            }
            @if let Some(file) = file {
                @if !file.content.lines.is_empty() { (lines(&file.path, &file.content)) }
                @for doubt in &file.doubts { tr { td.warning colspan="2" { "not known: " (html::prose(doubt)) } } }
            }
        };
        folded_resource(site, &title, catalog.location(resource).as_ref(), &rows, is_open)
    }

    /// `members` are the positions of the shown resources of one class.
    fn class(&self, catalog: &HostCatalog, members: &[usize]) -> Html {
        const NAMED: usize = 6;
        let all = &catalog.catalog.resources;
        let class = class_of(catalog, members[0]).map(|at| &all[at]);
        let name =
            class.map_or("main manifest".to_owned(), |it| forms::bare(&it.title).to_lowercase());
        let others: Vec<_> =
            members.iter().map(|at| &all[*at]).filter(|it| it.ty != "Class").collect();
        let titles: Vec<_> = others.iter().take(NAMED).map(|it| it.reference()).collect();
        html! {
            details.class open[self.shown.len() <= MAX_UNFOLDED || self.context.get("q").is_some()] {
                summary data-row {
                    span {
                        b.mono.soft[others.is_empty()] { (name) }
                        @if class.is_some_and(|it| it.condition.is_some()) { span.soft { " maybe" } }
                    }
                    span.titles.mono.soft { (titles.join(", ")) @if others.len() > NAMED { ", …" } }
                    @if !others.is_empty() { span.soft { (thousands(others.len())) } }
                }
                @for at in members { (self.resource(catalog, &all[*at])) }
            }
        }
    }
}

/// Returns the position of the class that a resource is in. A class is in itself.
fn class_of(catalog: &HostCatalog, position: usize) -> Option<usize> {
    let all = &catalog.catalog.resources;
    std::iter::successors(Some(position), |at| all[*at].declared_by)
        .find(|at| all[*at].ty == "Class")
}

/// Shows the title of a resource, which unfolds to the `rows` of its attributes.
pub(super) fn folded_resource(
    site: &Snapshot,
    title: &Html,
    location: Option<&Location>,
    rows: &Html,
    is_open: bool,
) -> Html {
    let has_no_rows = rows.clone().into_string().is_empty();
    html! {
        // A summary is a button, so it cannot have a link inside.
        @if let Some(at) = location { div.declared { (html::location(site, at, false)) } }
        details.resource open[is_open] {
            summary data-row { (title) }
            @if has_no_rows { p.soft { "no attributes" } } @else { table.attributes { tbody { (rows) } } }
        }
    }
}

impl View for CatalogView<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let name = site.name(self.host);
        let title = format!("Catalog of {name}");
        let keys = html! { a href=(Route::Host(name.into())) { "keys" } };
        let catalog = match &self.catalog {
            Ok(catalog) => catalog,
            Err(state) => {
                let main = html! {
                    h1 { (html::wrapping(name)) }
                    p.sub { "Puppet cannot compile this host · " (keys) }
                    @if let Some(error) = state.error() { (html::error(site, error)) }
                    (empty_catalog::facts_form(self.context, self.host, &[]))
                };
                return Page::new(title, main);
            }
        };
        let main = html! {
            (heading(self.context, name, "resource", self.paging.total, catalog.catalog.resources.len()))
            (empty_catalog::explanation(self.context, self.host, catalog))
            @for members in self.shown.chunk_by(|a, b| class_of(catalog, *a) == class_of(catalog, *b)) {
                (self.class(catalog, members))
            }
            (self.paging.links(self.context.address))
            @if !catalog.catalog.gaps.is_empty() {
                h2 { "These places may declare more, or override attributes" }
                @for gap in &catalog.catalog.gaps {
                    p { (html::prose(&reason_of(&gap.cause))) " " (self.place(Location::at(gap.span.start, &catalog.sources))) }
                }
            }
        };
        Page::new(title, main)
    }

    fn json(&self) -> Value {
        let name = self.context.site().name(self.host);
        let mut fields = head_fields(name, &self.paging, self.catalog.as_ref().err());
        match &self.catalog {
            Ok(catalog) => {
                let all = catalog.fields(&self.resources(catalog), Secrets::Hidden, true);
                fields.extend(
                    all.into_iter()
                        .filter(|(name, _)| matches!(*name, "classes" | "resources" | "gaps")),
                );
            }
            Err(_) => fields.extend(["classes", "resources", "gaps"].map(|name| (name, list([])))),
        }
        record(fields)
    }
}

/// `found` of `all` resources or files match the filter.
pub(super) fn heading(
    context: Context<'_>,
    host: &str,
    noun: &str,
    found: usize,
    all: usize,
) -> Html {
    html! {
        h1 { (html::wrapping(host)) }
        p.sub {
            @if found < all { (thousands(found)) " of " }
            (count(all, noun)) " · " a href=(Route::Host(host.into())) { "keys" }
        }
        @if all > 0 { (html::filter(context.address, &[("q", &format!("Filter the {noun}s"))])) }
    }
}

/// Shows one row, with links to the keys that the value comes from.
pub(super) fn attribute(
    site: &Snapshot,
    host: HostId,
    name: Key,
    line: &str,
    mut reasons: Vec<Reason>,
) -> Html {
    let start: String = line.chars().take(WIDTH).collect();
    // A merged key has a reason for each of its files.
    reasons.dedup_by(|a, b| matches!((a, b), (Reason::Data(a, _), Reason::Data(b, _)) if a == b));
    html! {
        tr {
            td.mono.soft { (name) }
            td {
                code { (html::wrapping(&start)) @if start.len() < line.len() { "…" } }
                @for reason in reasons {
                    @match reason {
                        Reason::Data(key, _) if site.has_page_for(&key) => span.origin {
                            a.mono href=(Route::Key(site.name(host).into(), key.clone())) { (html::wrapping(&key)) }
                        },
                        Reason::Default(name, _) => span.origin.soft { "default of " code { "$" (name) } },
                        _ => {}
                    }
                }
            }
        }
    }
}

/// Shows why a host has no resources.
pub(super) fn failure(site: &Snapshot, host: HostId, error: Option<&Error>) -> Html {
    let name = site.name(host);
    html! {
        h1 { (html::wrapping(name)) }
        p.sub { "This " (site.noun()) " has no catalog · " a href=(Route::Host(name.into())) { "keys" } }
        @if let Some(error) = error { (html::error(site, error)) }
    }
}

pub(super) fn head_fields(
    host: &str,
    paging: &Paging,
    failure: Option<&State>,
) -> Vec<records::Field> {
    let mut fields = vec![("host", Value::string(host))];
    fields.extend(paging.fields());
    fields.push(("error", failure.and_then(State::error).map_or(Value::NULL, records::error)));
    fields
}
