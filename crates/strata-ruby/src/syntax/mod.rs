//! Reads Ruby and ERB with Prism, and lowers the result to a tree that all threads can share.

#[cfg(not(target_family = "wasm"))]
mod prism;
mod tree;
mod walk;

#[cfg(not(target_family = "wasm"))]
pub use prism::{comments, parse};
pub use tree::*;

/// The unsupported construct that a comment such as `# coding: binary` makes of a whole file.
pub const OTHER_ENCODING: &str = "a source encoding other than UTF-8";

/// How a text is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    Ruby,
    /// With `trims`, as for the trim mode `-`.
    Erb {
        trims: bool,
    },
}

/// Why a text has no tree.
#[derive(Clone, Debug)]
pub enum ParseError {
    /// Ruby refuses it. The message quotes no string of the text.
    Syntax { message: String, span: Span },
    /// It nests deeper than [`MAX_SYNTAX_DEPTH`](crate::limits::MAX_SYNTAX_DEPTH).
    TooDeep(Span),
    /// Ruby may accept it, but Strata does not support this, such as "a file of this size".
    Unsupported(&'static str),
}

/// Refuses every text, because Prism is written in C.
#[cfg(target_family = "wasm")]
pub fn parse(_text: &str, _form: Form) -> Result<std::sync::Arc<Code>, ParseError> {
    Err(ParseError::Unsupported("Ruby in this build"))
}

/// Finds none, for the same reason.
#[cfg(target_family = "wasm")]
pub fn comments(_script: &str) -> Vec<Span> {
    Vec::new()
}
