//! Finds the smallest edits between two values: maps by key, lists by member.

use hashbrown::HashMap;
use strata_value::{Key, Map, Step, Value};

use super::{Edit, Kind};
use crate::State;
use crate::secrets::marks::{hidden_if, redacted};

/// Returns the edits between two results of a key, which differ and are known.
///
/// Their secrets must be marked. The edits contain none.
pub(super) fn compare(key: &str, [old, new]: [&State; 2]) -> Vec<Edit> {
    let whole = |kind| vec![Edit::whole(key, kind, old.map(redacted), new.map(redacted))];
    match (old.error(), new.error()) {
        (Some(old), Some(new)) if old.is_like(new) => Vec::new(),
        (_, Some(_)) => whole(Kind::Fails),
        (Some(_), None) => whole(Kind::Recovers),
        // The values differed only in that one was `Sensitive`.
        (None, None) if old == new => whole(Kind::Changed),
        (None, None) => {
            let mut edits = Edits { key, all: Vec::new() };
            edits.values(key, old.value(), new.value());
            edits.all
        }
    }
}

/// Lists the keys of the new map, and then those that only the old one has.
pub(super) fn keys<'m>(old: &'m Map, new: &'m Map) -> impl Iterator<Item = Key> + 'm {
    let gone = old.iter().filter(|entry| new.get(entry.key).is_none());
    new.iter().chain(gone).map(|entry| entry.key)
}

struct Edits<'k> {
    key: &'k str,
    all: Vec<Edit>,
}

impl Edits<'_> {
    fn values(&mut self, path: &str, old: Option<&Value>, new: Option<&Value>) {
        let (old, new) = match (old, new) {
            _ if old == new => return,
            (Some(old), Some(new)) => (old, new),
            (None, _) => return self.push(path, Kind::Added, old, new, 0),
            (_, None) => return self.push(path, Kind::Removed, old, new, 0),
        };
        if let Some((old, new)) = old.as_map().zip(new.as_map()) {
            for key in keys(old, new).filter(|key| old.get(*key) != new.get(*key)) {
                self.values(&format!("{path}.{}", Step::Key(key)), old.get(key), new.get(key));
            }
        } else if let Some((old, new)) = old.as_seq().zip(new.as_seq()) {
            self.lists(path, old, new);
        } else {
            // A value that becomes a secret, or stops being one, may be the same secret.
            let is_secret = old.contains_marks() || new.contains_marks();
            let [old, new] = [old, new].map(|value| hidden_if(is_secret, value));
            self.push(path, Kind::Changed, Some(&old), Some(&new), 0);
        }
    }

    fn lists(&mut self, path: &str, old: &[Value], new: &[Value]) {
        let (mut in_new, mut in_old) = (shared(old, new), shared(new, old));
        let is_reordered = !members(old, &in_new, true).eq(members(new, &in_old, true));
        for (at, (old, new)) in old.iter().zip(new).enumerate() {
            if !in_new[at] && !in_old[at] && is_same_member(old, new) {
                (in_new[at], in_old[at]) = (true, true);
                self.values(&format!("{path}.{at}"), Some(old), Some(new));
            }
        }
        let lost: Vec<_> = members(old, &in_new, false).collect();
        let gained: Vec<_> = members(new, &in_old, false).collect();
        for (kind, own, others) in
            [(Kind::MemberRemoved, &lost, &gained), (Kind::MemberAdded, &gained, &lost)]
        {
            let is_secret = others.iter().any(|other| other.contains_marks());
            let mut repeats: HashMap<Value, usize> = HashMap::new();
            for member in own.iter().map(|member| redacted(&hidden_if(is_secret, member))) {
                let repeat = repeats.entry(member.clone()).or_default();
                let sides = if kind == Kind::MemberAdded {
                    (None, Some(&member))
                } else {
                    (Some(&member), None)
                };
                self.push(path, kind, sides.0, sides.1, *repeat);
                *repeat += 1;
            }
        }
        if is_reordered {
            // Without values, hosts with different lists share the edit. Origins say where to look.
            let [old, new] = [old, new].map(|list| Value::NULL.at(list[0].origin()));
            self.push(path, Kind::Reordered, Some(&old), Some(&new), 0);
        }
    }

    fn push(
        &mut self,
        path: &str,
        kind: Kind,
        old: Option<&Value>,
        new: Option<&Value>,
        repeat: usize,
    ) {
        let [old, new] =
            [old, new].map(|value| value.map(redacted).map_or(State::Missing, State::Value));
        self.all.push(Edit {
            key: self.key.to_owned(),
            path: path.to_owned(),
            kind,
            old,
            new,
            repeat,
        });
    }
}

/// For each member of a list, whether the other list has it too. Repeats count.
fn shared(list: &[Value], other: &[Value]) -> Vec<bool> {
    let mut left: HashMap<&Value, usize> = HashMap::new();
    for member in other {
        *left.entry(member).or_default() += 1;
    }
    let take = |member| left.get_mut(member).filter(|left| **left > 0).map(|left| *left -= 1);
    list.iter().map(take).map(|taken| taken.is_some()).collect()
}

fn members<'v>(list: &'v [Value], flags: &[bool], wanted: bool) -> impl Iterator<Item = &'v Value> {
    list.iter().zip(flags).filter(move |(_, flag)| **flag == wanted).map(|(member, _)| member)
}

/// Whether two maps at one position of a list agree on at least half of their entries.
fn is_same_member(old: &Value, new: &Value) -> bool {
    old.as_map().zip(new.as_map()).is_some_and(|(old, new)| {
        let equal = old.iter().filter(|entry| new.get(entry.key) == Some(&entry.value)).count();
        2 * equal >= old.len().max(new.len())
    })
}
