//! Builds the shortest form of a diff: the paths of the values and the names of the resources, with the number of their hosts.

use hashbrown::HashSet;
use strata_diagnostics::{count, one_line};

use super::LayoutOptions;
use super::node::{Detail, Node, NodeKind};
use super::sign::Sign;
use super::whole_resource::UNMANAGED;
use crate::diff::{Change, Diff, Edit, Kind, WHOLE_HOST, kind_in_summary};

/// Returns a node for each path and each resource.
pub(super) fn name_nodes(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Node> {
    let mut unmanaged_resources = HashSet::new();
    let mut absent_resources = HashSet::new();
    for Change { edit, .. } in diff.effective_changes() {
        if options.unmanages(edit) {
            unmanaged_resources.insert(edit.key.as_str());
        }
        if options.is_resource(edit) && edit.makes_absent() {
            absent_resources.insert(edit.key.as_str());
        }
    }

    let mut nodes = Vec::new();
    let paths = diff.counted_by(&diff.groups, |edit| path_in_summary(edit, options));
    let paths = paths.iter().map(|(path, kind, host_count)| (path.as_str(), *kind, *host_count));
    for (key, kind, host_count) in paths.chain(diff.by_resource()) {
        let mut sign = Sign::of_kind(kind);
        let mut remarks = Vec::new();
        if options.pair.is_none() {
            remarks.push(count(host_count, diff.noun()));
        }
        if kind == Kind::Removed && unmanaged_resources.contains(key) {
            sign = Sign::Changed;
            remarks.push(UNMANAGED.to_owned());
        } else if absent_resources.contains(key) {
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

/// Returns the name and the kind under which an edit counts. The members that a list gains or loses change that list.
fn path_in_summary(edit: &Edit, options: &LayoutOptions<'_>) -> Option<(String, Kind)> {
    if options.is_resource(edit) {
        return Some((edit.key.clone(), kind_in_summary(edit)?));
    }
    let path = edit.printed_path(options.has_addresses());
    match edit.kind {
        Kind::Added | Kind::Removed => Some((path, edit.kind)),
        _ => Some((path, kind_in_summary(edit)?)),
    }
}
