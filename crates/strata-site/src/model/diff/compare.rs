//! Finds the smallest edits between two values: maps by key, lists by member.
//!
//! From `{port: 80, tags: [a, b]}` to `{port: 443, tags: [b, c]}`, there are three: `port` changes, and
//! `tags` loses `a` and gains `c`. An edit has no more context than that, so hosts whose values differ
//! elsewhere still share it.

use hashbrown::HashMap;
use strata_value::{Key, Map, Step, Value};

use super::{Edit, Kind};
use crate::model::State;
use crate::model::marks::{hidden_if, redacted};

/// The most blocks that a list may lose or gain, for a search among all their pairs.
const MAX_BLOCKS: usize = 32;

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

    /// Compares two lists in three steps. Take `[a, b, {port: 80, to: x}, c]` and `[b, a, {port: 443, to: x}, d]`.
    ///
    /// 1. Equal members are kept, wherever they are: `a` and `b`. Their order has changed.
    /// 2. Similar maps at one position are one member that has changed: its `port`.
    /// 3. The other members are lost or gained: `c` and `d`.
    fn lists(&mut self, path: &str, old: &[Value], new: &[Value]) {
        let mut old_is_kept = is_in_other(old, new);
        let mut new_is_kept = is_in_other(new, old);
        let is_reordered = members(old, &old_is_kept, true) != members(new, &new_is_kept, true);

        for (at, (old, new)) in old.iter().zip(new).enumerate() {
            if !old_is_kept[at] && !new_is_kept[at] && are_similar_maps(old, new) {
                old_is_kept[at] = true;
                new_is_kept[at] = true;
                self.values(&format!("{path}.{at}"), Some(old), Some(new));
            }
        }

        if self.has_blocks {
            for [from, to] in similar_blocks([old, new], [&old_is_kept, &new_is_kept]) {
                old_is_kept[from] = true;
                new_is_kept[to] = true;
                self.values(&format!("{path}.{to}"), Some(&old[from]), Some(&new[to]));
            }
        }

        let lost = members(old, &old_is_kept, false);
        let gained = members(new, &new_is_kept, false);
        // A lost member may be the plain text of a gained secret, and the reverse.
        let has_secret = |members: &[&Value]| members.iter().any(|member| member.contains_marks());
        self.push_members(path, Kind::MemberRemoved, &lost, has_secret(&gained));
        self.push_members(path, Kind::MemberAdded, &gained, has_secret(&lost));

        if is_reordered {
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

/// For each member of a list, whether the other list has it too. Of `[a, a]`, only the first is in `[a]`.
fn is_in_other(list: &[Value], other: &[Value]) -> Vec<bool> {
    let mut unmatched: HashMap<&Value, usize> = HashMap::new();
    for member in other {
        *unmatched.entry(member).or_default() += 1;
    }
    let mut flags = Vec::with_capacity(list.len());
    for member in list {
        match unmatched.get_mut(member) {
            Some(count) if *count > 0 => {
                *count -= 1;
                flags.push(true);
            }
            _ => flags.push(false),
        }
    }
    flags
}

/// Selects the members whose flag is `wanted`.
fn members<'v>(list: &'v [Value], flags: &[bool], wanted: bool) -> Vec<&'v Value> {
    let flagged = list.iter().zip(flags);
    flagged.filter(|(_, flag)| **flag == wanted).map(|(member, _)| member).collect()
}

/// Whether two values are maps that agree on at least half of their entries.
fn are_similar_maps(old: &Value, new: &Value) -> bool {
    let (Some(old), Some(new)) = (old.as_map(), new.as_map()) else { return false };
    let equal = old.iter().filter(|entry| new.get(entry.key) == Some(&entry.value)).count();
    2 * equal >= old.len().max(new.len())
}

/// Pairs the positions of the maps that are left, if most of their leaves agree or if each is alone in its list.
fn similar_blocks([old, new]: [&[Value]; 2], is_kept: [&[bool]; 2]) -> Vec<[usize; 2]> {
    let left = |list: &[Value], is_kept: &[bool]| -> Vec<usize> {
        (0..list.len()).filter(|at| !is_kept[*at] && list[*at].as_map().is_some()).collect()
    };
    let lost = left(old, is_kept[0]);
    let mut gained = left(new, is_kept[1]);
    let mut pairs = Vec::new();
    if lost.len().max(gained.len()) > MAX_BLOCKS {
        return pairs;
    }
    let is_alone = old.len() == 1 && new.len() == 1;
    for from in lost {
        let likeness = |to: &usize| shared_percent(&old[from], &new[*to]);
        let best = gained.iter().copied().max_by_key(likeness);
        if let Some(to) = best.filter(|to| is_alone || likeness(to) > 50) {
            gained.retain(|it| *it != to);
            pairs.push([from, to]);
        }
    }
    pairs
}

fn shared_percent(old: &Value, new: &Value) -> usize {
    let leaves: Vec<_> = old.leaves().collect();
    let equal = leaves.iter().filter(|(path, leaf)| path.get(new) == Some(leaf)).count();
    100 * equal / leaves.len().max(new.leaves().count()).max(1)
}
