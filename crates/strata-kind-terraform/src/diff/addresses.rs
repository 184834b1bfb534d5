//! Works with the addresses of Terraform, such as `module.net["a"].aws_subnet.all[0]`.
//!
//! The parts in brackets are the *keys* of instances. A *path* is an address, followed by steps into its value.

use std::collections::{BTreeMap, BTreeSet};

use strata_site::diff::{Change, Kind};
use strata_terraform::Item;
use strata_value::{Path, Step, Value};

pub(super) type ItemsByAddress<'i> = BTreeMap<&'i str, &'i Item>;

pub(super) fn by_address(items: &[Item]) -> ItemsByAddress<'_> {
    items.iter().map(|item| (item.address.as_str(), item)).collect()
}

/// Turns `module.net["a"].aws_subnet.all[0]` into `module.net.aws_subnet.all`.
pub(super) fn without_keys(address: &str) -> String {
    let mut plain = String::new();
    let mut rest = address;
    while let Some((before, key)) = rest.split_once('[') {
        plain.push_str(before);
        // A quoted key may contain a bracket.
        let end = if key.starts_with('"') { "\"]" } else { "]" };
        rest = key.split_once(end).map_or("", |(_, after)| after);
    }
    plain + rest
}

/// Whether an address without keys names the call of a module, as `module.net` does.
pub(super) fn is_module_call(block: &str) -> bool {
    block.rsplit('.').nth(1) == Some("module")
}

/// Returns the path of a part of an item's value.
pub(super) fn path_in(item: &Item, steps: &[Step]) -> String {
    if steps.is_empty() {
        return item.address.clone();
    }
    format!("{}.{}", item.address, steps.iter().copied().collect::<Path>())
}

/// Returns a part of an item's value. Returns `None` if the item fails, or if the steps lead into a secret.
pub(super) fn value_at<'i>(item: &'i Item, steps: &[Step]) -> Option<&'i Value> {
    steps.iter().try_fold(item.value.as_ref().ok()?, |value, step| value.step(*step))
}

/// The paths at which a diff already shows a change, without the keys of instances.
pub(super) struct ShownPaths(BTreeSet<String>);

impl ShownPaths {
    pub(super) fn of<'c>(changes: impl IntoIterator<Item = &'c Change>) -> Self {
        let mut paths = BTreeSet::new();
        for Change { edit, .. } in changes {
            // A move says nothing about the values, so its path does not count as shown.
            let is_only_fate = edit.fate.is_some() && edit.kind == Kind::Changed;
            if !is_only_fate {
                paths.insert(without_keys(&edit.path));
            }
        }
        Self(paths)
    }

    /// Whether one of the paths is at, above or below the path of a change.
    pub(super) fn covers(&self, change: &Change) -> bool {
        let prefix = format!("{}.", without_keys(&change.edit.path));
        // For `a.b.`, this tries `a` and `a.b`.
        for (dot, _) in prefix.match_indices('.') {
            if self.0.contains(&prefix[..dot]) {
                return true;
            }
        }
        let first_below = self.0.range(prefix.clone()..).next();
        first_below.is_some_and(|path| path.starts_with(&prefix))
    }
}
