//! Matches the members of an old list with the members of a new one.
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
use strata_files::OldAndNew;
use strata_value::{Value, written_path};

/// The most pairs of unmatched members to compare. With more, only members at the same position are compared.
const MAX_PAIRS: usize = 1024;

/// The matches between the members of two lists. Each member has at most one.
pub struct Matching {
    /// For each new member, the position of the old member that it matches.
    old_positions: Vec<Option<usize>>,
    /// For each old member, whether it has a match.
    is_kept: Vec<bool>,
}

/// Two similar maps that may become a match. The best candidate sorts first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Candidate {
    likeness: Reverse<usize>,
    /// How far the member would have moved.
    distance: usize,
    positions: OldAndNew<usize>,
}

impl Matching {
    /// Matches two lists, in the three steps that the module describes.
    pub fn of(lists: OldAndNew<&[Value]>) -> Self {
        let mut matching = Self {
            old_positions: vec![None; lists.new.len()],
            is_kept: vec![false; lists.old.len()],
        };
        matching.match_equal(lists, |member| Some(member));
        matching.match_equal(lists, name_of);
        matching.match_similar(lists);
        matching
    }

    /// Matches the members of two lists that have one each, however different they are.
    pub(super) fn of_only_members() -> Self {
        Self { old_positions: vec![Some(0)], is_kept: vec![true] }
    }

    /// Lists the old and the new position of each match, in the new order.
    pub fn pairs(&self) -> impl Iterator<Item = OldAndNew<usize>> {
        let new_members = self.old_positions.iter().enumerate();
        new_members.filter_map(|(new, &old)| Some(OldAndNew { old: old?, new }))
    }

    /// Whether the members that have a match are in another order than before.
    pub(super) fn is_reordered(&self) -> bool {
        !self.old_positions.iter().flatten().is_sorted()
    }

    /// Lists the positions of the old members without a match.
    pub(super) fn lost(&self) -> impl Iterator<Item = usize> {
        (0..self.is_kept.len()).filter(|&old| !self.is_kept[old])
    }

    /// Lists the positions of the new members without a match.
    pub(super) fn gained(&self) -> impl Iterator<Item = usize> {
        (0..self.old_positions.len()).filter(|&new| self.old_positions[new].is_none())
    }

    /// Matches the members at two positions, unless one of them has a match already.
    fn add(&mut self, OldAndNew { old, new }: OldAndNew<usize>) {
        if !self.is_kept[old] && self.old_positions[new].is_none() {
            self.is_kept[old] = true;
            self.old_positions[new] = Some(old);
        }
    }

    /// Matches the remaining members that have an equal identity. Duplicates match in their order.
    fn match_equal(
        &mut self,
        lists: OldAndNew<&[Value]>,
        identity_of: fn(&Value) -> Option<&Value>,
    ) {
        let mut unmatched: HashMap<&Value, VecDeque<usize>> = HashMap::new();
        for old in self.lost() {
            if let Some(identity) = identity_of(&lists.old[old]) {
                unmatched.entry(identity).or_default().push_back(old);
            }
        }
        for new in self.gained().collect::<Vec<_>>() {
            if let Some(identity) = identity_of(&lists.new[new])
                && let Some(old_positions) = unmatched.get_mut(identity)
                && let Some(old) = old_positions.pop_front()
            {
                self.add(OldAndNew { old, new });
            }
        }
    }

    /// Matches the remaining maps that are similar, the most similar first.
    fn match_similar(&mut self, lists: OldAndNew<&[Value]>) {
        let gained: Vec<_> = self.gained().collect();
        let tries_all_pairs = self.lost().count().saturating_mul(gained.len()) <= MAX_PAIRS;
        let mut candidates = Vec::new();
        for old in self.lost() {
            let same_position = [old];
            let new_positions = if tries_all_pairs { &gained[..] } else { &same_position };
            for &new in new_positions {
                if let Some(new_member) = lists.new.get(new)
                    && let Some(percent) = likeness(&lists.old[old], new_member)
                {
                    candidates.push(Candidate {
                        likeness: Reverse(percent),
                        distance: old.abs_diff(new),
                        positions: OldAndNew { old, new },
                    });
                }
            }
        }
        candidates.sort_unstable();
        for candidate in candidates {
            self.add(candidate.positions);
        }
    }
}

fn name_of(member: &Value) -> Option<&Value> {
    Some(&written_path::name_of(member)?.value)
}

/// Returns the percentage of their entries or leaves on which two maps agree, if that is at least half.
fn likeness(old: &Value, new: &Value) -> Option<usize> {
    let old_map = old.as_map()?;
    let new_map = new.as_map()?;
    let equal_entries =
        old_map.iter().filter(|entry| new_map.get(entry.key) == Some(&entry.value)).count();
    let equal_leaves = old.leaves().filter(|(path, leaf)| path.get(new) == Some(leaf)).count();
    let most_entries = old_map.len().max(new_map.len());
    let most_leaves = old.leaves().count().max(new.leaves().count());
    let percent =
        percentage(equal_entries, most_entries).max(percentage(equal_leaves, most_leaves));
    // Half is too little for a map with a name: `{name: A, value: on}` and `{name: B, value: on}` are two settings.
    let is_similar = percent > 50 || (percent == 50 && name_of(old).is_none());
    is_similar.then_some(percent)
}

fn percentage(part: usize, total: usize) -> usize {
    100 * part / total.max(1)
}
