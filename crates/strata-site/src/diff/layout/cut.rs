//! Shortens a long diff by dropping its least important nodes.
//!
//! Each node gets a number, its *round*. The diff keeps as many rounds as fit, starting at 0, and counts the nodes
//! of later rounds.
//!
//! Round 0 has the *essential* nodes: each failure, each removal, the first node of each cause, and their ancestors.
//! Any other node comes one round after its parent, plus its [cut rank](Node::cut_rank).
//!
//! Suppose that one key changes 70 files in 70 ways, and another key stops a service. Round 0 has both keys. Round 1
//! has the first file and the service, and each later round one more file.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::count;

use super::node::{ALWAYS_CUT, Node, NodeKind, Tree, count_leading_details};
use super::omitted::{Omitted, count_omitted};
use super::sign::Sign;
use super::{Block, fit, repeats};
use crate::diff::outline::Weight;
use crate::diff::subject::type_of;

/// The last round to keep if the whole diff fits.
const ALL_ROUNDS: usize = ALWAYS_CUT - 1;

/// Cuts the trees to about `max_lines` lines, and returns whether it has left anything out.
///
/// `host_noun` is the word for a host in headings.
pub(super) fn cut_to_fit(trees: &mut Vec<Tree>, max_lines: usize, host_noun: &str) -> bool {
    assign_rounds(trees);
    let last_round = last_round_that_fits(trees, max_lines);
    let is_cut = trees.iter().any(|tree| loses_any(&tree.nodes, last_round));

    let is_dropped =
        |tree: &mut Tree| !keeps_any(&tree.nodes, last_round) && !tree.heading.hosts.is_empty();
    let dropped_trees: Vec<_> = trees.extract_if(.., is_dropped).collect();
    for tree in &mut *trees {
        cut_later_rounds(&mut tree.nodes, last_round);
    }
    repeats::refer_to_earlier(trees);
    if !dropped_trees.is_empty() {
        trees.push(count_dropped_trees(dropped_trees, host_noun));
    }
    is_cut
}

fn assign_rounds(trees: &mut [Tree]) {
    // The first node is the main answer. Give it a cause, which makes it essential.
    if let Some(tree) = trees.first_mut()
        && let Some(first) = tree.nodes.first_mut()
        && first.cause.is_none()
    {
        first.cause = Some(first.name.clone());
    }
    let mut seen_causes = HashSet::new();
    for (position, tree) in trees.iter_mut().enumerate() {
        // Later blocks matter less, so they start in later rounds.
        let block_round = position / 2;
        for node in &mut tree.nodes {
            mark_essential(node, &mut seen_causes);
            set_round(node, block_round);
        }
    }
}

/// Decides for a node and its descendants whether they are essential.
fn mark_essential(node: &mut Node, seen_causes: &mut HashSet<String>) {
    let is_failure_or_removal = node.weight.is_alarming();
    let is_certain_statement = node.kind == NodeKind::Statement && node.sign != Sign::Doubtful;
    node.is_essential = is_failure_or_removal || is_certain_statement;

    if let Some(cause) = &node.cause {
        node.is_essential |= seen_causes.insert(cause.clone());
    }
    // Each type of resource that is no longer managed counts as a cause.
    if node.weight == Weight::Unmanaged && node.sign != Sign::Removed {
        for subject in &node.subjects {
            if seen_causes.insert(format!("{}[]", type_of(subject))) {
                node.is_essential = true;
                break;
            }
        }
    }
    for child in &mut node.children {
        mark_essential(child, seen_causes);
        node.is_essential |= child.is_essential;
    }
}

fn set_round(node: &mut Node, parent_round: usize) {
    // A name alone says little, so its first detail comes in the same round.
    let is_detail = matches!(node.kind, NodeKind::Attribute | NodeKind::Text | NodeKind::Aside);
    node.cut_round = if node.is_essential {
        0
    } else if node.cut_rank == ALWAYS_CUT {
        ALWAYS_CUT
    } else if is_detail {
        parent_round.saturating_add(node.cut_rank)
    } else {
        parent_round.saturating_add(node.cut_rank + 1)
    };
    for child in &mut node.children {
        set_round(child, node.cut_round);
    }
}

fn last_round_that_fits(trees: &[Tree], max_lines: usize) -> usize {
    if total_height(trees, ALL_ROUNDS) <= max_lines {
        return ALL_ROUNDS;
    }
    // A cut is worth it only if it saves a good part, so aim at three fifths. Leave a fifth beyond round 0, however long that is.
    let target = (max_lines * 3 / 5).max(total_height(trees, 0) + max_lines / 5);
    let limit = target.max(max_lines);

    // A round after the last one with a node adds nothing, but measuring it would visit all nodes.
    let highest_round = trees.iter().map(|tree| highest_round_in(&tree.nodes)).max().unwrap_or(0);

    // Add rounds until the diff reaches the target, but none that takes it over the limit.
    let mut last_round = 0;
    while last_round < max_lines.min(highest_round)
        && total_height(trees, last_round) < target
        && total_height(trees, last_round + 1) <= limit
    {
        last_round += 1;
    }
    last_round
}

/// Returns the highest round of some siblings and their descendants, among the nodes that a cut can keep.
fn highest_round_in(siblings: &[Node]) -> usize {
    let mut highest = 0;
    for node in siblings {
        if node.cut_round <= ALL_ROUNDS {
            highest = highest.max(node.cut_round).max(highest_round_in(&node.children));
        }
    }
    highest
}

/// Estimates the number of lines of a diff that is cut after `last_round`.
fn total_height(trees: &[Tree], last_round: usize) -> usize {
    const HEADING_LINES: usize = 1;
    let mut lines = 0;
    for tree in trees {
        if keeps_any(&tree.nodes, last_round) {
            lines += HEADING_LINES + height(&tree.nodes, last_round);
        }
    }
    lines
}

/// Estimates the number of lines of some siblings and their descendants, if they are cut after `last_round`.
fn height(siblings: &[Node], last_round: usize) -> usize {
    let mut lines = 0;
    let mut needs_count = false;
    for node in siblings {
        if node.cut_round <= last_round {
            lines += fit::estimated_height(node) + height(&node.children, last_round);
        } else {
            needs_count = true;
        }
    }
    if needs_count { lines + 1 } else { lines }
}

/// Whether a cut after `last_round` keeps any of some siblings.
fn keeps_any(siblings: &[Node], last_round: usize) -> bool {
    siblings.iter().any(|node| node.cut_round <= last_round)
}

/// Whether a cut after `last_round` drops any of some siblings, or any of their descendants.
fn loses_any(siblings: &[Node], last_round: usize) -> bool {
    siblings.iter().any(|node| node.cut_round > last_round || loses_any(&node.children, last_round))
}

/// Replaces the nodes of later rounds with counts. The details and the resources below a node get a count each.
fn cut_later_rounds(nodes: &mut Vec<Node>, last_round: usize) {
    let others = nodes.split_off(count_leading_details(nodes));
    let details = std::mem::take(nodes);
    for siblings in [details, others] {
        let mut dropped = Vec::new();
        let mut omitted = Omitted::AllSiblings;
        for mut node in siblings {
            if node.cut_round <= last_round {
                cut_later_rounds(&mut node.children, last_round);
                nodes.push(node);
                omitted = Omitted::FurtherSiblings;
            } else {
                dropped.push(node);
            }
        }
        if let Some(count_node) = count_omitted(&dropped, omitted) {
            nodes.push(Node { is_count: true, ..count_node });
        }
    }
}

/// Builds the last block of a diff, which counts the blocks that are left out entirely.
fn count_dropped_trees(trees: Vec<Tree>, host_noun: &str) -> Tree {
    let groups = count(trees.len(), "more group");
    let mut hosts = BTreeSet::new();
    let mut nodes = Vec::new();
    for tree in trees {
        hosts.extend(tree.heading.hosts);
        nodes.extend(tree.nodes);
    }
    let title = format!("{} in {groups}", count(hosts.len(), host_noun));
    let heading = Block { title, hosts: Vec::from_iter(hosts), ..Block::default() };
    Tree { heading, nodes: Vec::from_iter(count_omitted(&nodes, Omitted::AllSiblings)) }
}
