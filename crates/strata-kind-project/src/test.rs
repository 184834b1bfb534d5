//! Checks the resources that a test expects of a host.

use strata_diagnostics::Diagnostics;
use strata_site::layers::LayeredFleet;
use strata_site::test::catalog::{Expectation, FoundResource, judge};
use strata_site::test::expression::Truth;
use strata_site::{HostId, State};

use crate::catalog::compile;

pub(crate) fn check(
    fleet: &LayeredFleet,
    host: HostId,
    expectations: &[&Expectation],
) -> Result<Vec<Truth>, Diagnostics> {
    let compiled = match compile(fleet, host) {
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
        let resource = compiled.resources.iter().find(|resource| resource.id == *reference);
        let found = resource.map(|resource| FoundResource {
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
