//! Shortens a long diff, in rounds.
//!
//! Round 0 has each failure, each removal, the first node of each cause, and all nodes above those. Any other node
//! comes one round after its parent, plus its turn. The diff keeps as many rounds as fit, and counts the rest.
//!
//! Suppose that one key changes 70 files in 70 ways, and another key stops a service. Round 0 has both keys. Round 1
//! has the first file and the service, and each later round one more file.

use std::collections::BTreeSet;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::count;

use super::folding::by_type;
use super::node::{Detail, NEVER, Node, NodeKind, Tree};
use super::{Block, fit};
use crate::model::diff::outline::Weight;
use crate::model::diff::subject::type_of;

/// Returns whether it has left anything out.
pub(super) fn shorten(trees: &mut Vec<Tree>, max_lines: usize, noun: &str) -> bool {
    // The first node has the answer.
    if let Some(first) = trees.first_mut().and_then(|it| it.nodes.first_mut()) {
        first.cause.get_or_insert_with(|| first.name.clone());
    }
    let mut causes = HashSet::new();
    for (at, tree) in trees.iter_mut().enumerate() {
        for node in &mut tree.nodes {
            mark_essential(node, &mut causes);
            set_rounds(node, at / 2);
        }
    }
    let last = last_round(trees, max_lines);
    let is_cut = trees.iter().flat_map(|it| &it.nodes).flat_map(Node::all).any(|it| it.turn > last);

    let dropped: Vec<_> = trees
        .extract_if(.., |it| {
            it.nodes.iter().all(|it| it.turn > last) && !it.heading.hosts.is_empty()
        })
        .collect();
    for tree in &mut *trees {
        keep(&mut tree.nodes, last);
    }
    refer_to_earlier(trees);
    if !dropped.is_empty() {
        let hosts: BTreeSet<_> = dropped.iter().flat_map(|it| &it.heading.hosts).copied().collect();
        let title =
            format!("{} in {}", count(hosts.len(), noun), count(dropped.len(), "more group"));
        let nodes: Vec<_> = dropped.into_iter().flat_map(|it| it.nodes).collect();
        let heading = Block { title, hosts: Vec::from_iter(hosts), ..Block::default() };
        trees.push(Tree { heading, nodes: Vec::from_iter(summary(&nodes, false)) });
    }
    is_cut
}

/// Returns whether a node is in round 0. It then has the turn 0, and any other node a later one.
fn mark_essential(node: &mut Node, causes: &mut HashSet<String>) -> bool {
    let mut is_essential =
        node.weight <= Weight::Removal || node.kind == NodeKind::Statement && node.sign != '?';
    is_essential |= node.cause.clone().is_some_and(|it| causes.insert(it));
    if node.weight == Weight::Unmanaged && node.sign != '-' {
        is_essential |= node.subjects.iter().any(|it| causes.insert(format!("{}[]", type_of(it))));
    }
    for child in &mut node.children {
        is_essential |= mark_essential(child, causes);
    }
    node.turn = if is_essential { 0 } else { node.turn.saturating_add(1) };
    is_essential
}

/// Replaces each turn with its round.
fn set_rounds(node: &mut Node, of_parent: usize) {
    // A name alone says little, so its first detail comes with it.
    let is_detail = matches!(node.kind, NodeKind::Attribute | NodeKind::Text | NodeKind::Aside);
    if node.turn != 0 && node.turn != NEVER {
        node.turn = of_parent.saturating_add(node.turn - usize::from(is_detail));
    }
    for child in &mut node.children {
        set_rounds(child, node.turn);
    }
}

fn last_round(trees: &[Tree], max_lines: usize) -> usize {
    let total = |last: usize| -> usize {
        let shown = trees.iter().filter(|it| it.nodes.iter().any(|it| it.turn <= last));
        shown.map(|it| 1 + height(&it.nodes, last)).sum()
    };
    if total(NEVER - 1) <= max_lines {
        return NEVER - 1;
    }
    // A cut is worth it only if it saves a good part. Many removals must still leave room for the rest.
    let room = (max_lines * 3 / 5).max(total(0) + max_lines / 5);
    (1..=max_lines)
        .take_while(|last| total(last - 1) < room && total(*last) <= room.max(max_lines))
        .last()
        .unwrap_or(0)
}

/// Estimates the lines of the nodes up to a round.
fn height(nodes: &[Node], last: usize) -> usize {
    let kept = nodes.iter().filter(|it| it.turn <= last);
    kept.map(|it| fit::height(it) + height(&it.children, last)).sum::<usize>()
        + usize::from(nodes.iter().any(|it| it.turn > last))
}

/// Replaces the nodes of later rounds with counts, separately for the details and for the resources below a node.
fn keep(nodes: &mut Vec<Node>, last: usize) {
    let details = count_details(nodes);
    let others = nodes.split_off(details);
    for siblings in [std::mem::take(nodes), others] {
        let (mut kept, dropped): (Vec<_>, Vec<_>) =
            siblings.into_iter().partition(|it| it.turn <= last);
        for node in &mut kept {
            keep(&mut node.children, last);
        }
        let rest = summary(&dropped, !kept.is_empty()).map(|it| Node { is_count: true, ..it });
        nodes.extend(kept.into_iter().chain(rest));
    }
}

/// Counts some siblings. `is_rest` says whether others are shown.
fn summary(nodes: &[Node], is_rest: bool) -> Option<Node> {
    let start = if is_rest { "… and " } else { "… " };
    let more = if is_rest { "more " } else { "" };
    let mut items = Vec::new();
    match nodes.first()?.kind {
        NodeKind::Text => {
            let kinds = [
                ("-+~", &*format!("{more}changed line"), ""),
                ("=", "moved or repeated line", ""),
                ("?", "line", " that may change"),
            ];
            for (signs, noun, end) in kinds {
                let lines = nodes.iter().filter(|it| signs.contains(it.sign)).count();
                if lines > 0 {
                    items.push(count(lines, noun) + end);
                }
            }
            if items.is_empty() {
                return None;
            }
        }
        NodeKind::Attribute => {
            let start = format!("{start}{}: ", count(nodes.len(), &format!("{more}change")));
            items.extend(nodes.iter().map(|it| it.name.clone()).filter(|it| !it.is_empty()));
            items.dedup();
            return Some(Node::aside(Detail::list(
                if items.is_empty() { start.trim_end_matches(": ") } else { &start },
                items,
                1,
            )));
        }
        _ => {
            let all: Vec<_> = nodes.iter().flat_map(Node::all).collect();
            let subjects = |kind| -> BTreeSet<_> {
                all.iter()
                    .filter(|it| it.kind == kind)
                    .flat_map(|it| &it.subjects)
                    .map(String::as_str)
                    .collect()
            };
            items.extend(by_type(subjects(NodeKind::Resource)));
            items.extend(subjects(NodeKind::Key).into_iter().map(strata_diagnostics::one_line));
            let statements = all.iter().filter(|it| it.kind == NodeKind::Statement).count();
            if statements > 0 {
                items.insert(0, count(statements, "doubt"));
            }
        }
    }
    Some(Node::aside(Detail::list(start, items, 1)))
}

/// Replaces the long changes that were shown before: those of the same key, and those of the resource right above.
fn refer_to_earlier(trees: &mut [Tree]) {
    let mut shown = HashMap::new();
    for tree in trees {
        refer_to_neighbors(&mut tree.nodes);
        for node in tree.nodes.iter_mut().filter(|it| it.kind == NodeKind::Key) {
            let own = count_details(&node.children);
            let mut rest = node.children.split_off(own);
            refer_to_neighbors(&mut rest);
            if shown.insert(node.name.clone(), node.wording()) == Some(node.wording()) && own > 1 {
                node.refer_above();
            }
            node.children.extend(rest);
        }
    }
}

fn refer_to_neighbors(nodes: &mut [Node]) {
    let mut above = Vec::new();
    for node in nodes {
        let wording = node.wording();
        if node.kind == NodeKind::Resource
            && node.worst_weight() > Weight::Removal
            && wording.len() > 2
            && wording == above
        {
            node.refer_above();
        }
        above = wording;
    }
}

/// Counts the attributes and the lines of text, which come before any other siblings.
fn count_details(nodes: &[Node]) -> usize {
    nodes.iter().take_while(|it| matches!(it.kind, NodeKind::Attribute | NodeKind::Text)).count()
}
