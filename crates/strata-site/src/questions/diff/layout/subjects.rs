//! Names a key or a resource once, and puts its changes below it.

use hashbrown::HashMap;
use strata_diagnostics::one_line;

use super::describe::is_of_member;
use super::node::{Detail, NEVER, Node, NodeKind};
use super::{Compared, LayoutOptions, Style, length};
use crate::model::diff::outline::{Item, Weight};
use crate::model::diff::{Refreshes, WHOLE_HOST};

/// A longer start of several paths gets a line of its own.
pub(super) const MAX_REPEATED: usize = 30;

/// The most changes of one key to show above its resources.
const MAX_PARTS: usize = 8;

/// A change, with the steps of its path after the key.
type Part = (Vec<String>, Node);

impl LayoutOptions<'_> {
    /// `items` are the changes of one root key. If it `has_resources`, they are one node.
    pub(super) fn key(&self, items: &[Item<'_>], has_resources: bool) -> Vec<Node> {
        let key = &items[0].change.edit.key;
        let root = if key == WHOLE_HOST { "(all keys)".to_owned() } else { one_line(key) };
        let parts = self.parts(items, |_| NodeKind::Key);
        let first = &parts[0].0;
        let shared = (0..first.len())
            .take_while(|at| parts.iter().all(|it| it.0.get(*at) == first.get(*at)))
            .count();
        let start = root.clone() + &first[..shared].concat();

        let mut nodes = Vec::new();
        if parts.len() > 1 && (has_resources || length(&start) > MAX_REPEATED && !self.is_whole()) {
            let mut parts = self.parts(items, |_| NodeKind::Attribute);
            for (steps, _) in &mut parts {
                steps.drain(..shared);
            }
            let mut node =
                self.with_attributes(Node::new(NodeKind::Key, '~', start, Detail::NONE), parts);
            if has_resources {
                let mut by_turn: Vec<_> = node.children.iter_mut().collect();
                by_turn.sort_by_key(|it| it.turn);
                for child in by_turn.into_iter().skip(MAX_PARTS) {
                    child.turn = NEVER;
                }
            }
            nodes.push(node);
        } else {
            nodes.extend(
                parts
                    .into_iter()
                    .map(|(steps, node)| Node { name: root.clone() + &steps.concat(), ..node }),
            );
        }
        for node in &mut nodes {
            node.subjects = vec![key.clone()];
            node.cause = Some(format!("{} {key}", node.sign));
            if self.compared == Compared::Stacks && key.starts_with("var.") && node.sign != '-' {
                node.weight = node.weight.min(Weight::Input);
            }
        }
        nodes
    }

    /// `items` are the changes of one resource.
    pub(super) fn resource(&self, items: &[Item<'_>]) -> Node {
        let key = &items[0].change.edit.key;
        let mut parts =
            self.parts(
                items,
                |is_whole| if is_whole { NodeKind::Resource } else { NodeKind::Attribute },
            );
        let is_head = |(_, it): &Part| {
            it.kind == NodeKind::Resource && (parts.len() == 1 || it.weight != Weight::Vague)
        };
        let head = match parts.iter().position(is_head) {
            Some(at) => parts.remove(at).1,
            None => Node::new(NodeKind::Resource, '~', String::new(), Detail::NONE),
        };
        let mut node = self.with_attributes(
            Node { name: one_line(key), subjects: vec![key.clone()], ..head },
            parts,
        );
        // The lines of a file need no label.
        if let [only] = &node.children[..]
            && matches!(&*only.name, "content" | "source")
            && only.detail == Detail::NONE
            && !only.children.is_empty()
            && !self.is_whole()
        {
            let only = node.children.remove(0);
            node.remark = only.remark;
            node.children = only.children;
        }
        node.children.extend(refreshes(items));
        node
    }

    /// `kind_of` takes whether a change is that of the whole key.
    fn parts(&self, items: &[Item<'_>], kind_of: fn(bool) -> NodeKind) -> Vec<Part> {
        let is_scalar_member = |it: &Item<'_>| {
            is_of_member(&it.change.edit)
                && it.change.edit.values().next().is_some_and(|it| it.leaves().nth(1).is_none())
        };
        let share_list = |a: &Item<'_>, b: &Item<'_>| {
            let [one, other] = [&a.change.edit, &b.change.edit];
            !self.is_whole()
                && is_scalar_member(a)
                && is_scalar_member(b)
                && one.path == other.path
                && one.doubt == other.doubt
        };
        let mut parts = Vec::new();
        for list in items.chunk_by(share_list) {
            let mut steps = self.steps(&list[0].change.edit);
            let kind = kind_of(steps.is_empty() && !is_of_member(&list[0].change.edit));
            let is_replacement = matches!(list, [lost, gained] if lost.change.edit.old.value().is_some() && gained.change.edit.new.value().is_some());
            if is_replacement {
                steps.push("[]".to_owned());
            }
            for run in
                list.chunk_by(|a, b| is_replacement || a.change.edit.kind == b.change.edit.kind)
            {
                parts.push((steps.clone(), self.describe(kind, run)));
            }
        }
        parts
    }

    fn with_attributes(&self, mut head: Node, mut parts: Vec<Part>) -> Node {
        parts.sort_by_key(|(_, it)| it.weight);
        if head.sign == '~'
            && head.detail == Detail::NONE
            && !parts.is_empty()
            && parts.iter().all(|(_, it)| it.sign == '?')
        {
            head.sign = '?';
        }
        let mut counts = HashMap::new();
        for (steps, mut node) in parts {
            head.weight = head.weight.min(node.weight);
            if !self.is_whole() {
                if head.place.is_empty() {
                    head.place = std::mem::take(&mut node.place);
                } else if head.kind == NodeKind::Resource
                    || file_of(&node).is_none_or(|it| file_of(&head) == Some(it))
                {
                    node.place.clear();
                }
            }
            // Each first step gets lines before one has many. The changes of a key are causes, so they come faster.
            let others = counts.len();
            let count = counts.entry(steps.first().cloned()).or_insert(others);
            let turn = if head.kind == NodeKind::Key { *count / 3 } else { *count };
            *count += 1;
            let sign = if node.sign == '?' && head.sign != '?' { '?' } else { ' ' };
            let name = steps.concat().trim_start_matches('.').to_owned();
            head.children.push(Node { kind: NodeKind::Attribute, sign, name, turn, ..node });
        }
        head
    }
}

pub(super) fn file_of(node: &Node) -> Option<&str> {
    match &node.place.first()?.style {
        Style::Place(location) => Some(&location.file),
        _ => None,
    }
}

fn refreshes(items: &[Item<'_>]) -> Vec<Node> {
    let mut all = Refreshes::default();
    for item in items {
        all.certain.extend(item.change.refreshes.certain.iter().cloned());
        all.possible.extend(item.change.refreshes.possible.iter().cloned());
    }
    all.possible = &all.possible - &all.certain;
    let mut nodes = Vec::new();
    for (verb, names) in all.by_verb() {
        let mut names: Vec<_> = names.iter().map(|it| one_line(it)).collect();
        // A restart matters most.
        names.sort_by_key(|it| !it.starts_with("Service["));
        nodes.push(Node::aside(Detail::list(&format!("{verb} "), names, 1)));
    }
    nodes
}
