//! The *owner* of some resources: the project or the manifest under whose name a host remembers them.

use std::ops::RangeInclusive;
use std::path::Path;

use serde::{Deserialize, Serialize};
use strata_diagnostics::redact_url;

/// Says whose resources a run applies, and what it does about their [leftovers](crate::Leftover).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Owner {
    pub(crate) name: OwnerName,
    /// Whether the run removes the leftovers that it safely can.
    pub prunes: bool,
    /// Ids and paths of leftovers to drop from the record. `*` and `?` are wildcards.
    pub forget: Vec<String>,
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
    /// The project that a bundle or a release names.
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

    const fn new(name: OwnerName) -> Self {
        Self { name, prunes: false, forget: Vec::new(), release: None, undone: Vec::new() }
    }

    pub(crate) fn has_undone(&self, release: Option<u64>) -> bool {
        release.is_some_and(|number| self.undone.iter().any(|range| range.contains(&number)))
    }
}
