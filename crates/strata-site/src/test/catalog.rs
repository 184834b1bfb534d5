//! Checks classes and resources. Each host is evaluated once for all tests.

use strata_diagnostics::Diagnostics;
use strata_value::{Key, Map, Step, Value};

use super::expression::{Expression, Subjects, Truth};
use super::{Observed, Problem, names};
use crate::model::marks::{hidden_if, redacted};
use crate::model::{HostId, Location, State};
use crate::secrets::content;
use crate::{AnyFleet, ResourceGlob};

/// Evaluates a host of a fleet.
pub type TestedCatalogs<'f> =
    Box<dyn Fn(HostId) -> Result<Box<dyn TestedCatalog + 'f>, Diagnostics> + Sync + 'f>;

/// The catalog of one host, as tests see it.
pub trait TestedCatalog {
    /// Whether a run would accept it. `Ok(false)` is for one that Strata cannot check in full.
    fn is_accepted(&self) -> Result<bool, Diagnostics>;

    fn named(&self, name: &ResourceGlob) -> FoundResources;

    /// Lists the resources of a type, or all.
    fn of_type(&self, ty: Option<&str>) -> FoundResources;

    /// If it is certain that no host can have a resource of this type, lists the known types, from which to suggest one.
    fn types_instead_of(&self, _ty: &str) -> Option<Vec<&'static str>> {
        None
    }

    /// Lists the attributes that a resource of a type, or of any type, can have. `None` if Strata does not know them.
    fn known_attributes(&self, _ty: Option<&str>) -> Option<Vec<&'static str>> {
        None
    }
}

#[derive(Default)]
pub struct FoundResources {
    pub list: Vec<FoundResource>,
    /// Whether code that Strata cannot follow may add to them.
    pub may_be_more: bool,
}

pub struct FoundResource {
    pub id: String,
    pub location: Option<Location>,
    /// The attributes, with their secrets marked. An opaque one is an unknown value.
    pub attributes: Map,
    /// The values that a run uses for attributes that are missing or null.
    pub defaults: Map,
    /// Whether an opaque value may add attributes.
    pub may_have_more: bool,
    /// Whether the host has it, whatever the opaque values are.
    pub is_certain: bool,
}

/// A catalog without any resource that Strata knows of.
pub enum BlankCatalog {
    Empty,
    Unknown,
}

/// What must hold for a catalog.
pub(super) enum Expectation {
    Compiles,
    /// The name covers some resource, and each has these attributes. With `None`, it must cover none.
    Resource {
        name: Box<ResourceGlob>,
        attributes: Option<Map>,
    },
    /// An assertion that calls `resources`.
    Policy(Box<Expression>),
}

impl TestedCatalog for BlankCatalog {
    fn is_accepted(&self) -> Result<bool, Diagnostics> {
        Ok(matches!(self, Self::Empty))
    }

    fn named(&self, _: &ResourceGlob) -> FoundResources {
        self.of_type(None)
    }

    fn of_type(&self, _: Option<&str>) -> FoundResources {
        FoundResources { list: Vec::new(), may_be_more: matches!(self, Self::Unknown) }
    }
}

/// Evaluates a host, and checks each expectation.
pub(super) fn check(
    subjects: &Subjects<'_>,
    catalogs: &TestedCatalogs<'_>,
    host: HostId,
    expectations: &[&Expectation],
) -> Vec<Truth> {
    let fleet = subjects.fleet;
    let catalog = match catalogs(host) {
        Ok(catalog) => catalog,
        Err(errors) => return expectations.iter().map(|_| failure(fleet, host, &errors)).collect(),
    };
    let mut truths = Vec::new();
    for expectation in expectations {
        if let Some(problem) = names::first_unknown(expectation, &*catalog) {
            truths.push(Truth::Fails(problem));
            continue;
        }
        truths.push(match expectation {
            Expectation::Compiles => match catalog.is_accepted() {
                Ok(true) => Truth::Holds,
                Ok(false) => Truth::Unknown,
                Err(errors) => failure(fleet, host, &errors),
            },
            Expectation::Resource { name, attributes: None } => check_absence(&catalog.named(name)),
            Expectation::Resource { name, attributes: Some(expected) } => {
                check_presence(name, &catalog.named(name), expected)
            }
            Expectation::Policy(assertion) => {
                super::policy::check(assertion, subjects, host, &*catalog)
            }
        });
    }
    truths
}

fn failure(fleet: &dyn AnyFleet, host: HostId, errors: &Diagnostics) -> Truth {
    let state = State::failed(errors, fleet.sources(host));
    let actual =
        Observed { is_resource: false, key: "compiles".to_owned(), state, locations: Vec::new() };
    Truth::Fails(Problem::Value { expected: present(), actual })
}

fn check_absence(found: &FoundResources) -> Truth {
    match found.list.iter().find(|resource| resource.is_certain) {
        Some(resource) => {
            Truth::Fails(Problem::Value { expected: State::Missing, actual: resource.observed() })
        }
        None if found.list.is_empty() && !found.may_be_more => Truth::Holds,
        None => Truth::Unknown,
    }
}

fn check_presence(name: &ResourceGlob, found: &FoundResources, expected: &Map) -> Truth {
    if found.list.is_empty() && !found.may_be_more {
        let key = name.as_str().to_owned();
        let actual =
            Observed { key, state: State::Missing, locations: Vec::new(), is_resource: true };
        return Truth::Fails(Problem::Value { expected: present(), actual });
    }
    let mut is_known = found.list.iter().any(|resource| resource.is_certain)
        && (expected.is_empty() || !found.may_be_more);
    for resource in &found.list {
        for entry in expected {
            match resource.check_attribute(entry.key, &entry.value) {
                Truth::Holds => {}
                failure @ Truth::Fails(_) if resource.is_certain => return failure,
                Truth::Fails(_) | Truth::Unknown => is_known = false,
            }
        }
    }
    if is_known { Truth::Holds } else { Truth::Unknown }
}

fn present() -> State {
    State::Value(Value::bool(true))
}

impl FoundResource {
    pub(super) fn observed(&self) -> Observed {
        let locations = Vec::from_iter(self.location.clone());
        Observed { key: self.id.clone(), state: present(), locations, is_resource: true }
    }

    /// A null expects that the attribute is not set, even if it has a default.
    fn check_attribute(&self, name: Key, expected: &Value) -> Truth {
        let default = if expected.is_null() { None } else { self.defaults.get(name) };
        let actual = match default.or(self.attributes.get(name)) {
            Some(value) if super::opaque::is_in(value) => return Truth::Unknown,
            Some(value) => State::Value(value.clone()),
            None if self.may_have_more => return Truth::Unknown,
            None => State::Missing,
        };
        if actual.value().map_or(Value::NULL, |value| value.unmark_deep().0) == *expected {
            return Truth::Holds;
        }
        // If the actual value is a secret, hide the expected one too.
        let shown =
            |value: &Value| redacted(&hidden_if(actual.has_secret(), &content::mark(value)));
        Truth::Fails(Problem::Value {
            expected: if expected.is_null() {
                State::Missing
            } else {
                State::Value(shown(expected))
            },
            actual: Observed {
                key: format!("{}.{}", self.id, Step::Key(name)),
                state: actual.map(shown),
                locations: Vec::from_iter(self.location.clone()),
                is_resource: false,
            },
        })
    }
}
