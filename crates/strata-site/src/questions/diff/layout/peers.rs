//! Arranges the differences between two hosts: first their inputs, and then what follows.

use strata_diagnostics::{count, one_line};

use super::node::{Detail, Node, NodeKind, Tree};
use super::{Block, LayoutOptions};
use crate::model::diff::Diff;
use crate::model::diff::outline::Weight;
use crate::model::hosts::{label, short_name};

/// For two hosts, returns their facts and keys, and then the resources that follow from no single key.
pub(super) fn with_inputs_first(
    nodes: Vec<Node>,
    diff: &Diff,
    options: &LayoutOptions<'_>,
) -> Vec<Tree> {
    let (mut inputs, others): (Vec<_>, Vec<_>) =
        nodes.into_iter().partition(|it| it.kind == NodeKind::Key || it.weight == Weight::Failure);
    let failures = inputs.iter().take_while(|it| it.weight == Weight::Failure).count();
    inputs.splice(failures..failures, facts(diff, options));
    let mut heading = Block::default();
    let names: Vec<_> =
        others.iter().flat_map(Node::all).flat_map(|it| &it.subjects).map(String::as_str).collect();
    if !inputs.is_empty() && !names.is_empty() {
        let has_some =
            inputs.iter().flat_map(|it| &it.children).any(|it| it.kind == NodeKind::Resource);
        heading.title = count(names.len(), if has_some { "other resource" } else { "resource" });
    }
    vec![Tree { heading: Block::default(), nodes: inputs }, Tree { heading, nodes: others }]
}

/// Lists the variables of the hierarchy in which two hosts differ.
fn facts(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Node> {
    let Some((fleet, hosts)) = options.facts.filter(|(fleet, _)| fleet.about().has_facts) else {
        return Vec::new();
    };
    let name = label(fleet.names()[hosts[0] as usize]);
    let mut nodes = Vec::new();
    for variable in fleet.variables() {
        let values = hosts.map(|host| fleet.variable(host, variable));
        // The headline has the names.
        let is_name = values[0]
            .as_ref()
            .and_then(|it| it.as_str())
            .is_some_and(|it| it == name || name.split('.').next() == Some(it));
        if values[0] != values[1] && !is_name {
            let lacking = if diff.has_samples { "unknown" } else { "unset" };
            let texts = values.map(|it| it.map_or(lacking.to_owned(), |it| options.text(&it)));
            let label = one_line(&format!("fact {}", short_name(variable)));
            nodes.push(Node {
                cause: Some(label.clone()),
                ..Node::new(NodeKind::Key, '~', label, Detail::Pair(texts))
            });
        }
    }
    nodes
}
