//! Tells a diff whether a prune undoes what a change takes out of a project.
//!
//! A *thing* is what a resource manages on a host, such as the package `nginx`. If no resource has a thing any more, a
//! prune restores its original. Renaming a resource keeps its thing, so that prunes nothing.

use hashbrown::HashSet;
use strata_apply::{NamedThing, things_of};
use strata_site::diff::attributes::attribute_path;
use strata_site::diff::{Edit, Kind, ResourceFate};
use strata_value::Key;

use crate::catalog::CompiledResource;

/// The things that the new catalog manages, whether it wants them present or absent.
pub(super) struct DeclaredThings(HashSet<String>);

impl DeclaredThings {
    pub(super) fn of(resources: &[CompiledResource]) -> Self {
        Self(resources.iter().flat_map(things).map(|thing| thing.key).collect())
    }

    /// Returns `Pruned` if a resource of the old catalog puts a thing on the host that the new catalog does not manage.
    pub(super) fn fate(&self, old: &CompiledResource) -> Option<ResourceFate> {
        let has_left = |thing: &NamedThing| thing.is_present && !self.0.contains(&thing.key);
        things(old).iter().any(has_left).then_some(ResourceFate::Pruned)
    }
}

/// Whether an edit gives a resource another thing, and so may leave the old one behind.
pub(super) fn renames_thing(edit: &Edit, old: &CompiledResource) -> bool {
    is_attribute(edit, old, &["path", "name"])
}

/// Whether an edit removes a property, such as the `mode` of a file, whose original value a prune may restore.
pub(super) fn drops_property(edit: &Edit, old: &CompiledResource) -> bool {
    let names: &[&str] = match (old.ty.as_str().unwrap_or_default(), edit.kind) {
        ("user", Kind::MemberRemoved) => &["groups"],
        ("file", Kind::Removed) => &["mode", "owner", "group"],
        ("directory", Kind::Removed) => &["mode", "owner", "group", "recurse"],
        ("service", Kind::Removed) => &["enable"],
        ("group", Kind::Removed) => &["gid", "members"],
        ("user", Kind::Removed) => {
            &["uid", "group", "groups", "home", "shell", "comment", "password"]
        }
        _ => &[],
    };
    is_attribute(edit, old, names)
}

fn is_attribute(edit: &Edit, old: &CompiledResource, names: &[&str]) -> bool {
    names.iter().any(|name| edit.path == attribute_path(&old.id, Key::new(name)))
}

fn things(resource: &CompiledResource) -> Vec<NamedThing> {
    things_of(&resource.id, resource.ty.as_str().unwrap_or_default(), &resource.attributes)
}
