//! The values that a run uses for the properties that a resource leaves out.
//!
//! The types' readers record them, so there is no second list.

use strata_diagnostics::Span;
use strata_manifest::{Catalog, Resource};
use strata_value::{Key, Map, Value};

use super::command::HealthCheck;
use crate::properties::{Dialect, Properties};

/// Returns the defaults of the properties that a resource leaves out. A type that Strata lacks has none.
pub fn defaults_of(resource: &Resource, catalog: &Catalog) -> Map {
    let ty = resource.ty.as_str().unwrap_or_default();
    let Some(read) = super::reader(ty) else { return Map::default() };
    let label = resource.name.as_str().unwrap_or_default();
    let dialect = Dialect::Bundle { catalog };
    let mut p = Properties::new(ty, label, &resource.attributes, Span::NONE, dialect);
    read(&mut p);
    p.into_defaults()
}

/// Returns the attributes of a resource, with the defaults added to each `health_check` block.
pub fn with_health_check_defaults(attributes: &Map, catalog: &Catalog) -> Map {
    let complete = |check: &Value| {
        let Some(written) = check.as_map() else { return check.clone() };
        let mut p = Properties::new("", "", written, Span::NONE, Dialect::Bundle { catalog });
        HealthCheck::read(&mut p);
        Value::map(Map::new(written.iter().chain(&p.into_defaults()).cloned().collect()))
    };
    attributes.map_values(|_, entry| match entry.value.as_seq() {
        Some(checks) if entry.key == Key::new("health_check") => {
            Value::list(checks.iter().map(complete).collect::<Vec<_>>())
        }
        _ => entry.value.clone(),
    })
}
