//! Names a key or a resource once, and puts its changes below it.

use hashbrown::HashMap;
use strata_diagnostics::one_line;

use super::describe::is_of_member;
use super::node::{Detail, NEVER, Node, NodeKind};
use super::shorten::shared_length;
use super::{LayoutOptions, Style, length};
use crate::model::State;
use crate::model::diff::outline::{Item, Weight};
use crate::model::diff::{Kind, Refreshes, WHOLE_HOST};

/// A longer start of several paths gets a line of its own.
pub(super) const MAX_REPEATED: usize = 30;

/// The most changes of one key to show above its resources.
const MAX_PARTS: usize = 8;

/// The members of a longer change of a list are not paired, which would take quadratic time.
const MAX_PAIRED: usize = 40;

/// A change within a key or a resource.
struct Part {
    /// Those of its path after the key.
    steps: Vec<String>,
    node: Node,
    /// Whether a list gains it.
    is_gain: bool,
}

impl LayoutOptions<'_> {
    /// `items` are the changes of one root key. If it `has_resources`, they are one node.
    pub(super) fn key(&self, items: &[Item<'_>], has_resources: bool) -> Vec<Node> {
        let key = &items[0].change.edit.key;
        let root = if key == WHOLE_HOST { "(all keys)".to_owned() } else { one_line(key) };
        let parts = self.parts(items, |_| NodeKind::Key);
        let first = &parts[0].steps;
        let shared = (0..first.len())
            .take_while(|at| parts.iter().all(|it| it.steps.get(*at) == first.get(*at)))
            .count();
        let start = root.clone() + &first[..shared].concat();

        let mut nodes = Vec::new();
        if parts.len() > 1 && (has_resources || length(&start) > MAX_REPEATED && !self.is_whole()) {
            let mut parts = self.parts(items, |_| NodeKind::Attribute);
            for part in &mut parts {
                part.steps.drain(..shared);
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
            for Part { steps, node, .. } in parts {
                nodes.push(Node { name: root.clone() + &steps.concat(), ..node });
            }
        }
        for node in &mut nodes {
            node.subjects = vec![key.clone()];
            node.cause = Some(format!("{} {key}", node.sign));
            if self.has_plans() && key.starts_with("var.") && node.sign != '-' {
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
        let is_head = |Part { node: it, .. }: &Part| {
            it.kind == NodeKind::Resource && (parts.len() == 1 || it.weight != Weight::Vague)
        };
        let head = match parts.iter().position(is_head) {
            Some(at) => parts.remove(at).node,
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
            let steps = self.steps(&list[0].change.edit);
            let kind = kind_of(steps.is_empty() && !is_of_member(&list[0].change.edit));
            let mut rest = list.to_vec();
            for pair in self.take_replacements(&mut rest) {
                let steps = [&steps[..], &["[]".to_owned()]].concat();
                parts.push(Part { steps, node: self.describe(kind, &pair), is_gain: false });
            }
            for run in rest.chunk_by(|a, b| a.change.edit.kind == b.change.edit.kind) {
                let is_gain = run[0].change.edit.kind == Kind::MemberAdded;
                parts.push(Part { steps: steps.clone(), node: self.describe(kind, run), is_gain });
            }
        }
        parts
    }

    /// Pairs lost and gained members of a list: the only two, or else long ones that differ little.
    fn take_replacements<'d>(&self, members: &mut Vec<Item<'d>>) -> Vec<[Item<'d>; 2]> {
        // A member may be a map of one entry, whose key says nothing about likeness.
        let leaf = |state: &State| Some(self.text(state.value()?.leaves().next()?.1));
        let old_text = |it: &Item<'_>| leaf(&it.change.edit.old);
        let new_text = |it: &Item<'_>| leaf(&it.change.edit.new);
        if let [lost, gained] = members[..]
            && old_text(&lost).and(new_text(&gained)).is_some()
        {
            members.clear();
            return vec![[lost, gained]];
        }
        let mut pairs = Vec::new();
        if members.len() > MAX_PAIRED {
            return pairs;
        }
        // The lost members come first. Going backwards keeps the positions of those that are left.
        for from in (0..members.len()).rev() {
            let Some(old) = old_text(&members[from]).filter(|it| length(it) > MAX_REPEATED) else {
                continue;
            };
            let gained = (from + 1..members.len())
                .filter_map(|to| Some((shared_length(&old, &new_text(&members[to])?), to)));
            if let Some((_, to)) = gained.filter(|(shared, _)| 2 * shared > length(&old)).max() {
                let gained = members.remove(to);
                pairs.insert(0, [members.remove(from), gained]);
            }
        }
        pairs
    }

    fn with_attributes(&self, mut head: Node, mut parts: Vec<Part>) -> Node {
        parts.sort_by_key(|it| it.node.weight);
        if head.sign == '~'
            && head.detail == Detail::NONE
            && !parts.is_empty()
            && parts.iter().all(|it| it.node.sign == '?')
        {
            head.sign = '?';
        }
        let mut counts = HashMap::new();
        for Part { steps, mut node, is_gain } in parts {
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
            // Gains have their own count, so that a cut does not show only what a list loses.
            let others = counts.len();
            let count = &mut counts.entry(steps.first().cloned()).or_insert([others; 2])
                [usize::from(is_gain)];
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
