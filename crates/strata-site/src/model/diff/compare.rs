//! Finds the smallest edits between two values: maps by key, lists by member.
//!
//! From `{port: 80, tags: [a, b]}` to `{port: 443, tags: [b, c]}`, there are three: `port` changes, and
//! `tags` loses `a` and gains `c`. An edit has no more context than that, so hosts whose values differ
//! elsewhere still share it.

use hashbrown::HashMap;
use strata_files::OldAndNew;
use strata_value::{Key, Map, Step, Value};

use super::members::{self, Matching, MemberName};
use super::{Edit, Kind, subject};
use crate::model::State;
use crate::model::marks::{hidden_if, redacted};

/// Returns the edits between two results of a key, which differ and are known.
///
/// Their secrets must be marked. The edits contain none.
pub(crate) fn compare(key: &str, states: [&State; 2]) -> Vec<Edit> {
    edits_between(key, states.into(), MapsInLists::Data)
}

/// Like [`compare`], for values in which a map in a list is a nested block of HCL.
///
/// If both lists have exactly one block, it is the same block however much it changes.
pub(crate) fn compare_blocks(key: &str, states: [&State; 2]) -> Vec<Edit> {
    edits_between(key, states.into(), MapsInLists::Blocks)
}

/// Says what a map in a list stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MapsInLists {
    Data,
    Blocks,
}

fn edits_between(key: &str, states: OldAndNew<&State>, maps_in_lists: MapsInLists) -> Vec<Edit> {
    let OldAndNew { old, new } = states;
    let kind = match (old.error(), new.error()) {
        (Some(old), Some(new)) if old.is_like(new) => return Vec::new(),
        (_, Some(_)) => Kind::Fails,
        (Some(_), None) => Kind::Recovers,
        // The values differed only in that one was `Sensitive`.
        (None, None) if old == new => Kind::Changed,
        (None, None) => {
            let mut finder = EditFinder { key, maps_in_lists, edits: Vec::new() };
            finder.compare_values(key, old.value(), new.value());
            return finder.edits;
        }
    };
    vec![Edit::whole(key, kind, old.map(redacted), new.map(redacted))]
}

/// Lists the keys of the new map, and then those that only the old one has.
pub(crate) fn keys_of_both<'m>(old: &'m Map, new: &'m Map) -> impl Iterator<Item = Key> + 'm {
    let gone = old.iter().filter(|entry| new.get(entry.key).is_none());
    new.iter().chain(gone).map(|entry| entry.key)
}

/// Walks the old and the new value of one key, and collects their edits.
struct EditFinder<'k> {
    key: &'k str,
    maps_in_lists: MapsInLists,
    edits: Vec<Edit>,
}

impl EditFinder<'_> {
    /// Adds the edits between the values at `path`. A side that lacks the path has `None`.
    fn compare_values(&mut self, path: &str, old: Option<&Value>, new: Option<&Value>) {
        if old == new {
            return;
        }
        let (Some(old), Some(new)) = (old, new) else {
            let kind = if old.is_none() { Kind::Added } else { Kind::Removed };
            self.edits.push(self.edit(path, kind, old, new));
            return;
        };
        if let (Some(old), Some(new)) = (old.as_map(), new.as_map()) {
            self.compare_maps(path, old, new);
        } else if let (Some(old), Some(new)) = (old.as_seq(), new.as_seq()) {
            self.compare_lists(path, OldAndNew { old, new });
        } else {
            // A value that becomes a secret, or stops being one, may be the same secret.
            let is_secret = old.contains_marks() || new.contains_marks();
            let old = hidden_if(is_secret, old);
            let new = hidden_if(is_secret, new);
            self.edits.push(self.edit(path, Kind::Changed, Some(&old), Some(&new)));
        }
    }

    fn compare_maps(&mut self, path: &str, old: &Map, new: &Map) {
        for key in keys_of_both(old, new) {
            let old_value = old.get(key);
            let new_value = new.get(key);
            if old_value != new_value {
                self.compare_values(&format!("{path}.{}", Step::Key(key)), old_value, new_value);
            }
        }
    }

    /// Adds the edits inside the members that match, then the lost and gained members, then a new order.
    fn compare_lists(&mut self, path: &str, lists: OldAndNew<&[Value]>) {
        let is_one_block = self.maps_in_lists == MapsInLists::Blocks
            && is_one_map(lists.old)
            && is_one_map(lists.new);
        let matching = if is_one_block { Matching::of_only_members() } else { Matching::of(lists) };
        for positions in matching.pairs() {
            let member =
                OldAndNew { old: &lists.old[positions.old], new: &lists.new[positions.new] };
            if member.old == member.new {
                continue;
            }
            let member_path = format!("{path}.{}", positions.new);
            let first_edit = self.edits.len();
            self.compare_values(&member_path, Some(member.old), Some(member.new));
            let name =
                if is_one_block { Some(Value::NULL) } else { name_to_show(member, lists.new) };
            if let Some(name) = name {
                add_member_name(&mut self.edits[first_edit..], &member_path, &name);
            }
        }

        let lost: Vec<_> = matching.lost().map(|position| &lists.old[position]).collect();
        let gained: Vec<_> = matching.gained().map(|position| &lists.new[position]).collect();
        // A lost member may be the plain text of a gained secret, and the reverse.
        self.add_members(path, Kind::MemberRemoved, &lost, has_secret(&gained));
        self.add_members(path, Kind::MemberAdded, &gained, has_secret(&lost));

        if matching.is_reordered() {
            // Without values, hosts with different lists share the edit. Origins say where to look.
            let origins = lists.map(|list| Value::NULL.at(list[0].origin()));
            self.edits.push(self.edit(
                path,
                Kind::Reordered,
                Some(&origins.old),
                Some(&origins.new),
            ));
        }
    }

    /// Adds an edit for each member that a list gains or loses. `is_secret` hides all of them.
    fn add_members(&mut self, path: &str, kind: Kind, members: &[&Value], is_secret: bool) {
        let mut repeats: HashMap<Value, usize> = HashMap::new();
        for member in members {
            let member = redacted(&hidden_if(is_secret, member));
            let repeat = repeats.entry(member.clone()).or_default();
            let edit = match kind {
                Kind::MemberAdded => self.edit(path, kind, None, Some(&member)),
                _ => self.edit(path, kind, Some(&member), None),
            };
            self.edits.push(Edit { repeat: *repeat, ..edit });
            *repeat += 1;
        }
    }

    /// Returns an edit at `path`, with the secrets in its values redacted.
    fn edit(&self, path: &str, kind: Kind, old: Option<&Value>, new: Option<&Value>) -> Edit {
        let whole = Edit::whole(self.key, kind, redacted_state(old), redacted_state(new));
        Edit { path: path.to_owned(), ..whole }
    }
}

fn redacted_state(value: Option<&Value>) -> State {
    match value {
        Some(value) => State::Value(redacted(value)),
        None => State::Missing,
    }
}

fn is_one_map(list: &[Value]) -> bool {
    matches!(list, [only] if only.as_map().is_some())
}

fn has_secret(members: &[&Value]) -> bool {
    members.iter().copied().any(Value::contains_marks)
}

/// Returns the name or the label of a changed member, to show instead of its position.
fn name_to_show(member: OldAndNew<&Value>, new_list: &[Value]) -> Option<Value> {
    // The name must be unchanged, because a name that changes may be a secret on the other side.
    if let Some(name) = members::name_of(member.new)
        && members::name_of(member.old) == Some(name)
    {
        return Some(name.clone());
    }
    members::label_of(member, new_list).cloned()
}

/// Records the name of the member at `member_path` in each of the edits inside it.
fn add_member_name(edits: &mut [Edit], member_path: &str, name: &Value) {
    for edit in edits {
        let steps_below = subject::steps(&edit.path[member_path.len()..]).len();
        edit.member_names.push(MemberName { steps_below, name: name.clone() });
    }
}
