//! Finds the words for one change.

use strata_diagnostics::one_line;

use super::LayoutOptions;
use super::node::{Detail, Node, NodeKind};
use crate::model::State;
use crate::model::diff::declared::Declared;
use crate::model::diff::outline::{Item, Weight};
use crate::model::diff::subject::type_of;
use crate::model::diff::{Change, Edit, Kind, ResourceFate};
use crate::model::records::SENSITIVE;

/// Its sign is `~`, because `-` reads as a removal.
pub(super) const UNMANAGED: &str = "no longer managed";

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
            && let Some(detail) = self.of_whole_resource(change)
        {
            return detail;
        }
        // A key has a sign for that.
        let says_unset = kind == NodeKind::Attribute || edit.doubt.is_some();
        let text = |value| {
            if edit.attribute() == Some("ensure") { self.word(value) } else { self.text(value) }
        };
        match (edit.kind, edit.old.value(), edit.new.value()) {
            (Kind::Fails, ..) if edit.is_of_resource() => {
                let verb = if edit.doubt.is_some() { "may start" } else { "starts" };
                let error = match edit.new.error() {
                    Some(error) if !self.is_whole() => error.message.clone(),
                    _ => failure(&edit.new),
                };
                Detail::words(&format!("{verb} failing: {error}"))
            }
            (Kind::Fails, ..) => Detail::words(&failure(&edit.new)),
            (Kind::StillFails, ..) => {
                Detail::words(&format!("on both sides: {}", failure(&edit.new)))
            }
            (Kind::Recovers, _, Some(new)) if kind != NodeKind::Statement => {
                self.value("no longer fails → ", new, "")
            }
            (Kind::Recovers, ..) if edit.is_of_resource() || kind == NodeKind::Statement => {
                match edit.old.error().filter(|_| !self.is_whole()) {
                    Some(error) => Detail::words(&format!("stops failing: {}", error.message)),
                    None => Detail::words("stops failing"),
                }
            }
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
    fn of_whole_resource(&self, change: &Change) -> Option<Detail> {
        let edit = &change.edit;
        let words = match (&edit.fate, edit.kind) {
            (Some(ResourceFate::MovedFrom(address)), _) => &format!("moved from {address}"),
            (Some(ResourceFate::MovedTo(address)), _) => &format!("moved to {address}"),
            (Some(ResourceFate::Forgotten), _) => UNMANAGED,
            (Some(ResourceFate::Destroyed), _) => "DESTROYED",
            _ if type_of(&edit.key) == "output" => return None,
            (_, Kind::Added) => return Some(self.of_new_resource(edit)),
            (_, Kind::Removed) if self.unmanages(edit) && change.was_absent => {
                &format!("{UNMANAGED}; it was absent")
            }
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
            (Some(value), _) if self.has_plans() => Detail::list("", self.entries("", value), 2),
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
