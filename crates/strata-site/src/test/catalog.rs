//! Checks classes and resources. Each host is evaluated once for all tests.

use strata_diagnostics::Diagnostics;
use strata_value::{Key, Map, Step, Value};

use super::expression::Truth;
use super::{Observed, Problem};
use crate::AnyFleet;
use crate::model::marks::{hidden_if, redacted};
use crate::model::{HostId, Location, State};
use crate::secrets::content;

/// What must hold for a catalog.
pub enum Expectation {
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
    let truths = fleet.check_catalog(host, expectations);
    truths.unwrap_or_else(|errors| {
        let problem = failure(fleet, host, &errors);
        expectations.iter().map(|_| Truth::Fails(problem.clone())).collect()
    })
}

pub fn failure(fleet: &dyn AnyFleet, host: HostId, errors: &Diagnostics) -> Problem {
    let state = State::failed(errors, fleet.sources(host));
    let actual =
        Observed { is_resource: false, key: "compiles".to_owned(), state, locations: Vec::new() };
    Problem::Value { expected: State::Value(Value::bool(true)), actual }
}

pub fn judge(reference: &str, found: Option<FoundResource<'_>>, expected: Option<&Map>) -> Truth {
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
pub struct FoundResource<'r> {
    pub reference: String,
    pub location: Option<Location>,
    pub attribute: Box<dyn Fn(Key) -> State + 'r>,
}

impl FoundResource<'_> {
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
