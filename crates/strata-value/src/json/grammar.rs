//! The JSON parser, for callers that need more control than [`Reader`](super::Reader) gives.
//!
//! [`parse`] checks the syntax and calls a [`Builder`], which decides what numbers and duplicate keys
//! mean, assigns origins and words the errors. `serde_json` cannot do this job: it gives no offsets for
//! keys and values, drops duplicate keys, and rejects the comments that Ruby accepts.

mod parser;
mod string;

use std::ops::Range;

pub use parser::parse;
pub use string::parse_string;

use crate::{Entry, Key, Origin, Value};

/// Extensions of RFC 8259 to accept. The default is none.
#[derive(Clone, Copy, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the extensions are independent")]
pub struct Extensions {
    /// Accept `//` and `/* */` comments.
    pub comments: bool,
    /// Accept a comma after the last element.
    pub trailing_commas: bool,
    /// Read an unknown escape such as `\q` as `q`, like Ruby.
    pub unknown_escapes: bool,
    /// Read an unpaired surrogate as U+FFFD, like Go.
    pub lone_surrogates: bool,
    /// Ignore the rest of the input if a closing bracket follows the value, like go-cty.
    pub trailing_bracket: bool,
}

/// Builds values from what [`parse`] finds. All offsets are in bytes.
pub trait Builder {
    /// The error that stops parsing.
    type Error;

    /// Converts a syntax error.
    fn error(&self, error: SyntaxError) -> Self::Error;

    /// Returns the origin for the key or value at an offset.
    fn origin(&self, at: usize) -> Origin;

    /// Builds a number from a valid literal. `is_integer` means it has no point and no exponent.
    fn number(&mut self, literal: &str, is_integer: bool, at: usize) -> Result<Value, Self::Error>;

    /// Builds a string from its decoded content.
    fn string(&mut self, content: &str) -> Value {
        Value::string(content)
    }

    /// Builds a key from its decoded content, before the key's value is parsed.
    fn key(&mut self, content: &str, _at: usize) -> Key {
        Key::new(content)
    }

    /// Builds an array.
    fn array(&mut self, elements: Vec<Value>) -> Value {
        Value::list(elements)
    }

    /// Builds an object from its entries in source order, duplicates included.
    fn object(&mut self, entries: Vec<Entry>) -> Result<Value, Self::Error>;

    /// Runs before each value is parsed.
    fn on_value(&mut self, _at: usize) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Runs for each comment. The range excludes the line ending.
    fn on_comment(&mut self, _range: Range<usize>) -> Result<(), Self::Error> {
        Ok(())
    }
}

/// A violation of the grammar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// The rule that was violated.
    pub kind: ErrorKind,
    /// The byte offset of the error.
    pub offset: usize,
    /// The start of the construct that `kind` names as its context, or else `offset`.
    pub context: usize,
}

/// The kind of a [`SyntaxError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorKind {
    /// The input has only whitespace and comments.
    Empty,
    /// The input ends where a value is expected.
    UnexpectedEnd,
    /// Something other than a value is in a value's position.
    ExpectedValue,
    /// An object entry does not start with a string.
    ExpectedKey,
    /// A key has no `:` after it.
    ExpectedColon,
    /// An element has no `,` or `]` after it. The context is the array.
    ExpectedArraySeparator,
    /// An entry has no `,` or `}` after it. The context is the object.
    ExpectedObjectSeparator,
    /// A comma follows the last element.
    TrailingComma,
    /// More input follows the top-level value.
    TrailingContent,
    /// Collections are nested deeper than the limit.
    TooDeep,
    /// A `/` does not start a comment.
    StraySlash,
    /// A `/*` has no `*/`.
    UnclosedComment,
    /// A number has a leading zero.
    LeadingZero,
    /// A `-` has no digit after it. The context is the number.
    MissingInteger,
    /// A decimal point has no digit after it. The context is the number.
    MissingFraction,
    /// An exponent has no digit. The context is the number.
    MissingExponent,
    /// A string has no closing quote.
    UnclosedString,
    /// A control character is not escaped. The context is the string.
    ControlCharacter,
    /// A backslash does not start a known escape.
    UnknownEscape,
    /// A `\u` is not followed by four hexadecimal digits. The context is the escape.
    InvalidUnicodeEscape,
    /// A surrogate is not part of a pair.
    LoneSurrogate,
}

impl ErrorKind {
    /// Describes the error without quoting the input.
    pub const fn message(self) -> &'static str {
        match self {
            Self::Empty | Self::UnexpectedEnd => "expected a value, found the end of the input",
            Self::ExpectedValue => "expected a value",
            Self::ExpectedKey => "expected a key in double quotes",
            Self::ExpectedColon => "expected `:` after the key",
            Self::ExpectedArraySeparator => "expected `,` or `]`",
            Self::ExpectedObjectSeparator => "expected `,` or `}`",
            Self::TrailingComma => "trailing comma",
            Self::TrailingContent => "unexpected content after the value",
            Self::TooDeep => "collections are nested too deeply",
            Self::StraySlash => "expected a value or a comment",
            Self::UnclosedComment => "the comment is never closed",
            Self::LeadingZero => "a number must not have a leading zero",
            Self::MissingInteger => "expected a digit after `-`",
            Self::MissingFraction => "expected a digit after the decimal point",
            Self::MissingExponent => "expected a digit in the exponent",
            Self::UnclosedString => "the string is never closed",
            Self::ControlCharacter => "line break or control character in a string",
            Self::UnknownEscape => "unknown escape sequence",
            Self::InvalidUnicodeEscape => "expected four hexadecimal digits after `\\u`",
            Self::LoneSurrogate => "unpaired surrogate",
        }
    }

    const fn at(self, offset: usize) -> SyntaxError {
        SyntaxError { kind: self, offset, context: offset }
    }
}
