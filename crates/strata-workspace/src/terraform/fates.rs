//! Says what happens to the objects at an address that only one revision has, or may have.

use strata_site::diff::{Change, Kind, ResourceFate};
use strata_terraform::Item;

use super::compare::without_keys;
use super::plan::Plan;

const UNKNOWN_INSTANCES: &str = "the instances are known only after apply";

/// Gives the removal or the addition of a whole item its fate, or a doubt.
pub(super) fn add(changes: &mut [Change], address: &str, old: &[Item], new: &Plan) {
    for Change { edit, .. } in changes.iter_mut().filter(|it| it.edit.path == address) {
        match edit.kind {
            Kind::Removed => match of_removed(address, new) {
                Ok(fate) => edit.fate = Some(fate),
                Err(doubt) => {
                    let destination = new.moves.destination(address);
                    if destination != address {
                        edit.fate = Some(ResourceFate::MovedTo(destination));
                    }
                    edit.doubt = Some(doubt.to_owned());
                }
            },
            Kind::Added if new.moves.imports(address) => edit.fate = Some(ResourceFate::Imported),
            Kind::Added if old.iter().any(|it| may_be_same(&it.address, address)) => {
                edit.doubt = Some(UNKNOWN_INSTANCES.to_owned());
            }
            _ => {}
        }
    }
}

/// An error in an instance that may not exist may never happen.
pub(super) fn doubt_errors_of_unknown_instances(changes: &mut [Change]) {
    for Change { edit, .. } in changes {
        if edit.kind == Kind::Fails && edit.key.contains("[*]") {
            edit.doubt.get_or_insert_with(|| UNKNOWN_INSTANCES.to_owned());
        }
    }
}

fn of_removed(address: &str, new: &Plan) -> Result<ResourceFate, &'static str> {
    let block = without_keys(address);
    if new.moves.forgets(address) || new.moves.forgets(&block) {
        return Ok(ResourceFate::Forgotten);
    }
    let destination = new.moves.destination(address);
    let has = |test: &dyn Fn(&str) -> bool| {
        new.items.iter().any(|it| it.has_objects && test(&it.address))
    };
    if has(&|call| destination.strip_prefix(call).is_some_and(|rest| rest.starts_with('.'))) {
        if destination == address {
            return Err("Strata has not read the new source of its module");
        }
        return Ok(ResourceFate::MovedTo(destination));
    }
    if address.contains("[*]") || has(&|other| may_be_same(other, &destination)) {
        return Err(UNKNOWN_INSTANCES);
    }
    if new.moves.takes_from(address) || new.moves.takes_from(&block) {
        return Err("a `moved` or a `removed` block keeps some of its resources");
    }
    let without_first = |it: &str| it.replace("[0].", ".");
    if has(&|other| without_first(other) == without_first(address)) {
        return Err("OpenTofu moves a module that gains or loses `count`, but Terraform may not");
    }
    Ok(ResourceFate::Destroyed)
}

/// Whether two addresses are of one block, whose instances are unknown for one of them.
fn may_be_same(one: &str, other: &str) -> bool {
    (one.contains("[*]") || other.contains("[*]")) && without_keys(one) == without_keys(other)
}
