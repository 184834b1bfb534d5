//! Marks: properties that stay with a value wherever it goes.

use std::fmt;
use std::ops::{BitOr, BitOrAssign};

/// A set of up to 32 marks, combined with `|`.
///
/// Bit 0 is [`Marks::SENSITIVE`]. The others are free for applications ([`Marks::custom`]).
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Marks(u32);

impl Marks {
    /// The empty set.
    pub const NONE: Self = Self(0);
    /// The value is secret: it is neither printed nor serialized unless this mark is named.
    pub const SENSITIVE: Self = Self(1);

    /// Returns the application-defined mark `n`, or `None` if `n` is above 30.
    pub const fn custom(n: u32) -> Option<Self> {
        if n <= 30 { Some(Self(2 << n)) } else { None }
    }

    /// Whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Whether this set includes every mark in `other`.
    pub const fn contains(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }

    /// Removes the marks in `other`.
    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}

impl BitOr for Marks {
    type Output = Self;
    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitOrAssign for Marks {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

impl fmt::Debug for Marks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut names = f.debug_set();
        if self.contains(Self::SENSITIVE) {
            names.entry(&"sensitive");
        }
        for n in 0..=30 {
            if self.0 & (2 << n) != 0 {
                names.entry(&n);
            }
        }
        names.finish()
    }
}
