//! The error type of loading, resolving and compiling.

use strata_diagnostics::{Diagnostic, Diagnostics};

use crate::FileError;

/// One or more errors, and their cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The errors, sorted by location. Never empty.
    pub diagnostics: Vec<Diagnostic>,
    /// Whether the input is invalid or an operation failed.
    pub cause: Cause,
}

/// Whether the text of the user is wrong or the world failed. The exit status follows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The configuration, the data or a limit: exit status 2.
    Configuration,
    /// A file that cannot be read, a program that failed: exit status 1.
    Operation,
}

impl Failure {
    /// Creates a failure caused by invalid input.
    pub fn of_configuration(diagnostics: impl Into<Diagnostics>) -> Self {
        Self::new(diagnostics.into(), Cause::Configuration)
    }

    /// Creates a failure caused by I/O or an external program.
    pub fn of_operation(diagnostics: impl Into<Diagnostics>) -> Self {
        Self::new(diagnostics.into(), Cause::Operation)
    }

    fn new(mut diagnostics: Diagnostics, cause: Cause) -> Self {
        diagnostics.sort();
        Self { diagnostics: diagnostics.into_iter().collect(), cause }
    }

    /// Combines two failures. [`Cause::Configuration`] takes precedence.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        let is_configuration = [self.cause, other.cause].contains(&Cause::Configuration);
        let cause = if is_configuration { Cause::Configuration } else { Cause::Operation };
        let mut all = Diagnostics::new();
        all.extend(self.diagnostics);
        all.extend(other.diagnostics);
        Self::new(all, cause)
    }
}

/// The codes that mean [`Cause::Operation`].
const OPERATION: [&str; 3] =
    ["config-directory-missing", "config-file-missing", "config-file-unreadable"];

pub(crate) fn file_code(error: &FileError) -> &'static str {
    match error.cause {
        Cause::Configuration => "config-file-refused",
        Cause::Operation => "config-file-unreadable",
    }
}

/// Derives the cause from the errors' codes. [`Cause::Configuration`] takes precedence.
pub(crate) fn failure(diagnostics: Vec<Diagnostic>) -> Failure {
    let is_operation = diagnostics.iter().all(|error| OPERATION.contains(&error.code));
    let mut all = Diagnostics::new();
    all.extend(diagnostics);
    if is_operation { Failure::of_operation(all) } else { Failure::of_configuration(all) }
}
