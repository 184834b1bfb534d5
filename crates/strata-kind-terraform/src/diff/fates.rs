//! Says what happens to the objects at an address that only one revision has, or may have.
//!
//! That is their *fate*: Terraform destroys, forgets, moves or imports them. If Strata cannot tell, the change gets a
//! doubt instead. In an address, `[*]` stands for instances that are known only after apply.

use std::collections::BTreeMap;

use strata_diagnostics::SourceMap;
use strata_files::OldAndNew;
use strata_site::diff::{Change, Edit, Kind, ResourceFate};
use strata_terraform::Item;

use super::addresses::without_keys;
use super::plan::Plan;
use super::side::EvaluatedSide;
use super::{between, new_error};

pub(super) const UNKNOWN_INSTANCES: &str = "the instances are known only after apply";

/// Gives the removal or the addition of the whole item at `address` its fate, or a doubt.
pub(super) fn add(
    changes: &mut [Change],
    address: &str,
    old_items: &[Item],
    plans: OldAndNew<&Plan>,
) {
    let new = plans.new;
    for Change { edit, .. } in changes {
        if edit.path != address {
            continue;
        }
        match edit.kind {
            Kind::Removed if new.moves.keeps(address) => edit.fate = Some(ResourceFate::Forgotten),
            Kind::Removed if plans.old.moves.keeps(address) && !new.moves.forgets(address) => {
                edit.doubt =
                    Some("it had `destroy = false`, which only OpenTofu remembers".to_owned());
            }
            Kind::Removed => add_to_removal(edit, address, new),
            Kind::Added if new.moves.imports(address) => edit.fate = Some(ResourceFate::Imported),
            Kind::Added if old_items.iter().any(|old| may_be_same(&old.address, address)) => {
                edit.doubt = Some(UNKNOWN_INSTANCES.to_owned());
            }
            _ => {}
        }
    }
}

/// Puts an error in doubt if its instance may not exist, because it may then never happen.
pub(super) fn doubt_errors_of_unknown_instances(changes: &mut [Change]) {
    for Change { edit, .. } in changes {
        if edit.kind == Kind::Fails && has_unknown_instances(&edit.key) && edit.doubt.is_none() {
            edit.doubt = Some(UNKNOWN_INSTANCES.to_owned());
        }
    }
}

/// Lists an error for each resource that loses objects, although it still has `prevent_destroy`.
///
/// Terraform does not protect an object whose resource block is gone.
pub(super) fn refusals(
    changes: &[Change],
    new: &EvaluatedSide,
    sources: &SourceMap,
) -> Vec<Change> {
    let mut destroyed_by_block: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for Change { edit, .. } in changes {
        if edit.fate == Some(ResourceFate::Destroyed) {
            let block = without_keys(&new.plan.moves.destination(&edit.key));
            destroyed_by_block.entry(block).or_default().push(edit.key.clone());
        }
    }
    let mut refusals = Vec::new();
    for (block, mut addresses) in destroyed_by_block {
        // A literal `true` protects all instances. An expression may have another value in each instance of a module.
        let constant = new.module().and_then(|module| module.prevents_destroy(&block));
        let computed = |address: &str| new.plan.protected.get(without_own_key(address)).copied();
        addresses.retain(|address| constant.is_some() || computed(address).is_some());
        let Some((first, others)) = addresses.split_first() else { continue };
        let Some(span) = constant.or_else(|| computed(first)) else { continue };
        let subject = match others.len() {
            0 => format!("`{first}` has"),
            more => format!("`{first}` and {more} more have"),
        };
        let error = between::error(format!("{subject} `prevent_destroy`, but would be destroyed"))
            .at(span, "")
            .hint("if the state still has it, keep it, add a `moved` block, or remove `prevent_destroy`");
        refusals.extend(new_error(&format!("{block}.lifecycle"), error, sources));
    }
    refusals
}

fn add_to_removal(edit: &mut Edit, address: &str, new: &Plan) {
    match fate_of_removed(address, new) {
        Ok(fate) => edit.fate = Some(fate),
        Err(doubt) => {
            let destination = new.moves.destination(address);
            if destination != address {
                edit.fate = Some(ResourceFate::MovedTo(destination));
            }
            edit.doubt = Some(doubt.to_owned());
        }
    }
}

/// Returns the fate of an address that the new side lacks, or else the reason why it is in doubt.
fn fate_of_removed(address: &str, new: &Plan) -> Result<ResourceFate, &'static str> {
    let block = without_keys(address);
    if new.moves.forgets(address) || new.moves.forgets(&block) {
        return Ok(ResourceFate::Forgotten);
    }
    let destination = new.moves.destination(address);
    // An item with objects inside it is the call of a module that Strata has not entered.
    let ends_in_unread_module = has_objects_at(new, |call| is_inside(&destination, call));
    if ends_in_unread_module {
        if destination == address {
            return Err("Strata has not read the new source of its module");
        }
        return Ok(ResourceFate::MovedTo(destination));
    }
    if has_unknown_instances(address)
        || has_objects_at(new, |other| may_be_same(other, &destination))
    {
        return Err(UNKNOWN_INSTANCES);
    }
    if new.moves.takes_from(address) || new.moves.takes_from(&block) {
        return Err("a `moved` or a `removed` block keeps some of its resources");
    }
    if has_objects_at(new, |other| without_module_count(other) == without_module_count(address)) {
        return Err("OpenTofu moves a module that gains or loses `count`, but Terraform may not");
    }
    Ok(ResourceFate::Destroyed)
}

/// Whether a plan has an item with objects whose address passes a test.
fn has_objects_at(plan: &Plan, test: impl Fn(&str) -> bool) -> bool {
    plan.items.iter().any(|item| item.has_objects && test(&item.address))
}

fn is_inside(address: &str, call: &str) -> bool {
    address.strip_prefix(call).is_some_and(|rest| rest.starts_with('.'))
}

/// Turns `module.net[0].aws_subnet.all["a"]` into `module.net[0].aws_subnet.all`.
fn without_own_key(address: &str) -> &str {
    match address.rsplit_once('[') {
        Some((block, key)) if key.ends_with(']') => block,
        _ => address,
    }
}

/// Turns `module.net[0].aws_vpc.main` into `module.net.aws_vpc.main`.
fn without_module_count(address: &str) -> String {
    address.replace("[0].", ".")
}

fn has_unknown_instances(address: &str) -> bool {
    address.contains("[*]")
}

/// Whether two addresses belong to one block, and at least one of them has unknown instances.
fn may_be_same(one: &str, other: &str) -> bool {
    (has_unknown_instances(one) || has_unknown_instances(other))
        && without_keys(one) == without_keys(other)
}
