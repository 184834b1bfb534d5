//! Reads who refreshes whom in the catalog of a layered project. The compiler has turned each `notify` into `subscribe`.

use hashbrown::HashMap;
use strata_value::{Key, Value};

use crate::kinds::project::CompiledResource;
use crate::model::diff::Change;
use crate::model::diff::refreshes::{Reaction, RefreshGraph, RefreshNode};

/// Gives each change of a host the resources that it refreshes among the new ones.
pub(super) fn add_refreshes(resources: &[CompiledResource], changes: &mut [Change]) {
    if changes.is_empty() {
        return;
    }
    let positions: HashMap<_, usize> = resources.iter().map(|it| it.id.as_str()).zip(0..).collect();
    let mut graph = RefreshGraph(resources.iter().map(|_| RefreshNode::default()).collect());
    let subscribe = Key::new("subscribe");
    for (at, resource) in resources.iter().enumerate() {
        let ensure = resource.attributes.get(Key::new("ensure")).and_then(Value::as_str);
        if !matches!(resource.ty.as_str(), Some("service" | "exec")) || ensure == Some("stopped") {
            continue;
        }
        graph.0[at].reaction = Reaction::Refreshes(resource.id.clone());
        for (_, id) in resource.attributes.get(subscribe).into_iter().flat_map(Value::leaves) {
            if let Some(source) = id.as_str().and_then(|id| positions.get(id)) {
                graph.0[*source].subscribers.push(at);
            }
        }
    }
    for Change { edit, refreshes, .. } in changes.iter_mut().filter(|it| it.may_send_event()) {
        if let Some(&at) = positions.get(edit.key.as_str()) {
            *refreshes =
                graph.refreshes(at, edit.attribute(), resources[at].ty.as_str() == Some("exec"));
        }
    }
}
