//! Reads who refreshes whom in a Puppet catalog. The evaluator has turned each `~>` into `notify`.

use hashbrown::HashMap;
use strata_value::Value;

use crate::kinds::puppet::catalog::{Catalog, Resource, concat, forms};
use crate::model::diff::refreshes::{Reaction, RefreshGraph, RefreshNode};
use crate::model::diff::{Change, Edit, Kind, Role};

const REFRESHABLE: [&str; 3] = ["Exec", "Mount", "Service"];

struct Subscriptions {
    graph: RefreshGraph,
    /// By each [`normalized`] reference that names a resource.
    positions: HashMap<String, usize>,
}

/// Gives each change of a host the resources that it refreshes in the new catalog.
pub(super) fn add_refreshes(catalog: &Catalog, changes: &mut [Change]) {
    let mut subscriptions = None;
    for Change { edit, refreshes, .. } in changes.iter_mut().filter(|it| it.may_send_event()) {
        let all = subscriptions.get_or_insert_with(|| Subscriptions::of(catalog));
        if let Some(at) = all.source(catalog, edit) {
            let is_command = catalog.resources[at].ty == "Exec";
            *refreshes = all.graph.refreshes(at, edit.attribute(), is_command);
        }
    }
}

impl Subscriptions {
    fn of(catalog: &Catalog) -> Self {
        let nodes = catalog.resources.iter().map(|it| node(catalog, it)).collect();
        let positions = HashMap::with_capacity(catalog.resources.len());
        let mut all = Self { graph: RefreshGraph(nodes), positions };
        let applied = || catalog.resources.iter().enumerate().filter(|(_, it)| it.is_collected);
        // Secret titles all look the same.
        for (at, resource) in applied().filter(|(_, it)| !forms::has_secret(&it.title)) {
            let reference = match resource.title.as_str() {
                Some(title) => joined(resource.ty, title),
                None => normalized(&resource.reference()),
            };
            all.positions.insert(reference, at);
            let has_path = matches!(resource.ty, "File" | concat::FILE);
            for attribute in [if has_path { "path" } else { "name" }, "alias"] {
                for name in strings(resource.parameter(attribute)) {
                    all.positions.entry(joined(resource.ty, &name)).or_insert(at);
                }
            }
        }
        for (at, resource) in applied() {
            all.add_containers(at, resource);
            all.add_subscriptions(at, resource);
        }
        all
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
        if reference
            .split_once('[')
            .is_some_and(|(ty, _)| ty == "Class" || REFRESHABLE.contains(&ty))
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
        strings(references).iter().filter_map(|it| self.find(it)).collect()
    }

    /// Finds the resource that sends the event of an edit.
    fn source(&self, catalog: &Catalog, edit: &Edit) -> Option<usize> {
        let at = if edit.role == Role::Assembled {
            self.find(&edit.key.replacen("Concat", concat::FILE, 1))?
        } else {
            self.find(&edit.key)?
        };
        let resource = &catalog.resources[at];
        // The members of a container have their own edits.
        let is_container = !self.graph.0[at].members.is_empty()
            || resource.ty == "Class" && !is_unseen(catalog, resource);
        let is_new_anchor = resource.ty == "Anchor" && edit.kind == Kind::Added;
        (!is_container && !is_new_anchor && !is_set(resource, "noop", &["true"])).then_some(at)
    }
}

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

fn node(catalog: &Catalog, resource: &Resource) -> RefreshNode {
    let reaction = match resource.ty {
        _ if is_set(resource, "noop", &["true"]) => Reaction::Ignores,
        "Service" if is_set(resource, "ensure", &["stopped", "false"]) => Reaction::Relays,
        "Package" | "Anchor" => Reaction::Relays,
        ty if REFRESHABLE.contains(&ty) || is_unseen(catalog, resource) => {
            Reaction::Refreshes(resource.reference())
        }
        _ => Reaction::Ignores,
    };
    RefreshNode { reaction, is_uncertain: resource.condition.is_some(), ..RefreshNode::default() }
}

/// Whether it is a class or a defined type of a module that is not installed.
fn is_unseen(catalog: &Catalog, resource: &Resource) -> bool {
    let name = if resource.ty == "Class" { resource.title.as_str() } else { Some(resource.ty) };
    let module = name.and_then(|it| it.split("::").next()).unwrap_or_default();
    catalog.missing_modules.iter().any(|it| it.eq_ignore_ascii_case(module))
}

fn is_set(resource: &Resource, attribute: &str, words: &[&str]) -> bool {
    resource.parameter(attribute).is_some_and(|it| words.contains(&forms::bare(it).as_str()))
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
