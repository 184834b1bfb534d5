//! The *owner* of some resources: the project or the manifest under whose name a host remembers them.

use std::fmt;
use std::ops::RangeInclusive;
use std::path::Path;

use serde::{Deserialize, Serialize};
use strata_diagnostics::{Code, Diagnostic, one_line, redact_url};
use strata_manifest::FactDigests;
use strata_manifest::bundle::Project;

use super::decisions::{Decisions, EarlierDecisions};

/// Says whose resources a run applies, and what it does about their [leftovers](crate::Leftover).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    pub(crate) name: OwnerName,
    /// Whether no site file has the name. Another project may then have the same one, so the run must not prune.
    pub(crate) is_name_guessed: bool,
    /// Whether the run undoes the leftovers that it safely can.
    pub prunes: bool,
    /// The facts that the resources depend on. If they are unknown, any may have changed.
    pub facts: Option<FactDigests>,
    /// What the user has decided for this run.
    pub decisions: Decisions,
    /// The decisions of earlier releases, oldest first. A host follows those that it has missed.
    pub earlier_decisions: Vec<EarlierDecisions>,
    /// The number of the release that is being applied.
    pub release: Option<u64>,
    /// The releases that rollbacks have undone. A run prunes what they created.
    pub undone: Vec<RangeInclusive<u64>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum OwnerName {
    Project(String),
    /// With its real path, or its address.
    Manifest(String),
}

impl Owner {
    /// The code of the errors about the name of a project.
    pub const NAME_ERROR: Code = "project-name";

    /// The project that a release names.
    pub fn project(name: &str) -> Self {
        Self::new(OwnerName::Project(name.to_owned()))
    }

    /// The manifest at a path or an address. A pipe has no lasting name, and so is no owner.
    pub fn manifest(source: &Path) -> Option<Self> {
        let written = source.to_str()?;
        if written.contains("://") {
            return Some(Self::new(OwnerName::Manifest(redact_url(written))));
        }
        let real = source.canonicalize().ok().filter(|path| written != "-" && path.is_file())?;
        Some(Self::new(OwnerName::Manifest(real.to_str()?.to_owned())))
    }

    /// Refuses a prune of a project that no site file names. `known_name` is the name that its hosts know.
    pub fn unnamed_prune(known_name: &str) -> Diagnostic {
        let name = one_line(known_name);
        let message = format!(
            "a prune needs `project` in the site file; hosts know this project as `{name}`, \
             but another project may have that name too"
        );
        Diagnostic::error(Self::NAME_ERROR, message).hint(format!(
            "if no other project on those hosts has it, set `project = \"{name}\"` under `[site]` \
             in the project's `strata.toml`; otherwise set a new name"
        ))
    }

    /// Returns the help for a project that meets the things of the project `other`.
    pub fn rename_or_handover(other: &str) -> String {
        let other = one_line(other);
        format!(
            "if this is the same project under a new name, set `project = \"{other}\"` under `[site]`; \
             if this project replaces all of `{other}`, pass `--take-over {other}` once"
        )
    }

    pub(super) fn of_bundle(project: &Project) -> Self {
        Self {
            is_name_guessed: project.is_name_guessed,
            prunes: project.prunes,
            ..Self::project(&project.name)
        }
    }

    fn new(name: OwnerName) -> Self {
        Self {
            name,
            is_name_guessed: false,
            prunes: false,
            facts: None,
            decisions: Decisions::default(),
            earlier_decisions: Vec::new(),
            release: None,
            undone: Vec::new(),
        }
    }

    /// Whether no fact has changed that both this run and an earlier one depend on.
    pub(crate) fn has_facts(&self, earlier: Option<&FactDigests>) -> bool {
        let Some((own, earlier)) = self.facts.as_ref().zip(earlier) else { return false };
        own.iter().all(|(path, digest)| earlier.get(path).is_none_or(|old| old == digest))
    }

    pub(crate) fn has_undone(&self, release: Option<u64>) -> bool {
        release.is_some_and(|number| self.undone.iter().any(|range| range.contains(&number)))
    }
}

impl OwnerName {
    pub(crate) fn project(&self) -> Option<&str> {
        if let Self::Project(name) = self { Some(name) } else { None }
    }
}

impl fmt::Display for OwnerName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Project(name) => write!(f, "the project `{}`", one_line(name)),
            Self::Manifest(path) => write!(f, "the manifest `{}`", one_line(path)),
        }
    }
}
