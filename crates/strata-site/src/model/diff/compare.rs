//! Finds the smallest edits between two values: maps by key, lists by member.
//!
//! From `{port: 80, tags: [a, b]}` to `{port: 443, tags: [b, c]}`, there are three: `port` changes, and
//! `tags` loses `a` and gains `c`. An edit has no more context than that, so hosts whose values differ
//! elsewhere still share it.

use hashbrown::HashMap;
use strata_value::{Key, Map, Step, Value};

use super::members::{self, Matching, MemberName};
use super::{Edit, Kind, subject};
use crate::model::State;
use crate::model::marks::{hidden_if, redacted};

/// Returns the edits between two results of a key, which differ and are known.
///
/// Their secrets must be marked. The edits contain none.
pub(crate) fn compare(key: &str, states: [&State; 2]) -> Vec<Edit> {
    edits(key, states, false)
}

/// Like [`compare`], for values whose maps in lists are nested blocks. Those stay one block through larger edits.
pub(crate) fn compare_blocks(key: &str, states: [&State; 2]) -> Vec<Edit> {
    edits(key, states, true)
}

fn edits(key: &str, [old, new]: [&State; 2], has_blocks: bool) -> Vec<Edit> {
    let whole = |kind| vec![Edit::whole(key, kind, old.map(redacted), new.map(redacted))];
    match (old.error(), new.error()) {
        (Some(old), Some(new)) if old.is_like(new) => Vec::new(),
        (_, Some(_)) => whole(Kind::Fails),
        (Some(_), None) => whole(Kind::Recovers),
        // The values differed only in that one was `Sensitive`.
        (None, None) if old == new => whole(Kind::Changed),
        (None, None) => {
            let mut edits = Edits { key, has_blocks, all: Vec::new() };
            edits.values(key, old.value(), new.value());
            edits.all
        }
    }
}

/// Lists the keys of the new map, and then those that only the old one has.
pub(crate) fn keys_of_both<'m>(old: &'m Map, new: &'m Map) -> impl Iterator<Item = Key> + 'm {
    let gone = old.iter().filter(|entry| new.get(entry.key).is_none());
    new.iter().chain(gone).map(|entry| entry.key)
}

struct Edits<'k> {
    key: &'k str,
    has_blocks: bool,
    all: Vec<Edit>,
}

impl Edits<'_> {
    fn values(&mut self, path: &str, old: Option<&Value>, new: Option<&Value>) {
        if old == new {
            return;
        }
        let (old, new) = match (old, new) {
            (Some(old), Some(new)) => (old, new),
            (None, _) => return self.push(path, Kind::Added, [old, new], 0),
            (_, None) => return self.push(path, Kind::Removed, [old, new], 0),
        };
        if let (Some(old), Some(new)) = (old.as_map(), new.as_map()) {
            for key in keys_of_both(old, new).filter(|key| old.get(*key) != new.get(*key)) {
                self.values(&format!("{path}.{}", Step::Key(key)), old.get(key), new.get(key));
            }
        } else if let (Some(old), Some(new)) = (old.as_seq(), new.as_seq()) {
            self.lists(path, old, new);
        } else {
            // A value that becomes a secret, or stops being one, may be the same secret.
            let is_secret = old.contains_marks() || new.contains_marks();
            let old = hidden_if(is_secret, old);
            let new = hidden_if(is_secret, new);
            self.push(path, Kind::Changed, [Some(&old), Some(&new)], 0);
        }
    }

    fn lists(&mut self, path: &str, old: &[Value], new: &[Value]) {
        let is_one_block = self.has_blocks
            && matches!((old, new), ([old], [new]) if old.as_map().is_some() && new.as_map().is_some());
        let matching =
            if is_one_block { Matching::of_only_members() } else { Matching::of(old, new) };
        for [from, to] in matching.pairs().filter(|[from, to]| old[*from] != new[*to]) {
            let inner = format!("{path}.{to}");
            let first = self.all.len();
            self.values(&inner, Some(&old[from]), Some(&new[to]));
            let name = match members::name_of(&new[to]) {
                _ if is_one_block => Value::NULL,
                // A name that changes may be a secret on the other side.
                Some(name) if members::name_of(&old[from]) == Some(name) => name.clone(),
                _ => match members::label_of(&old[from], new, to) {
                    Some(label) => label.clone(),
                    None => continue,
                },
            };
            for edit in &mut self.all[first..] {
                let steps_below = subject::steps(&edit.path[inner.len()..]).len();
                edit.member_names.push(MemberName { steps_below, name: name.clone() });
            }
        }

        let lost: Vec<_> = matching.lost().map(|at| &old[at]).collect();
        let gained: Vec<_> = matching.gained().map(|at| &new[at]).collect();
        // A lost member may be the plain text of a gained secret, and the reverse.
        let has_secret = |members: &[&Value]| members.iter().any(|member| member.contains_marks());
        self.push_members(path, Kind::MemberRemoved, &lost, has_secret(&gained));
        self.push_members(path, Kind::MemberAdded, &gained, has_secret(&lost));

        if !matching.pairs().is_sorted() {
            // Without values, hosts with different lists share the edit. Origins say where to look.
            let [old, new] = [old, new].map(|list| Value::NULL.at(list[0].origin()));
            self.push(path, Kind::Reordered, [Some(&old), Some(&new)], 0);
        }
    }

    fn push_members(&mut self, path: &str, kind: Kind, members: &[&Value], is_secret: bool) {
        let mut repeats: HashMap<Value, usize> = HashMap::new();
        for member in members {
            let member = redacted(&hidden_if(is_secret, member));
            let repeat = repeats.entry(member.clone()).or_default();
            let sides = match kind {
                Kind::MemberAdded => [None, Some(&member)],
                _ => [Some(&member), None],
            };
            self.push(path, kind, sides, *repeat);
            *repeat += 1;
        }
    }

    fn push(&mut self, path: &str, kind: Kind, sides: [Option<&Value>; 2], repeat: usize) {
        let [old, new] =
            sides.map(|value| value.map(redacted).map_or(State::Missing, State::Value));
        self.all.push(Edit {
            path: path.to_owned(),
            repeat,
            ..Edit::whole(self.key, kind, old, new)
        });
    }
}
