//! Builds the nodes of one *subject*, which is a root key or a resource, from the [parts](super::parts) that change.
//!
//! A resource is named once, with its changed attributes below it. A key usually gets a line for each changed path.
//! It is written like a resource if its paths have a long common start, or if resources follow below it:
//!
//! ```text
//! ~ users.ann.shell  "sh" → "zsh"        ~ users.ann
//! ~ users.ann.uid    1000 → 1001             shell  "sh" → "zsh"
//!                                            uid    1000 → 1001
//! ```

use hashbrown::HashMap;
use strata_diagnostics::one_line;

use super::folding::{fold_among, gets_secret};
use super::node::{ALWAYS_CUT, Detail, Node, NodeKind};
use super::parts::{ChangedPart, DescribeAs};
use super::sign::Sign;
use super::{LayoutOptions, length};
use crate::diff::outline::{Item, Weight};
use crate::diff::{Refreshes, WHOLE_HOST};

/// The longest common start of several paths to repeat in each line. A longer one gets a line of its own.
pub(super) const MAX_REPEATED: usize = 30;

/// The most changes of one key to show above its resources.
const MAX_PARTS: usize = 8;

/// The number of a key's changes that share a cut rank.
///
/// These changes cause the others, so a cut keeps more of them than it does for a resource.
const KEY_PARTS_PER_RANK: usize = 3;

/// The next cut ranks for the parts whose paths have the same first step.
///
/// Gains have their own count, so that a cut does not show only what a list loses.
struct NextRanks {
    for_gains: usize,
    for_others: usize,
}

impl LayoutOptions<'_> {
    /// Builds the nodes for the changes of one root key. A key that `has_resources` gets exactly one node.
    pub(super) fn key_nodes(&self, items: &[Item<'_>], has_resources: bool) -> Vec<Node> {
        let edit = &items[0].change.edit;
        let key = &edit.key;
        let key_name = match key.as_str() {
            WHOLE_HOST => "(all keys)".to_owned(),
            _ => one_line(&edit.printed_key(self.has_addresses())),
        };
        let parts = self.parts(items, DescribeAs::Keys);
        let common_steps = common_steps(&parts);
        let common_path = key_name.clone() + &common_steps.concat();
        let has_long_start = length(&common_path) > MAX_REPEATED && !self.is_whole();

        let mut nodes = Vec::new();
        if parts.len() > 1 && (has_resources || has_long_start) {
            // An attribute is worded differently from a key, so describe the changes again.
            let mut attributes = self.parts(items, DescribeAs::Attributes);
            for attribute in &mut attributes {
                attribute.steps.drain(..common_steps.len());
            }
            let mut node = Node::parent(NodeKind::Key, common_path);
            self.add_attributes(&mut node, attributes);
            if has_resources {
                limit_attributes(&mut node);
            }
            nodes.push(node);
        } else {
            for part in parts {
                nodes.push(Node { name: key_name.clone() + &part.steps.concat(), ..part.node });
            }
        }

        let is_stack_variable = self.has_plans() && key.starts_with("var.");
        for node in &mut nodes {
            node.subjects = vec![key.clone()];
            // The sign is part of the cause, so a cut keeps a node for each way in which the key changes.
            node.cause = Some(format!("{} {key}", node.sign.symbol()));
            if is_stack_variable && node.sign != Sign::Removed {
                node.weight = node.weight.min(Weight::Input);
            }
        }
        nodes
    }

    /// Builds the node for the changes of one resource.
    pub(super) fn resource_node(&self, items: &[Item<'_>]) -> Node {
        let key = &items[0].change.edit.key;
        let mut parts = self.parts(items, DescribeAs::ResourceWithAttributes);
        let mut node = take_whole_resource_change(&mut parts)
            .unwrap_or_else(|| Node::parent(NodeKind::Resource, String::new()));
        node.name = one_line(key);
        node.subjects = vec![key.clone()];
        self.add_attributes(&mut node, parts);
        if !self.is_whole() && items.iter().all(gets_secret) {
            node.children = fold_among(node.children, |_| true, self.columns);
        }

        // The lines of a file need no label, so they move up to the resource.
        if let [only] = &node.children[..]
            && is_file_content(only)
            && !self.is_whole()
        {
            let content = node.children.remove(0);
            node.remark = content.remark;
            node.children = content.children;
        }
        node.children.extend(refresh_nodes(items));
        node
    }

    /// Puts `parts` below a key or a resource, the worst first, and ranks them for a cut.
    fn add_attributes(&self, parent: &mut Node, mut parts: Vec<ChangedPart>) {
        parts.sort_by_key(|part| part.node.weight);
        let only_has_name = parent.sign == Sign::Changed && parent.detail == Detail::NONE;
        if only_has_name
            && !parts.is_empty()
            && parts.iter().all(|part| part.node.sign == Sign::Doubtful)
        {
            parent.sign = Sign::Doubtful;
        }

        let mut ranks_by_first_step = HashMap::new();
        for ChangedPart { steps, mut node, is_gain } in parts {
            parent.weight = parent.weight.min(node.weight);
            if !self.is_whole() {
                move_place_to_parent(parent, &mut node);
            }

            // Each first step counts its own ranks, so that each gets a line before one has many.
            let first_rank = ranks_by_first_step.len();
            let next_ranks = ranks_by_first_step
                .entry(steps.first().cloned())
                .or_insert(NextRanks { for_gains: first_rank, for_others: first_rank });
            let next_rank =
                if is_gain { &mut next_ranks.for_gains } else { &mut next_ranks.for_others };
            node.cut_rank = *next_rank;
            *next_rank += 1;
            if parent.kind == NodeKind::Key {
                node.cut_rank /= KEY_PARTS_PER_RANK;
            }

            // An attribute only has a sign for a doubt that its parent does not show.
            let has_own_doubt = node.sign == Sign::Doubtful && parent.sign != Sign::Doubtful;
            node.sign = if has_own_doubt { Sign::Doubtful } else { Sign::Blank };
            node.kind = NodeKind::Attribute;
            steps.concat().trim_start_matches('.').clone_into(&mut node.name);
            parent.children.push(node);
        }
    }
}

/// Returns the steps that the paths of all parts start with.
fn common_steps(parts: &[ChangedPart]) -> &[String] {
    let Some((first, others)) = parts.split_first() else { return &[] };
    let mut common = &first.steps[..];
    for part in others {
        while !part.steps.starts_with(common) {
            common = &common[..common.len() - 1];
        }
    }
    common
}

/// Marks all but the [`MAX_PARTS`] best-ranked attributes of a key as cut.
fn limit_attributes(key_node: &mut Node) {
    let mut by_rank: Vec<_> = key_node.children.iter_mut().collect();
    by_rank.sort_by_key(|attribute| attribute.cut_rank);
    for attribute in by_rank.into_iter().skip(MAX_PARTS) {
        attribute.cut_rank = ALWAYS_CUT;
    }
}

/// Removes the part that is about the resource as a whole, and returns its node.
///
/// A vague change is only taken if there is no other. Otherwise it stays, and is shown among the attributes.
fn take_whole_resource_change(parts: &mut Vec<ChangedPart>) -> Option<Node> {
    let is_only_part = parts.len() == 1;
    let index = parts.iter().position(|part| {
        part.node.kind == NodeKind::Resource && (is_only_part || part.node.weight != Weight::Vague)
    })?;
    Some(parts.remove(index).node)
}

/// Whether an attribute says nothing but the changed lines of a file.
fn is_file_content(attribute: &Node) -> bool {
    matches!(attribute.name.as_str(), "content" | "source")
        && attribute.detail == Detail::NONE
        && !attribute.children.is_empty()
}

/// Moves the place of an attribute to its parent, if the parent has none yet.
///
/// Otherwise the attribute loses its place, unless it belongs to a key and is written in another file.
fn move_place_to_parent(parent: &mut Node, attribute: &mut Node) {
    if parent.place.is_empty() {
        parent.place = std::mem::take(&mut attribute.place);
        return;
    }
    let is_in_other_file = attribute.file().is_some() && attribute.file() != parent.file();
    if parent.kind == NodeKind::Resource || !is_in_other_file {
        attribute.place.clear();
    }
}

/// Lists the services and commands that the changes of a resource refresh, in a node for each verb.
fn refresh_nodes(items: &[Item<'_>]) -> Vec<Node> {
    let mut refreshes = Refreshes::default();
    for item in items {
        refreshes.certain.extend(item.change.refreshes.certain.iter().cloned());
        refreshes.possible.extend(item.change.refreshes.possible.iter().cloned());
    }
    refreshes.possible = &refreshes.possible - &refreshes.certain;

    let mut nodes = Vec::new();
    for (verb, resources) in refreshes.by_verb() {
        let mut names: Vec<_> = resources.iter().map(|resource| one_line(resource)).collect();
        // Services come first, because a restart matters most.
        names.sort_by_key(|name| !name.starts_with("Service["));
        nodes.push(Node::aside(Detail::list(&format!("{verb} "), names)));
    }
    nodes
}
