//! Why a host has a resource, and where its attributes come from.

use strata_diagnostics::Span;
use strata_puppet::catalog::{Cause, forms};
use strata_site::model::Location;
use strata_site::model::reason::Reason;
use strata_value::{Origin, Value};

use super::{HostCatalog, Resource};

/// One link in the chain that declares a resource.
#[derive(Debug)]
pub struct Step {
    /// Such as `node default`, `role::web` or `Apache::Vhost[www]`.
    pub name: String,
    /// For a class, the keys and the variables that its name comes from.
    pub reasons: Vec<Reason>,
}

impl HostCatalog {
    /// Returns the line that declares a resource. The node classifier has none.
    pub fn location(&self, resource: &Resource) -> Option<Location> {
        self.locate(resource.span)
    }

    pub(super) fn locate(&self, span: Span) -> Option<Location> {
        if span.is_none() { None } else { Location::at(span.start, &self.sources) }
    }

    /// Lists what declares a resource, from the main manifest or the node definition down.
    pub fn chain(&self, resource: &Resource) -> Vec<Step> {
        let mut chain = Vec::new();
        let mut outermost = resource;
        while let Some(position) = outermost.declared_by {
            outermost = &self.catalog.resources[position];
            let mut step = Step { name: outermost.reference(), reasons: Vec::new() };
            if outermost.ty == "Class" {
                step.name = forms::bare(&outermost.title).to_lowercase();
                step.reasons = self.reasons(&outermost.title);
                step.reasons.retain(|reason| !matches!(reason, Reason::Line(_)));
            }
            chain.push(step);
        }
        let name = match &self.catalog.node_block {
            _ if outermost.span.is_none() => "the node classifier".to_owned(),
            Some(name) if outermost.is_of_node => format!("node {name}"),
            _ => "the main manifest".to_owned(),
        };
        chain.push(Step { name, reasons: Vec::new() });
        chain.reverse();
        chain
    }

    /// Lists what a value and its elements were computed from, the latest step first.
    pub fn reasons(&self, value: &Value) -> Vec<Reason> {
        let plain = value.unmark_deep().0;
        let origins = [value.origin()].into_iter().chain(plain.leaves().map(|(_, it)| it.origin()));
        let mut reasons: Vec<Reason> = Vec::new();
        for cause in origins.flat_map(|origin| self.catalog.causes(origin)) {
            let Some(reason) = self.reason(cause) else { continue };
            // Keep one `Reason::Line` for each file. It leads the reader to the rest of a long value.
            let file = |reason: &Reason| reason.location().map(|location| location.file.clone());
            let is_near =
                |known: &Reason| matches!(reason, Reason::Line(_)) && file(known) == file(&reason);
            if !reasons.iter().any(|known| *known == reason || is_near(known)) {
                reasons.push(reason);
            }
        }
        reasons
    }

    pub(super) fn reason(&self, cause: Cause) -> Option<Reason> {
        let place = |origin: Origin| Location::at(origin.address()?, &self.sources);
        Some(match cause {
            Cause::Data(key, origin) => Reason::Data(key.to_string(), place(origin)),
            Cause::Default(name, origin) => Reason::Default(name.to_string(), place(origin)),
            Cause::Host(name) => Reason::Host(name.to_string()),
            Cause::Code(origin) => Reason::Line(place(origin)?),
        })
    }
}
