//! The arguments of a lookup, and its result.

use strata_value::{Map, Marks, Value};

/// The options of a lookup.
#[derive(Clone, Copy, Debug, Default)]
pub struct Query<'q> {
    /// A strategy name, or a map with `strategy` and its options. Overrides `lookup_options`.
    pub merge: Option<&'q Value>,
    /// A Puppet data type that the value must match.
    pub value_type: Option<&'q str>,
    /// The value to use if no key is found. A key set to null counts as found.
    pub default: Option<&'q Value>,
    /// Fallback values by key, tried before `default`. They also supply undefined variables.
    pub default_values: Option<&'q Map>,
    /// Values by key that take priority over the data. They also shadow variables.
    pub overrides: Option<&'q Map>,
}

/// The answer to a lookup.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The requested key that matched.
    pub key: String,
    /// The final value, after merging and conversion.
    pub value: Value,
    /// The source of the value.
    pub found_in: FoundIn,
}

/// The source of an answer's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FoundIn {
    /// [`Query::overrides`].
    Overrides,
    /// The hierarchy's data.
    Data,
    /// [`Query::default_values`].
    DefaultValues,
    /// [`Query::default`](struct.Query.html#structfield.default).
    Default,
}

/// Marks a decrypted value. Only leaves carry it, never collections.
pub const DECRYPTED: Marks = match Marks::custom(0) {
    Some(marks) => marks,
    None => Marks::NONE,
};
