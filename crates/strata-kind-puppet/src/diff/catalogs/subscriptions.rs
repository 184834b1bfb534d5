//! Finds the services and commands that a change refreshes.
//!
//! This file builds a [`RefreshGraph`] from the `notify` and `subscribe` attributes of a catalog. The
//! evaluator has turned each `~>` into `notify`. A node has the position of its resource in the catalog.

use std::cell::LazyCell;

use hashbrown::HashMap;
use strata_puppet::Catalog;
use strata_puppet::catalog::{Resource, forms};
use strata_site::diff::refreshes::{Reaction, RefreshGraph, RefreshNode};
use strata_site::diff::{Change, Edit, Kind, Role};
use strata_value::Value;

use crate::catalog::concat;

/// The types that act when they get an event.
const REFRESHABLE: [&str; 3] = ["Exec", "Mount", "Service"];

struct Subscriptions {
    graph: RefreshGraph,
    /// The position of each resource, by each [`normalized`] reference that names it.
    positions: HashMap<String, usize>,
}

/// Gives each change of a host the resources that it refreshes in the new catalog.
pub(super) fn add_refreshes(catalog: &Catalog, changes: &mut [Change]) {
    let subscriptions = LazyCell::new(|| Subscriptions::of(catalog));
    for change in changes.iter_mut().filter(|change| change.may_send_event()) {
        if let Some(sender) = subscriptions.sender_of(catalog, &change.edit) {
            let is_command = catalog.resources[sender].ty == "Exec";
            change.refreshes =
                subscriptions.graph.refreshes(sender, change.edit.attribute(), is_command);
        }
    }
}

impl Subscriptions {
    fn of(catalog: &Catalog) -> Self {
        let nodes = catalog.resources.iter().map(|resource| node(catalog, resource)).collect();
        let positions = HashMap::with_capacity(catalog.resources.len());
        let mut subscriptions = Self { graph: RefreshGraph(nodes), positions };
        for (at, resource) in catalog.resources.iter().enumerate() {
            // Secret titles all look the same, so they cannot serve as names.
            if resource.is_collected && !forms::has_secret(&resource.title) {
                subscriptions.add_names(at, resource);
            }
        }
        for (at, resource) in catalog.resources.iter().enumerate() {
            if resource.is_collected {
                subscriptions.add_containers(at, resource);
                subscriptions.add_subscriptions(at, resource);
            }
        }
        subscriptions
    }

    /// Records each reference that names a resource. A title wins over the other names.
    fn add_names(&mut self, at: usize, resource: &Resource) {
        let reference = match resource.title.as_str() {
            Some(title) => joined(resource.ty, title),
            None => normalized(&resource.reference()),
        };
        self.positions.insert(reference, at);
        let namevar = if matches!(resource.ty, "File" | concat::FILE) { "path" } else { "name" };
        for attribute in [namevar, "alias"] {
            for name in strings(resource.parameter(attribute)) {
                self.positions.entry(joined(resource.ty, &name)).or_insert(at);
            }
        }
    }

    fn add_containers(&mut self, at: usize, resource: &Resource) {
        let mut containers = self.find_all(&resource.contained_in);
        // A class is not inside the one that only includes it.
        if resource.ty != "Class" {
            containers.extend(resource.declared_by);
        }
        for container in &containers {
            self.graph.0[*container].members.push(at);
        }
        self.graph.0[at].containers = containers;
    }

    fn add_subscriptions(&mut self, at: usize, resource: &Resource) {
        for source in self.find_all(resource.parameter("subscribe")) {
            self.graph.0[source].subscribers.push(at);
        }
        for reference in strings(resource.parameter("notify")) {
            let target = self.find(&reference).unwrap_or_else(|| self.add_unseen(reference));
            self.graph.0[at].subscribers.push(target);
        }
    }

    /// Adds a resource that the catalog lacks. A missing module may declare it.
    fn add_unseen(&mut self, reference: String) -> usize {
        let mut node = RefreshNode::default();
        if let Some((ty, _)) = reference.split_once('[')
            && (ty == "Class" || REFRESHABLE.contains(&ty))
        {
            node.reaction = Reaction::Refreshes(reference);
        }
        self.graph.0.push(node);
        self.graph.0.len() - 1
    }

    fn find(&self, reference: &str) -> Option<usize> {
        self.positions.get(&normalized(reference)).copied()
    }

    fn find_all<'v>(&self, references: impl IntoIterator<Item = &'v Value>) -> Vec<usize> {
        strings(references).iter().filter_map(|reference| self.find(reference)).collect()
    }

    fn sender_of(&self, catalog: &Catalog, edit: &Edit) -> Option<usize> {
        let at = if edit.role == Role::Assembled {
            self.find(&edit.key.replacen("Concat", concat::FILE, 1))?
        } else {
            self.find(&edit.key)?
        };
        let resource = &catalog.resources[at];
        // A container sends no event itself, because its members have their own edits.
        let is_container = !self.graph.0[at].members.is_empty()
            || (resource.ty == "Class" && !is_of_missing_module(catalog, resource));
        let is_new_anchor = resource.ty == "Anchor" && edit.kind == Kind::Added;
        (!is_container && !is_new_anchor && !is_noop(resource)).then_some(at)
    }
}

/// Returns one spelling for all references to a resource.
///
/// A reference that is written as a string keeps its spelling, as in `'Class[::ntp]'` or `'File[/etc/]'`.
fn normalized(reference: &str) -> String {
    let (ty, title) = reference.split_once('[').unwrap_or((reference, ""));
    let title = title.strip_suffix(']').unwrap_or(title);
    joined(ty, title)
}

/// Returns the [`normalized`] reference with a type and a title.
fn joined(ty: &str, title: &str) -> String {
    let mut reference = String::with_capacity(ty.len() + title.len() + 1);
    reference.push_str(ty);
    reference.make_ascii_lowercase();
    let title = match reference.as_str() {
        "class" => &title.trim_start_matches("::").to_lowercase(),
        "file" => title.trim_end_matches('/'),
        _ => title,
    };
    reference.extend(["[", title]);
    reference
}

/// Returns the node of a resource, without its edges.
fn node(catalog: &Catalog, resource: &Resource) -> RefreshNode {
    let reaction = match resource.ty {
        _ if is_noop(resource) => Reaction::Ignores,
        "Service" if is_stopped(resource) => Reaction::Relays,
        "Package" | "Anchor" => Reaction::Relays,
        ty if REFRESHABLE.contains(&ty) || is_of_missing_module(catalog, resource) => {
            Reaction::Refreshes(resource.reference())
        }
        _ => Reaction::Ignores,
    };
    RefreshNode { reaction, is_uncertain: resource.condition.is_some(), ..RefreshNode::default() }
}

/// Whether a resource is a class or a defined type of a module that is not installed.
fn is_of_missing_module(catalog: &Catalog, resource: &Resource) -> bool {
    let name = if resource.ty == "Class" { resource.title.as_str() } else { Some(resource.ty) };
    let module = name.unwrap_or_default().split("::").next().unwrap_or_default();
    catalog.missing_modules.iter().any(|missing| missing.eq_ignore_ascii_case(module))
}

fn is_noop(resource: &Resource) -> bool {
    resource.parameter("noop").is_some_and(|noop| forms::bare(noop) == "true")
}

fn is_stopped(service: &Resource) -> bool {
    let Some(ensure) = service.parameter("ensure") else { return false };
    matches!(forms::bare(ensure).as_str(), "stopped" | "false")
}

/// Lists the strings and references in some values, except for the secret and opaque ones.
fn strings<'v>(values: impl IntoIterator<Item = &'v Value>) -> Vec<String> {
    let mut all = Vec::new();
    for (_, leaf) in values.into_iter().flat_map(Value::leaves) {
        if !forms::has_secret(leaf) && !forms::is_opaque(leaf) {
            all.extend(forms::plain(leaf).as_str().map(str::to_owned));
        }
    }
    all
}
