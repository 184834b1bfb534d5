//! Finds the words for one change.

use strata_diagnostics::one_line;

use super::node::{Detail, NEVER, Node, NodeKind};
use super::{Compared, LayoutOptions};
use crate::model::State;
use crate::model::diff::declared::Declared;
use crate::model::diff::outline::{Item, Weight};
use crate::model::diff::subject::type_of;
use crate::model::diff::{Change, Edit, Excerpt, Kind, ResourceFate};
use crate::model::records::SENSITIVE;

/// Its sign is `~`, because `-` reads as a removal.
pub(super) const UNMANAGED: &str = "no longer managed";

/// About the most changed lines of one text to show for each side.
const MAX_ROWS: usize = 16;

/// The most lines with only a secret or opaque change to show beside others.
const MAX_INVISIBLE: usize = 3;

impl LayoutOptions<'_> {
    /// Returns a node without a name. `run` is one change, or members of one list.
    pub(super) fn describe(&self, kind: NodeKind, run: &[Item<'_>]) -> Node {
        let item = run[run.len() - 1];
        let change = item.change;
        let edit = &change.edit;
        let detail = if is_of_member(edit) { self.members(run) } else { self.detail(kind, change) };
        let mut node = Node::new(kind, self.sign(change), String::new(), detail);
        node.weight = Weight::as_resource(change, self.is_resource(edit));
        if self.are_peers && matches!(node.weight, Weight::Removal | Weight::Unmanaged) {
            node.weight = Weight::Change;
        }
        node.place = self.place(change);
        node.remark = one_line(&item.doubt().unwrap_or_default());
        node.children = self.rows(edit);
        if let Some(hint) = edit.new.error().and_then(|it| it.hint.as_ref()) {
            node.children.push(Node::aside(Detail::words(&format!("help: {hint}"))));
        }
        if self.is_whole() {
            if let Some(error) = edit.old.error().filter(|_| edit.kind != Kind::StillFails) {
                let help = error.hint.as_ref().map(|it| format!("; {it}")).unwrap_or_default();
                node.children
                    .push(Node::aside(Detail::words(&format!("was {}{help}", failure(&edit.old)))));
            }
            if let Some(old) = edit.old.value().filter(|_| {
                edit.kind == Kind::Fails || kind == NodeKind::Resource && edit.drops_resource()
            }) {
                node.children.push(Node::aside(self.value("was ", old, "")));
            }
        }
        node
    }

    fn sign(&self, Change { edit, may_break, .. }: &Change) -> char {
        match edit.kind {
            _ if *may_break => '!',
            _ if edit.doubt.is_some() => '?',
            Kind::Removed
                if self.unmanages(edit)
                    || edit.fate.as_ref().is_some_and(|it| *it != ResourceFate::Destroyed) =>
            {
                '~'
            }
            kind => sign_of(kind),
        }
    }

    fn members(&self, run: &[Item<'_>]) -> Detail {
        let members: Vec<_> = run.iter().flat_map(|it| it.change.edit.values()).collect();
        let kind = run[0].change.edit.kind;
        let verb = if kind == Kind::MemberAdded { "gains " } else { "loses " };
        match members[..] {
            [] => Detail::words(&format!("{verb}members that differ by host")),
            [only] if only.depth() > 0 => self.value(verb, only, ""),
            [old, new] if run[1].change.edit.kind != kind => {
                Detail::Pair([self.text(old), self.text(new)])
            }
            _ => Detail::list(verb, members.iter().map(|it| self.word(it)).collect(), 2),
        }
    }

    fn detail(&self, kind: NodeKind, change: &Change) -> Detail {
        let edit = &change.edit;
        if kind == NodeKind::Resource
            && let Some(detail) = self.of_whole_resource(edit)
        {
            return detail;
        }
        // A key has a sign for that.
        let says_unset = kind == NodeKind::Attribute || edit.doubt.is_some();
        let text = |value| {
            if edit.attribute() == Some("ensure") { self.word(value) } else { self.text(value) }
        };
        match (edit.kind, edit.old.value(), edit.new.value()) {
            (Kind::Fails, ..) => match edit.new.error() {
                Some(error) if edit.is_of_resource() && !self.is_whole() => {
                    Detail::words(&format!("starts failing: {}", error.message))
                }
                _ if edit.is_of_resource() => {
                    Detail::words(&format!("starts failing: {}", failure(&edit.new)))
                }
                _ => Detail::words(&failure(&edit.new)),
            },
            (Kind::StillFails, ..) => {
                Detail::words(&format!("on both sides: {}", failure(&edit.new)))
            }
            (Kind::Recovers, _, Some(new)) => self.value("no longer fails → ", new, ""),
            (Kind::Recovers, ..) if edit.is_of_resource() => Detail::words("stops failing"),
            (Kind::Recovers, ..) => Detail::words("no longer fails"),
            (Kind::Reordered, ..) => Detail::words("order changed"),
            (_, Some(old), Some(_)) if !old.marks().is_empty() => match edit.doubt {
                Some(_) => Detail::words(SENSITIVE),
                None => Detail::words(&format!("{SENSITIVE} changed")),
            },
            (Kind::Added, ..) if edit.has_lines() && says_unset => Detail::words("new"),
            (Kind::Removed, ..) if edit.has_lines() && says_unset => Detail::words("no longer set"),
            (_, None, None) if edit.has_lines() => Detail::words("differs by host; on the first"),
            _ if edit.has_lines() => Detail::NONE,
            (_, Some(old), Some(new)) if text(old) == text(new) => self.value("", new, " changed"),
            (_, Some(old), Some(new)) => Detail::Pair([text(old), text(new)]),
            (_, None, Some(new)) if says_unset && new.depth() == 0 => {
                Detail::Pair(["unset".to_owned(), text(new)])
            }
            (_, Some(old), None) if says_unset && old.depth() == 0 => {
                Detail::Pair([text(old), "unset".to_owned()])
            }
            (_, None, Some(new)) => self.value(if says_unset { "unset → " } else { "" }, new, ""),
            (_, Some(old), None) => self.value("", old, if says_unset { " → unset" } else { "" }),
            _ if edit.doubt.is_some() || edit.is_one_sided() => Detail::NONE,
            _ if change.is_per_host => Detail::words("differs by host"),
            _ => Detail::words("changed"),
        }
    }

    /// Says what happens to a resource that comes, goes or moves.
    fn of_whole_resource(&self, edit: &Edit) -> Option<Detail> {
        let words = match (&edit.fate, edit.kind) {
            (Some(ResourceFate::MovedFrom(address)), _) => &format!("moved from {address}"),
            (Some(ResourceFate::MovedTo(address)), _) => &format!("moved to {address}"),
            (Some(ResourceFate::Forgotten), _) => UNMANAGED,
            (Some(ResourceFate::Destroyed), _) => "DESTROYED",
            _ if type_of(&edit.key) == "output" => return None,
            (_, Kind::Added) => return Some(self.of_new_resource(edit)),
            (_, Kind::Removed) if self.unmanages(edit) => UNMANAGED,
            (_, Kind::Removed) if edit.doubt.is_some() && self.are_peers => "only in the first",
            (_, Kind::Removed) if edit.doubt.is_some() => "gone",
            (_, Kind::Removed) => {
                let entries = edit.old.value().map(|it| self.entries("", it));
                return Some(Detail::list("", entries.unwrap_or_default(), 1));
            }
            _ => return None,
        };
        Some(Detail::words(words))
    }

    fn of_new_resource(&self, edit: &Edit) -> Detail {
        let attributes = edit.declared.map().or_else(|| edit.new.value()?.as_map());
        let mut detail = match (edit.new.value(), attributes) {
            (Some(value), _) if self.compared == Compared::Stacks => {
                Detail::list("", self.entries("", value), 2)
            }
            (_, Some(map)) if !edit.declared.is_absent || Declared::new(map.clone()).is_absent => {
                self.gist(map, edit.makes_absent())
            }
            // The hosts differ in the word, or a secret hides the attributes.
            _ if edit.declared.is_absent => Detail::list("", vec!["ensure: absent".to_owned()], 1),
            _ => Detail::list("", Vec::new(), 1),
        };
        if let Detail::List { items, .. } = &mut detail {
            if edit.fate.is_some() {
                items.insert(0, "imported".to_owned());
            } else if edit.doubt.is_some() {
                items.insert(
                    0,
                    if self.are_peers { "only in the second" } else { "new" }.to_owned(),
                );
            }
        }
        detail
    }

    /// Returns the changed lines of a text.
    fn rows(&self, edit: &Edit) -> Vec<Node> {
        let excerpt = if self.is_whole() { edit.all_lines() } else { edit.lines() };
        let mut rows = excerpt.as_ref().map(Excerpt::rows).unwrap_or_default();
        if !self.is_whole() {
            unindent(&mut rows);
        }
        let has_visible_change = rows.iter().any(|it| matches!(it.0, '-' | '+'));
        let invisible = rows.iter().filter(|it| it.0 == '~').count();
        let runs: Vec<_> = rows.chunk_by(|a, b| a.0 == b.0).collect();
        let mut nodes = Vec::new();
        // A lost line and the one that replaces it have the same turn, so a cut keeps both.
        let mut start = 0;
        for (at, run) in runs.iter().enumerate() {
            let sign = run[0].0;
            let other_side = match sign {
                '-' => runs[at + 1..].iter().find(|it| it[0].0 != '\\').filter(|it| it[0].0 == '+'),
                '+' => runs[..at].iter().rfind(|it| it[0].0 != '\\').filter(|it| it[0].0 == '-'),
                _ => None,
            };
            for (position, (_, text)) in run.iter().enumerate() {
                let other = other_side.and_then(|it| Some(it.get(position)?.1.clone()));
                let text = if sign == '\\' { format!(" {text}") } else { text.clone() };
                let turn = match sign {
                    // Lines that look the same on both sides must not push a visible change out of sight.
                    '~' if has_visible_change && invisible > MAX_INVISIBLE => NEVER,
                    '-' | '+' | '~' => start + position,
                    _ => NEVER,
                };
                let row =
                    Node::new(NodeKind::Text, sign, String::new(), Detail::Row { text, other });
                nodes.push(Node { turn: if turn < MAX_ROWS { turn } else { NEVER }, ..row });
            }
            if sign == '+'
                || sign == '-' && other_side.is_none()
                || sign == '~' && !has_visible_change
            {
                // A long run leaves some turns to the later ones.
                start += run.len().min(3) + 1;
            }
        }
        attach_context(&mut nodes);
        nodes
    }
}

/// Gives each unchanged line the turn of the changes next to it, and each gap that of the next line.
fn attach_context(rows: &mut [Node]) {
    let turns: Vec<_> = rows.iter().map(|it| it.turn).collect();
    let mut next = NEVER;
    for (at, row) in rows.iter_mut().enumerate().rev() {
        if matches!(row.sign, ' ' | '\\') {
            row.turn = next.min(turns[..at].last().copied().unwrap_or(NEVER));
        } else if row.sign == '…' {
            row.turn = next;
        }
        next = row.turn;
    }
}

/// Removes a deep indentation that all lines have.
fn unindent(rows: &mut [(char, String)]) {
    const KEPT: usize = 4;
    let is_indented = |(sign, text): &(char, String)| *sign != '\\' && !text.is_empty();
    let depths = rows
        .iter()
        .filter(|it| is_indented(it))
        .map(|(_, text)| text.len() - text.trim_start_matches(' ').len());
    let excess = depths.min().unwrap_or(0).saturating_sub(KEPT);
    for (_, text) in rows.iter_mut().filter(|it| is_indented(it)) {
        text.drain(..excess);
    }
}

pub(super) const fn is_of_member(edit: &Edit) -> bool {
    matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved)
}

pub(super) const fn sign_of(kind: Kind) -> char {
    match kind {
        Kind::Added => '+',
        Kind::Removed => '-',
        Kind::Fails | Kind::StillFails => '!',
        _ => '~',
    }
}

fn failure(state: &State) -> String {
    state.error().map(|it| format!("error[{}]: {}", it.code, it.message)).unwrap_or_default()
}
