//! The classes and resources of one host.

use maud::{Markup, html};
use strata_site::catalog::forms::{self, Secrets};
use strata_site::catalog::{HostCatalog, Reason, Resource, reason_of};
use strata_site::records::{self, list, record};
use strata_site::{HostId, Location, State};
use strata_value::{Entry, Value};

use super::paging::Paging;
use super::{Context, View};
use crate::Route;
use crate::html::{self, Page, count, thousands};
use crate::problem::Problem;

const RESOURCES: usize = 100;
/// The most characters of an attribute on a page.
const WIDTH: usize = 300;

pub(super) struct CatalogView<'c> {
    context: Context<'c>,
    host: HostId,
    /// The error is a [`State::Failed`].
    catalog: Result<HostCatalog, State>,
    /// The positions of the resources of this page.
    shown: Vec<usize>,
    paging: Paging,
}

impl<'c> CatalogView<'c> {
    pub(super) fn new(context: Context<'c>, name: &str) -> Result<Self, Problem> {
        let site = context.site();
        let host = site.host(name)?;
        let catalog = site.fleet.catalog_or_failure(host);
        let words = context.words();
        let resources = catalog.iter().flat_map(|it| &it.catalog.resources).enumerate();
        let found: Vec<_> =
            resources.filter(|(_, it)| words.matches(&it.reference())).map(|(at, _)| at).collect();
        let paging = Paging::new(context, found.len(), RESOURCES)?;
        Ok(Self { context, host, catalog, shown: found[paging.range()].to_vec(), paging })
    }

    fn resources<'s>(&self, catalog: &'s HostCatalog) -> Vec<&'s Resource> {
        self.shown.iter().map(|at| &catalog.catalog.resources[*at]).collect()
    }

    fn place(&self, location: Option<Location>) -> Markup {
        html! { @if let Some(at) = location { (html::location(Some(self.context.site()), &at, false)) } }
    }

    fn resource(&self, catalog: &HostCatalog, resource: &Resource) -> Markup {
        html! {
            tbody {
                tr {
                    th colspan="2" {
                        span.mono { (html::wrapping(&resource.reference())) }
                        @if resource.is_exported { span.soft { " exported" } }
                        @if let Some(cause) = &resource.condition { span.soft { " maybe: " (html::prose(&reason_of(cause))) } }
                    }
                    td { (self.place(catalog.location(resource))) }
                }
                @for entry in &resource.parameters { (self.attribute(catalog, entry)) }
            }
        }
    }

    fn attribute(&self, catalog: &HostCatalog, entry: &Entry) -> Markup {
        let site = self.context.site();
        let line = forms::line(&entry.value);
        let start: String = line.chars().take(WIDTH).collect();
        html! {
            tr {
                td.mono { (entry.key) }
                td { code { (html::wrapping(&start)) @if start.len() < line.len() { "…" } } }
                td {
                    @for reason in catalog.reasons(&entry.value) {
                        @match reason {
                            Reason::Data(key, _) if site.has_page_for(&key) => div {
                                a.mono href=(Route::Key(site.name(self.host).into(), key.clone())) { (html::wrapping(&key)) }
                            },
                            Reason::Default(name, _) => div.soft { "default of " code { "$" (name) } },
                            _ => {}
                        }
                    }
                }
            }
        }
    }

    fn side(&self, catalog: &HostCatalog) -> Markup {
        let address = self
            .context
            .address
            .carry(Route::Catalog(self.context.site().name(self.host).into()), &[]);
        html! {
            h2 { "Classes" }
            ol.stack {
                @for class in &catalog.catalog.classes {
                    li {
                        a.mono href=(address.clone().with("q", format!("Class[{}]", class.name))) { (html::wrapping(&class.name)) }
                        @if !class.is_certain { span.soft { " maybe" } }
                    }
                }
            }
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
                    h1 { (name) }
                    p.sub { "Puppet cannot compile this host · " (keys) }
                    @if let Some(error) = state.error() { (html::error(site, error)) }
                };
                return Page::new(title, main);
            }
        };
        let all = catalog.catalog.resources.len();
        let main = html! {
            h1 { (name) }
            p.sub {
                @if self.paging.total < all { (thousands(self.paging.total)) " of " }
                (count(all, "resource")) " · " (keys)
            }
            (html::filter(self.context.address, &[("q", "Filter the resources")]))
            @if !self.shown.is_empty() {
                table.stacked.keys.resources { @for resource in self.resources(catalog) { (self.resource(catalog, resource)) } }
            }
            (self.paging.links(self.context.address))
            @if !catalog.catalog.gaps.is_empty() {
                h2 { "These places may declare more, or override attributes" }
                @for gap in &catalog.catalog.gaps {
                    p { (html::prose(&reason_of(&gap.cause))) " " (self.place(Location::at(gap.span.start, &catalog.sources))) }
                }
            }
        };
        Page::new(title, main).beside(self.side(catalog))
    }

    fn json(&self) -> Value {
        let mut fields = vec![("host", Value::string(self.context.site().name(self.host)))];
        fields.extend(self.paging.fields());
        let error = self.catalog.as_ref().err().and_then(State::error);
        fields.push(("error", error.map_or(Value::NULL, records::error)));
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
