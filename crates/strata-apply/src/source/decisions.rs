//! What a user decides once about a host's [record](crate::memory), with `--forget` and `--take-over`.
//!
//! A host may sleep through the release that has a decision, so later releases repeat it. Suppose that release 2
//! forgets `/srv/*`. It has dropped `/srv/a`, and still declares `/srv/b`, which release 3 drops and prunes.
//! A host that goes from 1 to 3 must forget only `/srv/a`. So release 3 also says that 2 *still declared* `/srv/b`.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// The decisions of one run or one release.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct Decisions {
    /// Ids and paths of leftovers to drop from the record. `*` and `?` are wildcards.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub forget: Vec<String>,
    /// The names of the projects that this one replaces. It gets all that their records have.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub take_over: Vec<String>,
    /// Whether a prune also takes down what a changed fact may have made leave. No later release repeats this.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub prunes_all: bool,
}

/// The decisions of an earlier release.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EarlierDecisions {
    /// The number of that release.
    pub release: u64,
    /// What it has decided.
    #[serde(flatten)]
    pub decisions: Decisions,
    /// What it still declared. If this is unknown, the present release stands in for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub still_declared: Option<StillDeclared>,
}

/// The things that a release declares, although its patterns to forget match them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct StillDeclared {
    /// As the resources spell them. Secret paths are left out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) paths: Vec<PathBuf>,
    /// The SHA-256 of the key of each other thing. A key may quote a line, and an index is not encrypted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) things: Vec<String>,
}

impl Decisions {
    /// Whether it decides nothing about the record.
    pub const fn is_empty(&self) -> bool {
        self.forget.is_empty() && self.take_over.is_empty()
    }

    /// Drops the decisions that `later` repeats.
    pub fn drop_repeated(&mut self, later: &Self) {
        self.forget.retain(|pattern| !later.forget.contains(pattern));
        self.take_over.retain(|name| !later.take_over.contains(name));
    }
}
