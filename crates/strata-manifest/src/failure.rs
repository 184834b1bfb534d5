//! The error type of loading, resolving and compiling.

use std::fmt;

use strata_diagnostics::{Diagnostic, Diagnostics};

use crate::module::NOT_FETCHED;
use crate::{Cause, FileError};

/// One or more errors, and their cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The errors, sorted by location. Never empty.
    pub diagnostics: Vec<Diagnostic>,
    /// Whether the input is invalid or an operation failed.
    pub cause: Cause,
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

    /// Whether the only trouble is that a value was not decrypted. With the key, the host may compile.
    pub fn is_opaque(&self) -> bool {
        self.diagnostics.iter().all(|error| error.code == crate::evaluate::OPAQUE)
    }

    /// Whether a module from git is missing, which `strata fetch modules` brings.
    pub fn needs_fetch(&self) -> bool {
        self.diagnostics.iter().any(|error| error.code == NOT_FETCHED)
    }

    /// Combines two failures. [`Cause::Configuration`] takes precedence.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        let is_configuration = [self.cause, other.cause].contains(&Cause::Configuration);
        let cause = if is_configuration { Cause::Configuration } else { Cause::Operation };
        Self::new(self.diagnostics.into_iter().chain(other.diagnostics).collect(), cause)
    }
}

impl From<Failure> for Diagnostics {
    fn from(failure: Failure) -> Self {
        Self::from_iter(failure.diagnostics)
    }
}

/// One message per line. Render [`Failure::diagnostics`] with the source map to get locations.
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let messages: Vec<&str> = self.diagnostics.iter().map(|error| &*error.message).collect();
        f.write_str(&messages.join("\n"))
    }
}

impl std::error::Error for Failure {}

/// The codes that mean [`Cause::Operation`].
const OPERATION: [&str; 4] =
    ["config-directory-missing", "config-file-missing", "config-file-unreadable", NOT_FETCHED];

pub(crate) fn file_code(error: &FileError) -> &'static str {
    match error.cause {
        Cause::Configuration => "config-file-refused",
        Cause::Operation => "config-file-unreadable",
    }
}

/// Derives the cause from the errors' codes. [`Cause::Configuration`] takes precedence.
pub(crate) fn failure(diagnostics: Vec<Diagnostic>) -> Failure {
    let is_operation = diagnostics.iter().all(|error| OPERATION.contains(&error.code));
    let all = Diagnostics::from_iter(diagnostics);
    if is_operation { Failure::of_operation(all) } else { Failure::of_configuration(all) }
}

/// Makes the last error say so if a search has stopped because it had found `limit` errors.
pub(crate) fn noting_limit(mut errors: Vec<Diagnostic>, limit: usize) -> Vec<Diagnostic> {
    if errors.len() >= limit
        && let Some(last) = errors.pop()
    {
        let hint = format!("Strata stops at {limit} errors, so there may be more");
        errors.push(last.further_hint(Some(&hint)));
    }
    errors
}
