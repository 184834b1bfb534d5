//! Checks classes and resources. Each host is evaluated once for all tests.

use strata_puppet::catalog::forms;
use strata_value::{Key, Map, Step, Value};

use super::expression::Truth;
use super::{Observed, Problem};
use crate::catalog::{HostCatalog, Resource, hides_classes};
use crate::secrets::content;
use crate::secrets::marks::{hidden_if, redacted};
use crate::{Fleet, HostId, Location, State};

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
pub(super) fn check(fleet: &Fleet, host: HostId, expectations: &[&Expectation]) -> Vec<Truth> {
    let catalog = match fleet.catalog(host) {
        Ok(catalog) => catalog,
        Err(errors) => {
            let state = State::failed(&errors, fleet.tree(host).sources());
            let actual = Observed {
                is_resource: false,
                key: "compiles".to_owned(),
                state,
                locations: Vec::new(),
            };
            let problem = Problem::Value { expected: State::Value(Value::bool(true)), actual };
            return expectations.iter().map(|_| Truth::Fails(problem.clone())).collect();
        }
    };
    let one = |expectation: &&Expectation| match expectation {
        Expectation::Compiles if fleet.has_samples() && hides_classes(&catalog) => Truth::Unknown,
        Expectation::Compiles => Truth::Holds,
        Expectation::Resource { reference, attributes } => {
            check_resource(&catalog, reference, attributes.as_ref())
        }
    };
    expectations.iter().map(one).collect()
}

fn check_resource(catalog: &HostCatalog, reference: &str, expected: Option<&Map>) -> Truth {
    let present = || State::Value(Value::bool(true));
    let found =
        catalog.catalog.resources.iter().find(|it| it.is_collected && it.is_named(reference));
    match (found, expected) {
        (Some(resource), _) if resource.condition.is_some() => Truth::Unknown,
        (None, _) if catalog.catalog.may_have(reference) => Truth::Unknown,
        (None, None) => Truth::Holds,
        (None, Some(_)) => differs(reference, present(), State::Missing, None),
        (Some(resource), None) => {
            differs(reference, State::Missing, present(), catalog.location(resource))
        }
        (Some(resource), Some(attributes)) => {
            let mut truth = Truth::Holds;
            for entry in attributes {
                match check_attribute(catalog, resource, entry.key, &entry.value) {
                    Truth::Holds => {}
                    Truth::Unknown => truth = Truth::Unknown,
                    failure @ Truth::Fails(_) => return failure,
                }
            }
            truth
        }
    }
}

/// A null expects that the attribute is not set.
fn check_attribute(
    catalog: &HostCatalog,
    resource: &Resource,
    name: Key,
    expected: &Value,
) -> Truth {
    let actual = resource.parameters.get(name);
    if actual.map_or(resource.other_parameters.is_some(), forms::is_opaque) {
        return Truth::Unknown;
    }
    let plain = actual.map(|it| forms::plain(&it.unmark_deep().0));
    if plain.as_ref().unwrap_or(&Value::NULL) == expected {
        return Truth::Holds;
    }
    // The value that is expected of a secret is one too.
    let is_secret = actual.is_some_and(forms::has_secret);
    let state = |value: Option<&Value>| match value {
        Some(value) => State::Value(redacted(&hidden_if(is_secret, &content::mark(value)))),
        None => State::Missing,
    };
    let path = format!("{}.{}", resource.reference(), Step::Key(name));
    let locations = Vec::from_iter(catalog.location(resource));
    let actual =
        Observed { key: path, state: state(plain.as_ref()), locations, is_resource: false };
    Truth::Fails(Problem::Value {
        expected: state(Some(expected).filter(|it| !it.is_null())),
        actual,
    })
}

fn differs(reference: &str, expected: State, state: State, location: Option<Location>) -> Truth {
    let locations = Vec::from_iter(location);
    let actual = Observed { key: reference.to_owned(), state, locations, is_resource: true };
    Truth::Fails(Problem::Value { expected, actual })
}
