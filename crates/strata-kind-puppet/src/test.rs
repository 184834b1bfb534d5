//! Checks the classes and resources that a test expects of a host.

use strata_diagnostics::Diagnostics;
use strata_puppet::catalog::{Resource, forms};
use strata_site::model::marks::hidden_if;
use strata_site::test::catalog::{Expectation, FoundResource, failure, judge};
use strata_site::test::expression::Truth;
use strata_site::{HostId, State};
use strata_value::{Key, Map};

use crate::Fleet;
use crate::catalog::{HostCatalog, hides_classes};

pub(crate) fn check(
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
    let resource = catalog
        .catalog
        .resources
        .iter()
        .find(|resource| resource.is_collected && resource.is_named(reference));
    if resource.map_or_else(
        || catalog.catalog.may_have(reference),
        |resource| resource.condition.is_some(),
    ) {
        return Truth::Unknown;
    }
    let found = resource.map(|resource| FoundResource {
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
