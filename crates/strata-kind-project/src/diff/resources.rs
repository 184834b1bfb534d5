//! Compares the catalogs of a layered manifest, for all hosts.
//!
//! If only layers differ, the hosts whose values change are evaluated. If the code does, or a file that it
//! may read, all are. Hosts that agree on their values and on the facts in use share that work.
//!
//! A changed key is *effective* for a host if it may cause a change in its catalog, and *idle* otherwise.

use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_files::{DiffSide, OldAndNew};
use strata_manifest::Failure;
use strata_site::diff::ledger::HostEvidence;
use strata_site::diff::tally::Tally;
use strata_site::diff::{Change, Edit, Gap, Group, Kind, Ledger, WHOLE_HOST, groups_of_resources};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::LayerComparison;
use strata_site::model::state::is_among;
use strata_site::model::{HostId, State, parallel};
use strata_value::{Key, Map};

use super::catalog_pair::{self, resource_change};
use crate::catalog::{Compiled, catalog_column, compile, compile_with};

/// How the comparison of one host ends.
enum HostOutcome {
    /// Its catalogs are compared.
    Compared {
        effective_keys: Vec<Key>,
        /// Whether a validation of an encrypted value may start or stop failing.
        is_unvalidated: bool,
    },
    /// Its values and the code are the same.
    Unreached,
    /// Its values fail on some side, which the changes of the keys show.
    NoValues,
    /// Only its keys are compared, for this reason.
    NoCatalog(Gap),
}

impl HostOutcome {
    fn all_effective(changed_keys: &[Key]) -> Self {
        Self::Compared { effective_keys: changed_keys.to_vec(), is_unvalidated: false }
    }

    /// Enters the outcome in the ledger, for all hosts that share it.
    fn record(&self, hosts: &[HostId], changed_keys: &[Key], ledger: &mut Ledger<'_>) {
        let evidence = match self {
            Self::Compared { effective_keys, .. } => {
                let idle = changed_keys.iter().filter(|key| !effective_keys.contains(key));
                HostEvidence::Catalogs { idle_keys: Arc::new(idle.map(Key::to_string).collect()) }
            }
            Self::Unreached => HostEvidence::Unreached,
            Self::NoValues => HostEvidence::Values,
            Self::NoCatalog(gap) => {
                for &host in hosts {
                    ledger.leave_host_open(host, *gap);
                }
                return;
            }
        };
        for &host in hosts {
            ledger.close_host_with(host, evidence.clone());
            if let Self::Compared { is_unvalidated: true, .. } = self {
                ledger.leave_host_open(host, Gap::ENCRYPTED);
            }
        }
    }
}

/// Returns the changes of all resources. `keys_by_host` has the changed root keys of each host.
pub(crate) fn compare_catalogs(
    comparison: &LayerComparison<'_>,
    keys_by_host: &[&[Key]],
    ledger: &mut Ledger<'_>,
) -> Vec<Group> {
    let same_catalog = comparison.group_hosts(catalog_column);
    let tally = Mutex::new(Tally::default());
    let outcomes = parallel::map_deep(&same_catalog, |hosts| {
        let first_host = hosts[0];
        let (outcome, changes) =
            compare_host(comparison, first_host, keys_by_host[first_host as usize]);
        let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
        tally.add_changes(hosts, changes);
        outcome
    });
    for (hosts, outcome) in same_catalog.iter().zip(&outcomes) {
        outcome.record(hosts, keys_by_host[hosts[0] as usize], ledger);
    }
    let tally = tally.into_inner().unwrap_or_else(PoisonError::into_inner);
    groups_of_resources(tally, Some(&comparison.names))
}

/// Compiles and compares the two catalogs of a host, unless nothing can have changed for it.
fn compare_host(
    comparison: &LayerComparison<'_>,
    host: HostId,
    changed_keys: &[Key],
) -> (HostOutcome, Vec<Change>) {
    if let Some(side) = comparison.listed.only_side(host) {
        return describe_host(comparison, host, side);
    }
    let Some(values) = comparison.values(host) else {
        return (HostOutcome::NoValues, Vec::new());
    };
    let has_other_facts = comparison.listed.differs(host);
    if changed_keys.is_empty() && !comparison.files.has_other_than_layers && !has_other_facts {
        return (HostOutcome::Unreached, Vec::new());
    }
    let hosts = comparison.hosts(host);
    let results = OldAndNew {
        old: compile_old(comparison, hosts.old, values, changed_keys),
        new: compile(comparison.fleets.new, hosts.new),
    };
    for compiled in results.iter().flatten() {
        comparison.secret_inputs.add(compiled.secret_inputs());
    }
    if results.iter().any(|result| result.as_ref().is_err_and(Failure::is_opaque)) {
        return (HostOutcome::NoCatalog(Gap::ENCRYPTED), Vec::new());
    }
    let failures = results.as_ref().map(|result| match result {
        Ok(compiled) => compiled.check().err(),
        Err(failure) => Some(failure.clone()),
    });
    let failure = change_of_failure(comparison, failures, changed_keys);
    let OldAndNew { old: Ok(old), new: Ok(new) } = results else {
        return match failure {
            Some(change) => (HostOutcome::all_effective(changed_keys), vec![change]),
            None => (HostOutcome::NoCatalog(Gap::FAILING), Vec::new()),
        };
    };
    let compiled = OldAndNew { old, new };
    let is_unvalidated = may_change_validation(comparison, &compiled, changed_keys);
    let mut found = catalog_pair::compare(comparison, compiled, changed_keys);
    found.changes.extend(failure);
    (HostOutcome::Compared { effective_keys: found.effective_keys, is_unvalidated }, found.changes)
}

/// Lists what a new host gets, or what a retired one had. Only the errors of a new one count.
fn describe_host(
    comparison: &LayerComparison<'_>,
    host: HostId,
    side: DiffSide,
) -> (HostOutcome, Vec<Change>) {
    let kind = if side == DiffSide::New { Kind::Added } else { Kind::Removed };
    let presence = Edit::whole(WHOLE_HOST, kind, State::Missing, State::Missing);
    let mut changes = vec![resource_change(presence, None, OldAndNew::default())];
    if !comparison.resolves(host) {
        return (HostOutcome::NoValues, changes);
    }
    let failure = match compile(comparison.fleets[side], host) {
        Ok(compiled) => {
            comparison.secret_inputs.add(compiled.secret_inputs());
            changes.extend(catalog_pair::of_one_side(&compiled, side));
            compiled.check().err()
        }
        Err(failure) if failure.is_opaque() => {
            return (HostOutcome::NoCatalog(Gap::ENCRYPTED), changes);
        }
        Err(failure) => Some(failure),
    };
    if side == DiffSide::New {
        changes.extend(change_of_failure(comparison, OldAndNew { old: None, new: failure }, &[]));
    }
    (HostOutcome::all_effective(&[]), changes)
}

/// Compiles the old catalog. If only layers differ, it takes the unchanged values from the new side.
fn compile_old<'f>(
    comparison: &LayerComparison<'f>,
    old_host: HostId,
    values: OldAndNew<&Map>,
    changed_keys: &[Key],
) -> Result<Compiled<'f>, Failure> {
    let fleet = comparison.fleets.old;
    if comparison.files.has_other_than_layers {
        return compile(fleet, old_host);
    }
    // Attributes that share their memory compare at once, however large they are.
    let shared = values.old.map_values(|_, entry| match values.new.get(entry.key) {
        Some(same) if !changed_keys.contains(&entry.key) => same.clone(),
        _ => entry.value.clone(),
    });
    // An error needs the origins of its own side, so compile again to get it.
    compile_with(fleet, old_host, &shared).or_else(|_| compile(fleet, old_host))
}

/// Whether the change may alter the result of a validation that needs an encrypted value.
fn may_change_validation(
    comparison: &LayerComparison<'_>,
    compiled: &OldAndNew<Compiled<'_>>,
    changed_keys: &[Key],
) -> bool {
    let has_new_secret = changed_keys.iter().any(|key| comparison.fleets.new.is_secret_key(*key));
    (compiled.old.may_fail() || compiled.new.may_fail())
        && comparison.two_hosts.is_none()
        && (has_new_secret || comparison.files.has_code)
}

/// Returns the change of a host that starts or stops failing, or fails in another way.
fn change_of_failure(
    comparison: &LayerComparison<'_>,
    failures: OldAndNew<Option<Failure>>,
    changed_keys: &[Key],
) -> Option<Change> {
    if failures.iter().all(Option::is_none) {
        return None;
    }
    let errors = failures.map(|failure| failure.map_or_default(Diagnostics::from));
    let edit = failure_edit(comparison.fleets, &errors)?;
    Some(resource_change(edit, only_cause(comparison, changed_keys), OldAndNew::default()))
}

/// Returns an edit if a host has a new error, or has lost all its errors. The edit shows only the errors that are new.
pub(super) fn failure_edit(
    fleets: OldAndNew<&LayeredFleet>,
    errors: &OldAndNew<Diagnostics>,
) -> Option<Edit> {
    let state = |side: DiffSide, errors: &Diagnostics| {
        if errors.is_empty() {
            State::Missing
        } else {
            State::failed(errors, &fleets[side].sources)
        }
    };
    let mut added = Diagnostics::new();
    added.extend(errors.new.iter().filter(|error| !is_among(error, &errors.old)).cloned());
    let is_repaired = errors.new.is_empty() && !errors.old.is_empty();
    if !added.has_errors() && !is_repaired {
        return None;
    }
    let old = state(DiffSide::Old, &errors.old);
    Some(Edit::of_failure(WHOLE_HOST, old, state(DiffSide::New, &added)))
}

/// Returns the changed key if nothing else has changed. It is then the cause of every change.
pub(super) fn only_cause(comparison: &LayerComparison<'_>, changed_keys: &[Key]) -> Option<Key> {
    match changed_keys {
        [key] if !comparison.files.has_other_than_layers && comparison.listed.is_empty() => {
            Some(*key)
        }
        _ => None,
    }
}
