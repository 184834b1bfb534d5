//! The sets of characters that `tr`, `count`, `delete` and `squeeze` take.

use std::ops::RangeInclusive;

/// A list of characters such as `a-z_`, or its complement such as `^0-9`.
pub struct Selector {
    ranges: Vec<RangeInclusive<char>>,
    is_negated: bool,
}

impl Selector {
    /// Returns `None` if a range runs backwards.
    pub fn new(text: &str) -> Option<Self> {
        match text.strip_prefix('^') {
            None | Some("") => Self::list(text),
            Some(rest) => Some(Self { is_negated: true, ..Self::list(rest)? }),
        }
    }

    /// Like [`Self::new`], but `^` has no meaning.
    pub fn list(text: &str) -> Option<Self> {
        let chars: Vec<char> = text.chars().collect();
        let mut rest = chars.as_slice();
        let mut ranges = Vec::new();
        while let ['\\', first, after @ ..] | [first, after @ ..] = rest {
            let last;
            (last, rest) = match after {
                ['-', last, after @ ..] => (last, after),
                _ => (first, after),
            };
            if last < first {
                return None;
            }
            // Ruby 3.1 lists both ends of `a-a`.
            if first == last && rest.len() < after.len() {
                ranges.push(*first..=*last);
            }
            ranges.push(*first..=*last);
        }
        Some(Self { ranges, is_negated: false })
    }

    /// Whether it selects a character.
    pub fn contains(&self, c: char) -> bool {
        self.ranges.iter().any(|range| range.contains(&c)) != self.is_negated
    }

    /// Returns the counterpart of a selected character in a list, whose last one serves for all further ones.
    pub fn translate(&self, c: char, to: &Self) -> Option<char> {
        let last = to.ranges.last().map(|range| *range.end());
        // If a character is listed twice, the later one wins.
        let Some(at) = self.ranges.iter().rposition(|range| range.contains(&c)) else {
            return last;
        };
        let before: usize = self.ranges[..at].iter().map(|range| range.clone().count()).sum();
        let mut position = before + (*self.ranges[at].start()..c).count();
        for range in &to.ranges {
            if let Some(target) = range.clone().nth(position) {
                return Some(target);
            }
            position -= range.clone().count();
        }
        last
    }
}

/// `String#squeeze`, for the characters that all selectors have.
pub fn squeeze(text: &str, selectors: &[Selector]) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if !out.ends_with(c) || !selectors.iter().all(|it| it.contains(c)) {
            out.push(c);
        }
    }
    out
}
