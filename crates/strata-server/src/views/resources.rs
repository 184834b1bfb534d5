//! The resources of one host of a layered manifest.

use maud::{Markup, html};
use strata_kind_project::catalog::{Compiled, CompiledResource, compile};
use strata_site::layers::LayeredFleet;
use strata_site::records::{self, list, record};
use strata_site::{HostId, State};
use strata_value::Value;

use super::catalog::{MAX_UNFOLDED, RESOURCES, attribute, folded_resource, head_fields, heading};
use super::paging::Paging;
use super::{Context, View};
use crate::Route;
use crate::html::{self, Page};
use crate::problem::Problem;

pub(super) struct ResourceList<'c> {
    context: Context<'c>,
    host: HostId,
    /// The error is a [`State::Failed`].
    compiled: Result<Compiled<'c>, State>,
    /// The positions of the resources of this page.
    shown: Vec<usize>,
    paging: Paging,
}

impl<'c> ResourceList<'c> {
    pub(super) fn new(
        context: Context<'c>,
        fleet: &'c LayeredFleet,
        name: &str,
    ) -> Result<Self, Problem> {
        let host = context.site().host(name)?;
        let compiled =
            compile(fleet, host).map_err(|it| State::failed(&it.into(), fleet.source_map()));
        let words = context.words();
        let resources = compiled.iter().flat_map(|it| &it.resources).enumerate();
        let found: Vec<_> =
            resources.filter(|(_, it)| words.matches(&it.id)).map(|(at, _)| at).collect();
        let paging = Paging::new(context, found.len(), RESOURCES)?;
        Ok(Self { context, host, compiled, shown: found[paging.range()].to_vec(), paging })
    }

    fn resource(&self, compiled: &Compiled<'_>, resource: &CompiledResource) -> Markup {
        let site = self.context.site();
        let title = html! { b.mono { (html::wrapping(&resource.id)) } };
        let rows = html! {
            @for entry in &compiled.attributes(resource) {
                @let line = records::json(&entry.value);
                (attribute(site, self.host, entry.key, &line, compiled.reasons(resource, entry.key)))
            }
        };
        folded_resource(
            &title,
            compiled.location(resource).as_ref(),
            &rows,
            self.shown.len() <= MAX_UNFOLDED,
        )
    }
}

impl View for ResourceList<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let name = site.name(self.host);
        let main = match &self.compiled {
            Ok(compiled) => html! {
                (heading(self.context, name, self.paging.total, compiled.resources.len()))
                @for at in &self.shown { (self.resource(compiled, &compiled.resources[*at])) }
                (self.paging.links(self.context.address))
            },
            Err(state) => html! {
                h1 { (name) }
                p.sub { "This host has no catalog · " a href=(Route::Host(name.into())) { "keys" } }
                @if let Some(error) = state.error() { (html::error(site, error)) }
            },
        };
        Page::new(format!("Catalog of {name}"), main)
    }

    fn json(&self) -> Value {
        let name = self.context.site().name(self.host);
        let mut fields = head_fields(name, &self.paging, self.compiled.as_ref().err());
        let mut resources = Vec::new();
        if let Ok(compiled) = &self.compiled {
            resources.extend(
                self.shown.iter().map(|at| record(compiled.fields(&compiled.resources[*at], true))),
            );
        }
        fields.extend([("classes", list([])), ("resources", list(resources)), ("gaps", list([]))]);
        record(fields)
    }
}
