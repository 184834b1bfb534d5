//! Errors from reading a bundle.

use std::fmt;

use strata_diagnostics::Diagnostic;

use super::tar::ArchiveError;

/// The input is not a bundle, or was modified after it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Damage {
    /// The damaged part.
    pub part: Part,
    /// A description of the damage. It never quotes the bundle's content.
    pub problem: String,
}

/// A part of a bundle.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// The `tar` framing.
    Archive {
        /// The offset of the byte in the file.
        offset: usize,
    },
    /// `catalog.json`.
    Catalog,
    /// The content of an asset.
    Asset {
        /// The SHA-256 that the catalog records for it.
        sha256: [u8; 32],
    },
}

impl Damage {
    pub(super) fn catalog(problem: impl Into<String>) -> Self {
        Self { part: Part::Catalog, problem: problem.into() }
    }

    /// Converts the error to a diagnostic about the bundle called `file`.
    pub fn diagnostic(&self, file: &str) -> Diagnostic {
        Diagnostic::error("bundle-damaged", format!("`{file}` is not a valid bundle: {self}"))
            .hint("compile or copy the bundle again")
    }
}

impl From<ArchiveError> for Damage {
    fn from(ArchiveError { offset, problem }: ArchiveError) -> Self {
        Self { part: Part::Archive { offset }, problem: problem.to_owned() }
    }
}

impl fmt::Display for Damage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let problem = &self.problem;
        match &self.part {
            Part::Archive { offset } => write!(f, "byte {offset}: {problem}"),
            Part::Catalog => write!(f, "catalog: {problem}"),
            Part::Asset { sha256 } => write!(f, "asset {}: {problem}", hex::encode(sha256)),
        }
    }
}

impl std::error::Error for Damage {}
