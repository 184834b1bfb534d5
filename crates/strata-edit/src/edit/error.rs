//! Errors from editing.

use std::error::Error;
use std::fmt;

/// The reason an edit was rejected. The document is left unchanged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditError {
    /// An attribute name or block type is not an identifier.
    Name(String),
    /// The source is not a valid expression.
    Expression {
        /// The rejected source.
        text: String,
        /// A description of the syntax error.
        reason: String,
    },
    /// The source is not a valid reference.
    Traversal(String),
    /// The source is not a single comment.
    Comment(String),
    /// Another comment follows this line comment on the same line.
    CommentOrder(String),
    /// A value cannot be written as HCL.
    Value(ValueError),
    /// A block cannot be moved into itself.
    IntoItself,
    /// The edit would introduce a syntax error into a valid file.
    Breaks(String),
}

impl fmt::Display for EditError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(name) => write!(
                f,
                "`{name}` is not a valid name: start with a letter or `_`, \
                 then use letters, digits, `_` or `-`"
            ),
            Self::Expression { text, reason } => {
                write!(f, "`{text}` is not a valid expression: {reason}")
            }
            Self::Traversal(text) => write!(
                f,
                "`{text}` is not a reference: expected a name followed by \
                 `.name`, `[0]` or `[\"key\"]`"
            ),
            Self::Comment(text) => {
                write!(f, "`{text}` is not a comment: expected `# …`, `// …` or `/* … */`")
            }
            Self::CommentOrder(text) => {
                write!(f, "`{text}` runs to the end of the line, so no comment can follow it")
            }
            Self::Value(error) => write!(f, "cannot write the value as HCL: {error}"),
            Self::IntoItself => f.write_str("a block cannot be moved into itself"),
            Self::Breaks(reason) => write!(f, "the file would not parse: {reason}"),
        }
    }
}

impl Error for EditError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::Value(error) => Some(error),
            _ => None,
        }
    }
}

impl From<ValueError> for EditError {
    fn from(error: ValueError) -> Self {
        Self::Value(error)
    }
}

/// The reason a value cannot be written as HCL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ValueError {
    /// It contains a marked value, such as a secret.
    Marked,
    /// It contains an unknown value.
    Unknown,
    /// It contains infinity or NaN.
    NotFinite,
    /// It contains binary data.
    Bytes,
    /// It exceeds the nesting limit for expressions.
    TooDeep,
}

impl fmt::Display for ValueError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Marked => "it contains a secret or other marked value",
            Self::Unknown => "it contains a value that is not known yet",
            Self::NotFinite => "it contains infinity or NaN",
            Self::Bytes => "it contains binary data",
            Self::TooDeep => "it is nested too deeply",
        })
    }
}

impl Error for ValueError {}
