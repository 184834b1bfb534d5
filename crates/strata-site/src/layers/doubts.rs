//! The [doubts](Doubt) about the values of a [`LayeredFleet`]: why a real host may get another value than Strata shows.
//!
//! Hosts share an answer only if they also share its doubts, so the grouping of hosts for a lookup is here too.

use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_lookup::{Dialect, LookupKey};
use strata_value::{Entry, Map, Origin, Step, Value};

use super::{Alternative, Found, LayeredFleet};
use crate::model::hosts::{gather, numbered, numbered_in};
use crate::model::marks::shares_memory;
use crate::model::{Cause, Doubt, HostId, State};

impl LayeredFleet {
    /// Says why a host may get another value than [`Self::value`] returns.
    pub fn doubts(&self, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        let key = &self.own_key(key);
        let mut doubts = self.table.form.doubts(self, host, key);
        for doubt in &mut doubts {
            let Cause::Scopes(variants) = &mut doubt.cause else { continue };
            for variant in variants {
                variant.state = variant.state.map(|value| self.marked_for(host, key, value));
            }
        }
        if self.rules_of(host).is_computed(key.root()) {
            doubts.push(Doubt::of(Cause::Computed));
        }
        doubts
    }

    /// Returns an error for each doubt that makes a value unknown.
    pub fn reasons(&self, host: HostId, key: &LookupKey) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for doubt in self.doubts(host, key).into_iter().filter(Doubt::makes_unknown) {
            let why_unknown = || self.table.form.why_unknown(self, host, &self.own_key(key));
            if let Some(error) = doubt.error.or_else(why_unknown) {
                errors.push_once(error);
            }
        }
        errors
    }

    /// Returns a value without its entries that are unknown, or `None` if all of it is.
    pub fn known_part(&self, host: HostId, key: &LookupKey, value: &Value) -> Option<Value> {
        if !self.doubts(host, key).iter().any(Doubt::makes_unknown) {
            return Some(value.clone());
        }
        if !self.table.rules.has_doubts_by_path {
            return None;
        }
        let mut entries = Vec::new();
        for entry in value.as_map()? {
            let inner = format!("{}.{}", key.as_str(), Step::Key(entry.key));
            if let Ok(inner) = LookupKey::parse(&inner, Dialect::Hiera)
                && let Some(value) = self.known_part(host, &inner, &entry.value)
            {
                entries.push(Entry { value, ..*entry });
            }
        }
        (!entries.is_empty()).then(|| Value::map(entries).at(value.origin()))
    }

    /// Returns an error if a host has keys that cannot be listed.
    pub fn error_of_unlisted_keys(&self, host: HostId) -> Option<Diagnostic> {
        let files = &self.rules_of(host).sealed_files;
        if files.is_empty() {
            return None;
        }
        let message = format!("the result lacks the variables of {}", first_of(files));
        let error = Diagnostic::error(Doubt::UNKNOWN, message);
        Some(error.hint("pass `--vault-password-file`, or look up single keys"))
    }

    pub fn alternatives(&self, host: HostId) -> &[Alternative] {
        &self.rules_of(host).alternatives
    }

    /// Returns the values that a host would have if it also read `files`.
    ///
    /// They are those of its largest alternative that needs no other files, or else its usual ones.
    pub(super) fn values_with(&self, host: HostId, files: &[String]) -> Option<&Map> {
        let fits = |other: &&Alternative| other.files.iter().all(|file| files.contains(file));
        match self.alternatives(host).iter().filter(fits).max_by_key(|other| other.files.len()) {
            Some(alternative) => Some(&alternative.values),
            None => self.result(host).as_ref().ok(),
        }
    }

    /// Divides the hosts into groups that get the same result from the same place, with the same doubts.
    pub(super) fn groups_by_answer(&self, key: &LookupKey) -> Vec<Vec<HostId>> {
        if self.table.rules.is_evaluated {
            return self.groups_by_evaluation(key);
        }
        let groups = self.groups(key.root());
        if !self.table.rules.has_doubts_by_path {
            return groups;
        }
        let hosts = self.all_hosts();
        let mut reasons = vec![(0, BTreeSet::new()); hosts.len()];
        for (number, group) in groups.iter().enumerate() {
            for &host in group {
                reasons[host as usize] = (number, Doubt::subjects(&self.doubts(host, key)));
            }
        }
        gather(&hosts, &numbered(reasons.into_iter()))
    }

    /// For a kind whose values do not follow from the table, this evaluates the key for each host.
    fn groups_by_evaluation(&self, key: &LookupKey) -> Vec<Vec<HostId>> {
        let hosts = self.all_hosts();
        let mut numbers = ValueNumbers::default();
        let reasons = hosts.iter().map(|&host| {
            let found = self.result(host).as_ref().map_err(Clone::clone);
            let found = found.and_then(|_| self.table.form.find(host, key));
            let Found { value, doubts } =
                found.map_err(|errors| State::failed(&errors, &self.sources))?;
            let start = value.as_ref().map(Value::origin);
            let subjects: Vec<_> = doubts.into_iter().flat_map(|doubt| doubt.subjects).collect();
            Ok::<_, State>((value.map(|value| numbers.of(value)), start, subjects))
        });
        gather(&hosts, &numbered(reasons))
    }
}

/// Gives one number to the values that are equal, and whose leaves have the same origins.
#[derive(Default)]
struct ValueNumbers {
    known: HashMap<(Value, Vec<Origin>), u32>,
    /// The previous value and its number. Most hosts share its memory, and hashing it again is slow if it lists all hosts.
    latest: Option<(Value, u32)>,
}

impl ValueNumbers {
    fn of(&mut self, value: Value) -> u32 {
        if let Some((latest, number)) = &self.latest
            && shares_memory(latest, &value)
        {
            return *number;
        }
        let origins = value.leaves().map(|(_, leaf)| leaf.origin()).collect();
        let number = numbered_in(&mut self.known, [(value.clone(), origins)])[0];
        self.latest = Some((value, number));
        number
    }
}
