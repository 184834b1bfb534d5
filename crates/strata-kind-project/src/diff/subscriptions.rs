//! Finds the services and commands that a change refreshes, in the catalog of a layered project.
//!
//! It reads only the attribute `subscribe`, because the compiler has turned each `notify` into one.

use hashbrown::HashMap;
use strata_site::diff::Change;
use strata_site::diff::refreshes::{Reaction, RefreshGraph, RefreshNode};
use strata_value::{Key, Value};

use crate::catalog::CompiledResource;

/// Gives each change of a host the resources that it refreshes. `resources` are those of the new catalog.
pub(super) fn add_refreshes(resources: &[CompiledResource], changes: &mut [Change]) {
    if changes.is_empty() {
        return;
    }
    let ids = resources.iter().map(|resource| resource.id.as_str());
    let positions: HashMap<&str, usize> = ids.zip(0..).collect();
    let graph = refresh_graph(resources, &positions);
    for change in changes {
        if change.may_send_event()
            && let Some(&position) = positions.get(change.edit.key.as_str())
        {
            let is_command = resources[position].ty.as_str() == Some("exec");
            change.refreshes = graph.refreshes(position, change.edit.attribute(), is_command);
        }
    }
}

/// Links each resource to its subscribers. `positions` maps the id of a resource to its position.
fn refresh_graph(resources: &[CompiledResource], positions: &HashMap<&str, usize>) -> RefreshGraph {
    let mut nodes = Vec::new();
    nodes.resize_with(resources.len(), RefreshNode::default);
    let subscribe = Key::new("subscribe");
    for (position, resource) in resources.iter().enumerate() {
        if !can_be_refreshed(resource) {
            continue;
        }
        nodes[position].reaction = Reaction::Refreshes(resource.id.clone());
        let Some(sources) = resource.attributes.get(subscribe) else { continue };
        for (_, id) in sources.leaves() {
            if let Some(id) = id.as_str()
                && let Some(&source) = positions.get(id)
            {
                nodes[source].subscribers.push(position);
            }
        }
    }
    RefreshGraph(nodes)
}

fn can_be_refreshed(resource: &CompiledResource) -> bool {
    let ensure = resource.attribute("ensure").and_then(Value::as_str);
    matches!(resource.ty.as_str(), Some("service" | "exec")) && ensure != Some("stopped")
}
