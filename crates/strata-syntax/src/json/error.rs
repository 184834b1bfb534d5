//! JSON syntax errors and their messages.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, did_you_mean};

use super::Document;
use crate::message::noting_limit;

/// A JSON syntax error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JsonError {
    /// The kind of error.
    pub kind: ErrorKind,
    /// The byte range that Go HCL reports, which can be well past the cause.
    /// [`Positions::of_error`](super::Positions::of_error) gives its line and column.
    pub range: Range<usize>,
    /// The byte range that caused the error.
    pub cause: Range<usize>,
    /// Whether this is probably a consequence of an earlier error.
    pub follows: bool,
}

macro_rules! errors {
    ($($(#[$meta:meta])* $name:ident $code:literal $message:literal $hint:literal,)*) => {
        /// The kind of a [`JsonError`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum ErrorKind {
            $($(#[$meta])* $name,)*
        }

        impl ErrorKind {
            /// Returns the message code. Related kinds share a code.
            pub const fn code(self) -> &'static str {
                match self {
                    $(Self::$name => $code,)*
                }
            }

            const fn message(self) -> &'static str {
                match self {
                    $(Self::$name => $message,)*
                }
            }

            const fn hint(self) -> &'static str {
                match self {
                    $(Self::$name => $hint,)*
                }
            }

            /// Every kind, in declaration order.
            pub const ALL: &[Self] = &[$(Self::$name,)*];
        }
    };
}

errors! {
    /// Input of 4 GiB or more.
    TooLarge "hcl-limit-size"
        "the file is too large" "split it into files smaller than 4 GiB",
    /// Bytes that are not UTF-8.
    Encoding "hcl-encoding"
        "invalid UTF-8" "save the file as UTF-8",
    /// Nested deeper than [`MAX_DEPTH`](crate::MAX_DEPTH).
    TooDeep "hcl-limit-depth"
        "objects and arrays are nested too deeply" "use at most 256 levels",
    /// The root is neither an object nor an array.
    Root "hcl-json-root"
        "the file must be a JSON object or an array of objects" "wrap the contents in an object",
    /// Extra content after the root value.
    Extra "hcl-json-extra"
        "unexpected content after the JSON value" "remove it, or put it inside the value",

    /// End of input instead of a value.
    ValueAtEnd "hcl-json-value"
        "expected a value, found the end of the file" "add the value and close any open brackets",
    /// A property without a value.
    PropertyValue "hcl-json-value"
        "the property has no value" "add a value after the colon, such as `null`",
    /// A `]` instead of a value.
    ElementValue "hcl-json-value"
        "expected a value, found `]`" "add a value or remove the bracket",
    /// A character that cannot start a value.
    ValueStart "hcl-json-value"
        "expected a value"
        "use an object, array, number, double-quoted string, `true`, `false` or `null`",
    /// `'`
    SingleQuote "hcl-json-quote"
        "JSON does not allow single quotes" "use double quotes",
    /// A comment.
    Comment "hcl-json-comment"
        "JSON does not allow comments" "use a property named `\"//\"` instead",
    /// A byte order mark.
    ByteOrderMark "hcl-json-byte-order-mark"
        "the file begins with a byte order mark" "save it as UTF-8 without a byte order mark",
    /// A bare word other than `true`, `false` or `null`.
    Keyword "hcl-json-keyword"
        "this word is not a JSON value" "if it is a string, put it in double quotes",
    /// A malformed number.
    Number "hcl-json-number"
        "invalid JSON number"
        "use decimal digits, with no `+` or leading zeros, and digits on both sides of any `.`",

    /// A property name that is not a string.
    PropertyName "hcl-json-property-name"
        "a property name must be a double-quoted string" "put double quotes around the name",
    /// A name without a colon.
    Colon "hcl-json-colon"
        "expected `:` after the property name" "add `:` between the name and the value",
    /// `=` instead of a colon.
    EqualsForColon "hcl-json-colon"
        "expected `:`, found `=`" "replace `=` with `:`",
    /// A name with neither a colon nor a value.
    NameAlone "hcl-json-colon"
        "the property has no value"
        "add `:` and a value, or use square brackets for a list",
    /// Properties or elements without a comma between them.
    Comma "hcl-json-comma"
        "missing comma" "add `,` before this item",
    /// A comma before the closing bracket.
    TrailingComma "hcl-json-trailing-comma"
        "JSON does not allow a trailing comma" "remove the comma",
    /// A colon in an array.
    ColonInArray "hcl-json-colon-in-array"
        "array elements cannot have names" "use braces for an object, or remove the name",
    /// An unclosed object.
    UnclosedObject "hcl-json-unclosed"
        "the object is not closed" "close it with `}`",
    /// An unclosed array.
    UnclosedArray "hcl-json-unclosed"
        "the array is not closed" "close it with `]`",
    /// An object that ends with `]`.
    ObjectMismatch "hcl-json-mismatch"
        "expected `}` to close the object, found `]`" "replace `]` with `}`",
    /// An array that ends with `}`.
    ArrayMismatch "hcl-json-mismatch"
        "expected `]` to close the array, found `}`" "add `]` before the brace",

    /// A string that is not closed on its line.
    UnclosedString "hcl-json-unclosed-string"
        "the string is not closed"
        "close it with `\"`, and escape newlines and tabs as `\\n` and `\\t`",
    /// An unknown escape sequence.
    Escape "hcl-json-escape"
        "invalid JSON escape sequence" "write `\\\\` for a backslash",
    /// `\u` without four hexadecimal digits.
    UnicodeEscape "hcl-json-escape"
        "`\\u` needs four hexadecimal digits" "write four digits, as in `\\u00e9`",
}

impl Document {
    /// Returns the errors as diagnostics that point at their causes, omitting follow-on errors.
    ///
    /// `file` must contain this document's text. [`Parsed`](crate::Parsed) keeps the two together.
    pub fn diagnostics(&self, file: &SourceFile) -> Diagnostics {
        let mut messages = Vec::new();
        for error in self.errors().iter().filter(|error| !error.follows) {
            messages.push(self.diagnostic(error, file));
        }
        let mut diagnostics = noting_limit(messages, self.errors().len());
        diagnostics.sort();
        diagnostics
    }

    fn diagnostic(&self, error: &JsonError, file: &SourceFile) -> Diagnostic {
        let kind = error.kind;
        let found =
            Diagnostic::error(kind.code(), kind.message()).at(file.span(error.cause.clone()), "");
        let word = self.text().get(error.cause.clone()).unwrap_or_default();
        match kind {
            ErrorKind::Keyword if matches!(word, "NaN" | "Infinity" | "undefined") => {
                found.note(format!("`{word}` is JavaScript, not JSON")).hint("write `null`")
            }
            ErrorKind::Keyword => match did_you_mean(word, ["false", "true", "null"]) {
                Some(suggestion) => found.hint(format!("write `{suggestion}`")),
                None => found.hint(kind.hint()),
            },
            _ => found.hint(kind.hint()),
        }
    }
}
