//! [`Differences`]: the findings of a comparison, before its ledger turns them into a diff.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::OldAndNew;

use crate::diff::{Change, Gaps, Group, HostKind, Remainder};
use crate::model::{HostId, SecretInputs};

/// The differences that a comparison has found. Only its [`Ledger`](super::Ledger) knows whether any may be missing.
///
/// A field without a comment becomes the field of the same name in the [`Diff`](crate::diff::Diff).
#[derive(Debug, Default)]
pub struct Differences {
    /// The changes of keys.
    pub groups: Vec<Group>,
    /// The changes of resources. `None` unless catalogs were compared.
    pub resources: Option<Vec<Group>>,
    pub remainders: Vec<Remainder>,
    pub host_kind: HostKind,
    pub possible: BTreeMap<String, Vec<HostId>>,
    pub unknown: BTreeSet<String>,
    pub moved_keys: BTreeMap<String, OldAndNew<String>>,
    /// The gaps that the lookups of the changed keys have met.
    pub gaps: Gaps,
    /// The values that the code of either side makes secret. The changes may still show them.
    pub secret_inputs: SecretInputs,
    /// The secrets that the data and the code show without a host, such as a value that moves while it is encrypted.
    /// The changes may still show them too.
    pub written_secrets: SecretInputs,
}

impl Differences {
    /// Returns the differences of one pair, such as two states of a Terraform module. Its only host has the id 0.
    ///
    /// `unknown` are the keys that could not be compared.
    pub fn of_pair(changes: Vec<Change>, unknown: BTreeSet<String>) -> Self {
        let mut groups = Vec::new();
        if !changes.is_empty() {
            groups.push(Group { hosts: vec![0], changes });
        }
        Self { groups, unknown, ..Self::default() }
    }
}
