//! Compares the catalogs of a layered manifest, for all hosts.
//!
//! If only layers differ, the hosts whose values change are evaluated. If the code does, or a file that it
//! may read, all are. Hosts that agree on their values and on the facts in use share that work.
//!
//! A changed key is *effective* for a host if it may cause a change in its catalog, and *idle* otherwise.

use std::sync::{Arc, Mutex, PoisonError};

use strata_files::{DiffSide, OldAndNew};
use strata_manifest::Failure;
use strata_value::{Key, Map};

use super::catalog_pair::{self, resource_change};
use super::comparison::ProjectComparison;
use crate::kinds::project::{Compiled, LayeredFleet};
use crate::model::diff::ledger::HostEvidence;
use crate::model::diff::tally::{ChangeOfHosts, Tally};
use crate::model::diff::{Change, Edit, Gap, Group, Kind, Ledger, WHOLE_HOST, groups_of_resources};
use crate::model::{HostId, State, parallel};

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
    /// Enters the outcome in the ledger, for all hosts that share it.
    fn record(&self, hosts: &[HostId], changed_keys: &[Key], ledger: &mut Ledger<'_>) {
        let evidence = self.evidence(changed_keys);
        for &host in hosts {
            if let Some(evidence) = &evidence {
                ledger.close_host_with(host, evidence.clone());
            }
            if let Some(gap) = self.gap() {
                ledger.leave_host_open(host, gap);
            }
        }
    }

    /// Says how far the host was compared.
    fn evidence(&self, changed_keys: &[Key]) -> Option<HostEvidence> {
        match self {
            Self::Compared { effective_keys, .. } => {
                let idle = changed_keys.iter().filter(|key| !effective_keys.contains(key));
                let idle_keys = Arc::new(idle.map(Key::to_string).collect());
                Some(HostEvidence::Catalogs { idle_keys })
            }
            Self::Unreached => Some(HostEvidence::Unreached),
            Self::NoValues => Some(HostEvidence::Values),
            Self::NoCatalog(_) => None,
        }
    }

    /// Says why the host was not compared in full.
    const fn gap(&self) -> Option<Gap> {
        match self {
            Self::Compared { is_unvalidated: true, .. } => Some(Gap::Encrypted),
            Self::NoCatalog(gap) => Some(*gap),
            Self::Compared { .. } | Self::Unreached | Self::NoValues => None,
        }
    }
}

impl ProjectComparison<'_> {
    /// Returns the changes of all resources. `keys_by_host` has the changed root keys of each host.
    pub(super) fn compare_catalogs(
        &self,
        keys_by_host: &[&[Key]],
        ledger: &mut Ledger<'_>,
    ) -> Vec<Group> {
        let mut same_catalog = self.group_hosts(LayeredFleet::catalog_column);
        for hosts in &mut same_catalog {
            for host in hosts.extract_if(.., |host| self.is_on_one_side(*host)) {
                ledger.leave_host_open(host, Gap::NewHost);
            }
        }
        same_catalog.retain(|hosts| !hosts.is_empty());

        let tally = Mutex::new(Tally::default());
        let outcomes = parallel::map_deep(&same_catalog, |hosts| {
            let first_host = hosts[0];
            let (outcome, changes) =
                self.compare_host(first_host, keys_by_host[first_host as usize]);
            let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
            for (position, change) in changes.into_iter().enumerate() {
                tally.merge(ChangeOfHosts::new(hosts.clone(), change, position));
            }
            outcome
        });
        for (hosts, outcome) in same_catalog.iter().zip(&outcomes) {
            outcome.record(hosts, keys_by_host[hosts[0] as usize], ledger);
        }
        let tally = tally.into_inner().unwrap_or_else(PoisonError::into_inner);
        groups_of_resources(tally, Some(&self.names))
    }

    /// Whether only one side has saved facts for a host.
    fn is_on_one_side(&self, host: HostId) -> bool {
        if !self.has_other_inventory {
            return false;
        }
        let name = self.names[host as usize];
        has_saved_facts(self.fleets.old, name) != has_saved_facts(self.fleets.new, name)
    }

    /// Compiles and compares the two catalogs of a host, unless nothing can have changed for it.
    fn compare_host(&self, host: HostId, changed_keys: &[Key]) -> (HostOutcome, Vec<Change>) {
        let Some(values) = self.values(host) else {
            return (HostOutcome::NoValues, Vec::new());
        };
        if changed_keys.is_empty() && !self.files.has_other_than_layers {
            return (HostOutcome::Unreached, Vec::new());
        }
        let hosts = self.hosts(host);
        let results = OldAndNew {
            old: self.compile_old(hosts.old, values, changed_keys),
            new: self.fleets.new.compile(hosts.new),
        };
        for compiled in results.iter().flatten() {
            self.secret_inputs.add(compiled.secret_inputs());
        }
        if results.iter().any(|result| result.as_ref().is_err_and(Failure::is_opaque)) {
            return (HostOutcome::NoCatalog(Gap::Encrypted), Vec::new());
        }
        match results {
            OldAndNew { old: Ok(old), new: Ok(new) } => {
                let compiled = OldAndNew { old, new };
                let is_unvalidated = self.may_change_validation(&compiled, changed_keys);
                let found = catalog_pair::compare(self, compiled, changed_keys);
                let effective_keys = found.effective_keys;
                (HostOutcome::Compared { effective_keys, is_unvalidated }, found.changes)
            }
            results => self.compare_failures(results.map(Result::err), changed_keys),
        }
    }

    /// Compiles the old catalog. If only layers differ, it takes the unchanged values from the new side.
    fn compile_old(
        &self,
        old_host: HostId,
        values: OldAndNew<&Map>,
        changed_keys: &[Key],
    ) -> Result<Compiled<'_>, Failure> {
        let fleet = self.fleets.old;
        if self.files.has_other_than_layers {
            return fleet.compile(old_host);
        }
        // Attributes that share their memory compare at once, however large they are.
        let shared = values.old.map_values(|_, entry| match values.new.get(entry.key) {
            Some(same) if !changed_keys.contains(&entry.key) => same.clone(),
            _ => entry.value.clone(),
        });
        // An error needs the origins of its own side, so compile again to get it.
        fleet.compile_with(old_host, &shared).or_else(|_| fleet.compile(old_host))
    }

    /// Whether the change may alter the result of a validation that needs an encrypted value.
    fn may_change_validation(
        &self,
        compiled: &OldAndNew<Compiled<'_>>,
        changed_keys: &[Key],
    ) -> bool {
        let has_new_secret = changed_keys.iter().any(|key| self.fleets.new.is_secret_key(*key));
        (compiled.old.may_fail() || compiled.new.may_fail())
            && self.two_hosts.is_none()
            && (has_new_secret || self.files.has_code)
    }

    /// Compares a host whose catalog fails on some side.
    fn compare_failures(
        &self,
        failures: OldAndNew<Option<Failure>>,
        changed_keys: &[Key],
    ) -> (HostOutcome, Vec<Change>) {
        let old = self.state_of_failure(DiffSide::Old, failures.old);
        let new = self.state_of_failure(DiffSide::New, failures.new);
        let edit = Edit::of_failure(WHOLE_HOST, old, new);
        if edit.kind == Kind::StillFails {
            return (HostOutcome::NoCatalog(Gap::Failing), Vec::new());
        }
        let change = resource_change(edit, self.only_cause(changed_keys), OldAndNew::default());
        let effective_keys = changed_keys.to_vec();
        (HostOutcome::Compared { effective_keys, is_unvalidated: false }, vec![change])
    }

    fn state_of_failure(&self, side: DiffSide, failure: Option<Failure>) -> State {
        match failure {
            Some(failure) => State::failed(&failure.into(), &self.fleets[side].sources),
            None => State::Missing,
        }
    }

    /// Returns the changed key if nothing else has changed. It is then the cause of every change.
    pub(super) fn only_cause(&self, changed_keys: &[Key]) -> Option<Key> {
        match changed_keys {
            [key] if !self.files.has_other_than_layers => Some(*key),
            _ => None,
        }
    }
}

fn has_saved_facts(fleet: &LayeredFleet, host_name: &str) -> bool {
    fleet.inventory().is_some_and(|inventory| inventory.get(host_name).is_some())
}
