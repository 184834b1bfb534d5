//! Divides the changes of one key or resource into *parts*, each of which becomes one node.
//!
//! Most changes are a part of their own. The scalar members that one list gains or loses share a part, as in
//! `gains a, b`. A lost member and the gained one that replaces it share a part too, as in `"a" → "b"`.

use strata_diagnostics::one_line;
use strata_files::OldAndNew;

use super::describe::is_member_edit;
use super::node::{Node, NodeKind};
use super::shorten::shared_length;
use super::subjects::MAX_REPEATED;
use super::{LayoutOptions, length};
use crate::diff::outline::Item;
use crate::diff::printed_path::Members;
use crate::diff::{Edit, Kind};
use crate::model::State;

/// The most changed members of a list among which to look for replacements. The search takes quadratic time.
const MAX_PAIRED: usize = 40;

/// A change within a key or a resource.
pub(super) struct ChangedPart {
    /// The steps of its path after the key, such as `.users` and `[ann]`.
    pub steps: Vec<String>,
    /// The description of the change. It has no name yet.
    pub node: Node,
    /// Whether the change is that a list gains members.
    pub is_gain: bool,
}

/// Says as which kind of node to describe each part.
#[derive(Clone, Copy)]
pub(super) enum DescribeAs {
    /// Each part is a key, with its whole path as its name.
    Keys,
    /// Each part is an attribute below the name of a key.
    Attributes,
    /// A change of the whole resource is the resource's own node. Any other part is an attribute.
    ResourceWithAttributes,
}

impl LayoutOptions<'_> {
    /// Divides the changes of one key or resource into parts.
    pub(super) fn parts(&self, items: &[Item<'_>], describe_as: DescribeAs) -> Vec<ChangedPart> {
        let mut parts = Vec::new();
        for at_one_path in items.chunk_by(|item, next| self.may_share_part(item, next)) {
            let edit = &at_one_path[0].change.edit;
            let steps = self.path_steps(edit);
            let is_whole_subject = steps.is_empty() && !is_member_edit(edit);
            let kind = match describe_as {
                DescribeAs::Keys => NodeKind::Key,
                DescribeAs::ResourceWithAttributes if is_whole_subject => NodeKind::Resource,
                DescribeAs::ResourceWithAttributes | DescribeAs::Attributes => NodeKind::Attribute,
            };

            let mut unpaired = at_one_path.to_vec();
            for replacement in self.take_replacements(&mut unpaired) {
                let mut member_steps = steps.clone();
                member_steps.push("[]".to_owned());
                let node = self.describe(kind, &replacement.into_array());
                parts.push(ChangedPart { steps: member_steps, node, is_gain: false });
            }
            for of_one_kind in
                unpaired.chunk_by(|item, next| item.change.edit.kind == next.change.edit.kind)
            {
                let is_gain = of_one_kind[0].change.edit.kind == Kind::MemberAdded;
                let node = self.describe(kind, of_one_kind);
                parts.push(ChangedPart { steps: steps.clone(), node, is_gain });
            }
        }
        parts
    }

    /// Whether two adjacent changes are scalar members of the same list, and equally certain.
    fn may_share_part(&self, item: &Item<'_>, next: &Item<'_>) -> bool {
        let edit = &item.change.edit;
        let next_edit = &next.change.edit;
        !self.is_whole()
            && is_scalar_member(edit)
            && is_scalar_member(next_edit)
            && edit.path == next_edit.path
            && edit.doubt == next_edit.doubt
    }

    /// Removes and returns the lost members of a list that gained ones replace.
    ///
    /// If a list loses one member and gains one, they are a pair. Otherwise only long members that differ little are.
    fn take_replacements<'d>(&self, members: &mut Vec<Item<'d>>) -> Vec<OldAndNew<Item<'d>>> {
        if let [lost, gained] = members[..]
            && self.member_text(&lost.change.edit.old).is_some()
            && self.member_text(&gained.change.edit.new).is_some()
        {
            members.clear();
            return vec![OldAndNew { old: lost, new: gained }];
        }
        let mut replacements = Vec::new();
        if members.len() > MAX_PAIRED {
            return replacements;
        }
        // The lost members come first. Going backwards keeps the positions of the ones that are left.
        for lost_index in (0..members.len()).rev() {
            if let Some(gained_index) = self.find_replacement(members, lost_index) {
                let gained = members.remove(gained_index);
                let lost = members.remove(lost_index);
                replacements.insert(0, OldAndNew { old: lost, new: gained });
            }
        }
        replacements
    }

    /// Finds the gained member that is most like a long lost one. They must share more than half of its text.
    fn find_replacement(&self, members: &[Item<'_>], lost_index: usize) -> Option<usize> {
        let lost_text = self.member_text(&members[lost_index].change.edit.old)?;
        if length(&lost_text) <= MAX_REPEATED {
            return None;
        }
        let mut best_index = None;
        let mut most_shared = 0;
        for (index, member) in members.iter().enumerate().skip(lost_index + 1) {
            let Some(gained_text) = self.member_text(&member.change.edit.new) else { continue };
            let shared = shared_length(&lost_text, &gained_text);
            if 2 * shared > length(&lost_text) && shared >= most_shared {
                best_index = Some(index);
                most_shared = shared;
            }
        }
        best_index
    }

    /// Writes the leaf of a member. A member may be a map of one entry, whose key says nothing about likeness.
    fn member_text(&self, state: &State) -> Option<String> {
        let (_, leaf) = state.value()?.leaves().next()?;
        Some(self.value_text(leaf))
    }

    /// Writes each step of an edit's path after the key, as `.port`, or as `[web]` for a member with a name.
    fn path_steps(&self, edit: &Edit) -> Vec<String> {
        let members = if self.is_whole() { Members::ByPositionAndName } else { Members::ByName };
        let mut steps: Vec<_> =
            edit.printed_steps(members).iter().map(|step| one_line(step)).collect();
        // In `{name: PORT, value: 80}`, the name says it all, so the step `.value` can go. The path
        // of a key keeps it, because people paste that into other commands.
        let is_in_named_member = edit
            .member_names
            .iter()
            .any(|member| member.steps_below == 1 && !member.name.is_null());
        if is_in_named_member && self.is_resource(edit) && !self.is_whole() {
            steps.pop_if(|last| last == ".value");
        }
        steps
    }
}

/// Whether a list gains or loses a member with at most one leaf, such as a string or a map of one entry.
fn is_scalar_member(edit: &Edit) -> bool {
    if !is_member_edit(edit) {
        return false;
    }
    let Some(member) = edit.values().next() else { return false };
    member.leaves().nth(1).is_none()
}
