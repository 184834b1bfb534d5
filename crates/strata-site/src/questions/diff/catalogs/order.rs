//! A resource that moves to another class takes on the stage and the relationships of that class.

use strata_puppet::catalog::forms;

use crate::kinds::puppet::catalog::Resource;

const ORDERING: [&str; 5] = ["before", "notify", "require", "subscribe", "stage"];

/// Says why a resource may now be applied at another time, or refresh others. `all` has the resources of each side.
pub(super) fn doubt(all: [&Vec<Resource>; 2], resources: [&Resource; 2]) -> Option<String> {
    let [old, new] = [0, 1].map(|side| resources[side].declared_by.map(|at| &all[side][at]));
    if name(old) == name(new) || resources[1].ty == "Class" {
        return None;
    }
    let old_containers = containers(all[0], resources[0]);
    let new_containers = containers(all[1], resources[1]);
    if !has_own_order(all[0], &old_containers, &new_containers)
        && !has_own_order(all[1], &new_containers, &old_containers)
    {
        return None;
    }
    let target = new.map_or_else(|| "the main manifest".to_owned(), Resource::reference);
    Some(format!("it moves to {target}, and so has other relationships"))
}

/// Whether one of the containers is ordered, and is not among the `others`.
fn has_own_order(all: &[Resource], containers: &[&Resource], others: &[&Resource]) -> bool {
    containers.iter().any(|container| {
        let is_shared = others.iter().any(|other| name(Some(other)) == name(Some(container)));
        !is_shared && is_ordered(all, container)
    })
}

fn name(resource: Option<&Resource>) -> Option<(&str, &strata_value::Value)> {
    resource.map(|it| (it.ty, &it.title))
}

/// Lists the instances around a resource, and the nearest class. A class does not contain those that it declares.
fn containers<'r>(all: &'r [Resource], resource: &Resource) -> Vec<&'r Resource> {
    let outer = |it: &&Resource| it.declared_by.filter(|_| it.ty != "Class").map(|at| &all[at]);
    std::iter::successors(resource.declared_by.map(|at| &all[at]), outer).collect()
}

fn is_ordered(all: &[Resource], container: &Resource) -> bool {
    let reference = container.reference();
    let points_to_it = |other: &Resource| {
        let targets = ORDERING.iter().filter_map(|name| other.parameter(name)).map(forms::plain);
        targets.into_iter().any(|it| it.leaves().any(|(_, leaf)| leaf.as_str() == Some(&reference)))
    };
    ORDERING.iter().any(|name| container.parameter(name).is_some()) || all.iter().any(points_to_it)
}
