//! The resources of a host, as `strata test` sees them.

use strata_apply::{defaults_of, with_health_check_defaults};
use strata_diagnostics::Diagnostics;
use strata_site::layers::LayeredFleet;
use strata_site::model::ResourceSyntax;
use strata_site::test::catalog::{BlankCatalog, FoundResource, FoundResources, TestedCatalog};
use strata_site::{HostId, ResourceGlob};
use strata_value::Value;

use crate::catalog::{
    Compiled, CompiledResource, DEPENDS_ON, OUTPUT, OUTPUT_VALUE, compile, configuration_of,
};

/// The id of a resource starts with `TYPE.` or `module.`, unlike Puppet's `File[a.b]` or HCL's `resource.file.a`.
pub(crate) const RESOURCE_SYNTAX: ResourceSyntax = ResourceSyntax {
    example: "service.nginx",
    id_of: |text| {
        let (start, _) = text.split_once('.')?;
        (!start.contains('[') && start != "resource").then(|| text.to_owned())
    },
    id_of_class: None,
};

pub(crate) fn catalog(
    fleet: &LayeredFleet,
    host: HostId,
) -> Result<Box<dyn TestedCatalog + '_>, Diagnostics> {
    match compile(fleet, host) {
        Ok(compiled) => Ok(Box::new(compiled)),
        Err(failure) if failure.is_opaque() => Ok(Box::new(BlankCatalog::Unknown)),
        Err(failure) => Err(failure.into()),
    }
}

impl TestedCatalog for Compiled<'_> {
    fn is_accepted(&self) -> Result<bool, Diagnostics> {
        self.check()?;
        Ok(!self.may_fail())
    }

    fn named(&self, name: &ResourceGlob) -> FoundResources {
        self.found(|resource| name.matches_id(&resource.ty.to_string(), &resource.id))
    }

    fn types_instead_of(&self, ty: &str) -> Option<Vec<&'static str>> {
        let known: Vec<_> = strata_apply::type_names().chain([OUTPUT]).collect();
        // A project may have types of its own, for another program.
        let own = configuration_of(self.fleet)?.resource_types();
        let exists = own.chain(known.iter().copied()).any(|other| other.eq_ignore_ascii_case(ty));
        if exists { None } else { Some(known) }
    }

    fn known_attributes(&self, ty: Option<&str>) -> Option<Vec<&'static str>> {
        let mut names = match ty.map(str::to_ascii_lowercase).as_deref() {
            Some(OUTPUT) => return Some(vec![OUTPUT_VALUE]),
            Some(ty) => strata_apply::property_names(ty),
            None if configuration_of(self.fleet)?.resource_types().all(is_built_in) => {
                strata_apply::type_names().flat_map(strata_apply::property_names).collect()
            }
            None => return None,
        };
        if names.is_empty() {
            return None;
        }
        names.push(DEPENDS_ON);
        Some(names)
    }

    fn of_type(&self, ty: Option<&str>) -> FoundResources {
        self.found(|resource| match ty {
            Some(ty) => resource.ty.to_string().eq_ignore_ascii_case(ty),
            None => !resource.is_output(),
        })
    }
}

impl Compiled<'_> {
    fn found(&self, is_wanted: impl Fn(&CompiledResource) -> bool) -> FoundResources {
        let mut list = Vec::new();
        let catalog = self.inspection.catalog();
        for (at, resource) in self.resources.iter().enumerate() {
            if !is_wanted(resource) {
                continue;
            }
            // The outputs come after the catalog's resources, so this is `None` for an output.
            let declared = catalog.resources.get(at);
            let attributes = self.attributes(resource).map_values(|_, entry| {
                if resource.is_opaque(entry.key) { Value::dynamic() } else { entry.value.clone() }
            });
            list.push(FoundResource {
                id: resource.id.clone(),
                location: self.location(resource),
                attributes: with_health_check_defaults(&attributes, catalog),
                defaults: declared.map_or_default(|own| defaults_of(own, catalog)),
                may_have_more: false,
                is_certain: true,
            });
        }
        FoundResources { list, may_be_more: false }
    }
}

fn is_built_in(ty: &str) -> bool {
    strata_apply::type_names().any(|known| known == ty)
}
