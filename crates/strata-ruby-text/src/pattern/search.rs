//! Searches that pay for their work, and give only answers that are Ruby's.
//!
//! The engine does not say how often it has backtracked. So a search starts with a low limit, and
//! pays for the next one each time that it runs out. A step is about as much work as reading 32 bytes.
//!
//! Nor does it say how far it has read. In `aaa…`, `/a*b|a/` reads to the end before it takes one letter. So repeated
//! searches in a long string pay for the longest run that one loop can read. That is only a bound, so they give up
//! before it could fail the host.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use fancy_regex::{Regex, RegexInput};

use super::{BACKTRACK_LIMITS, Groups, Pattern, groups};
use crate::case::folds_oddly;
use crate::is_printable;
use crate::matches::whole;

/// A search gives up instead of paying more than this at once.
const MAX_PRICE: usize = 2_000_000;

/// In a shorter rest of a string, the fixed price of a search covers what it reads in vain.
const SHORT_REST: usize = 1024;

/// Finding the longest run costs about as much as reading a string of this length.
const PRICE_OF_RUNS: usize = 1 << 16;

/// Any number of searches for one pattern in one string.
pub struct Search<'a> {
    pattern: Pattern,
    text: &'a str,
    is_ascii: bool,
    /// The bytes after the matches so far, and the longest run once they are too many.
    skipped: AtomicUsize,
    longest_run: OnceLock<usize>,
    /// The steps that the searches have paid for that run.
    surcharge: AtomicUsize,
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
        (!differs).then_some(Self {
            pattern,
            text,
            is_ascii,
            skipped: AtomicUsize::new(0),
            longest_run: OnceLock::new(),
            surcharge: AtomicUsize::new(0),
        })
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
        let reach = if traits.runs.is_empty() { 0 } else { rest };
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
            let found = if traits.rules_out(self.text) { Ok(None) } else { groups(regex, input) };
            let Ok(found) = found else {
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
            let surcharge = self.read_in_vain(range.end, &pay)?.saturating_mul(weight) / 32;
            if self.surcharge.fetch_add(surcharge, Relaxed) > MAX_PRICE {
                break;
            }
            pay(surcharge)?;
            if minds_newline == has_newline || range.end < self.text.len() {
                return Ok(Some(found));
            }
            minds_newline = true;
        }
        Err(give_up())
    }

    /// Bounds the bytes that a search has read after the end of its match. The first searches are free.
    fn read_in_vain<E>(
        &self,
        end: usize,
        pay: impl Fn(usize) -> Result<(), E>,
    ) -> Result<usize, E> {
        let runs = &self.pattern.traits().runs;
        let rest = self.text.len() - end;
        if runs.is_empty() || rest < SHORT_REST {
            return Ok(0);
        }
        if self.longest_run.get().is_none() {
            if self.skipped.fetch_add(rest, Relaxed) < PRICE_OF_RUNS {
                return Ok(0);
            }
            pay(runs.len().saturating_mul(self.pattern.price() + self.text.len() / 32))?;
        }
        let longest_of = |run: &String| match Regex::new(run) {
            Ok(run) => run.find_iter(self.text).flatten().map(|it| it.range().len()).max(),
            Err(_) => Some(usize::MAX),
        };
        Ok(rest.min(
            *self.longest_run.get_or_init(|| runs.iter().filter_map(longest_of).max().unwrap_or(0)),
        ))
    }
}

/// Whether Unicode has added a character, or made it alphabetic, since the version 13 of Ruby 3.1.
fn has_newer_properties(c: char) -> bool {
    c > '\u{ff}' && !is_printable(c)
        || matches!(u32::from(c), 0x363..=0x36f | 0xc04 | 0xf82 | 0xf83 | 0x1dd3..=0x1de6 | 0x11080 | 0x11081)
}
