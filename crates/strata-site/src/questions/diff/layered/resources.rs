//! Compares the catalogs of a layered manifest.
//!
//! If only layers differ, the hosts whose values change are evaluated. If the code does, or a file that it
//! may read, all are. Hosts that agree on their values and on the facts in use share that work.
//!
//! An attribute that is computed from an encrypted value is unknown on both sides. It may change if anything in
//! its derivation does: an expression, a plain value, or a ciphertext.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::Span;
use strata_manifest::Step;
use strata_value::Key;

use super::{Sides, subscriptions};
use crate::kinds::project::{Compiled, CompiledResource, LayeredFleet, root_of};
use crate::kinds::puppet::data_file::span;
use crate::model::diff::compare::keys_of_both;
use crate::model::diff::ledger::HostEvidence;
use crate::model::diff::tally::{Tallied, Tally};
use crate::model::diff::{
    Change, Edit, Effect, Gap, Group, Kind, Ledger, WHOLE_HOST, groups_of_resources,
};
use crate::model::{HostId, State, parallel};
use crate::questions::diff::catalogs::attributes;

const OLD: usize = 0;
const NEW: usize = 1;

/// How the comparison of one host ends.
enum HostOutcome {
    /// With the changed keys that take effect.
    Compared(Vec<Key>),
    /// Likewise, but a validation of an encrypted value may start or stop failing.
    Unvalidated(Vec<Key>),
    /// Its values and the code are the same.
    Unreached,
    /// Its values fail on some side, which the changes of the keys show.
    NoValues,
    /// Only its keys are compared, for this reason.
    NoCatalog(Gap),
}

impl HostOutcome {
    fn record(&self, hosts: &[HostId], changed_keys: &[Key], ledger: &mut Ledger<'_>) {
        let of_catalogs = |effective: &[Key]| {
            let idle = changed_keys.iter().filter(|key| !effective.contains(key));
            HostEvidence::Catalogs { idle_keys: Arc::new(idle.map(Key::to_string).collect()) }
        };
        let (evidence, gap) = match self {
            Self::Compared(keys) => (Some(of_catalogs(keys)), None),
            Self::Unvalidated(keys) => (Some(of_catalogs(keys)), Some(Gap::Encrypted)),
            Self::Unreached => (Some(HostEvidence::Unreached), None),
            Self::NoValues => (Some(HostEvidence::Values), None),
            Self::NoCatalog(gap) => (None, Some(*gap)),
        };
        for host in hosts {
            if let Some(evidence) = &evidence {
                ledger.close_host_with(*host, evidence.clone());
            }
            if let Some(gap) = gap {
                ledger.leave_host_open(*host, gap);
            }
        }
    }
}

/// The two catalogs of one host.
struct Catalogs<'c> {
    sides: &'c Sides<'c>,
    compiled: [Compiled<'c>; 2],
    changed_keys: Vec<Key>,
    effective_keys: Vec<Key>,
    changes: Vec<Change>,
}

impl Sides<'_> {
    /// `changed_keys` has those of each host.
    pub(super) fn compare_catalogs(
        &self,
        changed_keys: &[&[Key]],
        ledger: &mut Ledger<'_>,
    ) -> Vec<Group> {
        let mut groups = self.groups(LayeredFleet::catalog_column);
        for hosts in &mut groups {
            for host in hosts.extract_if(.., |host| self.is_on_one_side(*host)) {
                ledger.leave_host_open(host, Gap::NewHost);
            }
        }
        groups.retain(|hosts| !hosts.is_empty());
        let tally = Mutex::new(Tally::default());
        let outcomes = parallel::map_deep(&groups, |hosts| {
            let (outcome, changes) =
                self.compare_host(hosts[0], changed_keys[hosts[0] as usize].to_vec());
            let mut tally = tally.lock().unwrap_or_else(PoisonError::into_inner);
            for (at, change) in changes.into_iter().enumerate() {
                tally.merge(Tallied::new(hosts.clone(), change, at));
            }
            outcome
        });
        for (hosts, outcome) in groups.iter().zip(&outcomes) {
            outcome.record(hosts, changed_keys[hosts[0] as usize], ledger);
        }
        groups_of_resources(
            tally.into_inner().unwrap_or_else(PoisonError::into_inner),
            Some(&self.names),
        )
    }

    /// Whether only one side has saved facts for a host.
    fn is_on_one_side(&self, host: HostId) -> bool {
        let is_in = |fleet: &LayeredFleet| {
            fleet.inventory().is_some_and(|all| all.get(self.names[host as usize]).is_some())
        };
        self.has_other_hosts && is_in(self.fleets[OLD]) != is_in(self.fleets[NEW])
    }

    fn compare_host(&self, host: HostId, changed_keys: Vec<Key>) -> (HostOutcome, Vec<Change>) {
        let Some([old, new]) = self.values(host) else {
            return (HostOutcome::NoValues, Vec::new());
        };
        if changed_keys.is_empty() && !self.files.has_other_than_layers {
            return (HostOutcome::Unreached, Vec::new());
        }
        let [old_host, new_host] = self.hosts(host);
        let old = if self.files.has_other_than_layers {
            self.fleets[OLD].compile(old_host)
        } else {
            // Attributes that share their memory compare at once, however large they are.
            let shared = old.map_values(|_, entry| match new.get(entry.key) {
                Some(same) if !changed_keys.contains(&entry.key) => same.clone(),
                _ => entry.value.clone(),
            });
            // An error needs the origins of its own side.
            let fleet = self.fleets[OLD];
            fleet.compile_with(old_host, &shared).or_else(|_| fleet.compile(old_host))
        };
        let results = [old, self.fleets[NEW].compile(new_host)];
        for compiled in results.iter().flatten() {
            self.secret_inputs.add(compiled.secret_inputs());
        }
        if results.iter().any(|it| it.as_ref().is_err_and(strata_manifest::Failure::is_opaque)) {
            return (HostOutcome::NoCatalog(Gap::Encrypted), Vec::new());
        }
        let [old, new] = match results {
            [Ok(old), Ok(new)] => {
                let has_new_secret =
                    changed_keys.iter().any(|it| self.fleets[NEW].is_secret_key(*it));
                let may_fail = (old.may_fail() || new.may_fail())
                    && self.pair.is_none()
                    && (has_new_secret || self.files.has_code);
                let outcome =
                    if may_fail { HostOutcome::Unvalidated } else { HostOutcome::Compared };
                let compiled = [old, new];
                let effective_keys = Vec::new();
                let mut catalogs = Catalogs {
                    sides: self,
                    compiled,
                    changed_keys,
                    effective_keys,
                    changes: Vec::new(),
                };
                catalogs.compare();
                return (outcome(catalogs.effective_keys), catalogs.changes);
            }
            results => results.map(Result::err),
        };
        let state = |side: usize, failure: Option<strata_manifest::Failure>| {
            failure
                .map_or(State::Missing, |it| State::failed(&it.into(), &self.fleets[side].sources))
        };
        let edit = Edit::of_failure(WHOLE_HOST, state(OLD, old), state(NEW, new));
        if edit.kind == Kind::StillFails {
            return (HostOutcome::NoCatalog(Gap::Failing), Vec::new());
        }
        let cause = self.only_cause(&changed_keys);
        (HostOutcome::Compared(changed_keys), vec![change(edit, cause, [None, None])])
    }

    /// If nothing else has changed, one key needs no search.
    fn only_cause(&self, changed_keys: &[Key]) -> Option<Key> {
        if let ([key], false) = (changed_keys, self.files.has_other_than_layers) {
            Some(*key)
        } else {
            None
        }
    }
}

impl Catalogs<'_> {
    fn compare(&mut self) {
        let [old, new] = self.compiled.each_mut().map(|it| std::mem::take(&mut it.resources));
        let mut old_by_id: HashMap<_, _> = old.iter().map(|it| (it.id.as_str(), it)).collect();
        for resource in &new {
            match old_by_id.remove(resource.id.as_str()) {
                Some(before) => self.compare_attributes([before, resource]),
                None => self.add_one_sided(NEW, resource),
            }
        }
        for resource in old.iter().filter(|it| old_by_id.contains_key(it.id.as_str())) {
            self.add_one_sided(OLD, resource);
        }
        subscriptions::add_refreshes(&new, &mut self.changes);
    }

    fn add_one_sided(&mut self, side: usize, resource: &CompiledResource) {
        let causes = self.causes(|| {
            let steps = self.compiled[side].steps(resource, None);
            steps.iter().filter_map(|step| root_of(step.input.as_ref()?)).collect()
        });
        // The keys in its attributes take effect with it.
        if side == NEW && self.changed_keys.len() > 1 {
            for entry in &resource.attributes {
                let steps = self.compiled[side].steps(resource, Some(entry.key));
                self.effective_keys
                    .extend(steps.iter().filter_map(|it| root_of(it.input.as_ref()?)));
            }
        }
        let edit = if side == NEW {
            attributes::of_new(&resource.id, &self.compiled[NEW].attributes(resource))
        } else {
            Edit::whole(&resource.id, Kind::Removed, State::Missing, State::Missing)
        };
        self.push(vec![edit], &causes, side, resource.span);
    }

    fn compare_attributes(&mut self, resources: [&CompiledResource; 2]) {
        let [old, new] = resources;
        let first = self.changes.len();
        let mut shown = None;
        for name in keys_of_both(&old.attributes, &new.attributes) {
            let [before, after] = resources.map(|it| it.attributes.get(name));
            let is_opaque =
                [before, after].into_iter().flatten().any(strata_value::Value::contains_unknown);
            if before == after && !is_opaque {
                continue;
            }
            let steps =
                || [OLD, NEW].map(|side| self.compiled[side].steps(resources[side], Some(name)));
            if before == after && !self.may_differ(&steps()) {
                continue;
            }
            let shown = shown.get_or_insert_with(|| {
                [OLD, NEW].map(|side| self.compiled[side].attributes(resources[side]))
            });
            let values = shown.each_ref().map(|attributes| attributes.get(name));
            // A list and a tuple differ in HCL, but not in a bundle.
            if values[OLD] == values[NEW] && !is_opaque {
                continue;
            }
            let mut edits = attributes::edits(&new.id, name, values);
            if before == after {
                for edit in &mut edits {
                    edit.doubt = Some("it is computed from an encrypted value".to_owned());
                }
            }
            let causes = self.causes(|| changed_inputs(&steps()));
            let side = if after.is_some() { NEW } else { OLD };
            let origin = resources[side].attributes.entry(name).map(|entry| span(entry.key_origin));
            self.push(
                edits,
                &causes,
                side,
                origin.filter(|it| !it.is_none()).unwrap_or(resources[side].span),
            );
        }
        for change in &mut self.changes[first..] {
            if change.edit.is_moot(new.attributes.get(Key::new("ensure"))) {
                change.effect = Effect::Inert;
            }
        }
    }

    /// Whether two unknown values may be different ones.
    fn may_differ(&self, [old, new]: &[Vec<Step>; 2]) -> bool {
        let texts = |side: usize, step: &Step| -> Vec<_> {
            step.spans.iter().map(|span| self.compiled[side].text(*span)).collect()
        };
        let is_same = |(old, new): (&Step, &Step)| {
            old.name == new.name && old.value == new.value && texts(OLD, old) == texts(NEW, new)
        };
        // A template with an unknown argument is not even read, so any other file may be one.
        // Each function that reads a file has one of these words in its name.
        let reads_files = |step: &Step| {
            texts(NEW, step).iter().flatten().any(|it| it.contains("file") || it.contains("asset"))
        };
        let lists_hosts = |step: &Step| {
            step.value.as_ref().is_none_or(strata_value::Value::contains_unknown)
                && texts(NEW, step).iter().flatten().any(|it| it.contains("hosts"))
        };
        self.sides.files.has_other_than_code && new.iter().any(reads_files)
            || self.sides.has_other_hosts && new.iter().any(lists_hosts)
            || old.len() != new.len()
            || !old.iter().zip(new).all(is_same)
    }

    /// Lists the changed keys among the inputs of a change.
    fn causes(&self, inputs: impl FnOnce() -> Vec<Key>) -> Vec<Key> {
        if self.changed_keys.is_empty() {
            return Vec::new();
        }
        if let Some(key) = self.sides.only_cause(&self.changed_keys) {
            return vec![key];
        }
        let mut inputs = inputs();
        inputs.retain(|key| self.changed_keys.contains(key));
        inputs
    }

    fn push(&mut self, edits: Vec<Edit>, causes: &[Key], side: usize, span: Span) {
        // Without a known cause, any changed key may be one.
        self.effective_keys.extend(if causes.is_empty() { &self.changed_keys } else { causes });
        let mut locations = [None, None];
        locations[side] = self.compiled[side].locate(span);
        for edit in edits {
            self.changes.push(change(edit, causes.first().copied(), locations.clone()));
        }
    }
}

/// Lists the root keys whose part in a derivation is not the same on both sides.
fn changed_inputs([old, new]: &[Vec<Step>; 2]) -> Vec<Key> {
    let mut keys = Vec::new();
    for (steps, others) in [(new, old), (old, new)] {
        for step in steps {
            if let Some(input) = &step.input
                && !others.iter().any(|it| it.input == step.input && it.value == step.value)
            {
                keys.extend(root_of(input));
            }
        }
    }
    keys
}

fn change(
    edit: Edit,
    cause: Option<Key>,
    [old, new]: [Option<crate::model::Location>; 2],
) -> Change {
    let edit = Edit { cause: cause.map(|key| key.to_string()), is_of_resource: true, ..edit };
    Change {
        old_locations: BTreeSet::from_iter(old),
        new_locations: BTreeSet::from_iter(new),
        ..Change::new(edit)
    }
}
