//! What a release tells a host about its [leftovers](strata_apply::Leftover).
//!
//! That is in the index and not in the bundle, so that an earlier agent, which ignores it, can still read the bundle.
//! A rollback can set it too, although it cannot decrypt the bundle.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use strata_apply::{Decisions, EarlierDecisions, Owner, StillDeclared};
use strata_manifest::FactDigests;

/// A host that has missed more rollbacks than these only names what the oldest have left.
const MAX_ROLLBACKS: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Ownership {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub project: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub prune: bool,
    /// The facts that the bundle depends on. Only a release that prunes has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub facts: Option<FactDigests>,
    #[serde(flatten)]
    pub decisions: Decisions,
    /// For the next release, which cannot decrypt this bundle. A rollback cannot either, and so has `None`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub still_declared: Option<StillDeclared>,
    /// Later releases keep the list, since a host may miss the release that has a decision.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub earlier_decisions: Vec<EarlierDecisions>,
    /// The releases that rollbacks have undone. Later releases keep the list, since a host may miss the rollback.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undone: Vec<RangeInclusive<u64>>,
}

impl Ownership {
    pub(crate) fn owner(&self, release: u64) -> Option<Owner> {
        let mut owner = Owner::project(self.project.as_deref()?);
        owner.prunes = self.prune;
        owner.facts.clone_from(&self.facts);
        owner.decisions.clone_from(&self.decisions);
        owner.earlier_decisions.clone_from(&self.earlier_decisions);
        owner.release = Some(release);
        owner.undone.clone_from(&self.undone);
        Some(owner)
    }

    /// Whether hosts that have this would do nothing new with `next`. The project's name alone can wait for a release.
    pub(super) fn amounts_to(&self, next: &Self) -> bool {
        let project = self.project.clone().or_else(|| next.project.clone());
        Self { project, ..self.clone() } == *next
    }

    /// Returns the earlier decisions for the entry that replaces this one, which is in the release `sequence`.
    ///
    /// A repeated decision replaces the earlier one, so a job that always passes `--forget` adds nothing.
    pub(super) fn decisions_before(
        &self,
        sequence: u64,
        next: &Decisions,
    ) -> Vec<EarlierDecisions> {
        let mut earlier = self.earlier_decisions.clone();
        earlier.push(EarlierDecisions {
            release: sequence,
            decisions: self.decisions.clone(),
            still_declared: self.still_declared.clone(),
        });
        for entry in &mut earlier {
            entry.decisions.drop_repeated(next);
        }
        earlier.retain(|entry| !entry.decisions.is_empty());
        earlier
    }

    /// Returns the undone releases after a rollback to this one, which undoes the `later` ones.
    ///
    /// Suppose that 3 is a rollback to 1, and so has undone 2. A rollback to 2 then undoes only 3.
    pub(super) fn undone_with(&self, later: RangeInclusive<u64>) -> Vec<RangeInclusive<u64>> {
        let mut undone = self.undone.clone();
        if !later.is_empty() {
            undone.push(later);
        }
        undone.split_off(undone.len().saturating_sub(MAX_ROLLBACKS))
    }

    pub(super) fn has_undone_all(&self, mut releases: RangeInclusive<u64>) -> bool {
        releases.all(|number| self.undone.iter().any(|range| range.contains(&number)))
    }
}
