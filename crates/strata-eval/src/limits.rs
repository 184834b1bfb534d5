//! Limits on the time and memory of an evaluation.
//!
//! Running out of steps or memory stops the evaluation, and `try` and `can` do not catch it.

/// The maximum number of steps: operations, plus the values that functions visit. It also limits
/// the number of values nested in a result.
pub const MAX_STEPS: u64 = 10_000_000;

/// The maximum total size in bytes of new strings and collections, including temporary ones.
pub const MAX_TEXT: u64 = 128 * 1024 * 1024;

/// The maximum nesting depth of a new value. A deeper one is an error.
pub const MAX_VALUE_DEPTH: u32 = 500;

/// The maximum nesting depth of splats, as in `a[*][*]`. Deeper ones are an error.
pub const MAX_SPLATS: u32 = 64;

/// The maximum nesting depth of `templatestring` calls. Deeper ones are an error.
pub const MAX_CALLS: u32 = 32;

/// The maximum number of errors that one evaluation reports. Further ones are only counted.
pub const MAX_ERRORS: usize = 100;
