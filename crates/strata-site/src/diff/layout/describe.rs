//! Turns one change into a node: it finds the sign, the words or values, the location and any hints.
//!
//! The caller gives the node its name. [`super::whole_resource`] has the words for a resource that comes or goes.

use strata_diagnostics::one_line;
use strata_value::Value;

use super::LayoutOptions;
use super::node::{Detail, Node, NodeKind};
use super::sign::Sign;
use super::values::{is_scalar, is_secret};
use crate::diff::outline::{Item, Weight};
use crate::diff::{Change, Edit, Kind, ResourceFate};
use crate::model::State;
use crate::model::records::SENSITIVE;

/// The most lines for the members that a list gains or loses.
const MAX_MEMBER_LINES: usize = 2;

impl LayoutOptions<'_> {
    /// Builds a node without a name. `items` is one change, or several members that one list gains or loses.
    pub(super) fn describe(&self, kind: NodeKind, items: &[Item<'_>]) -> Node {
        let last_item = items[items.len() - 1];
        let change = last_item.change;
        let edit = &change.edit;
        let detail = if is_member_edit(edit) {
            self.member_detail(items)
        } else {
            self.detail(kind, change)
        };
        let mut node = Node::unnamed(kind, self.sign(change), detail);
        node.weight = Weight::as_resource(change, self.is_resource(edit));
        // If two hosts are compared, neither turns into the other, so nothing is removed.
        if self.are_peers
            && matches!(node.weight, Weight::Removal | Weight::Unmanaged | Weight::AbsentAddition)
        {
            node.weight = Weight::Change;
        }
        node.place = self.place(change);
        node.remark = one_line(&last_item.doubt().unwrap_or_default());
        if node.remark.is_empty() && edit.fate == Some(ResourceFate::MayBePruned) {
            "a prune may undo it".clone_into(&mut node.remark);
        }
        node.children = self.text_rows(edit);
        if let Some(error) = edit.new.error()
            && let Some(hint) = &error.hint
        {
            node.children.push(Node::aside(Detail::words(&format!("help: {hint}"))));
        }
        if self.is_whole() {
            self.add_old_state(&mut node, edit);
        }
        node
    }

    /// Adds a line that starts with "was", for an old error or value that the node does not show.
    fn add_old_state(&self, node: &mut Node, edit: &Edit) {
        if let Some(error) = edit.old.error()
            && edit.kind != Kind::StillFails
        {
            let mut words = format!("was {}", error_with_code(&edit.old));
            if let Some(hint) = &error.hint {
                words = format!("{words}; {hint}");
            }
            node.children.push(Node::aside(Detail::words(&words)));
        }
        if let Some(old) = edit.old.value() {
            let is_dropped_resource = node.kind == NodeKind::Resource && edit.drops_resource();
            if edit.kind == Kind::Fails || is_dropped_resource {
                node.children.push(Node::aside(self.value_between("was ", old, "")));
            }
        }
    }

    fn sign(&self, change: &Change) -> Sign {
        let edit = &change.edit;
        if change.may_break() {
            Sign::Failing
        } else if edit.doubt.is_some() {
            Sign::Doubtful
        } else if edit.kind == Kind::Removed && self.outlives_removal(edit) {
            // `-` would read as if the resource were taken off the host.
            Sign::Changed
        } else {
            Sign::of_kind(edit.kind)
        }
    }

    /// Whether a resource still exists after an edit has removed it from the configuration.
    fn outlives_removal(&self, edit: &Edit) -> bool {
        use ResourceFate::{Forgotten, Imported, MovedFrom, MovedTo, Pruned};
        self.unmanages(edit)
            || matches!(edit.fate, Some(Pruned | MovedFrom(_) | MovedTo(_) | Forgotten | Imported))
    }

    /// Describes the members that a list gains or loses, or one member that replaces another.
    fn member_detail(&self, items: &[Item<'_>]) -> Detail {
        let members: Vec<_> = items.iter().flat_map(|item| item.change.edit.values()).collect();
        let first_kind = items[0].change.edit.kind;
        let verb = if first_kind == Kind::MemberAdded { "gains " } else { "loses " };
        match members[..] {
            [] => Detail::words(&format!("{verb}members that differ by host")),
            [only] if !is_scalar(only) => self.value_between(verb, only, ""),
            [lost, gained] if items[1].change.edit.kind != first_kind => {
                Detail::pair(self.value_text(lost), self.value_text(gained))
            }
            _ => {
                let texts = members.iter().map(|member| self.unquoted_text(member)).collect();
                Detail::wrapped_list(verb, texts, MAX_MEMBER_LINES)
            }
        }
    }

    /// Describes any change that is not one of the members of a list.
    fn detail(&self, kind: NodeKind, change: &Change) -> Detail {
        let edit = &change.edit;
        if kind == NodeKind::Resource
            && let Some(detail) = self.whole_resource_detail(change)
        {
            return detail;
        }
        if let Some(ResourceFate::Purged(directory)) = &edit.fate {
            // The fate is on the edit of a `path`, which has both paths to name, or on that of a file in a `source`.
            let start = match (edit.old.value().and_then(Value::as_str), edit.new.value()) {
                (Some(old), Some(new)) => {
                    format!("{}; {old} is ", new.as_str().unwrap_or_default())
                }
                _ => String::new(),
            };
            return Detail::words(&format!("{start}DELETED by the purge of {directory}"));
        }
        if edit.fate == Some(ResourceFate::Pruned)
            && let Some((old, new)) = edit.old.value().zip(edit.new.value())
        {
            let [old, new] = [old, new].map(|value| self.unquoted_text(value));
            return Detail::words(&format!("{new}; a prune undoes {old}"));
        }
        match edit.kind {
            Kind::Fails => self.failure_detail(edit),
            Kind::StillFails => {
                Detail::words(&format!("on both sides: {}", error_with_code(&edit.new)))
            }
            Kind::Recovers => self.recovery_detail(kind, edit),
            Kind::Reordered => Detail::words("order changed"),
            _ => self.value_detail(kind, change),
        }
    }

    /// Describes a new error.
    fn failure_detail(&self, edit: &Edit) -> Detail {
        if !edit.is_of_resource {
            return Detail::words(&error_with_code(&edit.new));
        }
        let verb = if edit.doubt.is_some() { "may start" } else { "starts" };
        let error = match edit.new.error() {
            Some(error) if !self.is_whole() => error.message.clone(),
            _ => error_with_code(&edit.new),
        };
        Detail::words(&format!("{verb} failing: {error}"))
    }

    /// Describes an error that goes away.
    fn recovery_detail(&self, kind: NodeKind, edit: &Edit) -> Detail {
        if kind != NodeKind::Statement {
            if let Some(new) = edit.new.value() {
                return self.value_between("no longer fails → ", new, "");
            }
            if !edit.is_of_resource {
                return Detail::words("no longer fails");
            }
        }
        match edit.old.error() {
            // A whole layout has the old error in a line of its own.
            Some(error) if !self.is_whole() => {
                Detail::words(&format!("stops failing: {}", error.message))
            }
            _ => Detail::words("stops failing"),
        }
    }

    /// Describes a value that is added, removed or replaced.
    fn value_detail(&self, kind: NodeKind, change: &Change) -> Detail {
        let edit = &change.edit;
        let old = edit.old.value();
        let new = edit.new.value();
        if old.is_some_and(is_secret) && new.is_some() {
            return match edit.doubt {
                Some(_) => Detail::words(SENSITIVE),
                None => Detail::words(&format!("{SENSITIVE} changed")),
            };
        }

        // The sign of a key shows that one side has no value. An attribute or a doubt needs words for that.
        let says_unset = kind == NodeKind::Attribute || edit.doubt.is_some();
        if edit.has_lines() {
            // The changed lines follow below the node, so they need no value here.
            return match edit.kind {
                Kind::Added if says_unset => Detail::words("new"),
                Kind::Removed if says_unset => Detail::words("no longer set"),
                _ if old.is_none() && new.is_none() => {
                    Detail::words("differs by host; on the first")
                }
                _ => Detail::NONE,
            };
        }

        let text = |value| self.edited_value_text(edit, value);
        match (old, new) {
            (Some(old), Some(new)) if text(old) == text(new) => {
                self.value_between("", new, " changed")
            }
            (Some(old), Some(new)) => Detail::pair(text(old), text(new)),
            (None, Some(only)) | (Some(only), None) if !says_unset => {
                self.value_between("", only, "")
            }
            (None, Some(new)) if is_scalar(new) => Detail::pair("unset".to_owned(), text(new)),
            (None, Some(new)) => self.value_between("unset → ", new, ""),
            (Some(old), None) if is_scalar(old) => Detail::pair(text(old), "unset".to_owned()),
            (Some(old), None) => self.value_between("", old, " → unset"),
            (None, None) if edit.doubt.is_some() || edit.is_one_sided() || edit.is_of_file => {
                Detail::NONE
            }
            (None, None) if change.is_per_host => Detail::words("differs by host"),
            (None, None) => Detail::words("changed"),
        }
    }

    /// Writes the old or new value of an edit. The value of `ensure` is a keyword, so it gets no quotes.
    fn edited_value_text(&self, edit: &Edit, value: &Value) -> String {
        if edit.attribute() == Some("ensure") {
            self.unquoted_text(value)
        } else {
            self.value_text(value)
        }
    }
}

/// Whether a list gains or loses a member.
pub(super) const fn is_member_edit(edit: &Edit) -> bool {
    matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved)
}

/// Writes the error of one side as `error[CODE]: MESSAGE`, or nothing if it has none.
fn error_with_code(state: &State) -> String {
    state.error().map_or_default(|error| format!("error[{}]: {}", error.code, error.message))
}
