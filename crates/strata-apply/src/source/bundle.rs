//! Loads the resources of a bundle.

use std::collections::HashMap;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, Span};
use strata_manifest::Catalog;
use strata_value::{Key, Value};

use super::resource::{Body, Resource, Resources, unknown_type};
use crate::properties::{Dialect, Properties};
use crate::types::{self, TYPES};

impl Resources<'_> {
    /// Validates a catalog. With `skip_unknown`, resources of unknown types count as met.
    pub fn of_catalog(catalog: &Catalog, skip_unknown: bool) -> Result<Self, Diagnostics> {
        let mut resources = Self { is_whole_host: true, ..Self::default() };
        resources.list = load(catalog, skip_unknown, |_| Span::NONE)?;
        let attributes = catalog.resources.iter().flat_map(|resource| resource.attributes.iter());
        let outputs = catalog.outputs.iter().map(|output| &output.value);
        for value in attributes.map(|entry| &entry.value).chain(outputs) {
            resources.secrets.add_marked(value);
        }
        Ok(resources)
    }
}

/// Warns about the properties and values that a run would refuse. Unknown types are free-form.
///
/// `locate` returns the location of a resource's declaration.
pub fn check_catalog(
    catalog: &Catalog,
    locate: impl Fn(&strata_manifest::Resource) -> Span,
) -> Diagnostics {
    let errors = load(catalog, true, locate).err().into_iter().flatten();
    let mut warnings = Diagnostics::new();
    warnings.extend(errors.map(|error| Diagnostic { severity: Severity::Warning, ..error }));
    warnings
}

fn load<'a>(
    catalog: &Catalog,
    skip_unknown: bool,
    locate: impl Fn(&strata_manifest::Resource) -> Span,
) -> Result<Vec<Resource<'a>>, Diagnostics> {
    let (mut list, mut errors) = (Vec::new(), Diagnostics::new());
    let mut earlier: HashMap<&str, usize> = HashMap::new();
    for (index, declared) in catalog.resources.iter().enumerate() {
        let id = &*declared.id;
        let [ty, label] = [declared.ty, declared.name].map(|key| key.as_str().unwrap_or_default());
        let mut causes = Vec::new();
        let resource = match types::reader(ty) {
            Some(read) => {
                let dialect = Dialect::Bundle { assets: &catalog.assets };
                let mut p =
                    Properties::new(ty, label, &declared.attributes, locate(declared), dialect);
                p.instead_of("require", "write `depends_on`");
                p.instead_of("notify", "add `subscribe` to the other resource");
                p.parse("subscribe", "a list of resources", |value| ids(value, &mut causes));
                Resource::read(id, read, p)
            }
            None if skip_unknown => {
                Ok(Resource::new(id, Body::LeftOut("unknown type".into(), Vec::new())))
            }
            None => Err(unknown_type(ty, &TYPES.map(|(name, _)| name)).path(id).into()),
        };
        let mut find = |other: &str| {
            let found = earlier.get(other).copied();
            if found.is_none() {
                let message = format!("`{other}` is not an earlier resource");
                let error =
                    Diagnostic::error("resource-reference", message).at(locate(declared), "");
                errors.push(error.path(id).hint("refer to it as `resource.TYPE.NAME`"));
            }
            found
        };
        let subscribes: Vec<_> = causes.iter().filter_map(|other| find(other)).collect();
        let mut requires: Vec<_> =
            declared.depends_on.iter().filter_map(|other| find(other)).collect();
        requires.extend(&subscribes);
        match resource {
            Ok(resource) => list.push(Resource { requires, subscribes, ..resource }),
            Err(more) => errors.extend(more),
        }
        earlier.insert(id, index);
    }
    if errors.is_empty() { Ok(list) } else { Err(errors) }
}

/// Collects ids. `strata-bundle/1` stores the referenced resources whole.
fn ids(value: &Value, found: &mut Vec<String>) -> Option<()> {
    let of_resource = || value.as_map()?.get(Key::new("id"))?.as_str();
    if let Some(id) = value.as_str().or_else(of_resource) {
        found.push(id.to_owned());
        return Some(());
    }
    match value.as_map() {
        Some(instances) => instances.iter().try_for_each(|entry| ids(&entry.value, found)),
        None => value.as_seq()?.iter().try_for_each(|element| ids(element, found)),
    }
}
