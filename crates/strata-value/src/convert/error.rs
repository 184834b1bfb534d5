//! Conversion errors.

use std::fmt;

use crate::{Key, Path, Step, Type};

/// A failed conversion: the path within the value, and the problem there.
///
/// It holds only types and names, so it is safe to show even for a marked value. Use [`Path::get`]
/// to reach the offending part if it is unmarked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConvertError(Box<Inner>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Inner {
    path: Path,
    problem: ConvertProblem,
}

/// The reason a conversion failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConvertProblem {
    /// There is no conversion between the two types.
    NoConversion {
        /// The type of the value.
        from: Type,
        /// The target type.
        to: Type,
    },
    /// The string is not a decimal number.
    NotANumber,
    /// The string is a number whose exponent exceeds
    /// [`BigNumber::MAX_EXPONENT`](crate::BigNumber::MAX_EXPONENT).
    OutOfRange,
    /// The string is not `true`, `false`, `1` or `0`.
    NotABool {
        /// Whether it differs from `true` or `false` only in case.
        capital: bool,
    },
    /// The value lacks these required attributes, sorted by name.
    MissingAttributes(Vec<Key>),
    /// The elements of a collection have no common type.
    NoCommonType,
    /// The value or type is nested deeper than [`Type::MAX_DEPTH`].
    TooDeep,
}

impl ConvertError {
    pub(crate) fn new(problem: ConvertProblem) -> Self {
        Self(Box::new(Inner { path: Path::ROOT, problem }))
    }

    pub(crate) fn no_conversion(from: Type, to: &Type) -> Self {
        Self::new(ConvertProblem::NoConversion { from, to: to.clone() })
    }

    /// Adds a step to the path. Steps arrive innermost first; [`ConvertError::reverse_path`]
    /// reverses them.
    #[must_use]
    pub(crate) fn within(mut self, step: impl Into<Step>) -> Self {
        self.0.path.push(step);
        self
    }

    pub(crate) fn reverse_path(mut self) -> Self {
        self.0.path = self.0.path.steps().iter().rev().copied().collect();
        self
    }

    /// Returns the path to the offending part, which is empty for the value itself.
    pub fn path(&self) -> &Path {
        &self.0.path
    }

    /// Returns the reason for the failure.
    pub fn problem(&self) -> &ConvertProblem {
        &self.0.problem
    }
}

impl ConvertProblem {
    /// Suggests a fix, if there is one that almost always applies.
    pub fn hint(&self) -> Option<String> {
        match self {
            Self::NotABool { capital: true } => {
                Some("write `true` or `false` in lower case".to_owned())
            }
            Self::NotABool { .. } => {
                Some("only the strings `true`, `1`, `false` and `0` convert to a bool".to_owned())
            }
            Self::NoConversion { from, to } => match (from, to) {
                (Type::Bool, Type::Number) => Some("use a conditional: `value ? 1 : 0`".to_owned()),
                (Type::Number, Type::Bool) => Some("compare it: `value != 0`".to_owned()),
                (Type::List(_) | Type::Set(_) | Type::Tuple(_), Type::String) => {
                    Some("use `join` to combine the elements into a string".to_owned())
                }
                (_, Type::String) => Some("use `jsonencode` to turn it into a string".to_owned()),
                (from, Type::List(_) | Type::Set(_) | Type::Tuple(_)) if from.is_primitive() => {
                    Some("for a single element, put it in brackets: `[value]`".to_owned())
                }
                (Type::Map(_) | Type::Object(_), Type::List(_) | Type::Set(_)) => {
                    Some("use `values` to get only the values".to_owned())
                }
                _ => None,
            },
            Self::NoCommonType => {
                Some("give all elements the same type, or use a tuple or an object".to_owned())
            }
            Self::NotANumber | Self::OutOfRange | Self::MissingAttributes(_) | Self::TooDeep => {
                None
            }
        }
    }
}

impl fmt::Display for ConvertProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoConversion { from: Type::Tuple(from), to: Type::Tuple(to) }
                if from.len() != to.len() =>
            {
                write!(f, "expected a tuple of length {}, found length {}", to.len(), from.len())
            }
            Self::NoConversion { from, to } => {
                let (to, from) = (to.constraint_name(), from.friendly_name());
                write!(f, "expected {to}, found {from}")
            }
            Self::NotANumber => f.write_str("the string is not a number"),
            Self::OutOfRange => f.write_str("the number in the string is out of range"),
            Self::NotABool { .. } => f.write_str("the string is not a bool"),
            Self::MissingAttributes(names) => {
                let plural = if names.len() == 1 { "" } else { "s" };
                write!(f, "missing attribute{plural} ")?;
                for (at, name) in names.iter().enumerate() {
                    write!(f, "{}`{name}`", if at == 0 { "" } else { ", " })?;
                }
                Ok(())
            }
            Self::NoCommonType => f.write_str("the elements have no type in common"),
            Self::TooDeep => {
                write!(f, "the value is nested deeper than {} levels", Type::MAX_DEPTH)
            }
        }
    }
}

impl fmt::Display for ConvertError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.path().is_empty() {
            return self.problem().fmt(f);
        }
        write!(f, "`{}`: {}", self.path(), self.problem())
    }
}

impl std::error::Error for ConvertError {}
