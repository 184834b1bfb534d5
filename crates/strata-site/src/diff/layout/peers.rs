//! Arranges the differences between two hosts: first their *inputs*, which are facts and keys, and then what follows.

use strata_diagnostics::{count, one_line};
use strata_value::Value;

use super::node::{Detail, Node, NodeKind, Tree};
use super::sign::Sign;
use super::{Block, LayoutOptions};
use crate::diff::Diff;
use crate::diff::outline::Weight;
use crate::host_label;
use crate::model::hosts::short_name;

/// Divides the nodes of two hosts into two trees.
///
/// The first tree has the failures, the facts and the keys. The second has the resources that
/// follow from no single key.
pub(super) fn with_inputs_first(
    nodes: Vec<Node>,
    diff: &Diff,
    options: &LayoutOptions<'_>,
) -> Vec<Tree> {
    let (mut inputs, others): (Vec<_>, Vec<_>) = nodes
        .into_iter()
        .partition(|node| node.kind == NodeKind::Key || node.weight == Weight::Failure);
    // The facts go between the failures and the keys.
    let failures = inputs.iter().take_while(|node| node.weight == Weight::Failure).count();
    inputs.splice(failures..failures, differing_facts(diff, options));

    let mut other_resources = 0;
    for node in others.iter().flat_map(Node::with_descendants) {
        other_resources += node.subjects.len();
    }
    let mut heading = Block::default();
    if !inputs.is_empty() && other_resources > 0 {
        let noun =
            if inputs.iter().any(has_resource_below) { "other resource" } else { "resource" };
        heading.title = count(other_resources, noun);
    }
    vec![Tree { heading: Block::default(), nodes: inputs }, Tree { heading, nodes: others }]
}

fn has_resource_below(node: &Node) -> bool {
    node.children.iter().any(|child| child.kind == NodeKind::Resource)
}

/// Returns a node for each variable of the hierarchy in which the two hosts differ.
fn differing_facts(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Node> {
    let Some((fleet, hosts)) = options.facts else { return Vec::new() };
    if !options.shows_facts {
        return Vec::new();
    }
    let first_host_name = host_label(fleet.names()[hosts.old as usize]);
    let missing_text = if diff.has_samples() { "unknown" } else { "unset" };

    let mut nodes = Vec::new();
    for variable in fleet.variables() {
        let values = hosts.map(|host| fleet.variable(host, variable));
        // Skip the fact that is the host's name, because the headline already has the names.
        if values.old == values.new || is_host_name(values.old.as_ref(), first_host_name) {
            continue;
        }
        let texts = values.map(|value| match value {
            Some(value) => options.value_text(&value),
            None => missing_text.to_owned(),
        });
        let name = one_line(&format!("fact {}", short_name(variable)));
        // Each fact is a cause of its own, so a cut keeps it.
        let cause = Some(name.clone());
        nodes.push(Node {
            cause,
            ..Node::new(NodeKind::Key, Sign::Changed, name, Detail::Pair(texts))
        });
    }
    nodes
}

/// Whether a value is the name of a host, with or without its domain.
fn is_host_name(value: Option<&Value>, host_name: &str) -> bool {
    let Some(text) = value.and_then(Value::as_str) else { return false };
    text == host_name || host_name.split('.').next() == Some(text)
}
