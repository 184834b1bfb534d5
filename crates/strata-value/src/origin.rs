//! Where a value was written.
//!
//! An origin is an address rather than an index into a table, so recording one costs nothing while
//! reading. The address gives the file, line and column but not the layer, which callers track
//! themselves. All files share 4 GiB of addresses; values read after that have no origin.

use std::num::NonZeroU32;

/// A four-byte source location.
///
/// The source map in `strata-diagnostics` gives each file a range in one 32-bit address space. An
/// origin is the address of the first byte of a value or key, and is opaque to this crate.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default)]
pub struct Origin(Option<NonZeroU32>);

impl Origin {
    /// The value was not read from a source.
    pub const NONE: Self = Self(None);

    /// Creates an origin from an address. Address 0 is [`Origin::NONE`].
    pub const fn at(address: u32) -> Self {
        Self(NonZeroU32::new(address))
    }

    /// Returns the address, or `None` for [`Origin::NONE`].
    pub const fn address(self) -> Option<u32> {
        match self.0 {
            Some(address) => Some(address.get()),
            None => None,
        }
    }

    /// Falls back to `other` if this is [`Origin::NONE`].
    #[must_use]
    pub const fn or(self, other: Self) -> Self {
        if self.0.is_some() { self } else { other }
    }
}

impl std::fmt::Debug for Origin {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.0 {
            Some(address) => write!(f, "@{address}"),
            None => f.write_str("@-"),
        }
    }
}
