//! [`Evaluated`]: for a kind whose values do not follow from its table alone, and may be only partly known.

use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, first_of};
use strata_lookup::{LevelReport, LookupKey, Reference};
use strata_value::{Origin, Value};

use super::LayeredFleet;
use crate::model::hosts::{by_columns, numbered, numbered_in};
use crate::model::marks::shares_memory;
use crate::model::{HostId, State};

/// Answers for a host that does not [fail](LayeredFleet::result).
pub trait Evaluated {
    fn find(&self, host: HostId, key: &LookupKey) -> Result<Found, Diagnostics>;

    /// Reports on each level, highest first.
    fn reports(&self, host: HostId, key: &LookupKey) -> Vec<LevelReport>;

    /// Lists the other keys that the value is computed from.
    fn references(&self, host: HostId, key: &LookupKey) -> Vec<Reference>;

    /// Names the host's files that hide even their keys.
    fn encrypted_files(&self, host: HostId) -> Vec<&String>;
}

#[derive(Default)]
pub struct Found {
    pub value: Option<Value>,
    pub doubts: Vec<Doubt>,
    /// Empty unless the plays and roles of the host disagree. The value is then a map from their names to their values.
    pub variants: Vec<Variant>,
}

/// The result that some plays or roles of a host have for a key.
pub struct Variant {
    /// Their names, such as "role web, in site.yml:6".
    pub scopes: Vec<String>,
    pub state: State,
}

/// A reason why a host may get another value than the one that is shown.
pub struct Doubt {
    /// A name for what the value depends on, such as that of a fact.
    pub cause: String,
    pub error: Diagnostic,
}

impl Doubt {
    pub const UNKNOWN: Code = "value-unknown";
    pub const AMBIGUOUS: Code = "value-ambiguous";

    /// The cause of a value that has [variants](Variant).
    pub const OF_SCOPE: &str = "play or role";
}

impl LayeredFleet {
    /// Says why a host may get another value than [`Self::value`] returns.
    pub fn errors_of_doubts(&self, host: HostId, key: &LookupKey) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for doubt in self.doubts(host, key) {
            errors.push_once(doubt.error);
        }
        let key = &self.own_key(key);
        if self.table.form.is_unknown_in_code(host, key.root()) {
            errors.extend(self.table.form.why_unknown(self, host, key));
        }
        errors
    }

    /// Returns an error if a host has keys that cannot be listed.
    pub fn error_of_unlisted_keys(&self, host: HostId) -> Option<Diagnostic> {
        let files = self.table.form.evaluated()?.encrypted_files(host);
        if files.is_empty() {
            return None;
        }
        let message = format!("the result lacks the variables of {}", first_of(files));
        let error = Diagnostic::error(Doubt::UNKNOWN, message);
        Some(error.hint("pass `--vault-password-file`, or look up single keys"))
    }

    /// Names what may give a host another value than [`Self::value`] returns.
    pub(crate) fn causes_of_doubts(&self, host: HostId, key: &LookupKey) -> BTreeSet<String> {
        self.doubts(host, key).into_iter().map(|doubt| doubt.cause).collect()
    }

    /// Divides the hosts into groups that get the same result from the same place, with the same doubts.
    pub(super) fn groups_by_result(
        &self,
        kind: &dyn Evaluated,
        key: &LookupKey,
    ) -> Vec<Vec<HostId>> {
        let hosts = self.all_hosts();
        let mut numbers = ValueNumbers::default();
        let reasons = hosts.iter().map(|&host| {
            let found =
                self.result(host).as_ref().map_err(Clone::clone).and_then(|_| kind.find(host, key));
            let Found { value, doubts, .. } =
                found.map_err(|errors| State::failed(&errors, &self.sources))?;
            let start = value.as_ref().map(Value::origin);
            let causes: Vec<_> = doubts.into_iter().map(|doubt| doubt.cause).collect();
            Ok::<_, State>((value.map(|value| numbers.of(value)), start, causes))
        });
        by_columns(&hosts, [numbered(reasons).into()])
    }

    fn doubts(&self, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        if let Some(kind) = self.table.form.uncertain() {
            return kind.doubts(self, host, &self.own_key(key));
        }
        let found = self.table.form.evaluated().and_then(|kind| kind.find(host, key).ok());
        found.map_or_default(|found| found.doubts)
    }
}

/// Gives one number to the values that are equal, and whose leaves have the same origins.
#[derive(Default)]
struct ValueNumbers {
    known: HashMap<(Value, Vec<Origin>), u32>,
    /// Most hosts have the very value of the host before, and it may be a list of all hosts.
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
