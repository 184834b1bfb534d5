//! Errors in type expressions and conversions.

use std::borrow::Cow;
use std::fmt;

/// An invalid type expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypeError {
    /// The problem and its fix, as a clause without a full stop.
    pub message: String,
    /// The byte offset of the error in the expression.
    pub offset: usize,
}

impl TypeError {
    pub(super) fn new(offset: usize, message: impl Into<String>) -> Self {
        Self { message: message.into(), offset }
    }
}

impl fmt::Display for TypeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "invalid type at offset {}: {}", self.offset, self.message)
    }
}

impl std::error::Error for TypeError {}

/// A failed conversion. The message never includes the value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConvertError {
    /// The type in `convert_to` is invalid (`convert-type`).
    Type(TypeError),
    /// `convert_to` is neither a type nor a list that starts with one. This is a `convert-value`
    /// error, because Puppet only detects it during conversion.
    Spec {
        /// A description of the actual value, such as `an empty list`.
        found: String,
    },
    /// The type cannot convert this value, or rejects an argument (`convert-value`).
    Value {
        /// The target type, in Puppet's notation.
        to: String,
        /// Puppet's name for the type of the value.
        found: String,
        /// The problem and its fix, as a clause without a full stop.
        reason: Cow<'static, str>,
    },
}

impl ConvertError {
    /// Whether the error is in the type (`convert-type`) rather than the value (`convert-value`).
    pub const fn is_type(&self) -> bool {
        matches!(self, Self::Type(_))
    }
}

impl fmt::Display for ConvertError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Type(error) => error.fmt(f),
            Self::Spec { found } => write!(
                f,
                "`convert_to` must be a type or a list of a type and arguments, found {found}; use for example `Integer` or `[Integer, 16]`"
            ),
            Self::Value { to, found, reason } => {
                write!(f, "a value of type `{found}` cannot be converted to `{to}`: {reason}")
            }
        }
    }
}

impl std::error::Error for ConvertError {}

impl From<TypeError> for ConvertError {
    fn from(error: TypeError) -> Self {
        Self::Type(error)
    }
}

/// The reason why a conversion failed. The caller adds the types involved.
pub(super) type Reason = Cow<'static, str>;
