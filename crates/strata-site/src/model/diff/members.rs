//! Finds which members of two lists are the same one.
//!
//! Take `[a, {name: x, port: 1}, {to: y, on: 1}, b]` and `[c, a, {name: x, port: 2}, {to: y, on: 2}]`:
//!
//! 1. Equal members match, wherever they are: `a`.
//! 2. Maps match if they have the same name: `x`.
//! 3. The other maps match if they are similar, the most similar first: those with `to: y`.
//!
//! That leaves `b` as lost, and `c` as gained.

use std::cmp::Reverse;
use std::collections::VecDeque;

use hashbrown::HashMap;
use strata_value::{Key, Value};

/// The entries that name a map, the most usual first.
const NAMES: [&str; 7] = ["name", "Name", "id", "sid", "Sid", "title", "key"];

/// These say which member a map is, but do not make two maps the same one.
const LABELS: [&str; 5] = ["role", "type", "path", "host", "domain"];

/// A longer string is not a name, but perhaps an SSH `key`.
const MAX_LENGTH: usize = 60;

/// With more pairs of unmatched members, only those at the same position are tried.
const MAX_PAIRS: usize = 1024;

/// What people read in place of a position in the path of an edit.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct MemberName {
    /// The number of steps after that position.
    pub steps_below: usize,
    /// Null for the only block of its type, which needs none.
    pub name: Value,
}

pub(super) struct Matching {
    /// For each new member, the position of the old one.
    sources: Vec<Option<usize>>,
    /// For each old member.
    is_kept: Vec<bool>,
}

impl Matching {
    pub(super) fn of(old: &[Value], new: &[Value]) -> Self {
        let mut matching = Self { sources: vec![None; new.len()], is_kept: vec![false; old.len()] };
        matching.add_equal([old, new], |member| Some(member));
        matching.add_equal([old, new], name_of);
        matching.add_similar(old, new);
        matching
    }

    pub(super) fn of_only_members() -> Self {
        Self { sources: vec![Some(0)], is_kept: vec![true] }
    }

    /// Lists the old and the new position of each match, in the new order.
    pub(super) fn pairs(&self) -> impl Iterator<Item = [usize; 2]> {
        self.sources.iter().enumerate().filter_map(|(to, from)| Some([(*from)?, to]))
    }

    pub(super) fn lost(&self) -> impl Iterator<Item = usize> {
        (0..self.is_kept.len()).filter(|at| !self.is_kept[*at])
    }

    pub(super) fn gained(&self) -> impl Iterator<Item = usize> {
        (0..self.sources.len()).filter(|at| self.sources[*at].is_none())
    }

    fn add(&mut self, from: usize, to: usize) {
        if !self.is_kept[from] && self.sources[to].is_none() {
            self.is_kept[from] = true;
            self.sources[to] = Some(from);
        }
    }

    fn add_equal(&mut self, [old, new]: [&[Value]; 2], identity: fn(&Value) -> Option<&Value>) {
        let mut waiting: HashMap<&Value, VecDeque<usize>> = HashMap::new();
        for from in self.lost() {
            if let Some(identity) = identity(&old[from]) {
                waiting.entry(identity).or_default().push_back(from);
            }
        }
        for to in self.gained().collect::<Vec<_>>() {
            if let Some(from) = identity(&new[to]).and_then(|it| waiting.get_mut(it)?.pop_front()) {
                self.add(from, to);
            }
        }
    }

    fn add_similar(&mut self, old: &[Value], new: &[Value]) {
        let gained: Vec<_> = self.gained().collect();
        let tries_all = self.lost().count().saturating_mul(gained.len()) <= MAX_PAIRS;
        let mut candidates = Vec::new();
        for from in self.lost() {
            for &to in if tries_all { &gained[..] } else { std::slice::from_ref(&from) } {
                if let Some(percent) = new.get(to).and_then(|it| likeness(&old[from], it)) {
                    candidates.push((Reverse(percent), from.abs_diff(to), from, to));
                }
            }
        }
        candidates.sort_unstable();
        for (.., from, to) in candidates {
            self.add(from, to);
        }
    }
}

pub(super) fn name_of(member: &Value) -> Option<&Value> {
    let map = member.as_map()?;
    let name = NAMES.iter().find_map(|it| map.get(Key::new(it)))?;
    (1..=MAX_LENGTH).contains(&name.as_str()?.len()).then_some(name)
}

/// For a map without a name, finds an unchanged entry such as `role` that tells it from the other members.
pub(super) fn label_of<'v>(old: &Value, members: &'v [Value], at: usize) -> Option<&'v Value> {
    if members.len() > MAX_PAIRS {
        return None;
    }
    let label = members[at].as_map()?.iter().find(|entry| {
        let is_label = entry.key.as_str().is_some_and(|it| LABELS.contains(&it));
        let has_it =
            |it: &Value| it.as_map().and_then(|it| it.get(entry.key)) == Some(&entry.value);
        is_label
            && entry.value.as_str().is_some_and(|it| it.len() <= MAX_LENGTH)
            && has_it(old)
            && members.iter().filter(|it| has_it(it)).count() == 1
    });
    label.map(|it| &it.value)
}

/// Returns the percentage of their entries or leaves on which two maps agree, if that is at least half.
fn likeness(old: &Value, new: &Value) -> Option<usize> {
    let before = old.as_map()?;
    let after = new.as_map()?;
    let entries = before.iter().filter(|it| after.get(it.key) == Some(&it.value)).count();
    let leaves = old.leaves().filter(|(path, leaf)| path.get(new) == Some(leaf)).count();
    let of_entries = 100 * entries / before.len().max(after.len()).max(1);
    let of_leaves = 100 * leaves / old.leaves().count().max(new.leaves().count()).max(1);
    let percent = of_entries.max(of_leaves);
    // `{name: A, value: on}` and `{name: B, value: on}` are two settings.
    (percent > 50 || percent == 50 && name_of(old).is_none()).then_some(percent)
}
