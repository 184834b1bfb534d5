//! Replaces a long change with the words "as above" if the diff has already shown it.
//!
//! A key may refer to the same key in an earlier block. A resource may only refer to the resource right above it.

use hashbrown::HashMap;

use super::node::{Detail, Node, NodeKind, Tree, count_leading_details};

/// Replaces the repeated changes in all blocks.
pub(super) fn refer_to_earlier(trees: &mut [Tree]) {
    let mut last_wording_by_key = HashMap::new();
    for tree in trees {
        refer_to_neighbors(&mut tree.nodes);
        for node in &mut tree.nodes {
            if node.kind != NodeKind::Key {
                continue;
            }
            // Set the resources aside, so that only the key's own changes are compared and replaced.
            let own_details = count_leading_details(&node.children);
            let mut resources = node.children.split_off(own_details);
            refer_to_neighbors(&mut resources);

            let earlier_wording = last_wording_by_key.insert(node.name.clone(), node.wording());
            if own_details > 1 && earlier_wording == Some(node.wording()) {
                refer_above(node);
            }
            node.children.extend(resources);
        }
    }
}

/// Replaces the changes of each resource that reads like the sibling above it. Failures and removals stay.
fn refer_to_neighbors(siblings: &mut [Node]) {
    let mut wording_above = Vec::new();
    for node in siblings {
        let wording = node.wording();
        let is_long = wording.len() > 2;
        if node.kind == NodeKind::Resource
            && !node.worst_weight().is_alarming()
            && is_long
            && wording == wording_above
        {
            refer_above(node);
        }
        wording_above = wording;
    }
}

/// Replaces the changes of a node with "as above", unless some of them were cut. The two nodes may differ in those.
fn refer_above(node: &mut Node) {
    if node.with_descendants().iter().any(|descendant| descendant.is_count) {
        return;
    }
    node.children.clear();
    node.detail = Detail::words("as above");
}
