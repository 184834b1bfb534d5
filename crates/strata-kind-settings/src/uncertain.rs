//! The doubts about plain settings: placeholders that only a run can fill, and files that a guess cannot place.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, first_of, one_line};
use strata_lookup::{LookupKey, Reference};
use strata_site::HostId;
use strata_site::layers::{Alternative, Doubt, LayeredFleet, Uncertain};
use strata_site::model::source::span;
use strata_value::{Map, Value};

use crate::conventions::Placeholder;
use crate::fleet::SettingsForm;
use crate::stacking::SETTLING;

/// What is not sure about one environment.
#[derive(Default)]
pub(crate) struct HostDoubts {
    /// Sorted by the places of the values that need them.
    pub placeholders: Vec<Placeholder>,
    pub alternatives: Vec<Alternative>,
    /// The contents of the files that the alternatives add.
    pub possible_layers: Vec<Map>,
}

impl HostDoubts {
    pub(crate) const fn is_empty(&self) -> bool {
        self.placeholders.is_empty() && self.alternatives.is_empty()
    }

    /// Lists the placeholders that any part of a value needs.
    fn placeholders_in(&self, value: &Value) -> Vec<&Placeholder> {
        if self.placeholders.is_empty() {
            return Vec::new();
        }
        let addresses: BTreeSet<_> =
            value.leaves().map(|(_, leaf)| leaf.origin().address()).collect();
        let mut needed = Vec::new();
        for address in addresses {
            let start = self.placeholders.partition_point(|it| it.asked_at.address() < address);
            needed.extend(
                self.placeholders[start..].iter().take_while(|it| it.asked_at.address() == address),
            );
        }
        needed
    }
}

impl Uncertain for SettingsForm {
    fn doubts(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        let own = &self.doubts[host as usize];
        let mut doubts = Vec::new();
        let (false, Ok(values)) = (own.is_empty(), fleet.result(host)) else { return doubts };
        let value_in = |values| fleet.value_in(host, values, key).ok().flatten();
        let value = value_in(values);
        for placeholder in value.iter().flat_map(|value| own.placeholders_in(value)) {
            if placeholder.filling.is_none() {
                doubts.push(unfilled(placeholder, key));
            }
        }
        // The last alternative has all files, so the first that differs names the fewest.
        if let Some(other) = own.alternatives.iter().find(|other| value_in(&other.values) != value)
        {
            let files = first_of(&other.files);
            let message = format!(
                "`{}` is different if the environment is on top of {files}",
                one_line(key.as_str())
            );
            let mut error = Diagnostic::error(Doubt::AMBIGUOUS, message).hint(SETTLING);
            if let Some(other) = value_in(&other.values) {
                error = error.at(span(other.origin()), "");
            }
            doubts.push(Doubt { cause: other.files.join(", "), error });
        }
        doubts
    }

    fn alternatives(&self, host: HostId) -> &[Alternative] {
        &self.doubts[host as usize].alternatives
    }

    fn references(&self, host: HostId, value: &Value) -> Vec<Reference> {
        let mut references = Vec::new();
        for placeholder in self.doubts[host as usize].placeholders_in(value) {
            let Placeholder { name, asked_at, found_at, .. } = placeholder;
            references.push(Reference {
                key: name.clone(),
                asked_at: *asked_at,
                found_at: *found_at,
            });
        }
        references
    }

    fn copied_values(&self) -> Vec<(&str, &Value)> {
        let placeholders = self.doubts.iter().flat_map(|host| &host.placeholders);
        placeholders.filter_map(|it| Some((it.name.as_str(), it.filling.as_ref()?))).collect()
    }
}

fn unfilled(placeholder: &Placeholder, key: &LookupKey) -> Doubt {
    let cause = format!("${{{}}}", one_line(&placeholder.name));
    let message = format!("`{}` is unknown: only a run can fill `{cause}`", one_line(key.as_str()));
    Doubt {
        cause,
        error: Diagnostic::error(Doubt::UNKNOWN, message).at(span(placeholder.asked_at), ""),
    }
}
