//! The resources of a host, as tests see them.

use strata_diagnostics::Diagnostics;
use strata_site::layers::LayeredFleet;
use strata_site::test::catalog::{BlankCatalog, FoundResource, FoundResources, TestedCatalog};
use strata_site::{HostId, ResourceGlob};
use strata_value::Value;

use crate::catalog::{Compiled, CompiledResource, compile};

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

    fn all_types(&self) -> Vec<&'static str> {
        strata_apply::type_names().collect()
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
        for resource in self.resources.iter().filter(|resource| is_wanted(resource)) {
            let attributes = self.attributes(resource).map_values(|_, entry| {
                if resource.is_opaque(entry.key) { Value::dynamic() } else { entry.value.clone() }
            });
            list.push(FoundResource {
                id: resource.id.clone(),
                location: self.location(resource),
                attributes,
                may_have_more: false,
                is_certain: true,
            });
        }
        FoundResources { list, may_be_more: false }
    }
}
