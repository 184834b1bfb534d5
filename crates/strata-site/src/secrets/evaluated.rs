//! Finds out whether code makes a value secret, for outputs that otherwise evaluate no catalog.
//!
//! One host cannot speak for the others, which may take other branches. But evaluating all of them after each keystroke
//! takes too long. So in Puppet, a search of the code finds the [`Reach`] of the value first. That settles a value that
//! surely gets into a secret, or surely does not. For any other, the hosts that have it are evaluated. If that is not
//! possible for all of them, the value is shown only if the code has no sign of concealing it, and it is [familiar](super::familiar).

use std::ops::Range;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hashbrown::HashMap;
use strata_puppet::follow::{self, Share};
use strata_value::{Marks, Value};

use super::familiar::{is_familiar, looks_familiar};
use super::marks::has_leaf;
use super::reach::Reach;
use super::texts::may_be_password;
use super::{Concealed, SecretInputs, has_kubernetes_data, is_distinctive};
use crate::hosts::by_columns;
use crate::layered::LayeredFleet;
use crate::{AnyFleet, Fleet, HostId, Row, Site, State, parallel};

/// The most catalogs of Puppet to evaluate for one value.
const MAX_CATALOGS: usize = 200;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
#[non_exhaustive]
pub enum Secrecy {
    #[default]
    Plain,
    Unknown,
    Secret,
}

/// Whether a fleet has all of the site's data.
#[derive(Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
#[non_exhaustive]
pub enum DataState {
    Whole,
    /// An editor has left out a half-typed entry, or some HCL. That may be the part that leads a value into a secret.
    Partial,
}

/// The secret inputs of the hosts so far. A host that fails has none.
#[derive(Default)]
pub(crate) struct KnownInputs(Mutex<HashMap<HostId, Arc<OnceLock<Option<SecretInputs>>>>>);

impl dyn AnyFleet + '_ {
    /// Hides the values of a root key if the code makes any of them secret, and each for which that is unknown.
    ///
    /// Returns whether it has hidden one that may be no secret.
    #[doc(hidden)]
    pub fn hide_made_secrets(&self, key: &str, rows: &mut [Row], data: DataState) -> bool {
        let can_be_secret =
            |row: &&mut Row| row.state.value().is_some_and(|it| may_be_secret(it, Share::Whole));
        let mut rows: Vec<_> = rows.iter_mut().filter(can_be_secret).collect();
        let cases: Vec<_> =
            rows.iter().filter_map(|row| Some((row.state.value()?, &row.hosts[..]))).collect();
        let secrecies = match (self.hiera(), self.layered()) {
            _ if cases.is_empty() => return false,
            (Some(fleet), _) => fleet.secrecies(key, &cases, data),
            (_, Some(fleet)) => fleet.secrecies(&cases, data),
            _ => return false,
        };
        let worst = secrecies.iter().copied().max().unwrap_or_default();
        for (row, secrecy) in rows.iter_mut().zip(secrecies) {
            if worst == Secrecy::Secret || secrecy == Secrecy::Unknown {
                row.hide();
            }
        }
        worst == Secrecy::Unknown
    }
}

/// A value, and the hosts that have it.
type Case<'r> = (&'r Value, &'r [HostId]);

impl Row {
    /// Replaces its value with a secret that has no content.
    #[doc(hidden)]
    pub fn hide(&mut self) {
        if let State::Value(value) = &mut self.state {
            *value = Value::NULL.marked(Marks::SENSITIVE);
        }
    }

    /// Hides its value if that may be a secret, given how much of it may go into one. Returns whether it has.
    #[doc(hidden)]
    pub fn hide_on_guess(&mut self, share: Share) -> bool {
        let is_plain = |value: &&Value| value.marks().is_empty();
        let hides = self.state.value().filter(is_plain).is_some_and(|it| may_be_secret(it, share));
        if hides {
            self.hide();
        }
        hides
    }

    /// Hides its value unless that [looks familiar](super::familiar). Returns whether it has.
    #[doc(hidden)]
    pub fn hide_unless_familiar(&mut self) -> bool {
        self.state.value().is_some_and(|it| !looks_familiar(it)) && self.hide_on_guess(Share::Whole)
    }
}

impl Fleet {
    /// Judges the literals in a part of a manifest, such as the default of a parameter. Any host may run it.
    #[doc(hidden)]
    pub fn secrecy_of_code(
        &self,
        path: &str,
        text: &str,
        range: &Range<usize>,
        data: DataState,
    ) -> Secrecy {
        let literals = follow::literals(text.get(range.clone()).unwrap_or_default());
        if !may_be_secret(&literals, Share::Whole) {
            return Secrecy::Plain;
        }
        let of_parts = self.parts.iter().map(|part| {
            let reach = Reach::of_code(&part.site, path, range.clone(), &literals);
            self.secrecy(&part.site, None, &(&literals, &part.ids), reach, data)
        });
        of_parts.max().unwrap_or_default()
    }

    fn secrecies(&self, key: &str, cases: &[Case<'_>], data: DataState) -> Vec<Secrecy> {
        let values: Vec<_> = cases.iter().map(|(value, _)| *value).collect();
        let mut all = vec![Secrecy::Plain; cases.len()];
        for part in &self.parts {
            let reach = Reach::of(&part.site, key, &values);
            for (worst, case) in all.iter_mut().zip(cases) {
                *worst = self.secrecy(&part.site, Some(key), case, reach, data).max(*worst);
            }
        }
        all
    }

    /// A value without a key is written in code.
    fn secrecy(
        &self,
        site: &Site,
        key: Option<&str>,
        &(value, hosts): &Case<'_>,
        reach: Reach,
        data: DataState,
    ) -> Secrecy {
        if reach.concealed == Share::Whole {
            return Secrecy::Secret;
        }
        if may_be_secret(value, reach.concealed.max(reach.lost)) {
            return Secrecy::Unknown;
        }
        let needs_catalogs = |share: Share| match share {
            Share::None => false,
            Share::Part => has_string(value, may_be_password),
            Share::Whole => true,
        };
        let has_sign = needs_catalogs(reach.concealed.max(reach.possibly));
        if !has_sign && !needs_catalogs(reach.remotely) {
            return Secrecy::Plain;
        }
        let needs_proof = || has_sign || !is_familiar(site, value);
        let can_prove = hosts.len() <= MAX_CATALOGS && data == DataState::Whole;
        if !can_prove && needs_proof() {
            return Secrecy::Unknown;
        }
        let step = hosts.len().div_ceil(MAX_CATALOGS).max(1);
        let sample: Vec<_> = hosts.iter().copied().step_by(step).collect();
        let of_hosts = parallel::map_deep(&sample, |host| self.secrecy_for(*host, key, value));
        match of_hosts.into_iter().max().unwrap_or_default() {
            Secrecy::Unknown if !needs_proof() => Secrecy::Plain,
            worst => worst,
        }
    }

    /// Evaluates a host only once.
    fn secrecy_for(&self, host: HostId, key: Option<&str>, value: &Value) -> Secrecy {
        let mut all = self.known_inputs.0.lock().unwrap_or_else(PoisonError::into_inner);
        let slot = Arc::clone(all.entry(host).or_default());
        drop(all);
        let Some(inputs) = slot.get_or_init(|| self.secret_inputs_of(host)) else {
            return Secrecy::Unknown;
        };
        // A token may have put the value into another key, or another key into the value.
        let overlaps = |text: &str| {
            let has = |whole: &str, part: &str| whole.contains(part) && is_distinctive(part);
            inputs.likely_passwords().any(|secret| has(secret, text) || has(text, secret))
        };
        let is_input = |leaf: &Value| {
            // The literals of code come without their origins.
            let is_same = if key.is_some() {
                inputs.has_leaf(leaf)
            } else {
                inputs.origins_of(leaf).is_some()
            };
            is_same || leaf.as_str().is_some_and(overlaps)
        };
        if key.is_some_and(|it| inputs.has_key(it)) || has_leaf(value, &is_input) {
            Secrecy::Secret
        } else {
            Secrecy::Plain
        }
    }
}

impl LayeredFleet {
    /// A catalog of HCL takes less than a millisecond, so this evaluates all that differ.
    fn secrecies(&self, cases: &[Case<'_>], data: DataState) -> Vec<Secrecy> {
        let column = self.stacks().is_none().then(|| self.catalog_column());
        let mut all = Vec::new();
        for &(value, hosts) in cases {
            let different = match &column {
                Some(column) => {
                    by_columns(hosts, [column.clone()]).iter().map(|it| it[0]).collect()
                }
                None => hosts.to_vec(),
            };
            let of_hosts =
                parallel::map_deep(&different, |host| match self.makes_secret(*host, value) {
                    Some(true) => Secrecy::Secret,
                    None if has_string(value, is_distinctive) => Secrecy::Unknown,
                    _ if data == DataState::Partial && !looks_familiar(value) => Secrecy::Unknown,
                    _ => Secrecy::Plain,
                });
            all.push(of_hosts.into_iter().max().unwrap_or_default());
        }
        all
    }

    /// Returns `None` if the host or the stack fails.
    fn makes_secret(&self, host: HostId, value: &Value) -> Option<bool> {
        if has_string(value, has_kubernetes_data) {
            return Some(true);
        }
        if self.stacks().is_some() {
            return Some(goes_into(value, &self.secrets_of_stack(host)?));
        }
        let compiled = self.compile(host).ok()?;
        // A default is not among the inputs.
        let concealed = [compiled.inspection.concealed(), compiled.secrets_of_providers()].concat();
        let concealed = Value::list(concealed).unmark_deep().0;
        Some(
            has_leaf(value, &|leaf| compiled.secret_inputs().has_leaf(leaf))
                || goes_into(value, &concealed),
        )
    }
}

/// Whether a value may be a secret if so much of it goes into one. Most parts of a longer string are harmless.
fn may_be_secret(value: &Value, share: Share) -> bool {
    match share {
        Share::None => false,
        Share::Part => has_string(value, is_distinctive),
        Share::Whole => has_leaf(value, &|leaf| {
            !leaf.is_null() && leaf.as_bool().is_none() && leaf.as_str() != Some("")
        }),
    }
}

fn has_string(value: &Value, fits: fn(&str) -> bool) -> bool {
    has_leaf(value, &|leaf| leaf.as_str().is_some_and(fits))
}

/// Whether one of some secrets may be made of a leaf of the value.
pub(crate) fn goes_into(value: &Value, secrets: &Value) -> bool {
    let mut concealed = Concealed::default();
    concealed.add(secrets, |_| false);
    !concealed.sources([(Some(""), value)].into_iter(), |origin| origin, |_| false).is_empty()
}
