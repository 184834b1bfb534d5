//! The shortest form of a diff: the names of the keys and resources, with the number of their hosts.

use hashbrown::HashSet;
use strata_diagnostics::{count, one_line};

use super::LayoutOptions;
use super::describe::{UNMANAGED, sign_of};
use super::node::{Detail, Node, NodeKind};
use crate::model::diff::{Diff, Kind, WHOLE_HOST};

/// Returns a node for each root key and each resource.
pub(super) fn of(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Node> {
    let edits =
        || diff.groups.iter().chain(&diff.resources).flat_map(|it| &it.changes).map(|it| &it.edit);
    let unmanaged: HashSet<_> =
        edits().filter(|it| options.unmanages(it)).map(|it| it.key.as_str()).collect();
    let absent: HashSet<_> = edits()
        .filter(|it| options.is_resource(it) && it.makes_absent())
        .map(|it| it.key.as_str())
        .collect();
    let mut nodes = Vec::new();
    for (key, kind, hosts) in [diff.by_key(), diff.by_resource()].concat() {
        let mut sign = sign_of(kind);
        let mut remarks = Vec::new();
        if options.pair.is_none() {
            remarks.push(count(hosts, diff.noun()));
        }
        if kind == Kind::Removed && unmanaged.contains(key) {
            sign = '~';
            remarks.push(UNMANAGED.to_owned());
        } else if absent.contains(key) {
            remarks.push("absent".to_owned());
        }
        let name = match (key, kind) {
            (WHOLE_HOST, Kind::Added) => format!("(new {})", diff.noun()),
            (WHOLE_HOST, Kind::Removed) => format!("(retired {})", diff.noun()),
            (WHOLE_HOST, _) => "(all keys)".to_owned(),
            _ => one_line(key),
        };
        nodes.push(Node::new(NodeKind::Key, sign, name, Detail::Words(remarks.join(", "))));
    }
    nodes
}
