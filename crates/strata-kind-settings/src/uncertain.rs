//! The doubts about plain settings: values that only a run can compute, subcharts that the repository lacks, and
//! files that a guess cannot place.

use std::collections::BTreeSet;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, first_of, one_line};
use strata_lookup::{LookupKey, Reference};
use strata_site::layers::LayeredFleet;
use strata_site::{Doubt, HostId};
use strata_value::{Map, Origin, Path, Step, Value};

use crate::conventions::helm::values::Subchart;
use crate::conventions::{Placeholder, names_in};
use crate::stacking::SETTLING;

/// What is not sure about one environment.
#[derive(Default)]
pub(crate) struct HostDoubts {
    /// Spring's placeholders, such as `${db.host}`, sorted by the places of the values that need them.
    pub placeholders: Vec<Placeholder>,
    /// The contents of the files that its [alternatives](LayeredFleet::alternatives) add.
    pub possible_layers: Vec<Map>,
    /// The dependencies of its chart that are enabled.
    pub subcharts: Vec<Subchart>,
    /// The leaves of its values that Ruby computes.
    pub computed: Vec<(Path, Origin)>,
}

impl HostDoubts {
    pub(crate) fn has_any(&self) -> bool {
        !self.placeholders.is_empty()
            || !self.possible_layers.is_empty()
            || !self.computed.is_empty()
            || self.subcharts.iter().any(|subchart| subchart.chart().is_none())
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
            let start =
                self.placeholders.partition_point(|other| other.asked_at.address() < address);
            let rest = self.placeholders[start..].iter();
            needed.extend(rest.take_while(|next| next.asked_at.address() == address));
        }
        needed
    }

    /// Lists the reasons why the value of a key may be different in a real run.
    pub(crate) fn about(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        let mut doubts = Vec::new();
        let (true, Ok(values)) = (self.has_any(), fleet.result(host)) else { return doubts };
        let value_in = |values| fleet.value_in(host, values, key).ok().flatten();
        let value = value_in(values);
        for placeholder in value.iter().flat_map(|value| self.placeholders_in(value)) {
            if placeholder.filling.is_none() {
                let cause = format!("${{{}}}", one_line(&placeholder.name));
                let error =
                    unknown(key, &format!("only a run can fill `{cause}`"), placeholder.asked_at);
                doubts.push(Doubt::of_run(cause, error));
            }
        }
        if let Some((_, origin)) = self.computed.iter().find(|(path, _)| overlaps(path, key)) {
            let error = unknown(key, "Ruby computes it when Rails starts", *origin);
            doubts.push(Doubt::of_run("Ruby".to_owned(), error));
        }
        // A scalar or a list replaces the defaults of a subchart, whatever they are. So an absent subchart puts only other values in doubt.
        let takes_defaults =
            |value: &Value| value.as_map().is_some() || value.is_null() && !value.contains_marks();
        if value.as_ref().is_none_or(takes_defaults) {
            for subchart in &self.subcharts {
                if subchart.unknown_paths().iter().any(|path| overlaps(path, key)) {
                    doubts.push(of_absent_subchart(subchart, key));
                }
            }
        }
        // Single files come before their combination, so the first that differs names the fewest.
        if let Some(other) =
            fleet.alternatives(host).iter().find(|other| value_in(&other.values) != value)
        {
            let files = first_of(&other.files);
            let message = format!(
                "`{}` is different if the environment also gets {files}",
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
        let reference = |Placeholder { name, asked_at, found_at, .. }: &Placeholder| Reference {
            key: name.clone(),
            asked_at: *asked_at,
            found_at: *found_at,
        };
        self.placeholders_in(value).into_iter().map(reference).collect()
    }
}

fn unknown(key: &LookupKey, reason: &str, origin: Origin) -> Diagnostic {
    let message = format!("`{}` is unknown: {reason}", one_line(key.as_str()));
    Diagnostic::error(Doubt::UNKNOWN, message).at(span(origin), "")
}

fn of_absent_subchart(Subchart { dependency, .. }: &Subchart, key: &LookupKey) -> Doubt {
    let cause = format!("the defaults of `{}`", one_line(&dependency.name));
    let origin = dependency.origin.unwrap_or_default();
    let error = unknown(key, &format!("the repository lacks {cause}"), origin);
    Doubt::of_run(cause, error.hint("run `helm dependency build`"))
}

/// Whether a key is at a path, below it or above it.
fn overlaps(path: &Path, key: &LookupKey) -> bool {
    path.steps().iter().zip(names_in(key)).all(|(step, name)| match step {
        Step::Key(key) => key.to_string() == name,
        Step::Index(index) => index.to_string() == name,
    })
}
