//! Checks classes and resources. Each host is evaluated once for all tests.

use strata_diagnostics::Diagnostics;
use strata_puppet::catalog::forms;
use strata_terraform::{Item, ItemKind, Module};
use strata_value::{Key, Map, Step, Value};

use super::expression::Truth;
use super::{Observed, Problem};
use crate::kinds::AnyFleet;
use crate::kinds::project::{LayeredFleet, of_hcl};
use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::{HostCatalog, Resource, hides_classes};
use crate::kinds::stacks::Stacks;
use crate::model::marks::{hidden_if, redacted};
use crate::model::{HostId, Location, State};
use crate::secrets::content;

/// What must hold for a catalog.
pub(super) enum Expectation {
    Compiles,
    /// The host has the resource with these attributes. With `None`, it must not have it.
    Resource {
        reference: String,
        attributes: Option<Map>,
    },
}

/// Evaluates a host, and checks each expectation.
pub(super) fn check(
    fleet: &dyn AnyFleet,
    host: HostId,
    expectations: &[&Expectation],
) -> Vec<Truth> {
    let truths = fleet.by_kind(
        |fleet| of_puppet(fleet, host, expectations),
        |fleet| of_layers(fleet, host, expectations),
    );
    truths.unwrap_or_else(|errors| {
        let problem = failure(fleet, host, &errors);
        expectations.iter().map(|_| Truth::Fails(problem.clone())).collect()
    })
}

fn failure(fleet: &dyn AnyFleet, host: HostId, errors: &Diagnostics) -> Problem {
    let state = State::failed(errors, fleet.sources(host));
    let actual =
        Observed { is_resource: false, key: "compiles".to_owned(), state, locations: Vec::new() };
    Problem::Value { expected: State::Value(Value::bool(true)), actual }
}

fn of_layers(
    fleet: &LayeredFleet,
    host: HostId,
    expectations: &[&Expectation],
) -> Result<Vec<Truth>, Diagnostics> {
    fleet.result(host).as_ref().map_err(Clone::clone)?;
    if let Some(stacks) = fleet.form::<Stacks>() {
        let items = stacks.evaluate(&fleet.hosts[host as usize], Module::items)?;
        return of_stack(fleet, &items, expectations);
    }
    // Of a document, a test can only expect that it resolves.
    if !fleet.has_catalogs() {
        return Ok(expectations.iter().map(|_| Truth::Holds).collect());
    }
    let compiled = match fleet.compile(host) {
        Ok(compiled) => compiled,
        Err(failure) if failure.is_opaque() => {
            return Ok(expectations.iter().map(|_| Truth::Unknown).collect());
        }
        Err(failure) => return Err(failure.into()),
    };
    let one = |expectation: &&Expectation| {
        let Expectation::Resource { reference, attributes } = expectation else {
            return if compiled.may_fail() { Truth::Unknown } else { Truth::Holds };
        };
        let resource = compiled.resources.iter().find(|it| it.id == *reference);
        let found = resource.map(|resource| Found {
            reference: reference.clone(),
            location: compiled.location(resource),
            attribute: Box::new(|name| {
                let value = compiled.attributes(resource).get(name).cloned();
                if resource.is_opaque(name) {
                    State::Unknown
                } else {
                    value.map_or(State::Missing, State::Value)
                }
            }),
        });
        judge(reference, found, attributes.as_ref())
    };
    Ok(expectations.iter().map(one).collect())
}

fn of_stack(
    fleet: &LayeredFleet,
    items: &[Item],
    expectations: &[&Expectation],
) -> Result<Vec<Truth>, Diagnostics> {
    for item in items {
        item.value.as_ref().map_err(Clone::clone)?;
    }
    let one = |expectation: &&Expectation| {
        let Expectation::Resource { reference, attributes } = expectation else {
            return Truth::Holds;
        };
        let item = items.iter().find(|it| it.address == *reference);
        let may_be_meant = |it: &Item| {
            let block = it.address.split_once("[*]").map(|(block, _)| block);
            block.is_some_and(|it| {
                reference
                    .strip_prefix(it)
                    .is_some_and(|rest| rest.starts_with(['[', '.']) || rest.is_empty())
            })
        };
        if item.is_none() && items.iter().any(may_be_meant) {
            return Truth::Unknown;
        }
        let found = item.map(|item| Found {
            reference: reference.clone(),
            location: Location::at(item.span.start, &fleet.sources),
            attribute: Box::new(|name| argument_of(item, name)),
        });
        judge(reference, found, attributes.as_ref())
    };
    Ok(expectations.iter().map(one).collect())
}

/// An output or a local has the one attribute `value`.
fn argument_of(item: &Item, name: Key) -> State {
    let value = match (&item.value, item.kind) {
        (Ok(whole), ItemKind::Value) if name.as_str() == Some("value") => Some(whole),
        (Ok(whole), ItemKind::Block) => whole.step(Step::Key(name)),
        _ => None,
    };
    match value {
        Some(value) if value.contains_unknown() => State::Unknown,
        Some(value) => State::Value(content::mark(&of_hcl(value))),
        None => State::Missing,
    }
}

fn of_puppet(
    fleet: &Fleet,
    host: HostId,
    expectations: &[&Expectation],
) -> Result<Vec<Truth>, Diagnostics> {
    let catalog = fleet.catalog(host)?;
    let one = |expectation: &&Expectation| match expectation {
        Expectation::Compiles => match fleet.check_run(host, &catalog).errors.into_iter().next() {
            Some(error) => Truth::Fails(failure(fleet, host, &error.into())),
            None if fleet.has_samples() && hides_classes(&catalog) => Truth::Unknown,
            None => Truth::Holds,
        },
        Expectation::Resource { reference, attributes } => {
            check_resource(&catalog, reference, attributes.as_ref())
        }
    };
    Ok(expectations.iter().map(one).collect())
}

fn check_resource(catalog: &HostCatalog, reference: &str, expected: Option<&Map>) -> Truth {
    let resource =
        catalog.catalog.resources.iter().find(|it| it.is_collected && it.is_named(reference));
    if resource.map_or_else(|| catalog.catalog.may_have(reference), |it| it.condition.is_some()) {
        return Truth::Unknown;
    }
    let found = resource.map(|resource| Found {
        reference: resource.reference(),
        location: catalog.location(resource),
        attribute: Box::new(|name| attribute_of(resource, name)),
    });
    judge(reference, found, expected)
}

fn attribute_of(resource: &Resource, name: Key) -> State {
    match resource.parameters.get(name) {
        None if resource.other_parameters.is_some() => State::Unknown,
        None => State::Missing,
        Some(value) if forms::is_opaque(value) => State::Unknown,
        Some(value) => {
            State::Value(hidden_if(forms::has_secret(value), &forms::plain(&value.unmark_deep().0)))
        }
    }
}

fn judge(reference: &str, found: Option<Found<'_>>, expected: Option<&Map>) -> Truth {
    let present = || State::Value(Value::bool(true));
    match (found, expected) {
        (None, None) => Truth::Holds,
        (None, Some(_)) => differs(reference, present(), State::Missing, None),
        (Some(found), None) => differs(reference, State::Missing, present(), found.location),
        (Some(found), Some(attributes)) => {
            let mut truth = Truth::Holds;
            for entry in attributes {
                match found.check_attribute(entry.key, &entry.value) {
                    Truth::Holds => {}
                    Truth::Unknown => truth = Truth::Unknown,
                    failure @ Truth::Fails(_) => return failure,
                }
            }
            truth
        }
    }
}

/// A resource that a host has for certain.
struct Found<'r> {
    reference: String,
    location: Option<Location>,
    attribute: Box<dyn Fn(Key) -> State + 'r>,
}

impl Found<'_> {
    /// A null expects that the attribute is not set.
    fn check_attribute(&self, name: Key, expected: &Value) -> Truth {
        let actual = (self.attribute)(name);
        if actual == State::Unknown {
            return Truth::Unknown;
        }
        if actual.value().map_or(Value::NULL, |it| it.unmark_deep().0) == *expected {
            return Truth::Holds;
        }
        // The value that is expected of a secret is one too.
        let shown =
            |value: &Value| redacted(&hidden_if(actual.has_secret(), &content::mark(value)));
        Truth::Fails(Problem::Value {
            expected: if expected.is_null() {
                State::Missing
            } else {
                State::Value(shown(expected))
            },
            actual: Observed {
                key: format!("{}.{}", self.reference, Step::Key(name)),
                state: actual.map(shown),
                locations: Vec::from_iter(self.location.clone()),
                is_resource: false,
            },
        })
    }
}

fn differs(reference: &str, expected: State, state: State, location: Option<Location>) -> Truth {
    let locations = Vec::from_iter(location);
    let actual = Observed { key: reference.to_owned(), state, locations, is_resource: true };
    Truth::Fails(Problem::Value { expected, actual })
}
