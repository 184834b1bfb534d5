//! The resources of one stack, with their arguments.

use std::sync::Arc;

use maud::{Html, html};
use strata_site::diff::subject::type_of;
use strata_site::model::reason::optional;
use strata_site::model::{PlannedResource, PlannedResources};
use strata_site::records::{self, list, record};
use strata_site::{HostId, State};
use strata_value::{Map, Value};

use super::catalog::{MAX_UNFOLDED, RESOURCES, failure, folded_resource, head_fields, heading};
use super::paging::Paging;
use super::{Context, View};
use crate::html::{self, Page};
use crate::problem::Problem;
use crate::slow::Plan;

pub(super) struct PlanView<'c> {
    context: Context<'c>,
    host: HostId,
    plan: Arc<Plan>,
    /// The positions of the resources of this page.
    shown: Vec<usize>,
    paging: Paging,
}

impl<'c> PlanView<'c> {
    pub(super) fn new(
        context: Context<'c>,
        host: HostId,
        plan: Arc<Plan>,
    ) -> Result<Self, Problem> {
        let words = context.words();
        let mut found = Vec::new();
        for (position, resource) in plan.iter().flat_map(|all| &all.resources).enumerate() {
            if words.matches(&resource.address) {
                found.push(position);
            }
        }
        let paging = Paging::new(context, found.len(), RESOURCES)?;
        Ok(Self { context, host, plan, shown: found[paging.range()].to_vec(), paging })
    }

    fn resources(&self) -> impl Iterator<Item = &PlannedResource> {
        self.plan.iter().flat_map(|all| self.shown.iter().map(|position| &all.resources[*position]))
    }

    fn resource(&self, PlannedResource { address, location, arguments }: &PlannedResource) -> Html {
        let site = self.context.site();
        let title = html! {
            span { b.mono { (html::wrapping_path(address)) } @if arguments.error().is_some() { span.error { " fails" } } }
        };
        let rows = html! {
            @if let Some(all) = arguments.value().and_then(Value::as_map) {
                @for entry in all { tr { td.mono.soft { (entry.key) } td { (argument(&entry.value)) } } }
            } @else if let Some(error) = arguments.error() {
                tr { td { (html::error(site, error)) } }
            } @else {
                tr { td { (html::state(arguments)) } }
            }
        };
        folded_resource(site, &title, location.as_ref(), &rows, self.shown.len() <= MAX_UNFOLDED)
    }
}

impl View for PlanView<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let name = site.name(self.host);
        let main = match &*self.plan {
            Ok(all) => html! {
                @let noun = if all.gaps.is_empty() { "resource" } else { "known resource" };
                (heading(self.context, name, noun, self.paging.total, all.resources.len()))
                (gaps(all))
                @for resource in self.resources() { (self.resource(resource)) }
                (self.paging.links(self.context.address))
            },
            Err(state) => failure(site, self.host, state.error()),
        };
        Page::new(format!("Resources of {name}"), main)
    }

    fn json(&self) -> Value {
        let name = self.context.site().name(self.host);
        let mut fields = head_fields(name, &self.paging, (*self.plan).as_ref().err());
        let resources = list(self.resources().map(resource_record));
        let gaps = self.plan.iter().flat_map(|all| &all.gaps);
        let gaps = gaps.map(|gap| record([("reason", Value::string(gap))]));
        fields.extend([("classes", list([])), ("resources", resources), ("gaps", list(gaps))]);
        record(fields)
    }
}

pub(super) fn gaps(plan: &PlannedResources) -> Html {
    html! { @for gap in &plan.gaps { p.warning { (html::prose(gap)) } } }
}

/// Shows a block, a map or a text with several lines as YAML.
fn argument(value: &Value) -> Html {
    let lines = html::yaml_lines(value);
    html! {
        @if lines.len() > 1 {
            pre { @for (line, _) in &lines { (html::colored(line)) "\n" } }
        } @else if value.marks().is_empty() {
            code { (records::json(value)) }
        } @else {
            (html::brief(value))
        }
    }
}

fn resource_record(PlannedResource { address, location, arguments }: &PlannedResource) -> Value {
    let parameters =
        arguments.value().map_or_else(|| Value::map(Map::default()), records::writable);
    let mut fields = vec![
        ("type", Value::string(type_of(address))),
        ("title", Value::string(address)),
        ("parameters", parameters),
        ("location", optional(location.as_ref())),
    ];
    if let State::Failed(error) = arguments {
        fields.push(("error", records::error(error)));
    }
    record(fields)
}
