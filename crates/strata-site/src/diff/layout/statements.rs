//! Builds the *statements* of a block: the nodes that are about a whole host, or about many resources at once.

use std::collections::BTreeSet;
use std::path::Path;

use strata_diagnostics::{first_of, one_line};

use super::LayoutOptions;
use super::grouping::{count_by_type, group_by};
use super::node::{Detail, Node, NodeKind};
use super::sign::Sign;
use crate::diff::outline::{Item, SharedDoubt, Weight};
use crate::diff::{Diff, Edit, Effect, Kind, Role, WHOLE_HOST};
use crate::model::HostId;

/// Describes a change of whole hosts, such as a failing catalog or a new host.
pub(super) fn host_change(
    item: Item<'_>,
    hosts: &[HostId],
    diff: &Diff,
    options: &LayoutOptions<'_>,
) -> Node {
    let edit = &item.change.edit;
    let mut node = options.describe(NodeKind::Statement, &[item]);
    if edit.is_of_presence() {
        node.detail = new_or_retired_host(edit, hosts, diff, options);
    }
    node
}

/// Says that a host is new or retired, names its classes, and counts its resources.
fn new_or_retired_host(
    edit: &Edit,
    hosts: &[HostId],
    diff: &Diff,
    options: &LayoutOptions<'_>,
) -> Detail {
    let mut words = if edit.kind == Kind::Added {
        format!("new {}", diff.noun())
    } else if options.has_plans() {
        "the stack is gone, and nothing destroys its resources".to_owned()
    } else {
        format!("retired {}", diff.noun())
    };
    let classes = declared_classes(edit);
    if !classes.is_empty() {
        words = format!("{words} with {}", first_of(&classes));
    }

    let mut resources = BTreeSet::new();
    let mut absent_resources = BTreeSet::new();
    for resource_edit in direct_resource_edits(hosts, diff) {
        if resource_edit.makes_absent() {
            absent_resources.insert(&resource_edit.key);
        }
        if resource_edit.key != WHOLE_HOST {
            resources.insert(resource_edit.key.as_str());
        }
    }
    if !absent_resources.is_empty() {
        words = format!("{words} ({} absent)", absent_resources.len());
    }
    // A unit of Terragrunt has this item instead of the resources that Strata cannot see.
    if options.has_plans() && resources.remove("inputs") {
        words = format!("{words}, with code that Strata has not read");
    }
    if resources.is_empty() {
        Detail::words(&words)
    } else {
        Detail::list(&format!("{words}: "), count_by_type(resources))
    }
}

/// Lists the variables of a new stack. The ones from a `terragrunt.hcl` set it apart from others, so they come first.
pub(super) fn inputs_of_new_stack(
    mut variables: Vec<Item<'_>>,
    options: &LayoutOptions<'_>,
) -> Node {
    const MAX_LINES: usize = 2;
    variables.sort_by_key(|item| {
        let mut files = item.change.new_locations.iter().map(|location| Path::new(&location.file));
        !files.any(|file| file.ends_with("terragrunt.hcl"))
    });
    let mut texts = Vec::new();
    for Item { change, .. } in &variables {
        if let Some(value) = change.edit.new.value() {
            let name = one_line(change.edit.key.trim_start_matches("var."));
            texts.push(format!("{name}: {}", options.value_text(value)));
        }
    }
    let detail = Detail::wrapped_list("", texts, MAX_LINES);
    Node {
        place: options.place(variables[0].change),
        subjects: variables.iter().map(|item| item.change.edit.key.clone()).collect(),
        weight: Weight::Input,
        ..Node::new(NodeKind::Key, Sign::Added, "inputs".to_owned(), detail)
    }
}

/// Lists the classes of a new or retired host. Its edit stores them as attributes.
fn declared_classes(edit: &Edit) -> Vec<String> {
    let Some(attributes) = &edit.declared.attributes else { return Vec::new() };
    attributes.leaves().filter_map(|(_, leaf)| leaf.as_str()).map(str::to_owned).collect()
}

/// Lists the edits of resources that directly affect any of `hosts`, and repeat no other edit.
fn direct_resource_edits<'d>(hosts: &[HostId], diff: &'d Diff) -> Vec<&'d Edit> {
    let mut edits = Vec::new();
    for group in &diff.resources {
        if !hosts.iter().any(|&host| group.has_host(host)) {
            continue;
        }
        for change in &group.changes {
            if change.effect == Effect::Direct && change.edit.role == Role::Own {
                edits.push(&change.edit);
            }
        }
    }
    edits
}

/// Removes the resources that recover from the same error, and returns one node for each such error.
///
/// A resource that shares its error with no other moves to the end of `items`.
pub(super) fn take_shared_recoveries(
    items: &mut Vec<Item<'_>>,
    options: &LayoutOptions<'_>,
) -> Vec<Node> {
    let recovered: Vec<_> =
        items.extract_if(.., |item| item.change.edit.kind == Kind::Recovers).collect();
    let mut nodes = Vec::new();
    for (_, alike) in group_by(recovered, |item| old_error_message(&item.change.edit)) {
        if alike.len() == 1 {
            items.extend(alike);
            continue;
        }
        let mut node = options.describe(NodeKind::Statement, &alike[..1]);
        let resources = count_by_type(alike.iter().map(|item| item.change.edit.key.as_str()));
        node.children.push(Node::aside(Detail::list("in ", resources)));
        nodes.push(node);
    }
    nodes
}

fn old_error_message(edit: &Edit) -> Option<&str> {
    Some(&edit.old.error()?.message)
}

/// Describes a reason that puts several changes in doubt.
pub(super) fn shared_doubt(doubt: &SharedDoubt<'_>, options: &LayoutOptions<'_>) -> Node {
    let mut phrases = vec![doubt.subjects(options.columns * 3 / 5), doubt.explanation()];
    phrases.retain(|phrase| !phrase.is_empty());
    let detail = Detail::words(&phrases.join(": "));
    let mut node = Node::unnamed(NodeKind::Statement, Sign::Doubtful, detail);
    if let Some(change) = doubt.vague.first() {
        node.place = options.place(change);
    }
    // The changes with `?` need their reason. All shared doubts get the same cause, so a cut keeps at least one.
    node.cause = Some(String::new());
    node
}
