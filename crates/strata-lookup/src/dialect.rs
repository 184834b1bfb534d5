//! The dialects of Hiera 5.
//!
//! Each rule asks the dialect a named question where the rule is implemented, so all dialects share
//! one engine. Row numbers in this crate refer to `docs/dialects.md`, which explains each
//! difference.

/// The rules to follow where Hiera implementations differ.
///
/// Sources: `conformance/hiera5/differences.md`, rows 1 to 25, and go-hiera's interpolation guide.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Dialect {
    /// Follows go-hiera's interpolation guide where it gives a rule, and Puppet everywhere else.
    #[default]
    Hiera,
    /// Puppet 8 with its default settings (`strict` is `error`).
    Puppet8,
    /// Puppet 7 with its default settings (`strict` is `warning`).
    Puppet7,
}

impl Dialect {
    /// Whether this is Puppet 7 or 8.
    pub const fn is_puppet(self) -> bool {
        matches!(self, Self::Puppet8 | Self::Puppet7)
    }

    /// Whether undefined variables in data (row 1) and non-map data files (row 56) are errors.
    pub const fn is_strict(self) -> bool {
        matches!(self, Self::Puppet8)
    }

    /// Whether the result of a token is interpolated again (rows 7 to 9).
    pub const fn rescans(self) -> bool {
        self.is_puppet()
    }

    /// Whether paths may use `scope('x')` and `literal('x')` (row 25).
    pub const fn allows_scope_in_paths(self) -> bool {
        matches!(self, Self::Hiera)
    }
}
