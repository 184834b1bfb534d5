//! A resource that moves to another class takes on the stage and the relationships of that class.

use strata_puppet::catalog::forms;

use crate::catalog::Resource;

const ORDERING: [&str; 5] = ["before", "notify", "require", "subscribe", "stage"];

/// Says why a resource may now be applied at another time, or refresh others. `all` has the resources of each side.
pub(super) fn doubt(all: [&Vec<Resource>; 2], resources: [&Resource; 2]) -> Option<String> {
    let [old, new] = [0, 1].map(|side| resources[side].declared_by.map(|at| &all[side][at]));
    if name(old) == name(new) || resources[1].ty == "Class" {
        return None;
    }
    let containers = [0, 1].map(|side| containers(all[side], resources[side]));
    let is_ordered_apart = |side: usize| {
        let is_shared = |it: &&&Resource| {
            containers[1 - side].iter().any(|other| name(Some(other)) == name(Some(it)))
        };
        containers[side].iter().filter(|it| !is_shared(it)).any(|it| is_ordered(all[side], it))
    };
    let target = new.map_or_else(|| "the main manifest".to_owned(), Resource::reference);
    (is_ordered_apart(0) || is_ordered_apart(1))
        .then(|| format!("it moves to {target}, and so has other relationships"))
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
