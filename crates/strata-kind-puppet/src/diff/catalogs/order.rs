//! Finds the resources whose order may change because they move to another class.
//!
//! A resource takes on the stage and the relationships of its *containers*: the instances of defined
//! types around it, and its class. So a move can matter although no attribute changes. With
//! `Class['web::install'] -> Class['web::config']`, a file that moves to the latter now waits for the packages.

use strata_files::OldAndNew;
use strata_puppet::catalog::{Resource, forms};
use strata_value::Value;

const ORDERING: [&str; 5] = ["before", "notify", "require", "subscribe", "stage"];

/// Says why a resource may now be applied at another time, or refresh others. `all` has the resources of each side.
pub(super) fn doubt(all: OldAndNew<&[Resource]>, moved: OldAndNew<&Resource>) -> Option<String> {
    let old_declarer = declarer(all.old, moved.old);
    let new_declarer = declarer(all.new, moved.new);
    if old_declarer.map(name) == new_declarer.map(name) || moved.new.ty == "Class" {
        return None;
    }
    let old_containers = containers(all.old, moved.old);
    let new_containers = containers(all.new, moved.new);
    if !has_own_order(all.old, &old_containers, &new_containers)
        && !has_own_order(all.new, &new_containers, &old_containers)
    {
        return None;
    }
    let target = new_declarer.map_or_else(|| "the main manifest".to_owned(), Resource::reference);
    Some(format!("it moves to {target}, and so has other relationships"))
}

/// Whether one of the `containers` has a stage or a relationship, and is not among the `others` of the other side.
fn has_own_order(all: &[Resource], containers: &[&Resource], others: &[&Resource]) -> bool {
    for container in containers {
        let is_shared = others.iter().any(|other| name(other) == name(container));
        if !is_shared && is_ordered(all, container) {
            return true;
        }
    }
    false
}

const fn name(resource: &Resource) -> (&str, &Value) {
    (resource.ty, &resource.title)
}

/// Returns the class or the instance of a defined type that declares a resource.
pub(super) fn declarer<'r>(all: &'r [Resource], resource: &Resource) -> Option<&'r Resource> {
    Some(&all[resource.declared_by?])
}

/// Lists the instances around a resource, and the nearest class.
fn containers<'r>(all: &'r [Resource], resource: &Resource) -> Vec<&'r Resource> {
    let mut containers = Vec::new();
    let mut next = declarer(all, resource);
    while let Some(container) = next {
        containers.push(container);
        // A class does not contain the classes that it declares.
        if container.ty == "Class" {
            break;
        }
        next = declarer(all, container);
    }
    containers
}

/// Whether a container has a stage or a relationship, in either direction.
fn is_ordered(all: &[Resource], container: &Resource) -> bool {
    let reference = container.reference();
    ORDERING.iter().any(|attribute| container.parameter(attribute).is_some())
        || all.iter().any(|other| points_to(other, &reference))
}

fn points_to(resource: &Resource, reference: &str) -> bool {
    for attribute in ORDERING {
        let Some(targets) = resource.parameter(attribute) else { continue };
        if forms::plain(targets).leaves().any(|(_, target)| target.as_str() == Some(reference)) {
            return true;
        }
    }
    false
}
