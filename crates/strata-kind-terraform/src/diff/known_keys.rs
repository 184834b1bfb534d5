//! Finds the instances that come or go in a `for_each` of which only some keys are known.
//!
//! One unknown key makes the whole collection unknown, so a plan has just `x.all[*]`. A [sketch](super::illustrate)
//! still lists the instances, as in `x.all["old"]` and `x.all["${data.y.z.ip}"]`. If a known key goes and the unknown
//! ones stay, Terraform destroys that instance.

use std::collections::BTreeSet;

use strata_diagnostics::SourceMap;
use strata_files::{DiffSide, OldAndNew};
use strata_site::State;
use strata_site::diff::{Change, ResourceFate};
use strata_terraform::{Item, Source};
use strata_value::{Key, Map, Step, Value};

use super::addresses::{is_module_call, without_keys};
use super::fates::UNKNOWN_INSTANCES;
use super::illustrate::has_stand_in;
use super::plan::Plan;
use super::side::EvaluatedSide;

/// The addresses of the instances in a sketch, by whether their keys are known.
#[derive(Default)]
struct SketchedInstances<'s> {
    known: BTreeSet<&'s str>,
    unknown: BTreeSet<&'s str>,
}

/// Adds the instances that come or go, for each block that has a change in its unknown `for_each`.
pub(super) fn add_instances(
    changes: &mut Vec<Change>,
    sides: &OldAndNew<EvaluatedSide>,
    sources: &SourceMap,
) {
    let mut additions = Vec::new();
    for Change { edit, .. } in &*changes {
        let Some(block) = edit.key.strip_suffix("[*]") else { continue };
        if edit.path.strip_prefix(&edit.key) != Some(".for_each") || block.contains("[*]") {
            continue;
        }
        let items =
            sides.as_ref().map(|side| side.plan.items.iter().find(|item| item.address == edit.key));
        if let OldAndNew { old: Some(old), new: Some(new) } = items
            && (new.has_objects || is_module_call(&without_keys(block)))
        {
            additions.extend(compare_instances(block, OldAndNew { old, new }, sides, sources));
        }
    }
    changes.extend(additions);
}

/// Compares the known keys of a block. `items` stand for all its instances.
fn compare_instances(
    block: &str,
    items: OldAndNew<&Item>,
    sides: &OldAndNew<EvaluatedSide>,
    sources: &SourceMap,
) -> Vec<Change> {
    let instances = sides.as_ref().map(|side| SketchedInstances::of(block, side.sketch()));
    // Without a stand-in among the keys, the sketch has failed, or an unknown value chooses the keys.
    if instances.old.unknown.is_empty() || instances.new.unknown.is_empty() {
        return Vec::new();
    }
    let is_reliable = has_reliable_keys(items.old) && has_reliable_keys(items.new);

    let mut changes = Vec::new();
    for side in DiffSide::BOTH {
        let own = &instances[side];
        let other = &instances[side.other()];
        // An unknown key that only the other side has may turn out to be the known one.
        let is_certain = is_reliable && other.unknown.is_subset(&own.unknown);
        for address in own.known.difference(&other.known) {
            // The arguments in a sketch may be wrong, so the change has none.
            let mut states = OldAndNew { old: State::Missing, new: State::Missing };
            let origin = items[side].value.as_ref().map_or_default(Value::origin);
            states[side] = State::Value(Value::object(Map::default()).at(origin));
            for mut change in Change::between_blocks(address, states.as_ref(), sources) {
                if !is_certain || may_keep(address, &sides.new.plan) {
                    change.edit.doubt = Some(UNKNOWN_INSTANCES.to_owned());
                } else if side == DiffSide::Old {
                    change.edit.fate = Some(ResourceFate::Destroyed);
                }
                changes.push(change);
            }
        }
    }
    changes
}

/// Whether the sketch of a `for_each` has just the real keys.
///
/// It may take the wrong branch of a condition, and the user may put any key into an unset variable.
fn has_reliable_keys(item: &Item) -> bool {
    let for_each = [Step::Key(Key::new("for_each"))];
    let reads_unset = item.causes(&for_each).iter().any(|cause| cause.source == Source::Variable);
    !reads_unset && !item.has_condition_behind(&for_each)
}

/// Whether a `moved` or a `removed` block may keep the objects at an address.
fn may_keep(address: &str, new: &Plan) -> bool {
    let moves = &new.moves;
    moves.destination(address) != address || moves.takes_from(address) || moves.forgets(address)
}

impl<'s> SketchedInstances<'s> {
    fn of(block: &str, sketch: &'s [Item]) -> Self {
        let start = format!("{block}[\"");
        let mut instances = Self::default();
        for Item { address, .. } in sketch {
            let Some(rest) = address.strip_prefix(&start) else { continue };
            // Cut the address after the first `"]` that is not escaped. The items of a local module have more there.
            let mut ends = rest.match_indices("\"]").map(|(position, _)| position);
            let instance = match ends.find(|&end| !rest[..end].ends_with('\\')) {
                Some(end) => &address[..start.len() + end + "\"]".len()],
                None => address,
            };
            if has_stand_in(instance) {
                instances.unknown.insert(instance);
            } else {
                instances.known.insert(instance);
            }
        }
        instances
    }
}
