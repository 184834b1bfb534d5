//! Searches that pay for their work, and give only answers that are Ruby's.
//!
//! The engine does not say how often it has backtracked. So a search starts with a low limit, and
//! pays for the next one each time that it runs out. A step is about as much work as reading 32 bytes.

use fancy_regex::RegexInput;

use super::{BACKTRACK_LIMITS, Groups, Pattern, groups};
use crate::case::folds_oddly;
use crate::is_printable;
use crate::matches::whole;

/// A search gives up instead of paying more than this at once.
const MAX_PRICE: usize = 2_000_000;

/// Any number of searches for one pattern in one string.
pub struct Search<'a> {
    pattern: Pattern,
    text: &'a str,
    is_ascii: bool,
}

impl Pattern {
    /// The steps that compiling takes.
    pub fn price(&self) -> usize {
        self.traits().size.saturating_add(self.source.len() / 8 + 25).saturating_mul(20)
    }

    /// Whether a [`Search`] finds the bounds and the groups that Ruby does, and not only whether there is a match.
    pub fn has_exact_groups(&self) -> bool {
        !self.traits().has_empty_loop
    }
}

impl<'a> Search<'a> {
    /// Returns `None` if the engines may differ on a character of the string, as on `ß` for `/ss/i`.
    pub fn new(pattern: Pattern, text: &'a str) -> Option<Self> {
        let is_ascii = text.is_ascii();
        let traits = pattern.traits();
        let is_disputed = |c| {
            traits.ignores_case && folds_oddly(c)
                || traits.has_properties && has_newer_properties(c)
        };
        let differs = !is_ascii && text.contains(is_disputed);
        (!differs).then_some(Self { pattern, text, is_ascii })
    }

    /// The pattern that it looks for.
    pub const fn pattern(&self) -> &Pattern {
        &self.pattern
    }

    /// Finds the first match at or, unless `is_anchored`, after an offset.
    pub fn find<E>(
        &self,
        from: usize,
        is_anchored: bool,
        pay: impl Fn(usize) -> Result<(), E>,
        give_up: impl Fn() -> E,
    ) -> Result<Option<Groups>, E> {
        let traits = self.pattern.traits();
        let rest = self.text.len() - from;
        // An attempt that fails may read to the end of the string, though few do.
        let reach = if traits.is_unbounded { rest } else { 0 };
        let weight = 1 + traits.size / 128;
        if rest.saturating_mul(weight) / 32 > MAX_PRICE {
            return Err(give_up());
        }
        // The form for a final newline is slow. Unless the pattern peeks, it only rules out matches that reach the end.
        let has_newline = self.text.ends_with('\n');
        let mut minds_newline = has_newline && traits.peeks;
        let mut effort = 0;
        while let Some(limit) = BACKTRACK_LIMITS.get(effort) {
            let price = if effort == 0 {
                8 + reach / 1024
            } else {
                limit.saturating_mul(256 + reach) / 2048
            };
            if price > MAX_PRICE {
                break;
            }
            pay(price)?;
            let regex =
                self.pattern.form(self.is_ascii, minds_newline, effort).map_err(|_| give_up())?;
            let input = RegexInput::new(self.text).from_pos(from).anchored(is_anchored);
            let Ok(found) = groups(regex, input) else {
                effort += 1;
                continue;
            };
            let Some(found) = found else {
                pay(if is_anchored { weight } else { rest * weight / 32 })?;
                return Ok(None);
            };
            let range = whole(&found);
            // `\K` in a look-around can move the start anywhere.
            if range.start < from || found.iter().flatten().any(|it| it.start > it.end) {
                break;
            }
            pay((range.end - from + range.len() * found.len()).saturating_mul(weight) / 32
                + found.len())?;
            if minds_newline == has_newline || range.end < self.text.len() {
                return Ok(Some(found));
            }
            minds_newline = true;
        }
        Err(give_up())
    }
}

/// Whether Unicode has added a character, or made it alphabetic, since the version 13 of Ruby 3.1.
fn has_newer_properties(c: char) -> bool {
    c > '\u{ff}' && !is_printable(c)
        || matches!(u32::from(c), 0x363..=0x36f | 0xc04 | 0xf82 | 0xf83 | 0x1dd3..=0x1de6 | 0x11080 | 0x11081)
}
