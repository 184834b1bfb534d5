//! Merge strategies and their options.

use crate::Knockout;

/// The nesting limit of a merge. Exceeding it is an error rather than a stack overflow.
pub const MAX_DEPTH: u32 = 256;

/// How to combine the values of several layers.
///
/// [`Strategy::First`], `Unique`, `Hash`, `Deep` and `ReverseDeep` exactly match Puppet 7.23 and
/// the `deep_merge` gem 1.1.1.
#[derive(Clone, Debug)]
pub enum Strategy {
    /// Takes the highest value, even if it is null.
    First,
    /// Flattens all layers into one list without duplicates.
    ///
    /// Every value after the first must be a scalar or a list of plain data.
    Unique,
    /// Merges maps by their top-level keys. The higher value wins, and the lowest layer sets the
    /// order.
    ///
    /// If there are several values, each must be a map with string keys and plain data.
    Hash,
    /// Merges maps at every level, and takes the union of lists with the lower elements first.
    Deep(DeepOptions),
    /// Like [`Strategy::Deep`], with the roles of the higher and lower layer swapped.
    ReverseDeep(DeepOptions),
    /// Merges maps at every level. Any other value, including null, replaces the lower one.
    Overlay(Lists),
    /// Takes the highest value, but still visits and logs the others.
    Replace,
}

impl Strategy {
    /// Returns the name used in messages.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::First => "first",
            Self::Unique => "unique",
            Self::Hash => "hash",
            Self::Deep(_) => "deep",
            Self::ReverseDeep(_) => "reverse_deep",
            Self::Overlay(_) => "overlay",
            Self::Replace => "replace",
        }
    }

    /// Returns [`Strategy::Deep`] with default options.
    pub const fn deep() -> Self {
        Self::Deep(DeepOptions {
            knockout_prefix: None,
            sort_merged_arrays: false,
            merge_hash_arrays: false,
        })
    }
}

/// The options of a deep merge, all off by default.
#[derive(Clone, Debug, Default)]
pub struct DeepOptions {
    /// A string with this prefix removes a value from lower layers; see [`Knockout`].
    pub knockout_prefix: Option<Knockout>,
    /// Sort merged lists. Elements that are not comparable are an error.
    pub sort_merged_arrays: bool,
    /// Merge two lists by position if both contain only maps.
    pub merge_hash_arrays: bool,
}

/// How [`Strategy::Overlay`] combines two lists.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Lists {
    /// The higher list replaces the lower one.
    #[default]
    Replace,
    /// The higher list is appended to the lower one, keeping duplicates.
    Append,
}
