//! Turns the sections of an outline into trees.

use std::collections::BTreeSet;
use std::path::Path;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{count, one_line};

use super::folding::{arrange, by_module, by_type, folded, grouped};
use super::node::{Detail, NEVER, Node, NodeKind, Tree};
use super::{Block, Extent, LayoutOptions, names, peers};
use crate::model::diff::outline::{Item, Section, SharedDoubt, Weight};
use crate::model::diff::{Change, Diff, Effect, Kind, Role, WHOLE_HOST};
use crate::model::records::SENSITIVE;
use crate::model::{HostId, Location};

/// If more resources follow from a key in which two hosts differ, they are only counted.
const MAX_CONSEQUENCES: usize = 3;

struct Builder<'b> {
    diff: &'b Diff,
    options: &'b LayoutOptions<'b>,
    /// For each change of a key, the hosts that earlier blocks show it for.
    shown: HashMap<*const Change, HashSet<HostId>>,
}

pub(super) fn of(diff: &Diff, options: &LayoutOptions<'_>) -> Vec<Tree> {
    let mut builder = Builder { diff, options, shown: HashMap::new() };
    if options.extent == Extent::Names && !(diff.groups.is_empty() && diff.resources.is_empty()) {
        return vec![Tree { heading: Block::default(), nodes: names::of(diff, options) }];
    }
    let mut outline = diff.outline(options.is_whole());
    // Two hosts differ in a key whatever its effect is.
    if options.is_whole() || options.are_peers || outline.sections.is_empty() {
        outline.sections.append(&mut outline.idle_keys);
    }
    let share_heading = |a: &Section<'_>, b: &Section<'_>| {
        options.pair.is_some()
            || a.remainder.is_none()
                && b.remainder.is_none()
                && a.hosts == b.hosts
                && a.outlook.remark() == b.outlook.remark()
    };
    let mut trees: Vec<_> =
        outline.sections.chunk_by(share_heading).map(|it| builder.tree(it)).collect();
    if options.are_peers
        && let Some(tree) = trees.pop()
    {
        trees = peers::with_inputs_first(tree.nodes, diff, options);
    }
    trees.retain(|it| !it.nodes.is_empty());
    trees
}

impl Builder<'_> {
    fn tree(&mut self, sections: &[Section<'_>]) -> Tree {
        let options = self.options;
        let hosts = &sections[0].hosts;
        let entries = sections.iter().flat_map(|it| &it.entries);
        let mut items: Vec<_> =
            entries.flat_map(|it| it.keys.iter().chain(&it.resources)).copied().collect();
        let mut seen = HashSet::new();
        items.retain(|it| {
            (options.is_wanted)(it.change) && seen.insert(std::ptr::from_ref(it.change))
        });
        if !options.is_whole() {
            drop_repeated_parameters(&mut items);
        }
        let assumptions: BTreeSet<_> = items.iter().flat_map(|it| &it.change.assumes).collect();

        let indirect = items.extract_if(.., |it| it.change.is_indirect && !options.is_whole());
        let indirect: BTreeSet<_> = indirect.map(|it| it.change.edit.key.as_str()).collect();

        let mut nodes = Vec::new();
        let by_cause = grouped(items, |it| {
            let edit = &it.change.edit;
            if options.is_resource(edit) { edit.cause.as_ref() } else { Some(&edit.key) }
        });
        for (cause, items) in by_cause {
            let (resources, mut keys): (Vec<_>, Vec<_>) =
                items.into_iter().partition(|it| options.is_resource(&it.change.edit));
            if !options.is_whole() {
                self.drop_shown(&mut keys, hosts);
            }
            let resources = self.resources(resources, hosts);
            match cause {
                Some(key) => nodes.extend(self.cause(key, &keys, resources)),
                None => nodes.extend(resources),
            }
        }
        arrange(&mut nodes);
        nodes.extend(sections.iter().flat_map(|it| &it.doubts).map(|it| self.shared_doubt(it)));
        if !indirect.is_empty() {
            let detail = Detail::list("through other unknown values: ", by_type(indirect), 1);
            nodes.push(Node::new(NodeKind::Statement, '?', String::new(), detail));
        }
        if options.is_whole() && !assumptions.is_empty() {
            nodes.push(Node::aside(Detail::list(
                "assumes ",
                assumptions.iter().map(|it| one_line(&it.to_string())).collect(),
                1,
            )));
        }
        Tree { heading: self.heading(&sections[0]), nodes }
    }

    /// Drops the changes of a key that the same hosts have in an earlier block, unless it has no others.
    fn drop_shown(&mut self, changes: &mut Vec<Item<'_>>, hosts: &[HostId]) {
        let mut new = Vec::new();
        for item in &*changes {
            let shown = self.shown.entry(std::ptr::from_ref(item.change)).or_default();
            let before = shown.len();
            shown.extend(hosts);
            if shown.len() > before {
                new.push(*item);
            }
        }
        if !new.is_empty() {
            *changes = new;
        }
    }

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
        let subject = section.remainder.map(|it| one_line(&it.subject)).unwrap_or_default();
        Block { title, subject, hosts: section.hosts.to_vec(), lines: Vec::new() }
    }

    /// `changes` is empty if the hosts differ in them. Other blocks have them then.
    fn cause(&self, key: &str, changes: &[Item<'_>], mut resources: Vec<Node>) -> Vec<Node> {
        let mut nodes = if changes.is_empty() {
            vec![Node {
                subjects: vec![key.to_owned()],
                ..Node::new(NodeKind::Key, '~', one_line(key), Detail::NONE)
            }]
        } else {
            self.options.key(changes, !resources.is_empty())
        };
        if let [only] = changes
            && nodes[0].remark.is_empty()
        {
            nodes[0].remark = one_line(&self.caveat(only.change).unwrap_or_default());
        }
        arrange(&mut resources);
        if self.options.are_peers && resources.len() > MAX_CONSEQUENCES {
            for node in &mut resources {
                node.turn = NEVER;
            }
        }
        nodes[0].children.extend(resources);
        nodes
    }

    /// Says why a key that comes or goes may change less than it seems to.
    fn caveat(&self, change: &Change) -> Option<String> {
        let edit = Some(&change.edit).filter(|it| it.is_one_sided())?;
        let is_new = edit.kind == Kind::Added;
        if let Some([from, to]) = self.diff.moved_keys.get(&edit.key) {
            return Some(if is_new {
                format!("(moved here from {from}, so real hosts may have it already)")
            } else {
                format!("(moved to {to}, so real hosts may keep it)")
            });
        }
        let is_in_code =
            |it: &Location| Path::new(&it.file).extension().is_some_and(|it| it == "tf");
        let is_default =
            edit.key.starts_with("var.") && change.new_locations.iter().any(is_in_code);
        (is_default && self.diff.destroyed() > 0)
            .then(|| "(its default; if you set another value, the result may differ)".to_owned())
    }

    fn resources(&self, mut items: Vec<Item<'_>>, hosts: &[HostId]) -> Vec<Node> {
        let options = self.options;
        let mut statements = Vec::new();
        for item in items.extract_if(.., |it| it.change.edit.key == WHOLE_HOST) {
            statements.push(self.statement(item, hosts));
        }

        if !options.is_whole() {
            statements.extend(self.recoveries(&mut items));
        }

        let mut nodes = Vec::new();
        // Hidden titles all look the same, so a resource that comes or goes is alone.
        let by_resource = grouped(items, |it| {
            let edit = &it.change.edit;
            (
                &edit.key,
                (edit.is_one_sided() && edit.key.contains(SENSITIVE))
                    .then_some(std::ptr::from_ref(edit)),
            )
        });
        for (_, items) in by_resource {
            let mut node = options.resource(&items);
            let change = items[0].change;
            node.cause = items.iter().find_map(|it| self.changed_file(it.change));
            if change.effect != Effect::Direct
                && change.edit.parameter_key().is_some()
                && change.edit.cause.is_none()
                && !change.edit.is_vague()
                && !options.are_peers
            {
                node.weight = Weight::Input;
                node.cause = Some(node.name.clone());
            }
            nodes.push(node);
        }
        if !options.is_whole() {
            nodes = by_module(folded(nodes, options.columns));
        }
        nodes.extend(statements);
        nodes
    }

    /// Takes the resources that no longer have the same error, and returns one node for them all.
    fn recoveries(&self, items: &mut Vec<Item<'_>>) -> Vec<Node> {
        let recovered: Vec<_> =
            items.extract_if(.., |it| it.change.edit.kind == Kind::Recovers).collect();
        let mut nodes = Vec::new();
        for (_, alike) in grouped(recovered, |it| it.change.edit.old.error().map(|it| &it.message))
        {
            if alike.len() == 1 {
                items.extend(alike);
                continue;
            }
            let mut node = self.options.describe(NodeKind::Statement, &alike[..1]);
            let names = by_type(alike.iter().map(|it| it.change.edit.key.as_str()));
            node.children.push(Node::aside(Detail::list("in ", names, 1)));
            nodes.push(node);
        }
        nodes
    }

    /// Finds the changed file in which a change is written.
    fn changed_file(&self, change: &Change) -> Option<String> {
        let mut files = change
            .templates
            .iter()
            .chain(change.new_locations.iter().chain(&change.old_locations).map(|it| &it.file));
        // A location starts at the working directory.
        let is_changed = |file: &&String| {
            self.diff.changed_files.iter().any(|it| it.ends_with(file.trim_start_matches("../")))
        };
        files.find(is_changed).cloned()
    }

    /// Describes the change of a whole host.
    fn statement(&self, item: Item<'_>, hosts: &[HostId]) -> Node {
        let edit = &item.change.edit;
        let mut node = self.options.describe(NodeKind::Statement, &[item]);
        if !edit.is_of_presence() {
            return node;
        }
        let mut words = match edit.kind {
            Kind::Added => format!("new {}", self.diff.noun()),
            _ if self.options.has_plans() => {
                "the stack is gone, and nothing destroys its resources".to_owned()
            }
            _ => format!("retired {}", self.diff.noun()),
        };
        let leaves = edit.declared.attributes.iter().flat_map(strata_value::Value::leaves);
        let classes: Vec<_> = leaves.filter_map(|(_, it)| it.as_str().map(str::to_owned)).collect();
        if !classes.is_empty() {
            words = format!("{words} with {}", strata_diagnostics::first_of(&classes));
        }
        let groups = self
            .diff
            .resources
            .iter()
            .filter(|it| hosts.iter().any(|host| it.hosts.binary_search(host).is_ok()));
        let changes = groups
            .flat_map(|it| &it.changes)
            .filter(|it| it.effect == Effect::Direct && it.edit.role == Role::Own);
        let absent: BTreeSet<_> =
            changes.clone().filter(|it| it.edit.makes_absent()).map(|it| &it.edit.key).collect();
        if !absent.is_empty() {
            words = format!("{words} ({} absent)", absent.len());
        }
        let names: BTreeSet<_> =
            changes.map(|it| it.edit.key.as_str()).filter(|it| *it != WHOLE_HOST).collect();
        node.detail = if names.is_empty() {
            Detail::words(&words)
        } else {
            Detail::list(&format!("{words}: "), by_type(names), 1)
        };
        node
    }

    fn shared_doubt(&self, doubt: &SharedDoubt<'_>) -> Node {
        let mut parts = vec![doubt.subjects(self.options.columns * 3 / 5), doubt.explanation()];
        parts.retain(|it| !it.is_empty());
        let mut node =
            Node::new(NodeKind::Statement, '?', String::new(), Detail::words(&parts.join(": ")));
        node.place = doubt.vague.first().map(|it| self.options.place(it)).unwrap_or_default();
        // Listed changes may have their reason here, so a cut keeps at least one.
        node.cause = Some(String::new());
        node
    }
}

/// Drops the class parameters whose values something else shows.
fn drop_repeated_parameters(items: &mut Vec<Item<'_>>) {
    let direct = items.iter().map(|it| it.change).filter(|it| it.effect == Effect::Direct);
    let shown: HashSet<_> = direct.map(|it| (&it.edit.old, &it.edit.new)).collect();
    items.retain(|Item { change, .. }| {
        change.effect == Effect::Direct || !shown.contains(&(&change.edit.old, &change.edit.new))
    });
}
