//! Groups items by a key, and resources by their type or module, for the other files of the layout.

use std::cmp::Reverse;
use std::hash::Hash;

use hashbrown::HashMap;
use strata_diagnostics::one_line;

use super::length;
use crate::diff::subject::{block_of_setting, type_of, within_module};

/// Groups the items that have the same key. The groups are in the order of their first items.
pub(super) fn group_by<T, K: Clone + Eq + Hash>(
    items: impl IntoIterator<Item = T>,
    key_of: impl Fn(&T) -> K,
) -> Vec<(K, Vec<T>)> {
    let mut group_indexes = HashMap::new();
    let mut groups: Vec<(K, Vec<T>)> = Vec::new();
    for item in items {
        let index = *group_indexes.entry(key_of(&item)).or_insert_with_key(|key| {
            groups.push((key.clone(), Vec::new()));
            groups.len() - 1
        });
        let (_, members) = &mut groups[index];
        members.push(item);
    }
    groups
}

/// Counts resources by their type, the most frequent first: `3 File`, `Service[nginx]`.
///
/// The only resource of a type is named instead, unless its name is long.
pub(super) fn count_by_type<'n>(resources: impl IntoIterator<Item = &'n str>) -> Vec<String> {
    const MAX_NAME: usize = 40;
    let mut types = group_by(resources, |resource| counted_type(resource));
    types.sort_by_key(|(_, resources)| Reverse(resources.len()));

    let mut texts = Vec::new();
    for (type_name, resources) in types {
        texts.push(match resources[..] {
            [only] if length(only) <= MAX_NAME => one_line(only),
            _ => one_line(&format!("{} {type_name}", resources.len())),
        });
    }
    texts
}

/// Returns the type to count a resource under. Terraform's `lifecycle` and the like share one.
fn counted_type(resource: &str) -> &str {
    if block_of_setting(resource).is_some() { "meta-arguments" } else { type_of(resource) }
}

/// Returns the calls of modules at the start of an address, with the last dot: `module.net.` for
/// `module.net.aws_vpc.main`.
pub(super) fn module_of(address: &str) -> &str {
    &address[..address.len() - within_module(address).len()]
}
