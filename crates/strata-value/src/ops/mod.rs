//! HCL's operations on values (go-cty, "Value operations").
//!
//! Results inherit the marks of their operands. An unknown operand gives an unknown result, refined
//! where possible. Failures are [`OperationError`]s, which have no location.

mod access;
mod arithmetic;
mod comparison;
mod elements;
mod equality;
#[cfg(test)]
mod laws;
mod range;
mod set_key;
mod sets;
#[cfg(test)]
mod tests;
mod truth;

use std::fmt;

pub use elements::{ElementKey, Elements};

/// The reason an operation failed. It never includes an operand, which could be a secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OperationError {
    /// An operand or a parsed string is not a number.
    NotANumber,
    /// An operand is not a boolean.
    NotABool,
    /// An operand is not a set.
    NotASet,
    /// The value does not support this kind of element or attribute access.
    NotACollection,
    /// An operand is null.
    Null,
    /// The result is undefined, as in `0 / 0` or `∞ - ∞`.
    Undefined,
    /// A number is too large or too small to compute with.
    OutOfRange,
    /// The key has the wrong type. Lists need a non-negative whole number, and maps a string.
    KeyType,
    /// There is no such element or attribute.
    NoSuchElement,
    /// The refinements of an unknown value contradict each other.
    Contradiction,
}

impl fmt::Display for OperationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NotANumber => "a number is required",
            Self::NotABool => "a boolean is required",
            Self::NotASet => "a set is required",
            Self::NotACollection => "the value does not support this kind of access",
            Self::Null => "the value is null",
            Self::Undefined => "the operation has no defined result",
            Self::OutOfRange => "the number is out of range",
            Self::KeyType => "the key has the wrong type",
            Self::NoSuchElement => "there is no such element",
            Self::Contradiction => "the refinements of the unknown value contradict each other",
        })
    }
}

impl std::error::Error for OperationError {}
