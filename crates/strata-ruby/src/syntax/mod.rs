//! Reads Ruby and ERB with Prism, and lowers the result to a tree that all threads can share.

mod tree;
mod walk;

use std::sync::Arc;

pub use tree::*;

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
    /// Ruby may accept it, but Strata cannot read it, for this reason.
    Unsupported(&'static str),
}

/// Parses a file. The value of a template's code is its output.
pub fn parse(_text: &str, _form: Form) -> Result<Arc<Code>, ParseError> {
    Err(ParseError::Unsupported("this build has no parser for Ruby"))
}
