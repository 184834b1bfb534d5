//! Why an operation has no result.

use std::fmt;

/// Why an operation has no result. It names no value: what it shows can be secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OperationError {
    /// An operand, or a text, is no number.
    NotANumber,
    /// An operand is no boolean.
    NotABool,
    /// An operand is no set.
    NotASet,
    /// The value has no elements or attributes of this sort.
    NotACollection,
    /// An operand is null.
    Null,
    /// The arithmetic has no result: `0 / 0`, the difference of infinities and their like.
    Undefined,
    /// A number is too large or too small to be computed with.
    OutOfRange,
    /// The key is of the wrong type: a list takes whole numbers from 0 up, a map text.
    KeyType,
    /// There is no such element or attribute.
    NoSuchElement,
    /// What is said about an unknown value contradicts itself.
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
