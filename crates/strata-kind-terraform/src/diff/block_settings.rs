//! Lowers the weight of a changed setting if its block has no instances, or comes or goes as a whole.
//!
//! A *setting* is a part of a block that has no value, such as the `lifecycle` of a resource. Each setting is an
//! item of its own, so it has changes apart from those of its block.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_site::diff::{Change, Kind, Role};
use strata_terraform::ItemKind;

use super::addresses::{is_module_call, without_keys};
use super::side::{EvaluatedSide, all_items};

/// Puts the changed settings of a resource in doubt if it has no instances on either side.
///
/// The changes stay in the diff, because Terraform still validates such settings.
pub(super) fn doubt_without_instances(changes: &mut [Change], sides: &OldAndNew<EvaluatedSide>) {
    for Change { edit, .. } in changes {
        let Some(block) = edit.block_of_setting().map(without_keys) else { continue };
        let is_setting_of_resource = !is_module_call(&block)
            && all_items(sides).any(|item| item.address == edit.key && item.kind == ItemKind::Text);
        if !is_setting_of_resource {
            continue;
        }
        let has_instances = all_items(sides).any(|item| without_keys(&item.address) == block);
        if !has_instances {
            edit.doubt = Some("the block has no instances".to_owned());
        }
    }
}

/// Marks the changed settings of a block as repetitions if the whole block comes or goes.
pub(super) fn mark_in_whole_blocks(changes: &mut [Change], sides: &OldAndNew<EvaluatedSide>) {
    let blocks = LazyCell::new(|| sides.as_ref().map(block_addresses));
    // A block that moves has its address on only one side too, but its settings still count. So also require an addition or a removal.
    let mut added_or_removed = BTreeSet::new();
    for Change { edit, .. } in &*changes {
        if matches!(edit.kind, Kind::Added | Kind::Removed) && edit.path == edit.key {
            added_or_removed.insert(without_keys(&edit.key));
        }
    }
    for Change { edit, .. } in changes {
        if let Some(block) = edit.block_of_setting().map(without_keys)
            && added_or_removed.contains(&block)
            && blocks.old.contains(&block) != blocks.new.contains(&block)
        {
            edit.role = Role::Repeated;
        }
    }
}

/// Lists the blocks that have instances on a side, by their addresses without keys.
fn block_addresses(side: &EvaluatedSide) -> BTreeSet<String> {
    let instances = side.plan.items.iter().filter(|item| item.kind == ItemKind::Block);
    instances.map(|item| without_keys(&item.address)).collect()
}
