//! Turns the sections of an outline into trees, one for each block of the output.
//!
//! A section has the changes that reach the same hosts. Its tree has a node for each changed key, with the resources
//! that change because of that key below it. A resource that follows from no key is at the top level.
//! A *remainder* is a section with changes that belong to no compared host, such as code that no sample runs.

use std::collections::BTreeSet;
use std::path::Path;
use std::ptr;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{count, one_line};
use strata_files::OldAndNew;

use super::folding::{fold_alike, fold_among, gets_secret, nest_in_modules};
use super::grouping::{count_by_type, group_by};
use super::node::{ALWAYS_CUT, Detail, Node, NodeKind, Tree};
use super::order::{put_keys_first, sort_and_rank};
use super::sign::Sign;
use super::{Block, Compared, Extent, LayoutOptions, names, peers, statements};
use crate::diff::outline::{Item, Section, Weight};
use crate::diff::{Change, Diff, DoubtSource, Edit, Effect, Kind, WHOLE_HOST};
use crate::model::records::SENSITIVE;
use crate::model::{HostId, Location};

/// The most resources to show below a key in which two hosts differ. More are only counted.
const MAX_CONSEQUENCES: usize = 3;

/// The most inputs of a new stack that get a line each.
const MAX_NEW_INPUTS: usize = 6;

struct TreeBuilder<'b> {
    diff: &'b Diff,
    options: &'b LayoutOptions<'b>,
    /// For each change of a key, the hosts that earlier blocks show it for.
    shown_for_hosts: HashMap<*const Change, HashSet<HostId>>,
}

/// Identifies the resource that a change belongs to.
#[derive(Clone, PartialEq, Eq, Hash)]
struct ResourceId<'d> {
    key: &'d str,
    /// Tells apart the resources that come or go with a secret title, since hidden titles all look the same.
    hidden_edit: Option<*const Edit>,
}

/// Builds the trees of a diff, the worst first.
pub(super) fn build_trees(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Tree> {
    let has_changes = !diff.groups.is_empty() || !diff.resources.is_empty();
    if options.extent == Extent::Names && has_changes {
        return vec![Tree { heading: Block::default(), nodes: names::name_nodes(diff, options) }];
    }
    let mut outline = diff.outline(options.is_whole());
    // Usually only a note names the keys that change no resource. Between two hosts, they are differences too.
    if options.is_whole() || options.are_peers || outline.sections.is_empty() {
        outline.sections.append(&mut outline.idle_keys);
    }

    let mut builder = TreeBuilder { diff, options, shown_for_hosts: HashMap::new() };
    let mut trees = Vec::new();
    for sections in outline.sections.chunk_by(|one, next| share_block(one, next, options)) {
        trees.push(builder.tree(sections));
    }
    if options.are_peers
        && let Some(tree) = trees.pop()
    {
        trees = peers::with_inputs_first(tree.nodes, diff, options);
    }
    trees.retain(|tree| !tree.nodes.is_empty());
    trees
}

/// Whether two adjacent sections would have the same heading.
fn share_block(one: &Section<'_>, next: &Section<'_>, options: &LayoutOptions<'_>) -> bool {
    // The diff of one pair has no headings.
    if options.pair.is_some() {
        return true;
    }
    one.remainder.is_none()
        && next.remainder.is_none()
        && one.hosts == next.hosts
        && one.outlook.remark() == next.outlook.remark()
}

impl TreeBuilder<'_> {
    /// Builds the tree of one or more sections that share a block.
    fn tree(&mut self, sections: &[Section<'_>]) -> Tree {
        let first_section = &sections[0];
        let mut items = self.wanted_items(sections);
        let closing_node = if self.options.is_whole() {
            list_assumptions(&items)
        } else {
            drop_repeated_parameters(&mut items);
            take_indirect_doubts(&mut items)
        };

        let inputs_node = self.take_inputs_of_new_stack(&mut items, &first_section.hosts);
        let mut nodes = self.change_nodes(items, &first_section.hosts);
        sort_and_rank(&mut nodes);
        // In any site but Terraform, the keys go first. In a stack, what is destroyed matters more than any variable.
        if self.options.compared == Compared::Sites {
            put_keys_first(&mut nodes);
        }
        nodes.extend(inputs_node);
        for section in sections {
            for doubt in &section.doubts {
                nodes.push(statements::shared_doubt(doubt, self.options));
            }
        }
        nodes.extend(closing_node);
        Tree { heading: self.heading(first_section), nodes }
    }

    /// Removes the variables of a new stack if they are many, and returns one node that lists them.
    fn take_inputs_of_new_stack(
        &self,
        items: &mut Vec<Item<'_>>,
        hosts: &[HostId],
    ) -> Option<Node> {
        let is_new_variable = |item: &Item<'_>| {
            let edit = &item.change.edit;
            edit.key.starts_with("var.") && edit.is_one_sided() && edit.new.value().is_some()
        };
        let are_many = items.iter().filter(|item| is_new_variable(item)).count() > MAX_NEW_INPUTS;
        if !are_many || self.options.is_whole() || !self.diff.are_new(hosts) {
            return None;
        }
        let variables: Vec<_> = items.extract_if(.., |item| is_new_variable(item)).collect();
        Some(statements::inputs_of_new_stack(variables, self.options))
    }

    /// Lists the changes of some sections that the options select, each change once.
    fn wanted_items<'d>(&self, sections: &[Section<'d>]) -> Vec<Item<'d>> {
        let mut items = Vec::new();
        let mut seen = HashSet::new();
        for entry in sections.iter().flat_map(|section| &section.entries) {
            for item in entry.keys.iter().chain(&entry.resources) {
                if (self.options.is_wanted)(item.change) && seen.insert(ptr::from_ref(item.change))
                {
                    items.push(*item);
                }
            }
        }
        items
    }

    /// Builds the nodes of some changes, with each resource below the key that causes its change.
    fn change_nodes(&mut self, items: Vec<Item<'_>>, hosts: &[HostId]) -> Vec<Node> {
        let options = self.options;
        let mut nodes = Vec::new();
        let mut hidden_variables = HashSet::new();
        for (root_key, items) in group_by(items, |item| causing_key(&item.change.edit, options)) {
            let (resource_items, mut key_items): (Vec<_>, Vec<_>) =
                items.into_iter().partition(|item| options.is_resource(&item.change.edit));
            if !options.is_whole() {
                self.drop_already_shown(&mut key_items, hosts);
            }
            let resources = self.resource_nodes(resource_items, hosts);
            let Some(key) = root_key else {
                nodes.extend(resources);
                continue;
            };
            if resources.is_empty() && key_items.iter().all(is_hidden_variable) {
                hidden_variables.insert(key);
            }
            nodes.extend(self.key_with_resources(key, &key_items, resources));
        }
        if options.is_whole() || !options.has_plans() || hidden_variables.is_empty() {
            return nodes;
        }
        fold_among(nodes, |node| hidden_variables.contains(&*node.name), options.columns)
    }

    /// Drops the changes of a key that an earlier block shows for the same hosts. If none would be left, all stay.
    fn drop_already_shown(&mut self, key_items: &mut Vec<Item<'_>>, hosts: &[HostId]) {
        let mut unshown = Vec::new();
        for item in &*key_items {
            let shown_for = self.shown_for_hosts.entry(ptr::from_ref(item.change)).or_default();
            let count_before = shown_for.len();
            shown_for.extend(hosts);
            if shown_for.len() > count_before {
                unshown.push(*item);
            }
        }
        if !unshown.is_empty() {
            *key_items = unshown;
        }
    }

    /// Returns the block of a section, without its lines.
    fn heading(&self, section: &Section<'_>) -> Block {
        if self.options.pair.is_some() {
            return Block::default();
        }
        let hosts = count(section.hosts.len(), self.diff.noun());
        let title = match (section.remainder, section.outlook.remark()) {
            (Some(remainder), _) if section.hosts.is_empty() => one_line(remainder.title()),
            (Some(remainder), _) => format!("{}, read by {hosts}", remainder.title()),
            (None, Some(remark)) => format!("{hosts} {remark}"),
            (None, None) => hosts,
        };
        let subject = section.remainder.map_or_default(|remainder| one_line(&remainder.subject));
        Block { title, subject, hosts: section.hosts.to_vec(), lines: Vec::new() }
    }

    /// Builds the nodes of a root key, and puts the resources that follow from it below the first.
    ///
    /// `key_items` is empty if the key changes differently for the hosts of this block. Other
    /// blocks show its values then.
    fn key_with_resources(
        &self,
        key: &str,
        key_items: &[Item<'_>],
        mut resources: Vec<Node>,
    ) -> Vec<Node> {
        let mut nodes = if key_items.is_empty() {
            let name_only = Node::parent(NodeKind::Key, one_line(key));
            vec![Node { subjects: vec![key.to_owned()], ..name_only }]
        } else {
            let has_resources = !resources.is_empty();
            self.options.key_nodes(key_items, has_resources)
        };
        let key_node = &mut nodes[0];
        if let [only] = key_items
            && key_node.remark.is_empty()
        {
            key_node.remark = one_line(&self.caveat(only.change).unwrap_or_default());
        }
        sort_and_rank(&mut resources);
        if self.options.are_peers && resources.len() > MAX_CONSEQUENCES {
            for resource in &mut resources {
                resource.cut_rank = ALWAYS_CUT;
            }
        }
        key_node.children.extend(resources);
        nodes
    }

    /// Says why a key that comes or goes may change less than it seems to.
    fn caveat(&self, change: &Change) -> Option<String> {
        let edit = &change.edit;
        if !edit.is_one_sided() {
            return None;
        }
        if let Some(OldAndNew { old: from, new: to }) = self.diff.moved_keys.get(&edit.key) {
            return Some(if edit.kind == Kind::Added {
                format!("(moved here from {from}, so real hosts may have it already)")
            } else {
                format!("(moved to {to}, so real hosts may keep it)")
            });
        }
        let is_default =
            edit.key.starts_with("var.") && change.new_locations.iter().any(is_in_terraform_code);
        if is_default && self.diff.destroyed() > 0 {
            return Some(
                "(its default; if you set another value, the result may differ)".to_owned(),
            );
        }
        None
    }

    /// Builds the nodes of changed resources, followed by the statements about whole hosts.
    fn resource_nodes(&self, mut items: Vec<Item<'_>>, hosts: &[HostId]) -> Vec<Node> {
        let options = self.options;
        let mut statement_nodes = Vec::new();
        for item in items.extract_if(.., |item| item.change.edit.key == WHOLE_HOST) {
            statement_nodes.push(statements::host_change(item, hosts, self.diff, options));
        }
        if !options.is_whole() {
            statement_nodes.extend(statements::take_shared_recoveries(&mut items, options));
        }

        let mut nodes = Vec::new();
        for (_, items) in group_by(items, |item| ResourceId::of(&item.change.edit)) {
            nodes.push(self.resource_with_cause(&items));
        }
        if !options.is_whole() {
            nodes = nest_in_modules(fold_alike(nodes, options.columns));
        }
        nodes.extend(statement_nodes);
        nodes
    }

    /// Builds the node of one resource from its changes, and labels it with their cause.
    fn resource_with_cause(&self, items: &[Item<'_>]) -> Node {
        let mut node = self.options.resource_node(items);
        node.cause = items.iter().find_map(|item| self.changed_file(item.change));
        if is_input_parameter(items[0].change) && !self.options.are_peers {
            node.weight = Weight::Input;
            node.cause = Some(node.name.clone());
        }
        node
    }

    /// Finds the changed file in which a change is written.
    fn changed_file(&self, change: &Change) -> Option<String> {
        let locations = change.new_locations.iter().chain(&change.old_locations);
        let location_files = locations.map(|location| &location.file);
        for file in change.templates.iter().chain(location_files) {
            // A location starts at the working directory, but a changed file at the top of the repository. So compare their ends.
            let path_end = file.trim_start_matches("../");
            if self.diff.changed_files.iter().any(|changed| changed.ends_with(path_end)) {
                return Some(file.clone());
            }
        }
        None
    }
}

impl<'d> ResourceId<'d> {
    fn of(edit: &'d Edit) -> Self {
        let is_hidden = edit.is_one_sided() && edit.key.contains(SENSITIVE);
        Self { key: &edit.key, hidden_edit: is_hidden.then_some(ptr::from_ref(edit)) }
    }
}

/// Returns the root key that an edit is listed under: the cause of a resource, or else its own key.
fn causing_key<'d>(edit: &'d Edit, options: &LayoutOptions<'_>) -> Option<&'d str> {
    if options.is_resource(edit) { edit.cause.as_deref() } else { Some(&edit.key) }
}

/// Whether a class parameter changes without a changed key behind it. Like a key, it explains other changes.
fn is_input_parameter(change: &Change) -> bool {
    let edit = &change.edit;
    change.effect != Effect::Direct
        && edit.parameter_key().is_some()
        && edit.cause.is_none()
        && !edit.is_vague()
}

fn is_in_terraform_code(location: &Location) -> bool {
    Path::new(&location.file).extension().is_some_and(|extension| extension == "tf")
}

/// Drops each class parameter whose old and new value another change already shows.
fn drop_repeated_parameters(items: &mut Vec<Item<'_>>) {
    // Every change but that of a class parameter has a direct effect.
    let mut shown_values = HashSet::new();
    for item in &*items {
        let change = item.change;
        if change.effect == Effect::Direct {
            shown_values.insert((&change.edit.old, &change.edit.new));
        }
    }
    items.retain(|Item { change, .. }| {
        change.effect == Effect::Direct
            || !shown_values.contains(&(&change.edit.old, &change.edit.new))
    });
}

/// Removes the doubts that only follow from other doubts, and returns one node that counts them.
fn take_indirect_doubts(items: &mut Vec<Item<'_>>) -> Option<Node> {
    let mut keys = BTreeSet::new();
    for item in
        items.extract_if(.., |item| item.change.doubt_details.source == DoubtSource::OtherDoubt)
    {
        keys.insert(item.change.edit.key.as_str());
    }
    if keys.is_empty() {
        return None;
    }
    let detail = Detail::list("through other unknown values: ", count_by_type(keys));
    Some(Node::unnamed(NodeKind::Statement, Sign::Doubtful, detail))
}

/// Returns a node that lists the assumptions behind some changes, if they have any.
fn list_assumptions(items: &[Item<'_>]) -> Option<Node> {
    let assumptions: BTreeSet<_> = items.iter().flat_map(|item| &item.change.assumes).collect();
    if assumptions.is_empty() {
        return None;
    }
    let texts = assumptions.iter().map(|assumption| one_line(&assumption.to_string())).collect();
    Some(Node::aside(Detail::list("assumes ", texts)))
}

/// Whether a whole variable of a stack gets a secret value.
fn is_hidden_variable(item: &Item<'_>) -> bool {
    let edit = &item.change.edit;
    edit.path == edit.key && edit.key.starts_with("var.") && gets_secret(item)
}
