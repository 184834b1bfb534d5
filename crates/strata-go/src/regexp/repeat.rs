//! Repetition operators and RE2's limits on them.

use crate::regexp::PatternError;

/// The maximum repeat count. Nested counts are multiplied. A greater count makes the pattern
/// invalid.
const MAX_REPEAT: u32 = 1000;

/// Tracks what a repetition operator would apply to, within one group.
pub(crate) struct RepeatState {
    before: Before,
    /// The largest product of nested repeat counts in the group.
    max: u32,
}

/// The preceding item.
#[derive(Clone, Copy)]
enum Before {
    Nothing,
    /// A repeatable item, with the product of the repeat counts inside it.
    Atom(u32),
    Repetition,
}

impl RepeatState {
    pub(crate) const fn nothing() -> Self {
        Self { before: Before::Nothing, max: 1 }
    }

    /// Records an item whose nested repeat counts multiply to `times`.
    pub(crate) fn atom(&mut self, times: u32) {
        self.before = Before::Atom(times);
        self.max = self.max.max(times);
    }

    /// Records a `|`.
    pub(crate) const fn clear(&mut self) {
        self.before = Before::Nothing;
    }

    /// Records a repetition. `times` is 0 for `*`, `+` and `?`.
    pub(crate) fn repeat(&mut self, times: u32) -> Result<(), PatternError> {
        match self.before {
            Before::Nothing => {
                Err(PatternError::new("a repetition operator has nothing to repeat"))
            }
            Before::Repetition => Err(PatternError::new(
                "a repetition cannot be repeated; put it in a group, as in `(?:a*)*`",
            )),
            Before::Atom(inner) => {
                let product = inner * times.max(1);
                if product > MAX_REPEAT {
                    return Err(too_many_repeats());
                }
                self.before = Before::Repetition;
                self.max = self.max.max(product);
                Ok(())
            }
        }
    }

    pub(crate) const fn max(&self) -> u32 {
        self.max
    }
}

fn too_many_repeats() -> PatternError {
    PatternError::new(format!("the repeat count exceeds {MAX_REPEAT}"))
}

/// A counted repetition: `{2}`, `{2,}`, `{2,5}`.
pub(crate) struct Braces<'t> {
    pub(crate) text: &'t str,
    min: &'t str,
    /// Empty if there is no bound.
    max: &'t str,
}

/// Parses a leading counted repetition. Any other use of braces is literal.
pub(crate) fn braces(text: &str) -> Option<Braces<'_>> {
    let inner = text.strip_prefix('{')?;
    let end = inner.find('}')?;
    let inner = &inner[..end];
    let (min, max) = match inner.split_once(',') {
        Some((min, max)) => (min, max),
        None => (inner, inner),
    };
    (is_count(min) && (max.is_empty() || is_count(max))).then_some(Braces {
        text: &text[..end + "{}".len()],
        min,
        max,
    })
}

/// A count must not have leading zeros.
fn is_count(text: &str) -> bool {
    let digits = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    digits && (text.len() == 1 || !text.starts_with('0'))
}

impl Braces<'_> {
    /// Returns the upper bound, or the lower bound if there is none.
    pub(crate) fn times(&self) -> Result<u32, PatternError> {
        let count = |text: &str| {
            text.parse().ok().filter(|n| *n <= MAX_REPEAT).ok_or_else(too_many_repeats)
        };
        let min = count(self.min)?;
        if self.max.is_empty() {
            return Ok(min);
        }
        let max = count(self.max)?;
        if min > max {
            return Err(PatternError::new("the minimum repeat count exceeds the maximum"));
        }
        Ok(max)
    }
}
