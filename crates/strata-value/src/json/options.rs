//! Options and errors of the JSON writer.

use std::fmt;

use crate::{Marks, Path};

/// How to write JSON. The default is compact, keeps source order and rejects marked values.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Write one element per line, indented by two spaces. Otherwise there is no whitespace.
    pub pretty: bool,
    /// The order of object entries.
    pub order: Order,
    /// The marks whose values may be written in clear text.
    pub reveal: Marks,
    /// The string that replaces a value with unrevealed marks. With `None`, such a value is an
    /// error.
    pub redact: Option<String>,
    /// Write non-finite numbers as the strings `Infinity`, `-Infinity` and `NaN` instead of
    /// failing.
    pub non_finite_as_text: bool,
    /// Write whole floats as integers, as HCL does. Otherwise a float always has a point or an
    /// exponent.
    pub whole_as_integer: bool,
}

/// The order of object entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// Source order.
    #[default]
    Source,
    /// Sorted by the code points of the key as written.
    Sorted,
}

/// An error from writing JSON. It never contains the value itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JsonError {
    /// A marked value is neither revealed nor redacted.
    Marked {
        /// The path to the value.
        path: Path,
        /// Its marks.
        marks: Marks,
    },
    /// JSON cannot represent infinity or NaN.
    NotFinite {
        /// The path to the number.
        path: Path,
        /// `Infinity`, `-Infinity` or `NaN`.
        number: &'static str,
    },
    /// A value is not known yet.
    Unknown {
        /// The path to the value.
        path: Path,
    },
    /// A big float is too large or too small to be written in decimal.
    OutOfRange {
        /// The path to the number.
        path: Path,
    },
    /// Two keys of a map become the same string, for example `1` and `"1"`.
    KeyClash {
        /// The path to the map.
        path: Path,
        /// The earlier key, shown with its kind.
        first: String,
        /// The later key.
        second: String,
    },
    /// The underlying writer failed.
    Receiver,
}

impl fmt::Display for JsonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Marked { path, marks } => {
                write!(f, "the value{} is marked {marks:?} and is only shown on request", At(path))
            }
            Self::NotFinite { path, number } => {
                write!(f, "the value{} is {number}, which JSON cannot hold", At(path))
            }
            Self::Unknown { path } => write!(f, "the value{} is not known yet", At(path)),
            Self::OutOfRange { path } => {
                write!(f, "the number{} is too large or too small to write in decimal", At(path))
            }
            Self::KeyClash { path, first, second } => {
                write!(
                    f,
                    "the map{} has two keys that collide in JSON, {first} and {second}",
                    At(path)
                )
            }
            Self::Receiver => f.write_str("cannot write the JSON output"),
        }
    }
}

impl std::error::Error for JsonError {}

/// Displays a path as a suffix, or nothing for the root.
struct At<'p>(&'p Path);

impl fmt::Display for At<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() { Ok(()) } else { write!(f, " at `{}`", self.0) }
    }
}

impl From<fmt::Error> for JsonError {
    fn from(_: fmt::Error) -> Self {
        Self::Receiver
    }
}
