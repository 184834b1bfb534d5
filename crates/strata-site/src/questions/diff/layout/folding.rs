//! Groups and sorts the nodes of a block. It joins the resources that change alike, as in `User[ann, bob and 9 more]`.

use std::cmp::Reverse;
use std::hash::Hash;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::one_line;

use super::length;
use super::node::{Detail, Node, NodeKind};
use super::subjects::MAX_REPEATED;
use crate::model::diff::outline::Weight;
use crate::model::diff::subject::{block_of_setting, type_of, within_module};

/// Fewer resources keep a line each, with their own locations.
const MIN_FOLDED: usize = 4;

/// So many folded resources are all named, in up to three lines. More get one line, which counts the rest.
const MAX_NAMED: usize = 10;

/// Groups items in the order of their first occurrence.
pub(super) fn grouped<T, K: Clone + Eq + Hash>(
    items: impl IntoIterator<Item = T>,
    key_of: impl Fn(&T) -> K,
) -> Vec<(K, Vec<T>)> {
    let mut positions = HashMap::new();
    let mut groups: Vec<(K, Vec<T>)> = Vec::new();
    for item in items {
        let at = *positions.entry(key_of(&item)).or_insert_with_key(|key| {
            groups.push((key.clone(), Vec::new()));
            groups.len() - 1
        });
        groups[at].1.push(item);
    }
    groups
}

/// Joins the resources of one module, and then the copies of one resource in several modules.
pub(super) fn folded(resources: Vec<Node>, columns: usize) -> Vec<Node> {
    let by_module = |node: &Node| {
        let address = &node.subjects[0];
        let ty = type_of(address);
        // The addresses of Terraform have no title, and tags or the like change alike in many types.
        let keeps_type = node.children.is_empty()
            || ty.starts_with(char::is_uppercase)
            || node.weight <= Weight::Removal;
        format!("{}{}", module_of(address), if keeps_type { ty } else { "" })
    };
    let by_resource = |node: &Node| match node.subjects[..] {
        [_] => within_module(&node.name).to_owned(),
        _ => node.name.clone(),
    };
    fold(fold(resources, by_module, columns), by_resource, columns)
}

fn fold(resources: Vec<Node>, key_of: impl Fn(&Node) -> String, columns: usize) -> Vec<Node> {
    let mut nodes = Vec::new();
    for (_, mut alike) in grouped(resources, |it| (key_of(it), it.wording())) {
        if alike.len() < MIN_FOLDED {
            nodes.extend(alike);
            continue;
        }
        let names: Vec<_> = alike.iter().map(|it| it.name.as_str()).collect();
        let mut name = joined(&names, usize::MAX);
        if names.len() > MAX_NAMED || length(&name) > columns * 5 / 2 {
            // Attributes can go below the name, but other words belong after it.
            let room = if alike[0].children.is_empty() { columns * 2 / 3 } else { columns * 7 / 8 };
            name = joined(&names, room);
        }
        let subjects = alike.iter().flat_map(|it| it.subjects.clone()).collect();
        let cause = alike.iter().find_map(|it| it.cause.clone());
        nodes.push(Node { name, subjects, cause, ..alike.swap_remove(0) });
    }
    nodes
}

/// Names a module with a long address once, with its resources below it.
pub(super) fn by_module(resources: Vec<Node>) -> Vec<Node> {
    let shared_module = |node: &Node| {
        let module = module_of(&node.subjects[0]);
        if node.name.starts_with(module) { module.to_owned() } else { String::new() }
    };
    let mut nodes = Vec::new();
    for (module, mut members) in grouped(resources, shared_module) {
        if members.len() == 1 || length(&module) <= MAX_REPEATED {
            nodes.extend(members);
            continue;
        }
        for member in &mut members {
            member.name.drain(..module.len());
        }
        arrange(&mut members);
        let name = module.trim_end_matches('.').to_owned();
        nodes.push(Node {
            children: members,
            ..Node::new(NodeKind::Resource, '~', name, Detail::NONE)
        });
    }
    nodes
}

/// Counts resources by their type, the most first. It names one that is alone of its type.
pub(super) fn by_type<'n>(names: impl IntoIterator<Item = &'n str>) -> Vec<String> {
    const MAX_NAME: usize = 40;
    let mut types =
        grouped(
            names,
            |it| if block_of_setting(it).is_some() { "meta-arguments" } else { type_of(it) },
        );
    types.sort_by_key(|(_, names)| Reverse(names.len()));
    let text = |(ty, names): &(&str, Vec<&str>)| match names[..] {
        [only] if length(only) <= MAX_NAME => one_line(only),
        _ => one_line(&format!("{} {ty}", names.len())),
    };
    types.iter().map(text).collect()
}

/// Writes the shared start and end of some names once, as in `module.{a, b and 2 more}.aws_vpc.main`.
fn joined(names: &[&str], room: usize) -> String {
    let first = names[0];
    let is_outside =
        |at: &usize| first[..*at].matches('[').count() == first[..*at].matches(']').count();
    let mut starts =
        first.rmatch_indices(['.', '[']).map(|it| it.0).filter(is_outside).map(|at| &first[..=at]);
    let start =
        starts.find(|start| names.iter().all(|it| it.starts_with(start))).unwrap_or_default();
    let mut ends = first
        .match_indices(['.', ']'])
        .map(|it| it.0)
        .filter(|at| is_outside(&(at + 1)))
        .map(|at| &first[at..]);
    let is_in_brackets = start.ends_with('[');
    let end = ends
        .find(|end| {
            end.starts_with(']') == is_in_brackets
                && names.iter().all(|it| it[start.len()..].ends_with(end))
        })
        .unwrap_or_default();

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
    let mut middle = shown.join(", ");
    if shown.len() < names.len() {
        middle = format!("{middle} and {} more", names.len() - shown.len());
    }
    if is_in_brackets {
        format!("{start}{middle}{end}")
    } else {
        format!("{start}{{{middle}}}{end}")
    }
}

/// Sorts siblings, the worst first. Each module and each *family* gets a turn before any gets a second.
///
/// A family is a key, or the resources of one type that change in the same attributes.
pub(super) fn arrange(nodes: &mut [Node]) {
    nodes.sort_by_cached_key(|it| {
        let weight = it.worst_weight();
        let of_key = if weight == Weight::Key { "-~+?".find(it.sign) } else { None };
        (weight, of_key, it.kind != NodeKind::Key, it.cause.is_none())
    });
    let mut turns = HashMap::new();
    let mut modules = HashSet::new();
    for node in nodes.iter_mut().filter(|it| it.weight > Weight::Removal) {
        let subject = node.subjects.first().map_or("", String::as_str);
        let attributes: Vec<_> = node
            .children
            .iter()
            .filter(|it| it.kind == NodeKind::Attribute)
            .map(|it| it.name.clone())
            .collect();
        // Of many families, the later ones start later, and so do those that say little.
        let first_turn =
            turns.len() / 6 + 2 * usize::from(node.worst_weight() >= Weight::Structure);
        let family = (node.weight as u8, type_of(subject).to_owned(), attributes);
        let turn = turns.entry(family).or_insert(first_turn);
        let is_first_of_module = modules.insert(module_of(subject).to_owned());
        node.turn = if is_first_of_module { (*turn).min(modules.len() / 6) } else { *turn };
        *turn += 1;
    }
}

/// Returns the calls of modules at the start of an address, with the last dot.
fn module_of(address: &str) -> &str {
    &address[..address.len() - within_module(address).len()]
}
