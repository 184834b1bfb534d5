//! Function errors.

use strata_diagnostics::{Code, Diagnostic};
use strata_value::{Path, Step};

/// An error from a function call.
///
/// Keep argument values out of `message`. Put them in `detail`, which is omitted if any argument is
/// marked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FunctionError {
    /// A message code to use instead of the default.
    pub code: Option<Code>,
    /// The zero-based index of the invalid argument, or `None` for the call as a whole.
    pub argument: Option<usize>,
    /// The path to the invalid value within the argument.
    pub path: Path,
    /// A one-line message with no full stop and no argument values.
    pub message: Box<str>,
    /// A note that may contain argument values.
    pub detail: Option<Box<str>>,
    /// Advice on fixing the error.
    pub hint: Option<Box<str>>,
    /// Errors from an expression that the function evaluated. They replace the message unless an
    /// argument is marked.
    pub cause: Box<[Diagnostic]>,
}

impl FunctionError {
    /// The code for a call that this program will not carry out, although it is valid. `try` and `can`
    /// do not catch it, because their fallback would be a wrong result.
    pub const REFUSED: Code = "hcl-function-refused";

    /// Creates an error about the call as a whole.
    pub fn new(message: impl Into<String>) -> Self {
        let (path, message) = (Path::ROOT, message.into().into_boxed_str());
        let (detail, hint, cause) = (None, None, Box::default());
        Self { code: None, argument: None, path, message, detail, hint, cause }
    }

    /// Creates an error about the argument at a zero-based index.
    pub fn argument(argument: usize, message: impl Into<String>) -> Self {
        Self { argument: Some(argument), ..Self::new(message) }
    }

    /// Overrides the message code.
    #[must_use]
    pub fn code(self, code: Code) -> Self {
        Self { code: Some(code), ..self }
    }

    /// Appends a step to the path within the argument.
    #[must_use]
    pub fn at(mut self, step: impl Into<Step>) -> Self {
        self.path.push(step);
        self
    }

    /// Adds a note that may contain argument values.
    #[must_use]
    pub fn detail(self, detail: impl Into<Box<str>>) -> Self {
        Self { detail: Some(detail.into()), ..self }
    }

    /// Attaches the errors from an expression that the function evaluated.
    #[must_use]
    pub fn because(self, cause: Vec<Diagnostic>) -> Self {
        Self { cause: cause.into(), ..self }
    }

    /// Adds advice on fixing the error.
    #[must_use]
    pub fn hint(self, hint: impl Into<Box<str>>) -> Self {
        Self { hint: Some(hint.into()), ..self }
    }
}
