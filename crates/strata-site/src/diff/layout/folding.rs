//! Shortens a list of resources without dropping any.
//!
//! It *folds* the resources that change alike into one node, as in `User[ann, bob and 9 more]`. It also names a
//! Terraform module with a long address once, with its resources below it.

use super::grouping::{group_by, module_of};
use super::length;
use super::node::{Node, NodeKind};
use super::order::sort_and_rank;
use super::subjects::MAX_REPEATED;
use crate::diff::gaps::and_more;
use crate::diff::outline::{Item, Weight};
use crate::diff::subject::{type_of, within_module};

/// The fewest resources to fold. Fewer keep a line each, with their own locations.
const MIN_FOLDED: usize = 4;

/// The most folded resources that are all named, in up to three lines. More get one line, which counts the rest.
const MAX_NAMED: usize = 10;

/// Folds the resources of one module, and then the copies of one resource in several modules.
pub(super) fn fold_alike(resources: Vec<Node>, columns: usize) -> Vec<Node> {
    let folded_within_modules = fold_by(resources, module_and_type, columns);
    fold_by(folded_within_modules, name_within_module, columns)
}

/// Folds the chosen variables or attributes whose changes read the same. The others keep their places.
pub(super) fn fold_among(
    nodes: Vec<Node>,
    is_chosen: impl Fn(&Node) -> bool,
    columns: usize,
) -> Vec<Node> {
    fold_by(nodes, |node| if is_chosen(node) { String::new() } else { node.name.clone() }, columns)
}

/// Whether the new value of a change is hidden as a whole. The lines of such changes differ only in their names.
pub(super) fn gets_secret(item: &Item<'_>) -> bool {
    item.change.edit.new.value().is_some_and(|value| !value.marks().is_empty())
}

/// Returns the key for folding within a module: the module, and the type if resources must agree in it.
fn module_and_type(node: &Node) -> String {
    let address = node.first_subject();
    let type_name = type_of(address);
    // Terraform's types may fold together: its addresses have no title, and tags or the like change alike in many types.
    let is_terraform_type = !type_name.starts_with(char::is_uppercase);
    let may_mix_types =
        is_terraform_type && !node.children.is_empty() && node.weight > Weight::Removal;
    if may_mix_types {
        module_of(address).to_owned()
    } else {
        format!("{}{type_name}", module_of(address))
    }
}

/// Returns the key for folding across modules. A node that is already folded keeps its whole name.
fn name_within_module(node: &Node) -> String {
    if node.subjects.len() == 1 { within_module(&node.name).to_owned() } else { node.name.clone() }
}

/// Folds the resources that have the same key, and whose changes read the same.
fn fold_by(resources: Vec<Node>, key_of: impl Fn(&Node) -> String, columns: usize) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (_, alike) in group_by(resources, |node| (key_of(node), node.wording())) {
        if alike.len() < MIN_FOLDED {
            nodes.extend(alike);
        } else {
            nodes.push(fold_into_one(alike, columns));
        }
    }
    nodes
}

/// Returns the first of some resources, changed to stand for them all.
fn fold_into_one(mut alike: Vec<Node>, columns: usize) -> Node {
    let names: Vec<_> = alike.iter().map(|node| node.name.as_str()).collect();
    let mut name = join_names(&names, usize::MAX);
    if names.len() > MAX_NAMED || length(&name) > columns * 5 / 2 {
        // Attributes can go below the name, so it may take most of the line. Other words must still fit after it.
        let has_attributes = !alike[0].children.is_empty();
        let room = if has_attributes { columns * 7 / 8 } else { columns * 2 / 3 };
        name = join_names(&names, room);
    }

    let subjects = alike.iter().flat_map(|node| &node.subjects).cloned().collect();
    let cause = alike.iter().find_map(|node| node.cause.clone());
    Node { name, subjects, cause, ..alike.swap_remove(0) }
}

/// Writes the shared start and end of some names once, as in `module.{a, b and 2 more}.aws_vpc.main`.
///
/// It counts the names that do not fit in `room` columns, but always shows the first.
fn join_names(names: &[&str], room: usize) -> String {
    let start = shared_start(names);
    let end = shared_end(names, start);

    let mut used = length(start) + length(end) + " and 10 more".len();
    let mut shown = Vec::new();
    for name in names {
        let middle = &name[start.len()..name.len() - end.len()];
        used += length(middle) + ", ".len();
        if used > room && !shown.is_empty() {
            break;
        }
        shown.push(middle);
    }
    let middles = shown.join(", ") + &and_more(names.len() - shown.len());
    // Inside brackets, the list needs no braces.
    if start.ends_with('[') {
        format!("{start}{middles}{end}")
    } else {
        format!("{start}{{{middles}}}{end}")
    }
}

/// Finds the longest start that all names share. It ends with `.` or `[`, and does not split a title.
fn shared_start<'n>(names: &[&'n str]) -> &'n str {
    let first = names[0];
    for (offset, _) in first.rmatch_indices(['.', '[']) {
        let start = &first[..=offset];
        if closes_all_brackets(&first[..offset]) && names.iter().all(|name| name.starts_with(start))
        {
            return start;
        }
    }
    ""
}

/// Finds the longest end that all names share after `start`. It begins with `]` if `start` opens a
/// bracket, or else with `.`.
fn shared_end<'n>(names: &[&'n str], start: &str) -> &'n str {
    let first = names[0];
    let delimiter = if start.ends_with('[') { ']' } else { '.' };
    for (offset, _) in first.match_indices(delimiter) {
        let end = &first[offset..];
        if closes_all_brackets(&first[..=offset])
            && names.iter().all(|name| name[start.len()..].ends_with(end))
        {
            return end;
        }
    }
    ""
}

fn closes_all_brackets(text: &str) -> bool {
    text.matches('[').count() == text.matches(']').count()
}

/// Names each module with a long address once, with its resources below it.
pub(super) fn nest_in_modules(resources: Vec<Node>) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (module, mut members) in group_by(resources, module_in_name) {
        if members.len() == 1 || length(&module) <= MAX_REPEATED {
            nodes.extend(members);
            continue;
        }
        for member in &mut members {
            member.name.drain(..module.len());
        }
        sort_and_rank(&mut members);
        let name = module.trim_end_matches('.').to_owned();
        nodes.push(Node { children: members, ..Node::parent(NodeKind::Resource, name) });
    }
    nodes
}

/// Returns the module at the start of a node's name. It is empty for a node that is folded across modules.
fn module_in_name(node: &Node) -> String {
    let module = module_of(node.first_subject());
    if node.name.starts_with(module) { module.to_owned() } else { String::new() }
}
