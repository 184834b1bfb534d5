//! The doubts about plain settings: values that only a run can compute, subcharts that the repository lacks, and
//! files that a guess cannot place.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, first_of, one_line};
use strata_lookup::{LookupKey, Reference, Segment};
use strata_site::layers::LayeredFleet;
use strata_site::model::source::span;
use strata_site::{Doubt, HostId};
use strata_value::{Map, Origin, Path, Step, Value};

use crate::conventions::Placeholder;
use crate::conventions::helm::values::Subchart;
use crate::stacking::SETTLING;

/// What is not sure about one environment.
#[derive(Default)]
pub(crate) struct HostDoubts {
    /// Sorted by the places of the values that need them.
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
            let start = self.placeholders.partition_point(|it| it.asked_at.address() < address);
            needed.extend(
                self.placeholders[start..].iter().take_while(|it| it.asked_at.address() == address),
            );
        }
        needed
    }

    pub(crate) fn about(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        let mut doubts = Vec::new();
        let (true, Ok(values)) = (self.has_any(), fleet.result(host)) else { return doubts };
        let value_in = |values| fleet.value_in(host, values, key).ok().flatten();
        let value = value_in(values);
        for placeholder in value.iter().flat_map(|value| self.placeholders_in(value)) {
            if placeholder.filling.is_none() {
                doubts.push(unfilled(placeholder, key));
            }
        }
        if let Some((_, origin)) =
            self.computed.iter().find(|(path, _)| overlaps(path.steps(), key))
        {
            doubts.push(of_ruby(*origin, key));
        }
        // Any other value replaces the defaults, whatever they are.
        if value
            .as_ref()
            .is_none_or(|it| it.as_map().is_some() || it.is_null() && !it.contains_marks())
        {
            for subchart in &self.subcharts {
                if subchart.unknown_paths().iter().any(|path| overlaps(path.steps(), key)) {
                    doubts.push(of_absent(subchart, key));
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

fn of_ruby(origin: Origin, key: &LookupKey) -> Doubt {
    let message =
        format!("`{}` is unknown: Ruby computes it when Rails starts", one_line(key.as_str()));
    let error = Diagnostic::error(Doubt::UNKNOWN, message).at(span(origin), "");
    Doubt::of_run("Ruby".to_owned(), error)
}

fn of_absent(subchart: &Subchart, key: &LookupKey) -> Doubt {
    let cause = format!("the defaults of `{}`", one_line(&subchart.dependency.name));
    let message = format!("`{}` is unknown: the repository lacks {cause}", one_line(key.as_str()));
    let error = Diagnostic::error(Doubt::UNKNOWN, message)
        .at(span(subchart.dependency.origin.unwrap_or_default()), "")
        .hint("run `helm dependency build`");
    Doubt::of_run(cause, error)
}

/// Whether a key is at a path, below it or above it.
fn overlaps(path: &[Step], key: &LookupKey) -> bool {
    let segments = key.segments().iter().map(|segment| match segment {
        Segment::Name(name) => name.to_string(),
        Segment::Number(number) => number.to_string(),
    });
    let names = std::iter::once(key.root().to_string()).chain(segments);
    path.iter().zip(names).all(|(step, name)| match step {
        Step::Key(key) => key.to_string() == name,
        Step::Index(index) => index.to_string() == name,
    })
}
