//! What JSON is wanted, and what prevents it.

use std::fmt;

use crate::{Marks, Path};

/// How to write JSON. The default: in one line, in source order, nothing that is marked.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// One element a line, indented by two spaces; otherwise no blanks at all.
    pub pretty: bool,
    /// The order of the entries of an object.
    pub order: Order,
    /// The marks that may be written in clear.
    pub reveal: Marks,
    /// What to write in place of a value whose marks are not revealed, as a string; `None`: an
    /// error.
    pub redact: Option<String>,
    /// Infinities and not-a-number as the strings `Infinity`, `-Infinity`, `NaN` instead of an
    /// error.
    pub non_finite_as_text: bool,
    /// One kind of number, as HCL has it: what is whole is written as an integer, without point and
    /// exponent. Otherwise floats are told from integers by one of these.
    pub whole_as_integer: bool,
}

/// The order of the entries of an object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// As in the sources.
    #[default]
    Source,
    /// By the written key, by code points.
    Sorted,
}

/// Why a value is not written. No error shows the value itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JsonError {
    /// A value is marked, and neither are its marks revealed nor is it redacted.
    Marked {
        /// Where it is.
        path: Path,
        /// Its marks.
        marks: Marks,
    },
    /// JSON has no infinity and no not-a-number.
    NotFinite {
        /// Where it is.
        path: Path,
        /// `Infinity`, `-Infinity` or `NaN`.
        number: &'static str,
    },
    /// A value is not known yet.
    Unknown {
        /// Where it is.
        path: Path,
    },
    /// A big float is too large or too small to be written in decimal.
    OutOfRange {
        /// Where it is.
        path: Path,
    },
    /// Two keys of a map would be the same text: `1` and `"1"`.
    KeyClash {
        /// Where the map is.
        path: Path,
        /// The earlier key, shown with its kind.
        first: String,
        /// The later key.
        second: String,
    },
    /// The receiver did not take the text.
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

/// Where in a value; nothing for the value itself.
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
