//! Detects duplicate attributes in a body.

use super::Parser;
use crate::error::ErrorKind;

#[derive(Clone, Copy)]
pub(super) struct Name {
    hash: u32,
    start: u32,
    end: u32,
}

/// Bodies with up to this many names use pairwise comparison.
const MAX_PAIRWISE: usize = 8;

impl Parser<'_> {
    #[inline]
    pub(super) fn add_name(&mut self, (start, end): (u32, u32)) {
        let bytes = &self.text.as_bytes()[start as usize..end as usize];
        self.names.push(Name { hash: hash(bytes), start, end });
    }

    /// Reports duplicates in `names[from..]`, then drops those names.
    pub(super) fn check_duplicates(&mut self, from: usize) {
        if self.names.len() - from <= MAX_PAIRWISE {
            for second in from + 1..self.names.len() {
                let name = self.names[second];
                let same = |first: &&Name| first.hash == name.hash && self.is_same(first, &name);
                if let Some(first) = self.names[from..second].iter().find(same).copied() {
                    self.duplicate(first, name);
                }
            }
        } else {
            self.check_many(from);
        }
        self.names.truncate(from);
    }

    /// Sorts by hash to make equal names adjacent.
    fn check_many(&mut self, from: usize) {
        let names = self.names.split_off(from);
        let keys =
            names.iter().enumerate().map(|(at, name)| u64::from(name.hash) << 32 | at as u64);
        let mut keys: Vec<u64> = keys.collect();
        keys.sort_unstable();
        for group in keys.chunk_by(|a, b| a >> 32 == b >> 32).filter(|group| group.len() > 1) {
            let mut group: Vec<Name> =
                group.iter().map(|key| names[*key as u32 as usize]).collect();
            // Crafted input can force hash collisions, so sort each group too.
            let text = self.text;
            group.sort_by_key(|name| (&text[name.start as usize..name.end as usize], name.start));
            let mut first = group[0];
            for next in &group[1..] {
                if self.is_same(&first, next) {
                    self.duplicate(first, *next);
                } else {
                    first = *next;
                }
            }
        }
    }

    fn is_same(&self, a: &Name, b: &Name) -> bool {
        self.text[a.start as usize..a.end as usize] == self.text[b.start as usize..b.end as usize]
    }

    fn duplicate(&mut self, first: Name, second: Name) {
        let ranges = ((second.start, second.end), (first.start, first.end));
        self.error_with(ErrorKind::DuplicateAttribute, ranges.0, ranges.1);
    }
}

/// A fast hash that almost always separates names with different endings or lengths.
#[inline]
fn hash(bytes: &[u8]) -> u32 {
    let mut hash = bytes.len() as u64;
    let (chunks, remainder) = bytes.as_chunks::<8>();
    for chunk in chunks {
        let word = u64::from_le_bytes(*chunk);
        hash = (hash.rotate_left(5) ^ word).wrapping_mul(0x517c_c1b7_2722_0a95);
    }
    let mut word = 0;
    for byte in remainder {
        word = word << 8 | u64::from(*byte);
    }
    hash = (hash.rotate_left(5) ^ word).wrapping_mul(0x517c_c1b7_2722_0a95);
    (hash >> 32) as u32
}
