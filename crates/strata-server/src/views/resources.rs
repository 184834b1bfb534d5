//! The resources of one host of a layered manifest.

use maud::{Html, html};
use strata_kind_project::catalog::{Compiled, CompiledResource, compile};
use strata_site::layers::LayeredFleet;
use strata_site::model::reason::Reason;
use strata_site::records::{self, list, record};
use strata_site::{HostId, State};
use strata_value::{Key, Map, Value};

use super::catalog::{
    MAX_UNFOLDED, RESOURCES, attribute, failure, folded_resource, head_fields, heading,
};
use super::paging::Paging;
use super::{Context, View, rendered};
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
        host: HostId,
    ) -> Result<Self, Problem> {
        let compiled =
            compile(fleet, host).map_err(|it| State::failed(&it.into(), fleet.source_map()));
        let words = context.words();
        let resources = compiled.iter().flat_map(|it| &it.resources).enumerate();
        let found: Vec<_> =
            resources.filter(|(_, it)| words.matches(&it.id)).map(|(at, _)| at).collect();
        let paging = Paging::new(context, found.len(), RESOURCES)?;
        Ok(Self { context, host, compiled, shown: found[paging.range()].to_vec(), paging })
    }

    fn resource(&self, compiled: &Compiled<'_>, resource: &CompiledResource) -> Html {
        let site = self.context.site();
        let title = html! { b.mono { (html::wrapping(&resource.id)) } };
        let is_open = self.shown.len() <= MAX_UNFOLDED;
        let rows = html! {
            @for entry in &compiled.attributes(resource) {
                @let reasons = compiled.reasons(resource, entry.key);
                @if let Some(lines) = compiled.lines_of(resource, entry.key, &entry.value) {
                    (rendered::row(site, self.host, &entry.key.to_string(), &lines, is_open))
                    // A key may reach the text in a way that no line shows, such as a condition.
                    @if reasons.iter().any(|reason| matches!(reason, Reason::Data(..))) { (attribute(site, self.host, Key::new("reads"), "", reasons)) }
                } @else {
                    (attribute(site, self.host, entry.key, &records::json(&entry.value), reasons))
                }
            }
        };
        folded_resource(site, &title, compiled.location(resource).as_ref(), &rows, is_open)
    }
}

impl View for ResourceList<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let name = site.name(self.host);
        let main = match &self.compiled {
            Ok(compiled) => html! {
                (heading(self.context, name, "resource", self.paging.total, compiled.resources.len()))
                @for at in &self.shown { (self.resource(compiled, &compiled.resources[*at])) }
                (self.paging.links(self.context.address))
            },
            Err(state) => failure(site, self.host, state.error()),
        };
        Page::new(format!("Catalog of {name}"), main)
    }

    fn json(&self) -> Value {
        let name = self.context.site().name(self.host);
        let mut fields = head_fields(name, &self.paging, self.compiled.as_ref().err());
        let mut resources = Vec::new();
        if let Ok(compiled) = &self.compiled {
            for resource in self.shown.iter().map(|at| &compiled.resources[*at]) {
                let mut fields = compiled.fields(resource, true);
                let mut texts = Vec::new();
                for entry in &compiled.attributes(resource) {
                    if let Some(lines) = compiled.lines_of(resource, entry.key, &entry.value) {
                        texts.push((entry.key, list(lines.iter().map(|line| line.record(true)))));
                    }
                }
                fields.push(("lines", Value::map(Map::from_iter(texts))));
                resources.push(record(fields));
            }
        }
        fields.extend([("classes", list([])), ("resources", list(resources)), ("gaps", list([]))]);
        record(fields)
    }
}
