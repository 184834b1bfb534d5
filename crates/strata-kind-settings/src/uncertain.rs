//! The doubts about plain settings: placeholders that only a run can fill, and files that a guess cannot place.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, first_of, one_line};
use strata_lookup::{LookupKey, Reference};
use strata_site::layers::LayeredFleet;
use strata_site::model::source::span;
use strata_site::{Doubt, HostId};
use strata_value::{Map, Value};

use crate::conventions::Placeholder;
use crate::stacking::SETTLING;

/// What is not sure about one environment.
#[derive(Default)]
pub(crate) struct HostDoubts {
    /// Sorted by the places of the values that need them.
    pub placeholders: Vec<Placeholder>,
    /// The contents of the files that its [alternatives](LayeredFleet::alternatives) add.
    pub possible_layers: Vec<Map>,
}

impl HostDoubts {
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

    pub(crate) fn about(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        let alternatives = fleet.alternatives(host);
        let is_sure = self.placeholders.is_empty() && alternatives.is_empty();
        let mut doubts = Vec::new();
        let (false, Ok(values)) = (is_sure, fleet.result(host)) else { return doubts };
        let value_in = |values| fleet.value_in(host, values, key).ok().flatten();
        let value = value_in(values);
        for placeholder in value.iter().flat_map(|value| self.placeholders_in(value)) {
            if placeholder.filling.is_none() {
                doubts.push(unfilled(placeholder, key));
            }
        }
        // The last alternative has all files, so the first that differs names the fewest.
        if let Some(other) = alternatives.iter().find(|other| value_in(&other.values) != value) {
            let files = first_of(&other.files);
            let message = format!(
                "`{}` is different if the environment is on top of {files}",
                one_line(key.as_str())
            );
            let mut error = Diagnostic::error(Doubt::AMBIGUOUS, message).hint(SETTLING);
            if let Some(other) = value_in(&other.values) {
                error = error.at(span(other.origin()), "");
            }
            doubts.push(Doubt::of_run(other.files.join(", "), error));
        }
        doubts
    }

    /// Lists the other keys that a value is computed from.
    pub(crate) fn references(&self, value: &Value) -> Vec<Reference> {
        let mut references = Vec::new();
        for placeholder in self.placeholders_in(value) {
            let Placeholder { name, asked_at, found_at, .. } = placeholder;
            references.push(Reference {
                key: name.clone(),
                asked_at: *asked_at,
                found_at: *found_at,
            });
        }
        references
    }
}

fn unfilled(placeholder: &Placeholder, key: &LookupKey) -> Doubt {
    let cause = format!("${{{}}}", one_line(&placeholder.name));
    let message = format!("`{}` is unknown: only a run can fill `{cause}`", one_line(key.as_str()));
    let error = Diagnostic::error(Doubt::UNKNOWN, message).at(span(placeholder.asked_at), "");
    Doubt::of_run(cause, error)
}
