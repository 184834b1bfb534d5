//! The classes and resources of a host, as tests see them.

use strata_diagnostics::{Diagnostics, is_near_miss};
use strata_puppet::Environment;
use strata_puppet::catalog::{Resource, forms};
use strata_site::model::ResourceSyntax;
use strata_site::model::marks::hidden_if;
use strata_site::test::catalog::{FoundResource, FoundResources, TestedCatalog};
use strata_site::{HostId, ResourceGlob};
use strata_value::{Key, Map, Value};

use crate::Fleet;
use crate::catalog::{HostCatalog, hides_classes};

const TITLE: &str = "title";

pub(crate) const RESOURCE_SYNTAX: ResourceSyntax = ResourceSyntax {
    example: "Service[nginx]",
    id_of: reference,
    id_of_class: Some(|name| format!("Class[{}]", name.trim_start_matches("::"))),
};

/// Reads `File['/etc/motd']` or `File[/etc/motd]`, and returns the latter.
fn reference(text: &str) -> Option<String> {
    let (ty, title) = text.strip_suffix(']')?.split_once('[')?;
    let unquoted = |quote| title.strip_circumfix(quote, quote);
    let title = unquoted('\'').or_else(|| unquoted('"')).unwrap_or(title);
    (!ty.is_empty() && !title.is_empty()).then(|| format!("{ty}[{title}]"))
}

pub(crate) struct TestedHost<'f> {
    pub fleet: &'f Fleet,
    pub host: HostId,
    pub catalog: HostCatalog,
}

impl TestedCatalog for TestedHost<'_> {
    fn is_accepted(&self) -> Result<bool, Diagnostics> {
        match self.fleet.check_run(self.host, &self.catalog).errors.into_iter().next() {
            Some(error) => Err(error.into()),
            None => Ok(!(self.fleet.has_samples() && hides_classes(&self.catalog))),
        }
    }

    fn named(&self, name: &ResourceGlob) -> FoundResources {
        if name.is_pattern() {
            let list = self.found(|resource| name.matches_reference(&resource.reference()));
            let ty = name.as_str().split_once('[').map(|(ty, _)| ty).filter(|ty| !ty.contains('*'));
            return FoundResources {
                list,
                may_be_more: self.may_lack(ty) || self.has_opaque_title(ty),
            };
        }
        // A catalog has each name once, so there may be more only if none was found.
        let list = self.found(|resource| resource.is_named(name.as_str()));
        FoundResources {
            may_be_more: list.is_empty() && self.catalog.catalog.may_have(name.as_str()),
            list,
        }
    }

    fn of_type(&self, ty: Option<&str>) -> FoundResources {
        FoundResources {
            list: self.found(|resource| is_of(ty, resource.ty)),
            may_be_more: self.may_lack(ty),
        }
    }

    /// Returns the known types if `ty` is a misspelling of one. A missing module may have any type, so only a near miss counts.
    fn types_instead_of(&self, ty: &str) -> Option<Vec<&'static str>> {
        let declared = self.catalog.catalog.resources.iter().map(|resource| resource.ty);
        let known: Vec<_> =
            Environment::built_in_types().chain(["class"]).chain(declared).collect();
        let is_misspelled = !known.iter().any(|known| known.eq_ignore_ascii_case(ty))
            && known.iter().any(|known| is_near_miss(ty, known))
            && self.environment().lacks_type(ty);
        if is_misspelled { Some(known) } else { None }
    }

    fn known_attributes(&self, ty: Option<&str>) -> Option<Vec<&'static str>> {
        let mut names = self.environment().all_attribute_names(ty?)?;
        names.push(TITLE);
        Some(names)
    }
}

impl TestedHost<'_> {
    fn environment(&self) -> &Environment {
        self.fleet.place(self.host).0.site.code.environment()
    }

    /// Gives the title to the attribute that it stands for, such as the `name` of a package.
    fn defaults_of(&self, resource: &Resource) -> Map {
        match self.environment().namevar(resource.ty) {
            Some(namevar)
                if resource.parameters.get(namevar).is_none()
                    && resource.other_parameters.is_none() =>
            {
                Map::from_iter([(namevar, as_data(&resource.title))])
            }
            _ => Map::default(),
        }
    }

    fn found(&self, is_wanted: impl Fn(&Resource) -> bool) -> Vec<FoundResource> {
        let mut list = Vec::new();
        for resource in &self.catalog.catalog.resources {
            if resource.is_collected && is_wanted(resource) {
                list.push(FoundResource {
                    id: resource.reference(),
                    location: self.catalog.location(resource),
                    attributes: attributes_of(resource),
                    defaults: self.defaults_of(resource),
                    may_have_more: resource.other_parameters.is_some(),
                    is_certain: resource.condition.is_none(),
                });
            }
        }
        list
    }

    /// Whether Ruby, a missing module or a collector may add resources of a type.
    fn may_lack(&self, ty: Option<&str>) -> bool {
        let mut gaps = self.catalog.catalog.gaps.iter();
        gaps.any(|gap| gap.collects.is_none_or(|collected| is_of(ty, collected)))
    }

    fn has_opaque_title(&self, ty: Option<&str>) -> bool {
        let mut resources = self.catalog.catalog.resources.iter();
        resources.any(|resource| is_of(ty, resource.ty) && forms::is_opaque(&resource.title))
    }
}

fn is_of(wanted: Option<&str>, ty: &str) -> bool {
    wanted.is_none_or(|wanted| wanted.eq_ignore_ascii_case(ty))
}

/// The title counts as an attribute.
fn attributes_of(resource: &Resource) -> Map {
    let parameters = resource.parameters.iter().map(|entry| (entry.key, &entry.value));
    let all = parameters.chain([(Key::new(TITLE), &resource.title)]);
    all.map(|(name, value)| (name, as_data(value))).collect()
}

fn as_data(value: &Value) -> Value {
    if forms::is_opaque(value) {
        return Value::dynamic();
    }
    hidden_if(forms::has_secret(value), &forms::plain(&value.unmark_deep().0))
}
