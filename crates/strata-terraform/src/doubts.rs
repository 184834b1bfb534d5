//! Finds the values that are unknown on both sides of a comparison, and yet may differ.
//!
//! `"${aws_vpc.main.id}-${var.stage}"` is unknown for any stage. It may differ if its code or a known input
//! does, or if it reads a block that changes: an argument of a resource that its code names, or anything of a data source.
//! Such a value can be an argument that a further one reads, so the search repeats until it finds no more.

use std::collections::{BTreeMap, BTreeSet};

use strata_value::{Path, Step, Value};

use crate::Item;
use crate::origins::Origins;

/// An unknown value that may differ.
#[derive(Clone, Debug)]
pub struct DoubtedValue {
    /// The address of its item.
    pub address: String,
    /// The path in that item's value.
    pub path: Path,
    /// Why it may differ.
    pub reason: String,
    /// Whether it only reads other values that are in doubt.
    pub is_indirect: bool,
}

/// For each block, the arguments that differ in some instance.
type Changed<'i> = BTreeMap<&'i str, BTreeSet<String>>;

/// Compares the unknown values of two evaluations. `has_other_files` says whether functions read other contents.
pub fn doubts(old: &[Item], new: &[Item], has_other_files: bool) -> Vec<DoubtedValue> {
    let old_items: BTreeMap<_, _> = old.iter().map(|it| (it.address.as_str(), it)).collect();
    let mut changed = Changed::new();
    // The values that are unknown on both sides.
    let mut open = Vec::new();
    for item in new {
        // The identity of a value has the instances of the blocks that it reads.
        let Some(before) = old_items.get(item.address.as_str()) else { continue };
        for name in different_arguments(before, item) {
            changed.entry(&item.block).or_default().insert(name);
        }
        for (path, origins) in &item.unknowns {
            if let Some((_, earlier)) = before.unknowns.iter().find(|(it, _)| it == path) {
                open.push((item, path, origins, earlier.identity));
            }
        }
    }

    let certain = changed.clone();
    let mut doubts = Vec::new();
    loop {
        let count = doubts.len();
        open.retain(|(item, path, origins, old_identity)| {
            let reason_among = |blocks| reason(origins, *old_identity, has_other_files, blocks);
            let is_indirect = reason_among(&certain).is_none();
            let Some(reason) = reason_among(&changed) else {
                return true;
            };
            changed.entry(&item.block).or_default().extend(path.first().map(Step::to_string));
            doubts.push(DoubtedValue {
                address: item.address.clone(),
                path: path.iter().copied().collect(),
                reason,
                is_indirect,
            });
            false
        });
        if doubts.len() == count {
            return doubts;
        }
    }
}

fn reason(
    origins: &Origins,
    old_identity: u64,
    has_other_files: bool,
    changed: &Changed<'_>,
) -> Option<String> {
    if origins.identity != old_identity {
        return Some("its code or its inputs differ".to_owned());
    }
    if has_other_files && origins.words().any(|word| word.contains("file")) {
        return Some("a file that it may read differs".to_owned());
    }
    origins.blocks.iter().find_map(|(block, is_resource)| {
        let arguments = changed.get(block.as_str())?;
        let is_reached = if *is_resource {
            origins.words().any(|it| arguments.contains(it))
        } else {
            !arguments.is_empty()
        };
        is_reached.then(|| format!("`{block}` differs"))
    })
}

fn different_arguments(old: &Item, new: &Item) -> Vec<String> {
    let maps = [old, new].map(|item| item.value.as_ref().ok().and_then(Value::as_map));
    let names = maps.iter().flatten().flat_map(|map| map.iter().map(|entry| entry.key));
    let differs =
        |name: &_| maps[0].and_then(|it| it.get(*name)) != maps[1].and_then(|it| it.get(*name));
    names.filter(differs).map(|name| name.to_string()).collect()
}
