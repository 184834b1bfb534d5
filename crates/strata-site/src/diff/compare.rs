//! Finds the smallest edits between two values: maps by key, lists by member.
//!
//! From `{port: 80, tags: [a, b]}` to `{port: 443, tags: [b, c]}`, there are three: `port` changes, and
//! `tags` loses `a` and gains `c`. An edit has no more context than that, so hosts whose values differ
//! elsewhere still share it.

use std::cell::LazyCell;

use hashbrown::HashMap;
use strata_files::OldAndNew;
use strata_value::written_path::{MemberNames, WrittenStep, follow};
use strata_value::{Entry, Key, Map, Path, Step, Value};

use super::members::Matching;
use super::printed_path::{MemberName, TypedKey};
use super::{Edit, Kind, subject};
use crate::model::State;
use crate::model::marks::{hidden_if, redacted};

/// Returns the edits between two results of a key, which differ and are known.
///
/// Their secrets must be marked. The edits contain none.
pub(crate) fn compare(key: &str, states: OldAndNew<&State>) -> Vec<Edit> {
    edits_between(key, states, MapsInLists::Data)
}

/// Like [`compare`], for values in which a map in a list is a nested block of HCL.
///
/// If both lists have exactly one block, it is the same block however much it changes.
pub(crate) fn compare_blocks(key: &str, states: OldAndNew<&State>) -> Vec<Edit> {
    edits_between(key, states, MapsInLists::Blocks)
}

/// Like [`compare`], for the part of each value that some steps lead to.
///
/// A step may stand for another position on each side. The edits have that of the new side.
pub(crate) fn compare_at(key: &str, steps: &[WrittenStep], states: OldAndNew<&State>) -> Vec<Edit> {
    let found = states.map(|state| match state.value() {
        Some(value) => follow(steps, value),
        None => Ok(None),
    });
    let has_error = states.old.error().is_some() || states.new.error().is_some();
    // `follow` fails for a step that fits several members. Then, or if a lookup fails, compare the whole key.
    let (Ok(old), Ok(new), false) = (found.old, found.new, has_error) else {
        return compare(key, states);
    };
    let (path, whole) = match (&old, &new) {
        (_, Some((path, _))) => (path, states.new.value()),
        (Some((path, _)), None) => (path, states.old.value()),
        (None, None) => return Vec::new(),
    };
    let parts = OldAndNew { old: old.as_ref(), new: new.as_ref() }.map(|side| Some(&side?.1));
    if parts.old == parts.new {
        return Vec::new();
    }
    // A path into a secret would show its shape, so the change is that of the value around it.
    let Some(whole) = whole.filter(|whole| path.get(whole).is_some()) else {
        return compare_at(key, &steps[..steps.len() - 1], states);
    };
    if path.is_empty() {
        return compare(key, states);
    }
    let mut finder = EditFinder { key, maps_in_lists: MapsInLists::Data, edits: Vec::new() };
    finder.compare_values(&format!("{key}.{path}"), parts.old, parts.new);
    finder.note_steps(path, whole);
    // Steps by position may lead to another member on each side, so the path must not name those members.
    if !steps.iter().any(|step| matches!(step, WrittenStep::Member(_) | WrittenStep::Having(..))) {
        for edit in &mut finder.edits {
            let inner_steps = edit.steps().len() - path.len();
            edit.member_names.retain(|member| member.steps_below < inner_steps);
        }
    }
    finder.edits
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
        // The caller has found a difference, so equal values differed only in that one was `Sensitive`.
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
pub fn keys_of_both<'m>(old: &'m Map, new: &'m Map) -> impl Iterator<Item = Key> + 'm {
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
            // A value that becomes a secret, or stops being one, may be the same secret. So hide both sides.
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
                let entry_path = format!("{path}.{}", Step::Key(key));
                let first_edit = self.edits.len();
                self.compare_values(&entry_path, old_value, new_value);
                add_type_of_key(&mut self.edits[first_edit..], &entry_path, key);
            }
        }
    }

    /// Records how to print the steps that all edits start with. They lead into `whole`.
    fn note_steps(&mut self, steps: &Path, whole: &Value) {
        let mut path = self.key.to_owned();
        let mut outer = whole;
        for step in steps.steps() {
            path = format!("{path}.{step}");
            match (*step, outer.as_seq()) {
                (Step::Key(key), _) => add_type_of_key(&mut self.edits, &path, key),
                (Step::Index(position), Some(list)) => {
                    if let Some(name) = MemberNames::of(list).selecting(position).next() {
                        add_member_name(&mut self.edits, &path, name.key, &name.value);
                    }
                }
                (Step::Index(_), None) => {}
            }
            outer = outer.step(*step).unwrap_or(outer);
        }
    }

    /// Adds the edits inside the members that match, then the lost and gained members, then a new order.
    fn compare_lists(&mut self, path: &str, lists: OldAndNew<&[Value]>) {
        let is_one_block = self.maps_in_lists == MapsInLists::Blocks
            && is_one_map(lists.old)
            && is_one_map(lists.new);
        let matching = if is_one_block { Matching::of_only_members() } else { Matching::of(lists) };
        let names = LazyCell::new(|| lists.map(MemberNames::of));
        for positions in matching.pairs() {
            let member =
                OldAndNew { old: &lists.old[positions.old], new: &lists.new[positions.new] };
            if member.old == member.new {
                continue;
            }
            let member_path = format!("{path}.{}", positions.new);
            let first_edit = self.edits.len();
            self.compare_values(&member_path, Some(member.old), Some(member.new));
            let edits = &mut self.edits[first_edit..];
            if is_one_block && !is_value(self.key) {
                add_member_name(edits, &member_path, Key::new(""), &Value::NULL);
            } else if let Some(name) = name_to_show(&names, positions) {
                add_member_name(edits, &member_path, name.key, &name.value);
            }
        }

        let lost: Vec<_> = matching.lost().map(|position| &lists.old[position]).collect();
        let gained: Vec<_> = matching.gained().map(|position| &lists.new[position]).collect();
        // A lost member may be the plain text of a gained secret, and the reverse. So a secret on one side hides the other.
        self.add_members(path, Kind::MemberRemoved, &lost, has_secret(&gained));
        self.add_members(path, Kind::MemberAdded, &gained, has_secret(&lost));

        if matching.is_reordered() {
            // The edit gets nulls instead of the lists, so that hosts with different lists share it. The origins give its locations.
            let OldAndNew { old, new } = lists.map(|list| Value::NULL.at(list[0].origin()));
            self.edits.push(self.edit(path, Kind::Reordered, Some(&old), Some(&new)));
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
        let old = old.map(redacted).map_or(State::Missing, State::Value);
        let new = new.map(redacted).map_or(State::Missing, State::Value);
        Edit { path: path.to_owned(), ..Edit::whole(self.key, kind, old, new) }
    }
}

/// Whether an address of Terraform names a value or the arguments of a call. Those have no blocks.
fn is_value(address: &str) -> bool {
    match address.split_once('.') {
        Some(("var" | "local" | "output", _)) => true,
        Some(("module", call)) => !call.contains('.'),
        _ => address == "inputs",
    }
}

fn is_one_map(list: &[Value]) -> bool {
    matches!(list, [only] if only.as_map().is_some())
}

fn has_secret(members: &[&Value]) -> bool {
    members.iter().copied().any(Value::contains_marks)
}

/// Returns the name or the label of a changed member, to show instead of its position.
///
/// It must select that member on both sides. A name that changes may also be a secret on the other side.
fn name_to_show<'v>(
    names: &OldAndNew<MemberNames<'v>>,
    positions: OldAndNew<usize>,
) -> Option<&'v Entry> {
    let is_unchanged = |entry: &&Entry| {
        names.old.positions(entry.value.as_str().unwrap_or_default()) == [positions.old]
    };
    names.new.selecting(positions.new).find(is_unchanged)
}

/// Records the name of the member at `member_path` in each of the edits inside it.
fn add_member_name(edits: &mut [Edit], member_path: &str, key: Key, name: &Value) {
    for edit in edits {
        let steps_below = steps_below(edit, member_path);
        edit.member_names.push(MemberName { steps_below, key, name: name.clone() });
    }
}

/// Records the type of the last key of `entry_path` in each of the edits inside it, unless the path shows it.
fn add_type_of_key(edits: &mut [Edit], entry_path: &str, key: Key) {
    if !TypedKey::is_needed_for(key) {
        return;
    }
    for edit in edits {
        let steps_below = steps_below(edit, entry_path);
        edit.typed_keys.push(TypedKey { steps_below, is_string: key.is_text() });
    }
}

fn steps_below(edit: &Edit, path: &str) -> usize {
    subject::steps(&edit.path[path.len()..]).len()
}
